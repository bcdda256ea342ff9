/* SPDX-License-Identifier: MIT */
#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/world/traffic.h"

#include "run.h"

/* Physics: a constant millisecond from host to host, and one fault at a time. */
static const struct path plain = {.delay = {DELAY_UNIFORM, 1000, 1000}};

/* Counts what passes, by host. */
struct counter {
	struct observer observer;
	size_t sent[4];
	size_t received[4];
};

static void
on_seen(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	struct counter *counter = (struct counter *)observer;

	(void)peer;
	(void)bytes;
	counter->sent[host->index] += sight == SIGHT_SENT;
	counter->received[host->index] += sight == SIGHT_RECEIVED;
}

/* Two hosts, counted, that send each write by itself, however fast they come. */
static struct world *
pair_new(const struct path *path, struct counter *counter)
{
	struct world *world = world_new(path, 1);

	world->settings.forward_interval_us = MS_US / 10;
	world_add(world);
	world_add(world);
	cluster_introduce(world, VIEWS_ALL);
	world_run(world, 3 * SECOND_US);
	*counter = (struct counter){
		.observer = {.seen = on_seen},
	};
	world_observe(world, &counter->observer);
	return world;
}

START_TEST(a_cut_way_carries_nothing_and_the_way_back_goes_on)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);

	paths_own(&world->paths, 0, 1)->cut = true;
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_gt(counter.sent[0], 0);
	ck_assert_uint_eq(counter.received[1], 0);
	ck_assert_uint_gt(counter.received[0], 0);
	world_free(world);
}
END_TEST

START_TEST(a_doubled_datagram_comes_twice)
{
	struct path path = plain;
	struct counter counter;
	struct world *world;

	path.duplicate = 1;
	world = pair_new(&path, &counter);
	world_run(world, 10 * SECOND_US);
	/* The last ones may still be on their way. */
	ck_assert_uint_gt(counter.sent[0], 5);
	ck_assert_uint_ge(counter.received[1] + 2, 2 * counter.sent[0]);
	world_free(world);
}
END_TEST

START_TEST(a_clogged_way_holds_all_and_then_lets_it_go)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);

	paths_own(&world->paths, 0, 1)->clogged_until_us =
		world->network.now_us + 5 * SECOND_US;
	world_run(world, 5 * SECOND_US - 1);
	ck_assert_uint_gt(counter.sent[0], 0);
	ck_assert_uint_eq(counter.received[1], 0);

	size_t held_count = counter.sent[0];

	world_run(world, 2 * MS_US);
	ck_assert_uint_ge(counter.received[1], held_count);
	world_free(world);
}
END_TEST

START_TEST(a_host_that_stands_still_sends_nothing_and_then_takes_all_at_once)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);

	host_stall(world->hosts[1]);
	world_run(world, 2 * SECOND_US);
	ck_assert_uint_eq(counter.sent[1], 0);
	ck_assert_uint_eq(counter.received[1], 0);
	host_resume(world->hosts[1]);
	ck_assert_uint_gt(counter.received[1], 0);
	ck_assert_uint_gt(counter.sent[1], 0);
	world_free(world);
}
END_TEST

START_TEST(what_waits_for_a_host_that_stands_still_is_bounded)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);

	host_stall(world->hosts[1]);
	for (int i = 0; i < 2 * STALL_DATAGRAM_COUNT_MAX; i++) {
		struct write write = {
			.key = bytes_of_string("key"),
			.value = bytes_of_string("value"),
		};

		ck_assert_int_eq(node_set(world->hosts[0]->node, &write,
					 host_now(world->hosts[0]), NULL),
			ERR_OK);
		traffic_settle(world->hosts[0]);
		world_run(world, MS_US);
	}
	host_resume(world->hosts[1]);
	ck_assert_uint_eq(counter.received[1], STALL_DATAGRAM_COUNT_MAX);
	world_free(world);
}
END_TEST

