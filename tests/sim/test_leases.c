/* SPDX-License-Identifier: MIT */
/* Physics: up to seven hosts with disks on a local network, unless a test says more.
 * What becomes of locks while hosts and voters come and go. */
#include <stdio.h>

#include "voting.h"

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

/* The holder is the leader, another voter, or no voter. */
START_TEST(a_dead_holders_lock_is_free_within_16_s)
{
	struct host *holder;
	struct host *waiter;
	uint64_t lease_us;
	uint64_t took_us;
	uint64_t epoch;

	world = voting_world(7, (uint64_t)_i);
	holder = _i % 3 == 2 ? find_spare(world) : find_voter(world, (size_t)_i % 3);
	waiter = find_voter(world, 4);
	epoch = view_of(waiter).epoch;
	ck_assert_int_eq(try_lock(holder, "lock"), ERR_OK);
	world_run(world, 2 * SECOND_US + (uint64_t)_i * 170 * MS_US);
	lease_us = lock_at(holder, "lock").until_us - host_now(holder).mono_us;
	host_crash(holder);
	took_us = await_lock(waiter, "lock");
	ck_assert_uint_ge(took_us, lease_us);
	ck_assert_uint_le(took_us, 16 * SECOND_US);
	ck_assert_int_eq(view_of(waiter).epoch > epoch, _i % 3 != 2);
}
END_TEST

static void
lock_briefly(struct host *host)
{
	struct settle settle = lock_of("lock");

	settle.lease_ms = 5 * SECOND_MS;
	ck_assert_int_eq(finish(host, begin(host, settle), 5 * SECOND_US), ERR_OK);
}

/* In the later cases, the other voters restart just before. */
START_TEST(a_short_lease_is_free_within_6_s)
{
	struct host *holder;
	struct host *waiter;
	uint64_t lease_us;
	uint64_t took_us;

	world = voting_world(_i % 2 == 0 ? 3 : 7, (uint64_t)_i);
	holder = find_voter(world, (size_t)_i % 2);
	waiter = find_voter(world, 2);
	lock_briefly(holder);
	world_run(world, 20 * SECOND_US + (uint64_t)_i * 170 * MS_US);
	for (size_t i = 0; _i >= 4 && i < world->count; i++) {
		if (world->hosts[i] == holder)
			continue;
		host_crash(world->hosts[i]);
		host_restart(world->hosts[i]);
		world_run(world, 300 * MS_US);
	}
	ck_assert_int_eq(lock_at(holder, "lock").state, LOCK_HELD);
	lease_us = lock_at(holder, "lock").until_us - host_now(holder).mono_us;
	host_crash(holder);
	took_us = await_lock(waiter, "lock");
	ck_assert_uint_ge(took_us, lease_us);
	ck_assert_uint_le(took_us, 6 * SECOND_US);
}
END_TEST

START_TEST(a_lock_cannot_be_resumed_with_a_shorter_lease)
{
	struct settle settle = lock_of("lock");
	struct settling *settling;
	struct host *host;

	world = voting_world(3, 1);
	host = world->hosts[0];
	ck_assert_int_eq(try_lock(host, "lock"), ERR_OK);
	settle.token = lock_at(host, "lock").token;
	settle.write.if_version = lock_at(host, "lock").version;
	host_crash(host);
	host_restart(host);
	settle.lease_ms = 5 * SECOND_MS;
	ck_assert_int_eq(node_settle(host->node, &settle, host_now(host), &settling),
		ERR_INVALID);
	settle.lease_ms = 15 * SECOND_MS;
	ck_assert_int_eq(finish(host, begin(host, settle), 5 * SECOND_US), ERR_OK);
}
END_TEST

static struct host *
find_other_voter(const struct host *holder)
{
	for (size_t rank = 0;; rank++) {
		uint64_t member = host_voters(holder)->voters[rank].member;

		ck_assert_uint_lt(rank, VOTER_COUNT_MAX);
		if (member != holder->node->members.self->short_id &&
			member_is_live(members_find(&holder->node->members, member)))
			return find_voter(world, rank);
	}
}

