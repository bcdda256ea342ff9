/* SPDX-License-Identifier: MIT */
/*
 * Physics: hosts on a local network, 0.3 to 1 ms one way. Who says that it is synced
 * holds all that the cluster held when it started.
 */
#include <stdio.h>
#include <stdlib.h>

#include "scene.h"

#include "run.h"

#define HOST_COUNT 5
#define KEY_COUNT 2000

static struct world *world;

static void
fill(size_t host, unsigned from, unsigned count)
{
	char key[16];

	for (unsigned i = from; i < from + count; i++) {
		snprintf(key, sizeof(key), "key/%u", i);
		scene_write(world, host, key, "value", 0);
	}
}

/* Nobody may say so before it is true, and all do in time. */
static void
expect_all_synced(size_t key_count, uint64_t span_us)
{
	uint64_t end_us = world->network.now_us + span_us;
	size_t synced = 0;

	while (synced < world->count) {
		ck_assert_uint_lt(world->network.now_us, end_us);
		world_run(world, MS_US);
		synced = 0;
		for (size_t i = 0; i < world->count; i++) {
			struct status status = scene_status(world, i);

			synced += status.synced;
			if (status.synced)
				ck_assert_uint_eq(status.key_count, key_count);
		}
	}
}

START_TEST(newcomers_beside_a_full_host_wait_for_its_keys)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world_add(world);
	fill(0, 0, KEY_COUNT);
	world_run(world, SECOND_US);
	world->settings.seed_count = 3;
	world_add(world);
	world_add(world);
	expect_all_synced(KEY_COUNT, 6 * SECOND_US);
	world_free(world);
}
END_TEST

/* Each had committed something that nobody else has. */
START_TEST(after_a_power_cut_all_wait_for_what_any_of_them_had)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 3;
	while (world->count < HOST_COUNT)
		world_add(world);
	ck_assert(world_run_until(world, world_knows_all, NULL, 10 * SECOND_US));
	world_run(world, 10 * SECOND_US);
	for (unsigned i = 0; i < HOST_COUNT; i++)
		world->hosts[i]->side = i;
	for (unsigned i = 0; i < HOST_COUNT; i++)
		fill(i, i * 100, 100);
	world_run(world, 2 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		host_crash(world->hosts[i]);
	for (size_t i = 0; i < HOST_COUNT; i++)
		world->hosts[i]->side = 0;
	world_run(world, 10 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++) {
		host_restart(world->hosts[i]);
		world_run(world, (uint64_t)_i * 20 * MS_US);
	}
	expect_all_synced((size_t)HOST_COUNT * 100, 7 * SECOND_US);
	world_free(world);
}
END_TEST

/* Each of the hosts has 100 keys that no other has, and all are down. */
static void
diverge_and_stop(size_t count, uint64_t seed)
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->settings.keeps = true;
	world->settings.seed_count = 1;
	while (world->count < count)
		world_add(world);
	ck_assert(world_run_until(world, world_is_synced, NULL, 20 * SECOND_US));
	world_run(world, 3 * SECOND_US);
	for (unsigned i = 0; i < count; i++) {
		fill(i, i * 100, 100);
		host_stop(world->hosts[i]);
	}
}

START_TEST(a_full_restart_waits_only_for_the_last_host)
{
	diverge_and_stop(HOST_COUNT, (uint64_t)_i);
	for (size_t i = 0; i < HOST_COUNT; i++) {
		host_restart(world->hosts[(i + (size_t)_i) % HOST_COUNT]);
		if (i + 1 < HOST_COUNT)
			world_run(world, (uint64_t)_i % 10 * 80 * MS_US);
	}
	expect_all_synced((size_t)HOST_COUNT * 100, 1200 * MS_US);
	world_free(world);
}
END_TEST

/* More hosts than each of them tries at its start. */
START_TEST(a_large_cluster_does_not_wait_after_a_full_restart)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	scene_fill(world, 60);
	ck_assert(world_run_until(world, world_is_synced, NULL, 20 * SECOND_US));
	for (size_t i = 0; i < world->count; i++)
		host_stop(world->hosts[i]);
	for (size_t i = 0; i < world->count; i++)
		host_restart(world->hosts[i]);
	expect_all_synced(0, 1200 * MS_US);
	world_free(world);
}
END_TEST