START_TEST(a_host_may_crash_while_it_stands_still)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);

	host_stall(world->hosts[1]);
	world_run(world, 2 * SECOND_US);
	host_crash(world->hosts[1]);
	world_run(world, 2 * SECOND_US);
	host_restart(world->hosts[1]);
	ck_assert(!world->hosts[1]->stalled);
	ck_assert(world_run_until(world, world_knows_all, NULL, 60 * SECOND_US));
	world_free(world);
}
END_TEST

START_TEST(a_narrow_link_lets_through_what_fits)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);
	uint8_t value[1000] = {0};

	/* Each write takes about a tenth of a second to send; the queue holds ten. */
	world->hosts[0]->bytes_per_s = 10000;
	for (int i = 0; i < 30; i++) {
		struct write write = {
			.key = bytes_of_string("key"),
			.value = bytes_of(value, sizeof(value)),
		};

		ck_assert_int_eq(node_set(world->hosts[0]->node, &write,
					 host_now(world->hosts[0]), NULL),
			ERR_OK);
		traffic_settle(world->hosts[0]);
		world_run(world, MS_US);
	}
	ck_assert_uint_ge(world->network.datagrams_lost, 18);
	world_run(world, 500 * MS_US);
	ck_assert_uint_ge(counter.received[1], 3);
	ck_assert_uint_le(counter.received[1], 6);
	world_free(world);
}
END_TEST

START_TEST(regions_are_their_round_trip_apart)
{
	static const uint64_t rtt_us[] = {0, 80000, 80000, 0};
	struct world *world = world_new(&plain, 1);
	struct member_view view;
	size_t cursor = 0;

	world->paths.region_rtt_us = rtt_us;
	world->paths.region_count = 2;
	for (size_t i = 0; i < 2; i++) {
		world_add(world);
		world->hosts[i]->region = i;
	}
	cluster_introduce(world, VIEWS_ALL);
	world_run(world, 10 * SECOND_US);
	while (node_next_member(world->hosts[0]->node, &cursor, &view))
		if (!view.is_self)
			ck_assert_uint_eq(view.rtt_us, 82000);
	world_free(world);
}
END_TEST

START_TEST(clocks_differ_by_their_steps_and_their_rates)
{
	struct world *world = scene_new(&plain, 3, 1);
	struct now before[3];
	struct now after[3];

	for (size_t i = 0; i < 3; i++)
		before[i] = host_now(world->hosts[i]);
	world->hosts[1]->clock.offset_ms -= 1000;
	host_set_clock_rate(world->hosts[2], 2);
	world_run(world, 10 * SECOND_US);
	for (size_t i = 0; i < 3; i++)
		after[i] = host_now(world->hosts[i]);
	ck_assert_uint_eq(after[0].wall_ms - before[0].wall_ms, 10000);
	ck_assert_uint_eq(after[1].wall_ms - before[1].wall_ms, 9000);
	ck_assert_uint_eq(after[1].mono_us - before[1].mono_us, 10 * SECOND_US);
	ck_assert_uint_eq(after[2].wall_ms - before[2].wall_ms, 20000);
	ck_assert_uint_eq(after[2].mono_us - before[2].mono_us, 20 * SECOND_US);
	world_free(world);
}
END_TEST

START_TEST(a_host_without_its_state_comes_back_as_somebody_new)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, 1);
	struct status before;
	struct status after;

	world_add(world);
	world->settings.seed_count = 1;
	while (world->count < 3)
		world_add(world);
	ck_assert(world_run_until(world, world_knows_all, NULL, 10 * SECOND_US));
	node_status(world->hosts[2]->node, &before);
	host_crash(world->hosts[2]);
	host_replace_disk(world->hosts[2], NULL);
	host_restart(world->hosts[2]);
	node_status(world->hosts[2]->node, &after);
	ck_assert_mem_ne(before.id, after.id, NODE_ID_SIZE);
	ck_assert(world_run_until(world, world_knows_all, NULL, 60 * SECOND_US));
	world_free(world);
}
END_TEST

