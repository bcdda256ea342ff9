/* SPDX-License-Identifier: MIT */
/*
 * Physics: four hosts with disks on a local network, 0.3 to 1 ms one way, nothing lost.
 * The first host is the only seed of all. There are no faults, and the operator has one
 * kind of action. A sweep would pass as well if the actions did nothing, so these tests
 * look for their effects.
 */
#include "gossip/node_parts.h"
#include "scene.h"
#include "sim/runs/admin.h"

#include "run.h"

#define HOST_COUNT 4
#define WAIT_US (600 * SECOND_US)

static struct world *world;
static struct run_log run_log;
static struct history history;
static struct ledger ledger;
static struct chaos chaos;
static struct admin admin;

static void
setup(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = true;
	world->settings.seed_count = 1;
	while (world->count < HOST_COUNT)
		world_add(world);
	ck_assert(world_run_until(world, world_is_synced, NULL, WAIT_US));
	run_log = (struct run_log){.world = world};
	history_init(&history, world, &run_log);
	ledger_init(&ledger, world, &run_log);
	chaos_init(&chaos, &history, 1);
	admin_init(&admin, &chaos, &ledger, 1);
}

static void
teardown(void)
{
	admin_fini(&admin);
	ledger_fini(&ledger);
	history_fini(&history);
	world_free(world);
}

static void
act_until(enum action action, bool (*is_done)(void))
{
	uint64_t end_us = world->network.now_us + WAIT_US;

	admin.kinds = 1U << action;
	while (!is_done()) {
		ck_assert_uint_lt(admin.poll_us, end_us);
		world_run_to(world, admin.poll_us);
		ck_assert_msg(ledger_check(&ledger), "%s", run_log.fault);
		admin_act(&admin);
		if (action == ACTION_WIPE)
			ledger_excuse(&ledger);
	}
}

static size_t
count_members(enum member_state state)
{
	size_t count = 0;

	for (size_t i = 0; i < HOST_COUNT; i++)
		if (world->hosts[i]->node != NULL)
			count += world->hosts[i]->node->members.state_count[state];
	return count;
}

static bool
has_one_left(void)
{
	return running_count(world) < HOST_COUNT && count_members(MEMBER_LEFT) != 0;
}

static bool
are_all_running(void)
{
	return running_count(world) == HOST_COUNT;
}

START_TEST(a_host_says_goodbye_and_comes_back)
{
	act_until(ACTION_STOP, has_one_left);
	ck_assert_uint_eq(count_members(MEMBER_DEAD), 0);
	act_until(ACTION_FORGET, are_all_running);
}
END_TEST

static bool
is_one_wiped(bool has_peers)
{
	for (size_t i = 0; i < HOST_COUNT; i++) {
		const struct host *host = world->hosts[i];

		if (host->node == NULL && host->disk.clocks_committed.boot == 0 &&
			(host->disk.peer_count != 0) == has_peers)
			return true;
	}
	return false;
}

static bool
is_journal_lost(void)
{
	return is_one_wiped(true);
}

static bool
is_directory_lost(void)
{
	return is_one_wiped(false);
}

START_TEST(hosts_lose_their_journal_or_their_directory)
{
	act_until(ACTION_WIPE, is_journal_lost);
	act_until(ACTION_WIPE, is_directory_lost);
}
END_TEST

static bool
is_one_dead(void)
{
	return count_members(MEMBER_DEAD) != 0;
}

static bool
is_one_forgotten(void)
{
	return world->hosts[0]->node->members.count < HOST_COUNT;
}

START_TEST(a_dead_member_is_forgotten)
{
	host_crash(world->hosts[1]);
	act_until(ACTION_FORGET, is_one_dead);
	act_until(ACTION_FORGET, is_one_forgotten);
}
END_TEST

static bool
has_survivor_restarted(void)
{
	for (size_t i = 0; i < HOST_COUNT; i++) {
		const struct host *host = world->hosts[i];

		if (host_is_synced(host) && host->epoch == 1 &&
			host->node->members.count == 1)
			return running_count(world) == 1;
	}
	return false;
}

START_TEST(the_last_host_forgets_the_others_and_restarts)
{
	act_until(ACTION_SHRINK, has_survivor_restarted);
}
END_TEST

static bool
is_one_absent(void)
{
	return admin.rollout.is_active && admin.rollout.absent != NULL;
}

static bool
is_rollout_over(void)
{
	return !admin.rollout.is_active;
}

/* No write is excused during a rollout here. */
START_TEST(a_rollout_replaces_all_hosts_but_the_absent_one)
{
	struct identity before[HOST_COUNT];

	act_until(ACTION_ROLLOUT, is_one_absent);
	for (size_t i = 0; i < HOST_COUNT; i++)
		before[i] = world->hosts[i]->disk.identity;
	act_until(ACTION_ROLLOUT, is_rollout_over);
	for (size_t i = 0; i < HOST_COUNT; i++) {
		const struct host *host = world->hosts[i];
		bool is_same =
			memcmp(before[i].id, host->disk.identity.id, NODE_ID_SIZE) == 0;

		ck_assert_int_eq(is_same, host == admin.rollout.absent);
	}
	ck_assert(are_all_running());
	ck_assert(world_run_until(world, world_agrees, NULL, WAIT_US));
	ck_assert_msg(ledger_check_end(&ledger), "%s", run_log.fault);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("admin");
	TCase *tcase = add_case(suite, "admin");

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_add_test(tcase, a_host_says_goodbye_and_comes_back);
	tcase_add_test(tcase, hosts_lose_their_journal_or_their_directory);
	tcase_add_test(tcase, a_dead_member_is_forgotten);
	tcase_add_test(tcase, the_last_host_forgets_the_others_and_restarts);
	tcase_add_test(tcase, a_rollout_replaces_all_hosts_but_the_absent_one);
	return run_suite(suite);
}