/* Each kill hits the leader, unless that is the holder. */
START_TEST(a_lock_survives_scaling_down_from_7_to_3)
{
	struct host *holder;

	world = voting_world(7, (uint64_t)_i);
	holder = _i % 2 == 0 ? find_spare(world) : find_voter(world, (size_t)_i % 5);
	if (_i < 10)
		ck_assert_int_eq(try_lock(holder, "lock"), ERR_OK);
	else
		lock_briefly(holder);
	while (running_count(world) > 3) {
		host_crash(find_other_voter(holder));
		world_run(world, 5 * SECOND_US);
	}
	world_run(world, 60 * SECOND_US);
	ck_assert_int_eq(lock_at(holder, "lock").state, LOCK_HELD);
	ck_assert_int_eq(try_lock(find_other_voter(holder), "lock"), ERR_CONFLICT);
}
END_TEST

START_TEST(a_merge_keeps_the_locks_of_both_clusters)
{
	static const char *const keys[] = {"even", "odd"};
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	while (world->count < 6) {
		struct host *host;

		world->settings.seed_count = world->count < 2 ? 0 : 2;
		host = world_add(world);
		host->side = (unsigned)host->index % 2;
		if (host->index == 1)
			host_bootstrap(host);
	}
	world_run(world, 20 * SECOND_US);
	ck_assert_uint_ne(host_voters(world->hosts[0])->id.lineage,
		host_voters(world->hosts[1])->id.lineage);
	for (size_t i = 0; i < 2; i++)
		ck_assert_int_eq(try_lock(world->hosts[4 + i], keys[i]), ERR_OK);
	for (size_t i = 0; i < 6; i++)
		world->hosts[i]->side = 0;
	await_voters(world);
	world_run(world, 20 * SECOND_US);
	for (size_t i = 0; i < 2; i++) {
		ck_assert_int_eq(
			lock_at(world->hosts[4 + i], keys[i]).state, LOCK_HELD);
		ck_assert_int_eq(try_lock(world->hosts[1 - i], keys[i]), ERR_CONFLICT);
	}
}
END_TEST

/* The holder is dead, so that only the copy brings its leases to the new voters. */
START_TEST(a_change_copies_more_leases_than_fit_a_page)
{
	const unsigned count = 4 * WIRE_LEASE_COUNT_MAX + (unsigned)_i;
	struct host *holder;
	char key[16];

	world = voting_world(2, 1);
	world->settings.keeps = false;
	holder = world_add(world);
	world_run(world, 3 * SECOND_US);
	for (unsigned i = 0; i < count; i++) {
		snprintf(key, sizeof(key), "lock%u", i);
		ck_assert_int_eq(try_lock(holder, key), ERR_OK);
	}
	host_crash(holder);
	grow(world, 6);
	host_crash(world->hosts[0]);
	host_crash(world->hosts[1]);
	world_run(world, 4 * SECOND_US);
	for (unsigned i = 0; i < count; i++) {
		snprintf(key, sizeof(key), "lock%u", i);
		ck_assert_int_eq(node_get(world->hosts[5]->node, bytes_of_string(key),
					 false, &(struct item){0}),
			ERR_NOT_FOUND);
		ck_assert_int_ne(
			finish(world->hosts[5], begin(world->hosts[5], lock_of(key)),
				100 * MS_US),
			ERR_OK);
	}
	ck_assert_int_eq(try_lock(world->hosts[5], "other"), ERR_OK);
}
END_TEST

/* Writes on all hosts until the lock is granted, or for NULL until it is released. */
static void
write_heavily(struct host *host, struct settling *settling)
{
	static unsigned count;
	char key[16];

	for (unsigned ms = 0; ms < 1000; ms++) {
		for (size_t i = 0; i < world->count; i++) {
			snprintf(key, sizeof(key), "load%u", count++ % 500);
			scene_write(world, i, key, "load", 0);
		}
		world_run(world, MS_US);
		if (settling != NULL ? node_settled(host->node, settling).is_done
				     : lock_at(host, "lock").state == LOCK_NONE)
			return;
	}
	ck_abort_msg("the load starves the handover");
}

/* The next holder is cut off during the release, and no two nodes have the same
 * fingerprint. */