/* The other host hears of the first one as it is, which does not hear of anybody. */
static void
introduce_first(struct world *world, size_t to)
{
	const struct node *first = world->hosts[0]->node;
	const struct record *record = store_find(&first->store, SPACE_MEMBERS,
		bytes_of(first->members.self->id, NODE_ID_SIZE));
	struct record_view view = record_view(&first->store, record);
	struct source source = {.member = first->members.self->short_id,
		.address = first->members.self->address,
		.streamed = true};

	ck_assert_int_eq(merge_record(&world->hosts[to]->node->merge, &view,
				 record->hash, &source, host_now(world->hosts[to])),
		STORE_APPLIED);
}

START_TEST(who_ran_on_a_host_before_is_not_taken_for_who_runs_there)
{
	struct counter counter;
	struct world *world = pair_new(&plain, &counter);
	char doubt[DOUBT_SIZE];

	ck_assert(world_knows_all(world, NULL));
	ck_assert_str_eq(world_doubt(world, doubt), "");
	host_crash(world->hosts[1]);
	host_replace_disk(world->hosts[1], NULL);
	host_restart(world->hosts[1]);
	introduce_first(world, 1);
	/* Each sees itself and one more alive, and their names are right. */
	ck_assert(!world_knows_all(world, NULL));
	ck_assert_str_eq(world_doubt(world, doubt), "n0 sees a stopped node as alive");
	world_free(world);
}
END_TEST

static uint64_t
trace_of(uint64_t seed)
{
	struct path path = {
		.delay = {DELAY_EXPONENTIAL, 2000, 0},
		.loss = 0.1,
		.duplicate = 0.1,
		.reorder = 0.1,
		.reorder_us = 5000,
	};
	struct world *world = scene_new(&path, 10, seed);
	uint64_t trace;

	host_stall(world->hosts[3]);
	world->hosts[4]->loss = 0.5;
	world->hosts[5]->bytes_per_s = 10000;
	host_set_clock_rate(world->hosts[6], 1.01);
	world_run(world, 5 * SECOND_US);
	host_resume(world->hosts[3]);
	host_crash(world->hosts[7]);
	world_run(world, 5 * SECOND_US);
	world_check(world);
	trace = world->network.trace;
	world_free(world);
	return trace;
}

START_TEST(the_same_seed_gives_the_same_run_with_every_fault)
{
	ck_assert_uint_eq(trace_of(1), trace_of(1));
	ck_assert_uint_ne(trace_of(1), trace_of(2));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("world");
	TCase *tcase = add_case(suite, "world");

	tcase_add_test(tcase, a_cut_way_carries_nothing_and_the_way_back_goes_on);
	tcase_add_test(tcase, a_doubled_datagram_comes_twice);
	tcase_add_test(tcase, a_clogged_way_holds_all_and_then_lets_it_go);
	tcase_add_test(tcase,
		a_host_that_stands_still_sends_nothing_and_then_takes_all_at_once);
	tcase_add_test(tcase, what_waits_for_a_host_that_stands_still_is_bounded);
	tcase_add_test(tcase, a_host_may_crash_while_it_stands_still);
	tcase_add_test(tcase, a_narrow_link_lets_through_what_fits);
	tcase_add_test(tcase, regions_are_their_round_trip_apart);
	tcase_add_test(tcase, clocks_differ_by_their_steps_and_their_rates);
	tcase_add_test(tcase, a_host_without_its_state_comes_back_as_somebody_new);
	tcase_add_test(tcase, who_ran_on_a_host_before_is_not_taken_for_who_runs_there);
	tcase_add_test(tcase, the_same_seed_gives_the_same_run_with_every_fault);
	return run_suite(suite);
}
