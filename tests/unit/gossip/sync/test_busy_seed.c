/* SPDX-License-Identifier: MIT */
#include "gossip/sync/busy_seed.h"

#include "bench.h"
#include "gossip/sync/exchange.h"
#include "run.h"

static struct bench bench;
static struct sent *sent = &bench.sent;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.seed_count = 1;
	settings.join_interval_us = 2 * SECOND_US;
	settings.rejoin_interval_us = 30 * SECOND_US;
	settings.probe_interval_us = SECOND_US;
	bench_init(&bench, &settings);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static void
resolve_seed(void)
{
	struct address address = sample_address(2);

	node_seed(bench.node, &address, 1, bench_now(&bench));
	bench_take(&bench);
}

/* Seed 2 ignores pings. Returns the next stream to it. */
static uint32_t
await_stream(void)
{
	for (int i = 0; i < 300; i++) {
		bench_pass_us(&bench, 100 * MS_US);
		if (sent_output_count(sent, OUTPUT_STREAM_OPEN) != 0)
			return sent_output(sent, OUTPUT_STREAM_OPEN)->stream;
		if (sent_output_count(sent, OUTPUT_RESOLVE) != 0)
			resolve_seed();
	}
	ck_abort_msg("no stream is opened");
}

static bool
is_busy(void)
{
	return busy_seed_find(&bench.node->exchanges) != NULL;
}

/* The host at the other end accepts the connection. */
static void
accept_stream(uint32_t stream)
{
	ck_assert_int_eq(node_stream_receive(bench.node, stream, bytes_of(NULL, 0),
				 bench_now(&bench)),
		ERR_OK);
}

START_TEST(a_busy_seed_is_not_called_again_soon_and_is_forgotten_in_the_end)
{
	uint32_t stream = await_stream();
	uint64_t accepted_us = bench.time_us;

	ck_assert(!is_busy());
	accept_stream(stream);
	(void)await_stream();
	ck_assert_uint_ge(bench.time_us - accepted_us, 15 * SECOND_US);
	ck_assert(is_busy());
	while (bench.time_us - accepted_us < 150 * SECOND_US)
		bench_pass_us(&bench, SECOND_US);
	ck_assert(!is_busy());
}
END_TEST

START_TEST(a_seed_is_busy_behind_a_proxy_that_closes_idle_connections)
{
	uint32_t stream = await_stream();

	accept_stream(stream);
	bench_pass_us(&bench, 3 * SECOND_US);
	ck_assert(is_busy());
	node_stream_closed(bench.node, stream, bench_now(&bench));
	bench_pass_us(&bench, SECOND_US);
	ck_assert(is_busy());
}
END_TEST

/* Ends a connection that this seed accepted a second ago. */
static void
end_connection(unsigned number, bool has_responded)
{
	struct exchange exchange = {
		.task.is_to_seed = true,
		.peer.source.address = sample_address(number),
		.opened_us = bench_now(&bench).mono_us - SECOND_US,
		.begun = true,
		.header_seen = has_responded,
	};

	busy_seed_on_end(&bench.node->exchanges, &exchange);
}

START_TEST(each_busy_seed_has_to_respond)
{
	struct address other = sample_address(3 - (unsigned)_i);

	bench_pass_us(&bench, 2 * SECOND_US);
	end_connection(2, false);
	end_connection(3, false);
	end_connection(2 + (unsigned)_i, true);
	ck_assert_ptr_nonnull(busy_seed_find(&bench.node->exchanges));
	ck_assert(address_equal(busy_seed_find(&bench.node->exchanges), &other));
	end_connection(3 - (unsigned)_i, true);
	ck_assert_ptr_null(busy_seed_find(&bench.node->exchanges));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("busy_seed");
	TCase *seeds = add_case(suite, "seeds");

	tcase_add_checked_fixture(seeds, set_up, tear_down);
	tcase_add_test(seeds,
		a_busy_seed_is_not_called_again_soon_and_is_forgotten_in_the_end);
	tcase_add_test(
		seeds, a_seed_is_busy_behind_a_proxy_that_closes_idle_connections);
	tcase_add_loop_test(seeds, each_busy_seed_has_to_respond, 0, 2);
	return run_suite(suite);
}
