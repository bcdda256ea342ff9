/* SPDX-License-Identifier: MIT */
/*
 * When a node may call itself the cluster, and what it has to receive before it is
 * synced. The hosts are on a local network and keep their state.
 */
#include <stdcountof.h>

#include "gossip/node.h"
#include "gossip/request.h"
#include "scene.h"
#include "sim/checks/voter_check.h"
#include "sim/world/traffic.h"

#include "run.h"

#define SEED_COUNT 5

static struct world *world;

/* The hosts that are added join the first `seed_count`. */
static void
begin(int seed, size_t seed_count)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)seed);
	world->settings.keeps = true;
	world->settings.seed_count = seed_count;
	world->settings.forget_after_ms = 20 * SECOND_MS;
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static void
await_cluster(uint64_t span_us)
{
	ck_assert(world_run_until(world, world_knows_all, NULL, span_us));
	ck_assert(world_run_until(world, world_is_synced, NULL, span_us));
	ck_assert(world_run_until(world, world_agrees, NULL, span_us));
}

/* Three hosts with one key. The first has no seeds, or itself. */
static void
form_cluster(int seed, bool is_own_seed)
{
	begin(seed, is_own_seed);
	world_add(world);
	world->settings.seed_count = 1;
	world_add(world);
	world_add(world);
	await_cluster(10 * SECOND_US);
	scene_write(world, 0, "key", "value", 0);
	world_run(world, 3 * SECOND_US);
}

static void
replace(size_t index)
{
	host_stop(world->hosts[index]);
	host_replace_disk(world->hosts[index], NULL);
	host_restart(world->hosts[index]);
}

static enum err
forget(size_t host, const char *name)
{
	return host_ask(world->hosts[host],
		(struct input){.kind = INPUT_FORGET, .key = bytes_of_string(name)});
}

static enum err
bootstrap(size_t host)
{
	return host_ask(world->hosts[host], (struct input){.kind = INPUT_BOOTSTRAP});
}

static size_t
peer_count(size_t host)
{
	struct remembered_peer peer;
	size_t cursor = 0;
	size_t count = 0;

	while (node_next_peer(world->hosts[host]->node, &cursor, &peer))
		count++;
	return count;
}

/* Fails if the host is synced at any time without the key. */
static void
await_key(size_t host, uint64_t span_us)
{
	uint64_t end_us = world->network.now_us + span_us;

	while (!scene_status(world, host).synced) {
		ck_assert_uint_lt(world->network.now_us, end_us);
		world_run(world, MS_US);
	}
	ck_assert_uint_eq(scene_status(world, host).key_count, 1);
}

/* --- new clusters --- */