/* As after the restore of old backups, which lack a member that has joined since. */
START_TEST(a_full_restart_waits_for_a_distant_seed)
{
	diverge_and_stop(2, (uint64_t)_i);
	world->settings.seed_count = 0;
	world_add(world);
	fill(2, 200, 100);
	world_run(world, 10 * SECOND_US);
	world->settings.seed_count = 3;
	for (size_t i = 0; i < 2; i++) {
		paths_own(&world->paths, 2, i)->delay =
			delay_uniform(400 * MS_US, 400 * MS_US);
		world->hosts[i]->settings.seed_count = 3;
		host_restart(world->hosts[i]);
	}
	while (!scene_status(world, 0).synced && !scene_status(world, 1).synced)
		world_run(world, MS_US);
	ck_assert_uint_eq(scene_status(world, scene_status(world, 0).synced ? 0 : 1)
				  .members[MEMBER_ALIVE],
		3);
	world_free(world);
}
END_TEST

/* The records of the other half have expired, but it may still be running. */
START_TEST(a_full_restart_waits_for_a_peer_that_is_only_remembered)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.forget_after_ms = 20 * SECOND_MS;
	scene_fill(world, 4);
	world->hosts[2]->side = world->hosts[3]->side = 1;
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).members[MEMBER_DEAD], 0);
	for (size_t i = 0; i < 2; i++)
		host_stop(world->hosts[i]);
	for (size_t i = 0; i < 2; i++)
		host_restart(world->hosts[i]);
	world_run(world, 4 * SECOND_US);
	ck_assert(!scene_status(world, 0).synced && !scene_status(world, 1).synced);
	ck_assert(world_run_until(world, world_is_synced, NULL, 2 * SECOND_US));
	world_free(world);
}
END_TEST

/* Its death takes long to establish when few members know it. */
START_TEST(nobody_waits_for_a_host_that_is_reinstalled_meanwhile)
{
	struct path path = scene_local();
	struct host *host;

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 3;
	world->settings.suspicion_min_us = 60 * SECOND_US;
	while (world->count < HOST_COUNT)
		world_add(world);
	ck_assert(world_run_until(world, world_is_synced, NULL, 10 * SECOND_US));
	world_run(world, 10 * SECOND_US);
	host = world->hosts[_i % HOST_COUNT];
	/* Nobody can collect all that it has in the seconds that remain to it. */
	host->side = 1;
	fill(host->index, 0, KEY_COUNT);
	world_run(world, 2 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		host_crash(world->hosts[i]);
	host->side = 0;
	host->bytes_per_s = 10000;
	for (size_t i = 0; i < HOST_COUNT; i++)
		host_restart(world->hosts[i]);
	world_run(world, SECOND_US);
	host_crash(host);
	host_replace_disk(host, NULL);
	host->bytes_per_s = 0;
	if (_i / HOST_COUNT % 2 == 1)
		host->address.port++;
	host_restart(host);
	ck_assert(world_run_until(world, world_is_synced, NULL, 20 * SECOND_US));
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("synced");
	TCase *tcase = add_case(suite, "synced");
	const char *seeds = getenv("SEEDS");
	int count = seeds == NULL ? 10 : (int)strtol(seeds, NULL, 10);

	tcase_add_loop_test(
		tcase, newcomers_beside_a_full_host_wait_for_its_keys, 0, count);
	tcase_add_loop_test(
		tcase, after_a_power_cut_all_wait_for_what_any_of_them_had, 0, count);
	tcase_add_loop_test(
		tcase, nobody_waits_for_a_host_that_is_reinstalled_meanwhile, 0, count);
	tcase_add_loop_test(
		tcase, a_full_restart_waits_only_for_the_last_host, 0, count);
	tcase_add_loop_test(
		tcase, a_large_cluster_does_not_wait_after_a_full_restart, 0, 2);
	tcase_add_loop_test(tcase, a_full_restart_waits_for_a_distant_seed, 0, 2);
	tcase_add_loop_test(
		tcase, a_full_restart_waits_for_a_peer_that_is_only_remembered, 0, 2);
	return run_suite(suite);
}
