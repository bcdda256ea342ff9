/* SPDX-License-Identifier: MIT */
/* Physics: a local network. One host receives nothing, or no UDP. It keeps sending,
 * since a client there waits for a lock, and another host keeps writing. */
#include "voting.h"

#include <stdcountof.h>

#include "run.h"

#define STEP_US (100 * MS_US)

/* Counts the deaths that the other hosts see. */
struct deaths {
	struct observer observer;
	size_t bad_count;
	size_t healthy_count;
};

static struct world *world;
static struct host *bad;
static struct host *writer;
static struct deaths deaths;

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	(void)observer;
	if (host == bad || notice->kind != NOTICE_MEMBER_DEAD)
		return;
	if (strcmp(notice->member, bad->name) == 0)
		deaths.bad_count++;
	else
		deaths.healthy_count++;
}

static void
start(size_t count, uint64_t seed, struct path inbound)
{
	world = voting_world(count, seed);
	bad = count > VOTER_COUNT_MAX && seed % 2 == 0 ? find_spare(world)
						       : find_voter(world, seed % 2);
	writer = world->hosts[(bad->index + 1) % count];
	deaths = (struct deaths){.observer.noticed = on_notice};
	world_observe(world, &deaths.observer);
	for (size_t i = 0; i < count; i++)
		if (i != bad->index)
			*paths_own(&world->paths, i, bad->index) = inbound;
	(void)begin(bad, lock_of("lock"));
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static void
run_for(uint64_t span_us)
{
	for (uint64_t us = 0; us < span_us; us += STEP_US) {
		scene_write(world, writer->index, "heartbeat", "value", 0);
		world_run(world, STEP_US);
	}
}

static void
expect_healthy_hosts_agree(void)
{
	world_run(world, 100 * MS_US);
	for (size_t i = 0; i < world->count; i++)
		if (i != bad->index)
			ck_assert_uint_eq(scene_status(world, i).fingerprint,
				scene_status(world, writer->index).fingerprint);
}

static const size_t counts[] = {2, 3, 5, 7, 10, 16, 60};

START_TEST(a_deaf_host_dies_once_within_15_s_and_returns_at_once)
{
	size_t count = counts[_i % (int)countof(counts)];

	start(count, (uint64_t)_i, (struct path){.cut = true});
	run_for(15 * SECOND_US);
	ck_assert_uint_eq(scene_live_count(bad), 0);
	for (unsigned i = 0; i < 6; i++) {
		expect_healthy_hosts_agree();
		run_for(10 * SECOND_US);
	}
	ck_assert_uint_eq(deaths.bad_count, count - 1);
	paths_clear(&world->paths);
	run_for(2 * SECOND_US);
	ck_assert_uint_eq(scene_live_count(bad), count - 1);
	run_for(20 * SECOND_US);
	ck_assert_uint_eq(deaths.bad_count, count - 1);
	ck_assert_uint_eq(deaths.healthy_count, 0);
}
END_TEST

START_TEST(a_lossy_host_that_goes_deaf_dies_within_15_s)
{
	struct path path = scene_local();

	path.loss = 0.8;
	start(counts[_i % 3], (uint64_t)_i, path);
	run_for(40 * SECOND_US);
	ck_assert(bad->node->members.self->is_lossy);
	(void)begin(bad, lock_of("other"));
	for (size_t i = 0; i < world->count; i++)
		paths_own(&world->paths, i, bad->index)->cut = true;
	run_for(15 * SECOND_US);
	ck_assert_uint_eq(scene_live_count(bad), 0);
}
END_TEST

/* Stalls or packet loss have made it patient, and nothing can reassure it now. */
START_TEST(a_deaf_host_with_poor_health_hides_the_others_within_20_s)
{
	size_t count = counts[_i % (int)countof(counts)];

	start(count, (uint64_t)_i, (struct path){.cut = true});
	health_worsen(&bad->node->probes.health, bad->settings.health_max);
	run_for(20 * SECOND_US);
	ck_assert_uint_eq(members_other_live_count(&bad->node->members), 0);
}
END_TEST

/* Earlier failures must not add up, so this happens again and again. */
START_TEST(a_host_that_sends_may_be_deaf_for_4_s)
{
	start(3, (uint64_t)_i, (struct path){.cut = true});
	for (unsigned i = 0; i < 10; i++) {
		struct settling *waiting = begin(bad, write_of("key", "value"));

		for (size_t j = 0; j < world->count; j++)
			paths_own(&world->paths, j, bad->index)->cut = true;
		run_for(4 * SECOND_US);
		paths_clear(&world->paths);
		run_for(3 * SECOND_US);
		(void)finish(bad, waiting, 0);
	}
	ck_assert_uint_eq(deaths.bad_count, 0);
}
END_TEST

START_TEST(a_host_that_receives_only_tcp_stays_alive)
{
	struct path path = scene_local();

	path.blocks_datagrams = true;
	start(counts[_i % 3], (uint64_t)_i, path);
	run_for(120 * SECOND_US);
	ck_assert_uint_eq(deaths.bad_count, 0);
	ck_assert_uint_eq(deaths.healthy_count, 0);
}
END_TEST

START_TEST(a_host_that_loses_udp_in_one_direction_and_then_both_stays_alive)
{
	struct path path = scene_local();

	path.blocks_datagrams = true;
	start(counts[_i % 3], (uint64_t)_i, path);
	run_for(15 * SECOND_US + (uint64_t)_i * STEP_US);
	for (size_t i = 0; i < world->count; i++)
		if (i != bad->index)
			*paths_own(&world->paths, bad->index, i) = path;
	run_for(15 * SECOND_US);
	ck_assert_uint_eq(deaths.bad_count, 0);
}
END_TEST

/* Here a probe can fail just after a stream has cleared the previous suspicion. */
START_TEST(a_distant_host_stays_alive_while_its_udp_changes_direction)
{
	struct path path = {.delay = delay_uniform(40 * MS_US, 60 * MS_US)};

	start(3, (uint64_t)_i, path);
	for (uint64_t turn = 0; turn < 100; turn++) {
		for (size_t i = 0; i < world->count; i++) {
			path.blocks_datagrams = turn % 2 == 1;
			*paths_own(&world->paths, bad->index, i) = path;
			path.blocks_datagrams = turn % 2 == 0;
			*paths_own(&world->paths, i, bad->index) = path;
		}
		world_run(world, 4 * SECOND_US + turn * 13 * MS_US);
	}
	ck_assert_uint_eq(deaths.bad_count, 0);
}
END_TEST

/* The transfer fills its link, so another stream would be slow to show that. */
START_TEST(a_host_whose_transfer_makes_progress_is_not_deaf)
{
	struct path path = scene_local();

	path.blocks_datagrams = true;
	start(2, 1, path);
	bad->bytes_per_s = 20000;
	cluster_write(world, bad->index, "large", 1000000);
	for (unsigned i = 0; i < 300; i++) {
		(void)finish(bad, begin(bad, write_of("key", "value")), STEP_US);
		ck_assert(!member_is_deaf(&writer->node->members,
			members_find(&writer->node->members,
				bad->node->members.self->short_id)));
	}
	ck_assert_uint_eq(deaths.bad_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("deaf host");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core, a_deaf_host_dies_once_within_15_s_and_returns_at_once,
		0, 2 * countof(counts));
	tcase_add_loop_test(core, a_lossy_host_that_goes_deaf_dies_within_15_s, 0, 36);
	tcase_add_loop_test(core,
		a_deaf_host_with_poor_health_hides_the_others_within_20_s, 0,
		2 * countof(counts));
	tcase_add_loop_test(core, a_host_that_sends_may_be_deaf_for_4_s, 1, 3);
	tcase_add_loop_test(core, a_host_that_receives_only_tcp_stays_alive, 0, 6);
	tcase_add_loop_test(core,
		a_host_that_loses_udp_in_one_direction_and_then_both_stays_alive, 0, 9);
	tcase_add_loop_test(
		core, a_distant_host_stays_alive_while_its_udp_changes_direction, 0, 4);
	tcase_add_test(core, a_host_whose_transfer_makes_progress_is_not_deaf);
	return run_suite(suite);
}
