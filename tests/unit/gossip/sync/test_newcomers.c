/* SPDX-License-Identifier: MIT */
#include "gossip/sync/exchanges.h"

#include "gossip/node.h"
#include "gossip/sync/exchange.h"
#include "run.h"
#include "stream_bench.h"

/* How long they wait for one more, and for each other. */
#define GATHER_QUIET_US (20 * MS_US)
#define GATHER_US (200 * MS_US)

static void
init_with(bool has_seeds)
{
	struct settings settings = sample_settings(1);

	settings.seed_count = has_seeds;
	stream_bench_init(&settings);
}

static void
set_up(void)
{
	init_with(false);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static void
open_to(unsigned number)
{
	struct address address = sample_address(number);

	ck_assert(exchanges_open(exchanges, &address, 0));
	bench_take(&bench);
}

static struct exchange *
exchange_of(uint32_t stream)
{
	return table_find(&exchanges->by_stream, stream);
}

/* Whether all records were said there that the peer lacks. */
static bool
is_told(uint32_t stream)
{
	fill(stream);
	return exchange_of(stream)->stream_sync->ready_said;
}

/* Somebody says who it is. */
static uint32_t
meet(unsigned from)
{
	uint32_t stream = bench_accept(&bench, from);

	say_header(from);
	ck_assert_int_eq(hear(stream), ERR_OK);
	return stream;
}

/* And that it has nothing. */
static uint32_t
meet_newcomer(unsigned from)
{
	uint32_t stream = meet(from);

	say(MESSAGE_LIST);
	ck_assert_int_eq(hear(stream), ERR_OK);
	return stream;
}

START_TEST(a_newcomer_is_told_records_after_a_moment)
{
	uint32_t stream = meet_newcomer(2);

	ck_assert(!is_told(stream));
	bench_pass_us(&bench, GATHER_QUIET_US);
	ck_assert_uint_eq(sent_output(sent, OUTPUT_STREAM_WAKE)->stream, stream);
	ck_assert(is_told(stream));
}
END_TEST

START_TEST(a_newcomer_is_asked_at_once_for_what_it_has)
{
	uint32_t stream = meet(2);
	uint8_t hashes[8];
	struct message message = {.type = MESSAGE_LIST, .hashes = hash_list_of(hashes)};
	size_t len;

	fill(stream);
	hash_list_add(&message.hashes, 77);
	message_write(&writer, &message);
	ck_assert_int_eq(hear(stream), ERR_OK);
	len = fill(stream);
	ck_assert_uint_ge(len, sizeof(hashes));
	ck_assert_uint_lt(len, 64);
	ck_assert(!is_told(stream));
}
END_TEST

START_TEST(newcomers_wait_for_each_other)
{
	uint32_t stream = meet_newcomer(2);

	bench_pass_us(&bench, GATHER_QUIET_US - 1);
	meet(3);
	bench_pass_us(&bench, GATHER_QUIET_US - 1);
	ck_assert(!is_told(stream));
	ck_assert_uint_eq(sent_output_count(sent, OUTPUT_STREAM_WAKE), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_ge(sent_output_count(sent, OUTPUT_STREAM_WAKE), 1);
	ck_assert(is_told(stream));
}
END_TEST

/* Who has begun to be told goes on. */
START_TEST(later_newcomers_hold_nobody_up)
{
	uint8_t bytes[WIRE_HEADER_SIZE + 1];
	uint32_t stream = meet_newcomer(2);

	bench_pass_us(&bench, GATHER_QUIET_US);
	ck_assert_uint_gt(
		node_stream_fill(bench.node, stream, bytes, sizeof(bytes)), 0);
	meet(3);
	ck_assert(is_told(stream));
}
END_TEST

START_TEST(streams_of_members_hold_nobody_up)
{
	uint32_t stream;

	bench_join_up_to(&bench, 2);
	stream = meet_newcomer(3);
	bench_pass_us(&bench, GATHER_QUIET_US - 1);
	meet(2);
	bench_pass_us(&bench, 1);
	ck_assert(is_told(stream));
}
END_TEST

START_TEST(newcomers_that_go_on_coming_are_not_waited_for)
{
	uint32_t stream = meet_newcomer(2);
	unsigned next = 3;

	for (uint64_t us = 0; us < GATHER_US; us += GATHER_QUIET_US / 2) {
		ck_assert(!is_told(stream));
		node_stream_closed(bench.node, meet(next++), bench_now(&bench));
		bench_pass_us(&bench, GATHER_QUIET_US / 2);
	}
	ck_assert(is_told(stream));
}
END_TEST

START_TEST(a_member_is_told_at_once)
{
	bench_join_up_to(&bench, 2);
	ck_assert(is_told(meet_newcomer(2)));
}
END_TEST

START_TEST(who_joins_introduces_itself)
{
	bench_fini(&bench);
	init_with(true);
	open_to(2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 2), 1);
}
END_TEST

START_TEST(who_has_joined_needs_no_introduction)
{
	open_to(2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), 0);
}
END_TEST

/* It may have learned of other wiped hosts by then, and must not bootstrap with them.
 */
START_TEST(a_sync_that_is_cut_short_shows_that_a_cluster_exists)
{
	uint32_t stream;

	bench_fini(&bench);
	init_with(true);
	stream = meet(2);
	ck_assert_int_eq(first_sync_state(&bench.node->first_sync), SYNC_NO_SEED);
	say(MESSAGE_STATE);
	ck_assert_int_eq(hear(stream), ERR_OK);
	node_stream_closed(bench.node, stream, bench_now(&bench));
	ck_assert_int_eq(first_sync_state(&bench.node->first_sync), SYNC_SEEKING);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("newcomers");
	TCase *tcase = add_case(suite, "newcomers");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_newcomer_is_told_records_after_a_moment);
	tcase_add_test(tcase, a_newcomer_is_asked_at_once_for_what_it_has);
	tcase_add_test(tcase, newcomers_wait_for_each_other);
	tcase_add_test(tcase, later_newcomers_hold_nobody_up);
	tcase_add_test(tcase, streams_of_members_hold_nobody_up);
	tcase_add_test(tcase, newcomers_that_go_on_coming_are_not_waited_for);
	tcase_add_test(tcase, a_member_is_told_at_once);
	tcase_add_test(tcase, who_joins_introduces_itself);
	tcase_add_test(tcase, who_has_joined_needs_no_introduction);
	tcase_add_test(tcase, a_sync_that_is_cut_short_shows_that_a_cluster_exists);
	return run_suite(suite);
}