/* Without seeds, with itself as the seed, or beside other empty hosts. */
START_TEST(empty_hosts_wait_for_the_operator)
{
	size_t count = _i < 2 ? 1 : 3;

	begin(_i, _i > 0);
	world->is_unattended = true;
	while (world->count < count)
		world_add(world);
	world_run(world, 600 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		ck_assert_int_eq(scene_status(world, i).sync_state, SYNC_NO_CLUSTER);
	ck_assert_int_eq(bootstrap((size_t)_i % count), ERR_OK);
	await_cluster(SECOND_US);
	ck_assert(world_run_until(world, world_has_stable_voters, NULL, SECOND_US));
	ck_assert_int_eq(bootstrap(0), ERR_DUPLICATE);
}
END_TEST

START_TEST(the_host_that_bootstraps_is_the_first_voter)
{
	struct quorum_view view;

	begin(_i, 0);
	world->settings.keeps = _i % 2 == 0;
	node_quorum(world_add(world)->node, &view);
	ck_assert(view.has_quorum && view.is_voter);
	ck_assert_uint_eq(view.voter_count, 1);
	ck_assert_uint_eq(view.lock_wait_ms, 0);
}
END_TEST

/* It has dropped its list, like any image that starts under another name. */
START_TEST(only_a_single_host_lists_itself_after_a_rename)
{
	struct quorum_view view;

	begin(_i, 1);
	while (world->count < 1 + (size_t)_i % 2)
		world_add(world);
	await_cluster(5 * SECOND_US);
	world->hosts[0]->side = 1;
	for (int i = 0; i <= _i / 2; i++) {
		ck_assert_int_eq(
			host_ask(world->hosts[0], (struct input){.kind = INPUT_LEAVE}),
			ERR_OK);
		world_run(world, 5 * SECOND_US);
		host_stop(world->hosts[0]);
		host_rename(world->hosts[0]);
		host_restart(world->hosts[0]);
		world_run(world, 10 * SECOND_US);
	}
	node_quorum(world->hosts[0]->node, &view);
	ck_assert_int_eq(view.has_quorum, world->count == 1);
}
END_TEST

/* As after an upgrade of a cluster that had chosen none. */
START_TEST(a_cluster_without_voters_gets_them_from_a_bootstrap)
{
	struct quorum_view view;

	begin(_i, 0);
	world->is_unattended = true;
	scene_fill(world, 3);
	world_run(world, 60 * SECOND_US);
	node_quorum(world->hosts[1]->node, &view);
	ck_assert(!view.has_quorum);
	ck_assert_int_eq(bootstrap((size_t)_i % 3), ERR_OK);
	world_run(world, SECOND_US);
	node_quorum(world->hosts[_i % 3]->node, &view);
	ck_assert(view.has_quorum);
	ck_assert_uint_eq(view.voter_count, 3);
	ck_assert_uint_gt(view.lock_wait_ms, 13 * SECOND_MS);
}
END_TEST

START_TEST(a_bootstrap_finds_a_seed_that_has_just_returned)
{
	struct host *host;

	form_cluster(_i, false);
	world->hosts[0]->side = world->hosts[1]->side = world->hosts[2]->side = 1;
	host = world_add(world);
	world_run(world, (60 + (uint64_t)_i) * SECOND_US);
	host->side = 1;
	node_look_for_cluster(host->node, host_now(host));
	traffic_settle(host);
	while (node_is_looking(host->node))
		world_run(world, MS_US);
	ck_assert_int_ne(bootstrap(3), ERR_OK);
	await_key(3, SECOND_US);
}
END_TEST

START_TEST(a_crash_before_the_bootstrap_is_detected_as_quickly_as_later)
{
	begin(_i, 3);
	world->is_unattended = true;
	for (int i = 0; i < 3; i++)
		world_add(world);
	world_run(world, 2 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	ck_assert(!scene_status(world, 0).initialized);
	host_crash(world->hosts[2]);
	ck_assert(world_run_until(world, world_knows_all, NULL, 3 * SECOND_US));
}
END_TEST

START_TEST(silent_seeds_may_be_the_cluster)
{
	form_cluster(_i, false);
	world->hosts[1]->side = 1;
	replace(1);
	world_run(world, 600 * SECOND_US);
	ck_assert_int_eq(scene_status(world, 1).sync_state, SYNC_NO_SEED);
	world->hosts[1]->side = 0;
	await_key(1, 5 * SECOND_US);
	ck_assert(scene_status(world, 1).synced_from_peer);
}
END_TEST

/* Its ping can overtake the end of its stream. */
START_TEST(the_first_host_fetches_nothing_from_a_newcomer)
{
	begin(_i, 0);
	world_add(world);
	world->settings.seed_count = 1;
	while (world->count < 8) {
		world_add(world);
		await_cluster(5 * SECOND_US);
	}
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).exchanges_started, 0);
}
END_TEST

/* --- lost states --- */

START_TEST(the_first_host_finds_its_peers_without_a_journal)
{
	struct host *first;

	form_cluster(_i, false);
	first = world->hosts[0];
	host_crash(first);
	host_lose_journal(first);
	first->side = 1;
	first->address.port++;
	host_restart(first);
	world_run(world, 600 * SECOND_US);
	ck_assert_int_eq(scene_status(world, 0).sync_state, SYNC_SEEKING);
	first->side = 0;
	await_key(0, 5 * SECOND_US);
	ck_assert_int_eq(bootstrap(0), ERR_DUPLICATE);
	ck_assert_uint_eq(scene_status(world, 0).key_count, 1);
}
END_TEST

/* Every member that they know has responded, but they know only each other. */
START_TEST(wiped_hosts_that_meet_first_still_wait_for_their_cluster)
{
	form_cluster(_i, true);
	world->hosts[2]->side = 1;
	replace(0);
	replace(1);
	world_run(world, 2 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).members[MEMBER_ALIVE], 2);
	ck_assert(!scene_status(world, 0).initialized);
	ck_assert(!scene_status(world, 1).initialized);
	world->hosts[2]->side = 0;
	await_key(0, 5 * SECOND_US);
	await_key(1, 5 * SECOND_US);
}
END_TEST

/* The others have forgotten its old address, and find the new one by a lookup. */
START_TEST(a_recreated_seed_is_found)
{
	form_cluster(_i, true);
	host_stop(world->hosts[0]);
	world_run(world, (10 + 7 * (uint64_t)_i) * SECOND_US);
	host_replace_disk(world->hosts[0], NULL);
	world->hosts[0]->address.port++;
	host_restart(world->hosts[0]);
	await_key(0, 5 * SECOND_US);
}
END_TEST

