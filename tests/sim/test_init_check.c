/* SPDX-License-Identifier: MIT */
/*
 * Physics: three hosts with disks on a local network, 0.3 to 1 ms one way, nothing
 * lost. The first host is the only seed of all, itself included. The faults that the
 * check must report are made by changing the nodes directly, or by a partition that the
 * check does not learn of.
 */
#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/checks/init_check.h"
#include "sim/runs/rescue.h"

#include "run.h"

#define HOST_COUNT 3
#define WAIT_US (60 * SECOND_US)

static struct world *world;
static struct run_log run_log;
static struct host *first;
static struct init_check check;

static void
converge(void)
{
	ck_assert(world_run_until(world, world_knows_all, NULL, WAIT_US));
	ck_assert(world_run_until(world, world_is_synced, NULL, WAIT_US));
	world_run(world, 2 * DISK_INTERVAL_US);
}

static void
expect_no_fault(void)
{
	ck_assert_msg(init_check_look(&check), "%s", run_log.fault);
}

static void
expect_fault(const char *text)
{
	ck_assert(!init_check_look(&check));
	ck_assert_str_eq(run_log.fault, text);
}

static void
setup(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = true;
	world->settings.seed_count = 1;
	while (world->count < HOST_COUNT)
		world_add(world);
	first = world->hosts[0];
	run_log = (struct run_log){.world = world};
	init_check_init(&check, world, &run_log);
	converge();
	expect_no_fault();
}

static void
teardown(void)
{
	init_check_fini(&check);
	world_free(world);
}

static void
stop_all(void)
{
	for (size_t i = 0; i < HOST_COUNT; i++)
		host_crash(world->hosts[i]);
}

static void
recreate_first(void)
{
	host_crash(first);
	host_replace_disk(first, NULL);
	first->address.port++;
	host_restart(first);
}

/* --- the check --- */

START_TEST(a_bootstrap_without_the_operator_is_reported)
{
	stop_all();
	host_replace_disk(first, NULL);
	host_restart(first);
	expect_no_fault();
	world_run(world, WAIT_US);
	expect_no_fault();
	ck_assert_int_eq(node_bootstrap(first->node, host_now(first)), ERR_OK);
	world_run(world, WAIT_US);
	expect_fault("n0 has bootstrapped by itself");
}
END_TEST

START_TEST(a_recreated_seed_joins_a_healthy_cluster)
{
	recreate_first();
	expect_no_fault();
	world_run(world, INIT_CHECK_SYNC_US);
	expect_no_fault();
	ck_assert(host_has_joined(first));
}
END_TEST

/* In the second case the others were initialized one microsecond earlier. */
START_TEST(hosts_that_are_initialized_in_the_same_instant_are_no_cluster_yet)
{
	for (size_t i = 1; i < HOST_COUNT; i++)
		check.hosts[i].uninitialized_us = world->network.now_us - (uint64_t)_i;
	recreate_first();
	expect_no_fault();
	first->side = 1;
	world_run(world, INIT_CHECK_SYNC_US);
	first->side = 0;
	if (_i == 0)
		expect_no_fault();
	else
		expect_fault("n0 does not sync from a healthy cluster");
}
END_TEST

START_TEST(a_new_state_that_does_not_sync_is_reported)
{
	struct host *host = world->hosts[1];

	host_crash(host);
	host_replace_disk(host, NULL);
	host_restart(host);
	expect_no_fault();
	host->side = 1;
	world_run(world, INIT_CHECK_SYNC_US);
	host->side = 0;
	expect_fault("n1 does not sync from a healthy cluster");
}
END_TEST

/* In the first case the node works. */
START_TEST(a_survivor_that_does_not_become_synced_is_reported)
{
	stop_all();
	host_restart(first);
	if (_i == 1)
		first->node->first_sync.looked_us = DEADLINE_NONE / 2;
	expect_no_fault();
	world_run(world, INIT_CHECK_ALONE_US);
	if (_i == 0)
		expect_no_fault();
	else
		expect_fault("n0 is initialized and alone, but does not become synced");
}
END_TEST

START_TEST(a_restarted_node_that_does_not_become_synced_is_reported)
{
	host_crash(first);
	host_restart(first);
	expect_no_fault();
	world_run(world, INIT_CHECK_SYNC_US);
	first->node->readiness.state = READINESS_INITIALIZED;
	expect_fault("n0 is initialized, but does not become synced");
}
END_TEST

/* It syncs from a seed that has just started, and is not synced either. */
START_TEST(the_wait_for_a_seed_does_not_count_towards_the_time_to_sync)
{
	struct host *host = world->hosts[1];

	stop_all();
	host_replace_disk(host, NULL);
	host_restart(host);
	expect_no_fault();
	world_run(world, WAIT_US);
	host_restart(first);
	for (unsigned ms = 0; ms < 5000 && !host_is_initialized(host); ms++)
		world_run(world, MS_US);
	ck_assert(host_is_initialized(host));
	ck_assert(!host_is_synced(host));
	expect_no_fault();
}
END_TEST

/* --- when the operator has to step in --- */

/* All hosts lose their journals, then all but one, then their whole directories. */
START_TEST(only_a_cluster_that_is_lost_gets_a_bootstrap)
{
	stop_all();
	for (size_t i = 0; i < HOST_COUNT; i++) {
		if (_i == 2)
			host_replace_disk(world->hosts[i], NULL);
		else if (_i == 0 || i != 1)
			host_lose_journal(world->hosts[i]);
		host_restart(world->hosts[i]);
	}
	expect_no_fault();
	if (_i != 1)
		ck_assert(!world_run_until(world, world_is_synced, NULL, WAIT_US));
	ck_assert_int_eq(rescue_world(world), _i != 1 ? RESCUE_BOOTSTRAP : RESCUE_NONE);
	converge();
	expect_no_fault();
}
END_TEST

/* The others have the seed's name in the first case, and its old address in the second.
 */
START_TEST(only_a_host_whose_address_nobody_can_know_gets_a_join)
{
	world->has_fixed_seeds = _i == 1;
	recreate_first();
	if (_i == 1)
		ck_assert(!world_run_until(world, world_is_synced, NULL, WAIT_US));
	ck_assert_int_eq(rescue_world(world), _i == 1 ? RESCUE_JOIN : RESCUE_NONE);
	converge();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("init_check");
	TCase *tcase = add_case(suite, "check");

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_add_test(tcase, a_bootstrap_without_the_operator_is_reported);
	tcase_add_test(tcase, a_recreated_seed_joins_a_healthy_cluster);
	tcase_add_loop_test(tcase,
		hosts_that_are_initialized_in_the_same_instant_are_no_cluster_yet, 0,
		2);
	tcase_add_test(tcase, a_new_state_that_does_not_sync_is_reported);
	tcase_add_loop_test(
		tcase, a_survivor_that_does_not_become_synced_is_reported, 0, 2);
	tcase_add_test(tcase, a_restarted_node_that_does_not_become_synced_is_reported);
	tcase_add_test(
		tcase, the_wait_for_a_seed_does_not_count_towards_the_time_to_sync);
	tcase = add_case(suite, "rescue");
	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_add_loop_test(tcase, only_a_cluster_that_is_lost_gets_a_bootstrap, 0, 3);
	tcase_add_loop_test(
		tcase, only_a_host_whose_address_nobody_can_know_gets_a_join, 0, 2);
	return run_suite(suite);
}
