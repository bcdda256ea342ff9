/* SPDX-License-Identifier: MIT */
/* Failure detection when one host, or every host, is behind a link with a long delay.
 */
#include "scene.h"

#include <stdcountof.h>

#include "run.h"

static const uint64_t round_trips_ms[] = {300, 800, 2000};

#define CASE_COUNT ((int)countof(round_trips_ms))

static struct delay
delay_of(uint64_t rtt_ms)
{
	return delay_uniform(rtt_ms * MS_US * 45 / 100, rtt_ms * MS_US / 2);
}

static void
move_away(struct world *world, size_t host, uint64_t rtt_ms)
{
	for (size_t i = 0; i < world->count; i++) {
		if (i == host)
			continue;
		paths_own(&world->paths, i, host)->delay = delay_of(rtt_ms);
		paths_own(&world->paths, host, i)->delay = delay_of(rtt_ms);
	}
}

static void
expect_no_deaths(struct world *world)
{
	struct death_check deaths;

	death_check_init(&deaths, world);
	world_run(world, 150 * SECOND_US);
	ck_assert_uint_eq(deaths.false_deaths, 0);
	ck_assert_str_eq(world_doubt(world, (char[DOUBT_SIZE]){0}), "");
	ck_assert(world_is_synced(world, NULL));
	world_check(world);
	world_unobserve(world, &deaths.observer);
	death_check_fini(&deaths);
}

static void
expect_detection(struct world *world, size_t host, uint64_t limit_us)
{
	host_crash(world->hosts[host]);
	ck_assert(world_run_until(world, world_knows_all, NULL, limit_us));
}

START_TEST(hosts_that_are_all_far_apart_stay_alive)
{
	uint64_t rtt_ms = round_trips_ms[_i];
	struct path path = {.delay = delay_of(rtt_ms)};
	struct world *world = world_new(&path, 1);

	while (world->count < 5) {
		world_add(world);
		world->settings.seed_count = 1;
	}
	expect_no_deaths(world);
	expect_detection(world, 2, 3 * SECOND_US + 10 * rtt_ms * MS_US);
	world_free(world);
}
END_TEST

/* Most members have never measured the newcomer when they first probe it. */
START_TEST(a_distant_newcomer_stays_alive_and_delays_no_other_detection)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, 50, 2);

	world->settings.seed_count = 1;
	world_add(world);
	move_away(world, 50, round_trips_ms[_i]);
	expect_no_deaths(world);
	expect_detection(world, 7, 4 * SECOND_US + round_trips_ms[_i] * MS_US);
	world_free(world);
}
END_TEST

/* Only its seed has heard from it, or in the large cluster also its neighbours. */
START_TEST(a_near_newcomer_that_crashes_is_not_taken_for_distant)
{
	struct path path = scene_local();
	bool is_large = _i >= 3;
	struct world *world = scene_new(&path, is_large ? 80 : 2, (uint64_t)_i);

	world->settings.seed_count = 1;
	world_add(world);
	world_run(world, is_large ? 2500 * MS_US : 100 * MS_US);
	expect_detection(world, world->count - 1, 4 * SECOND_US);
	world_free(world);
}
END_TEST

START_TEST(timeouts_follow_a_link_that_slows_down)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, 5, 3);
	struct death_check deaths;

	world_run(world, 20 * SECOND_US);
	death_check_init(&deaths, world);
	for (uint64_t rtt_ms = 200; rtt_ms <= 2000; rtt_ms += 200) {
		move_away(world, 4, rtt_ms);
		world_run(world, SECOND_US);
	}
	world_run(world, 30 * SECOND_US);
	ck_assert_uint_eq(deaths.false_deaths, 0);
	world_unobserve(world, &deaths.observer);
	death_check_fini(&deaths);

	paths_clear(&world->paths);
	world_run(world, 200 * SECOND_US);
	expect_detection(world, 4, 4 * SECOND_US);
	world_free(world);
}
END_TEST

START_TEST(a_pause_is_not_taken_for_distance)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, 5, 4);

	world_run(world, 10 * SECOND_US);
	host_stall(world->hosts[4]);
	world_run(world, 6 * SECOND_US);
	host_resume(world->hosts[4]);
	ck_assert(world_run_until(world, world_knows_all, NULL, 10 * SECOND_US));
	world_run(world, 2 * SECOND_US);
	expect_detection(world, 4, 4 * SECOND_US);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("long delay");
	TCase *tcase = add_case(suite, "long delay");

	tcase_add_loop_test(
		tcase, hosts_that_are_all_far_apart_stay_alive, 0, CASE_COUNT);
	tcase_add_loop_test(tcase,
		a_distant_newcomer_stays_alive_and_delays_no_other_detection, 0,
		CASE_COUNT);
	tcase_add_loop_test(
		tcase, a_near_newcomer_that_crashes_is_not_taken_for_distant, 0, 6);
	tcase_add_test(tcase, timeouts_follow_a_link_that_slows_down);
	tcase_add_test(tcase, a_pause_is_not_taken_for_distance);
	return run_suite(suite);
}
