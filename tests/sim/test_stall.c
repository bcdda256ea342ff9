/* SPDX-License-Identifier: MIT */
/*
 * Physics: 50 hosts on a local network, 0.3 to 1 ms one way. Every second one of ten
 * hosts stands still for 1 to 5 s and then takes all that has waited for it.
 */
#include "gossip/node_parts.h"
#include "scene.h"

#include "run.h"

START_TEST(stalls_do_not_delay_the_detection_of_a_later_crash)
{
	struct path path = scene_local();
	struct world *world = scene_new_encrypted(&path, 3 + 4 * (size_t)_i, 1);

	world_run(world, 15 * SECOND_US);
	for (int i = 0; i < 12; i++) {
		host_stall(world->hosts[0]);
		world_run(world, 2 * SECOND_US);
		host_resume(world->hosts[0]);
		world_run(world, 500 * MS_US);
	}
	world_run(world, SECOND_US);
	host_crash(world->hosts[0]);
	ck_assert(world_run_until(world, world_knows_all, NULL, 3 * SECOND_US));
	world_free(world);
}
END_TEST

START_TEST(hosts_that_stand_still_take_nobody_else_for_dead)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, 50, 1);
	uint64_t resume_us[10] = {0};
	struct death_check deaths;

	death_check_init(&deaths, world);
	for (uint64_t second = 0; second < 60; second++) {
		size_t host = (size_t)(second % 10);

		for (size_t i = 0; i < 10; i++)
			if (world->hosts[i]->stalled &&
				world->network.now_us >= resume_us[i])
				host_resume(world->hosts[i]);
		host_stall(world->hosts[host]);
		resume_us[host] = world->network.now_us + (1 + second % 5) * SECOND_US;
		world_run(world, SECOND_US);
	}
	ck_assert_uint_eq(deaths.false_deaths, 0);
	for (size_t i = 0; i < 10; i++)
		if (world->hosts[i]->stalled)
			host_resume(world->hosts[i]);
	ck_assert(world_run_until(world, world_knows_all, NULL, 30 * SECOND_US));
	world_check(world);
	death_check_fini(&deaths);
	world_free(world);
}
END_TEST

/* The third host stays down, so the others wait ten round trips for it, or 5 s. */
START_TEST(a_stall_at_the_start_does_not_count_as_a_round_trip)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, (uint64_t)_i);

	world->settings.keeps = true;
	scene_join(world, 3);
	world_run(world, 3 * SECOND_US);
	for (size_t i = 0; i < 3; i++)
		host_stop(world->hosts[i]);
	for (size_t i = 0; i < 2; i++)
		host_restart(world->hosts[i]);
	world_run(world, 2 * SECOND_US);
	for (size_t i = 0; i < 2; i++) {
		struct seeds *seeds = &world->hosts[i]->node->join.seeds;

		ck_assert(!host_is_synced(world->hosts[i]));
		seeds->tried_start = world->hosts[1 - i]->settings.identity.start;
		seeds->round_trip_us = 2 * SECOND_US;
	}
	ck_assert(world_run_until(world, world_is_synced, NULL, 4 * SECOND_US));
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stall");
	TCase *tcase = add_case(suite, "stall");

	tcase_add_loop_test(
		tcase, stalls_do_not_delay_the_detection_of_a_later_crash, 0, 6);
	tcase_add_test(tcase, hosts_that_stand_still_take_nobody_else_for_dead);
	tcase_add_loop_test(
		tcase, a_stall_at_the_start_does_not_count_as_a_round_trip, 0, 3);
	return run_suite(suite);
}