START_TEST(replacing_all_hosts_keeps_the_tombstones)
{
	form_cluster(_i, _i % 2 == 0);
	host_stop(world->hosts[2]);
	scene_write(world, 0, "key", NULL, 0);
	world_run(world, 40 * SECOND_US);
	for (size_t i = 0; i < 2; i++) {
		replace(i);
		await_cluster(20 * SECOND_US);
		world_run(world, 2 * SECOND_US);
		ck_assert(scene_status(world, i).synced_from_peer);
	}
	host_restart(world->hosts[2]);
	await_cluster(20 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).key_count, 0);
}
END_TEST

/* Clients delete what a cluster lacks once a new state has synced from it. */
START_TEST(an_empty_cluster_does_not_vouch_for_missing_keys)
{
	form_cluster(_i, true);
	for (size_t i = 0; i < 3; i++) {
		host_crash(world->hosts[i]);
		host_replace_disk(world->hosts[i], NULL);
	}
	for (size_t i = 0; i < 3; i++) {
		host_restart(world->hosts[i]);
		host_bootstrap(world->hosts[0]);
		world_run(world, 10 * SECOND_US);
	}
	scene_write(world, 0, "@self/role", "web", 0);
	for (size_t i = 0; i < 3; i++) {
		host_stop(world->hosts[i]);
		host_restart(world->hosts[i]);
		await_cluster(10 * SECOND_US);
		world_run(world, 5 * SECOND_US);
	}
	for (size_t i = 0; i < 3; i++)
		ck_assert(scene_status(world, i).has_joined &&
			  !scene_status(world, i).synced_from_peer);
}
END_TEST

/* --- lost peers --- */

START_TEST(the_last_survivor_boots)
{
	form_cluster(_i, false);
	host_crash(world->hosts[0]);
	host_crash(world->hosts[2]);
	world_run(world, (_i % 2 == 0 ? 15 : 60) * SECOND_US);
	ck_assert(scene_status(world, 1).stale);
	ck_assert_int_eq(forget(1, "n0"), ERR_OK);
	ck_assert_int_eq(forget(1, "n2"), ERR_OK);
	ck_assert_uint_eq(peer_count(1), 0);
	host_stop(world->hosts[1]);
	host_restart(world->hosts[1]);
	await_key(1, 5200 * MS_US);
	ck_assert(scene_status(world, 1).stale);
}
END_TEST

START_TEST(an_expired_member_is_forgotten_on_all_hosts)
{
	form_cluster(_i, false);
	host_crash(world->hosts[2]);
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).members[MEMBER_DEAD], 0);
	ck_assert_uint_eq(peer_count(1), 2);
	ck_assert_int_eq(forget(0, "n2"), ERR_OK);
	world_run(world, SECOND_US);
	ck_assert_uint_eq(peer_count(0) + peer_count(1), 2);
	ck_assert_int_eq(forget(1, "n2"), ERR_NOT_FOUND);
}
END_TEST

/* No seed leads from one half to the other. */
START_TEST(halves_that_have_expired_each_other_merge)
{
	form_cluster(_i, false);
	world_add(world);
	world_add(world);
	await_cluster(5 * SECOND_US);
	host_crash(world->hosts[0]);
	world->hosts[1]->side = world->hosts[2]->side = 1;
	world_run(world, 100 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 1).members[MEMBER_DEAD], 0);
	world->hosts[1]->side = world->hosts[2]->side = 0;
	await_cluster(40 * SECOND_US);
}
END_TEST

int
main(void)
{
	const TTest *const tests[] = {
		empty_hosts_wait_for_the_operator,
		the_host_that_bootstraps_is_the_first_voter,
		only_a_single_host_lists_itself_after_a_rename,
		a_cluster_without_voters_gets_them_from_a_bootstrap,
		a_bootstrap_finds_a_seed_that_has_just_returned,
		a_crash_before_the_bootstrap_is_detected_as_quickly_as_later,
		silent_seeds_may_be_the_cluster,
		the_first_host_fetches_nothing_from_a_newcomer,
		the_first_host_finds_its_peers_without_a_journal,
		wiped_hosts_that_meet_first_still_wait_for_their_cluster,
		a_recreated_seed_is_found,
		replacing_all_hosts_keeps_the_tombstones,
		an_empty_cluster_does_not_vouch_for_missing_keys,
		the_last_survivor_boots,
		an_expired_member_is_forgotten_on_all_hosts,
		halves_that_have_expired_each_other_merge,
	};
	Suite *suite = suite_create("bootstrap");
	TCase *tcase = add_case(suite, "bootstrap");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	for (size_t i = 0; i < countof(tests); i++)
		tcase_add_loop_test(tcase, tests[i], 0, SEED_COUNT);
	return run_suite(suite);
}