START_TEST(a_handover_succeeds_under_5000_writes_a_second)
{
	char value[16];

	world = voting_world(5, 1);
	for (unsigned turn = 0; turn < 10; turn++) {
		struct host *host = world->hosts[turn % 5];
		struct host *next = world->hosts[(turn + 1) % 5];
		struct settling *settling = begin(host, lock_of("lock"));

		write_heavily(host, settling);
		ck_assert_int_eq(finish(host, settling, 0), ERR_OK);
		if (turn > 0)
			expect_value(host, "data", value);
		snprintf(value, sizeof(value), "%u", turn);
		/* The broadcast of this write reaches nobody. */
		host->loss = 1;
		scene_write(world, host->index, "data", value, 0);
		host->loss = 0;
		next->side = 1;
		unlock(host, "lock");
		write_heavily(host, NULL);
		next->side = 0;
	}
}
END_TEST

START_TEST(locks_and_changes_work_with_a_round_trip_of_600_ms)
{
	struct path path = {.delay = delay_uniform(290 * MS_US, 310 * MS_US)};
	struct host *holder;

	world = world_new(&path, (uint64_t)_i);
	grow(world, 3);
	holder = world->hosts[2];
	ck_assert_int_eq(quorum_write(holder, "far", 2 * SECOND_US), ERR_OK);
	ck_assert_int_eq(try_lock(holder, "lock"), ERR_OK);
	grow(world, 6);
	host_crash(find_other_voter(holder));
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(view_of(holder).present_count, 5);
	ck_assert_int_eq(lock_at(holder, "lock").state, LOCK_HELD);
	scene_write(world, holder->index, "data", "far", 0);
	unlock(holder, "lock");
	holder = find_other_voter(holder);
	ck_assert_uint_le(await_lock(holder, "lock"), 8 * SECOND_US);
	expect_value(holder, "data", "far");
}
END_TEST

/* The daemon forgets its last timestamp in a crash, and its clock has not advanced. */
START_TEST(a_repeated_ballot_does_not_release_the_lease_of_an_earlier_start)
{
	struct host *holder;
	uint64_t wall_ms;

	world = voting_world(6, 1);
	holder = find_spare(world);
	wall_ms = host_now(holder).wall_ms;
	ck_assert_int_eq(try_lock(holder, "lock"), ERR_OK);
	host_crash(holder);
	world_run(world, 5 * SECOND_US);
	holder->clock.offset_ms -= (int64_t)(host_now(holder).wall_ms - wall_ms) + 1;
	host_restart(holder);
	holder->clock.offset_ms++;
	ck_assert_int_eq(try_lock(holder, "lock"), ERR_CONFLICT);
	ck_assert_int_eq(try_lock(find_voter(world, 0), "lock"), ERR_CONFLICT);
}
END_TEST

START_TEST(a_node_that_cannot_fetch_the_state_does_not_keep_the_lock)
{
	struct settling *settling;
	struct host *slow;

	world = voting_world(3, 1);
	slow = world->hosts[0];
	slow->blocks_streams = true;
	cluster_write(world, 1, "large", 5000);
	world_run(world, SECOND_US);
	settling = begin(slow, lock_of("lock"));
	world_run(world, SECOND_US);
	ck_assert_int_eq(lock_at(slow, "lock").state, LOCK_HELD);
	ck_assert(!node_settled(slow->node, settling).is_done);
	world_run(world, 3 * SECOND_US);
	ck_assert_int_eq(try_lock(world->hosts[1], "lock"), ERR_OK);
	unlock(world->hosts[1], "lock");
	slow->blocks_streams = false;
	ck_assert_int_eq(finish(slow, settling, 30 * SECOND_US), ERR_OK);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("leases");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core, a_dead_holders_lock_is_free_within_16_s, 0, 6);
	tcase_add_loop_test(core, a_short_lease_is_free_within_6_s, 0, 8);
	tcase_add_test(core, a_lock_cannot_be_resumed_with_a_shorter_lease);
	tcase_add_loop_test(core, a_lock_survives_scaling_down_from_7_to_3, 0, 20);
	tcase_add_loop_test(core, a_merge_keeps_the_locks_of_both_clusters, 0, 4);
	tcase_add_loop_test(core, a_change_copies_more_leases_than_fit_a_page, 0, 2);
	tcase_add_test(core, a_handover_succeeds_under_5000_writes_a_second);
	tcase_add_loop_test(
		core, locks_and_changes_work_with_a_round_trip_of_600_ms, 0, 4);
	tcase_add_test(
		core, a_repeated_ballot_does_not_release_the_lease_of_an_earlier_start);
	tcase_add_test(core, a_node_that_cannot_fetch_the_state_does_not_keep_the_lock);
	return run_suite(suite);
}
