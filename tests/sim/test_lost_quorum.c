/* SPDX-License-Identifier: MIT */
/* Physics: up to nine hosts with disks on a local network, unless a test says more.
 * When partitions, shutdowns and lost votes take the quorum, and what brings it back.
 */
#include "voting.h"

#include <stdio.h>

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

START_TEST(a_quorum_is_back_within_3_s_of_a_majority)
{
	world = voting_world(5, (uint64_t)_i);
	for (size_t i = 0; i < 5; i++)
		world->hosts[i]->side = (unsigned)i / 2;
	world_run(world, 120 * SECOND_US);
	expect_no_quorum(world->hosts[0]);
	world->hosts[4]->side = 0;
	ck_assert_int_eq(quorum_write(world->hosts[0], "back", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(expiry_gives_a_minority_no_quorum)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.forget_after_ms = 5 * SECOND_MS;
	grow(world, 5);
	world->hosts[0]->side = world->hosts[1]->side = 1;
	world_run(world, 120 * SECOND_US);
	ck_assert_uint_eq(world->hosts[0]->node->members.count, 2);
	expect_no_quorum(world->hosts[0]);
	ck_assert_int_eq(quorum_write(world->hosts[2], "majority", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(new_hosts_give_a_minority_no_quorum)
{
	world = voting_world(3, 1);
	world->hosts[1]->side = world->hosts[2]->side = 1;
	while (world->count < 7)
		world_add(world);
	world_run(world, 30 * SECOND_US);
	ck_assert_uint_eq(world->hosts[6]->node->members.live_count, 5);
	expect_no_quorum(world->hosts[0]);
	expect_no_quorum(world->hosts[6]);
}
END_TEST

START_TEST(after_a_staged_shutdown_the_last_host_must_return)
{
	world = voting_world(3, (uint64_t)_i);
	stop_cleanly(world, 2, 1);
	stop_cleanly(world, 1, 1);
	ck_assert_int_eq(quorum_write(world->hosts[0], "last", QUORUM_US), ERR_OK);
	stop_cleanly(world, 0, 1);
	host_restart(world->hosts[1]);
	host_restart(world->hosts[2]);
	expect_no_quorum(world->hosts[1]);
	expect_no_quorum(world->hosts[2]);
	host_restart(world->hosts[0]);
	expect_acknowledged(world->hosts[2], "last");
	await_voters(world);
}
END_TEST

START_TEST(hosts_that_stop_together_leave_a_quorum)
{
	world = voting_world(5, (uint64_t)_i);
	ck_assert_int_eq(quorum_write(world->hosts[4], "first", QUORUM_US), ERR_OK);
	stop_cleanly(world, 2, 3);
	expect_acknowledged(world->hosts[0], "first");
}
END_TEST

/* It leaves in each stage of the change, and exits at once or keeps responding. */
START_TEST(a_host_that_stops_while_it_becomes_a_voter_leaves_a_quorum)
{
	const struct change_run *change;

	world = voting_world(1, 1);
	ck_assert_int_eq(quorum_write(world->hosts[0], "first", QUORUM_US), ERR_OK);
	change = &world->hosts[0]->node->quorum.leader.change;
	world_add(world);
	while (change->stage == CHANGE_IDLE)
		world_run(world, 10);
	for (int i = 0; i < _i / 2 && change->stage != CHANGE_IDLE; i++) {
		enum change_stage stage = change->stage;

		while (change->stage == stage)
			world_run(world, 10);
	}
	if (_i % 2 == 0) {
		stop_cleanly(world, 1, 1);
	} else {
		node_leave(world->hosts[1]->node, host_now(world->hosts[1]));
		traffic_settle(world->hosts[1]);
		world_run(world, LEAVING_US);
		host_stop(world->hosts[1]);
	}
	expect_acknowledged(world->hosts[0], "first");
}
END_TEST

START_TEST(after_a_shutdown_of_all_any_majority_has_a_quorum)
{
	world = voting_world(3, (uint64_t)_i);
	stop_cleanly(world, 0, 3);
	for (size_t i = 0; i < 3; i++)
		if (i != (size_t)_i % 3)
			host_restart(world->hosts[i]);
	ck_assert_int_eq(
		quorum_write(world->hosts[(_i + 1) % 3], "back", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(voters_that_return_apart_have_a_quorum_3_s_after_the_partition)
{
	world = voting_world(2, (uint64_t)_i);
	stop_cleanly(world, 0, 2);
	world->hosts[1]->side = 1;
	host_restart(world->hosts[0]);
	host_restart(world->hosts[1]);
	world_run(world, (uint64_t)(1 + _i * _i) * 300 * MS_US);
	world->hosts[1]->side = 0;
	ck_assert_int_eq(quorum_write(world->hosts[0], "back", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(forget_overrides_the_voters_and_locks_wait_15_s)
{
	struct host *host;
	uint64_t began_us;

	world = voting_world(3, 1);
	host = world->hosts[0];
	host_crash(world->hosts[1]);
	host_crash(world->hosts[2]);
	expect_no_quorum(host);
	forget(host, "n1");
	expect_no_quorum(host);
	forget(host, "n2");
	began_us = world->network.now_us;
	ck_assert_int_eq(quorum_write(host, "alone", QUORUM_US), ERR_OK);
	ck_assert_uint_gt(view_of(host).lock_wait_ms, 11000);
	await_lock(host, "lock");
	ck_assert_uint_ge(world->network.now_us - began_us, 15 * SECOND_US);
	ck_assert_uint_le(world->network.now_us - began_us, 16 * SECOND_US);

	host_restart(world->hosts[1]);
	host_restart(world->hosts[2]);
	await_voters(world);
	expect_acknowledged(world->hosts[2], "alone");
	ck_assert_int_eq(try_lock(world->hosts[2], "lock"), ERR_CONFLICT);
}
END_TEST

/* A node that never saw a voter's record knows only its short id. The voters here are
 * dead members, or remembered peers whose records have expired. */
START_TEST(forget_takes_the_short_id_of_a_voter)
{
	struct path path = scene_local();
	struct host *host;

	world = world_new(&path, 1);
	if (_i == 1)
		world->settings.forget_after_ms = 5 * SECOND_MS;
	grow(world, 3);
	host = world->hosts[0];
	host_crash(world->hosts[1]);
	host_crash(world->hosts[2]);
	world_run(world, 60 * SECOND_US);
	for (size_t i = 1; i < 3; i++) {
		const uint8_t *id = world->hosts[i]->disk.identity.id;
		char text[2 * WIRE_SHORT_ID_SIZE + 1];

		for (size_t j = 0; j < WIRE_SHORT_ID_SIZE; j++)
			snprintf(text + 2 * j, 3, "%02x", id[j]);
		forget(host, text);
	}
	ck_assert_int_eq(quorum_write(host, "alone", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(a_lost_vote_counts_only_after_a_change)
{
	world = voting_world(3, 1);
	world->hosts[2]->side = 1;
	ck_assert_int_eq(quorum_write(world->hosts[0], "kept", QUORUM_US), ERR_OK);
	world->hosts[1]->side = 1;
	lose_vote(world->hosts[1]);
	expect_no_quorum(world->hosts[2]);
	world->hosts[0]->side = 1;
	await_voters(world);
	host_crash(world->hosts[0]);
	expect_acknowledged(world->hosts[2], "kept");
	ck_assert_uint_eq(view_of(world->hosts[2]).lock_wait_ms, 0);
}
END_TEST

static bool
has_two_live(const struct world *unused, const void *host)
{
	(void)unused;
	return ((const struct host *)host)->node->members.live_count == 2;
}

/* It may know a later list than a leader that was restored from a backup. */
START_TEST(no_change_is_forced_until_a_reinstalled_host_responds)
{
	struct host *leader;
	struct host *other;
	struct list_id before;

	world = voting_world(2, 1);
	leader = world->hosts[0];
	other = world->hosts[1];
	before = host_voters(leader)->id;
	host_crash(other);
	world_run(world, 30 * SECOND_US);
	host_replace_disk(other, NULL);
	host_restart(other);
	ck_assert(world_run_until(world, has_two_live, leader, SECOND_US));
	host_stall(other);
	world_run(world, 10 * SECOND_US);
	ck_assert(list_id_equal(host_voters(leader)->id, before));
	host_resume(other);
	ck_assert_int_eq(quorum_write(leader, "on", 10 * SECOND_US), ERR_OK);
}
END_TEST

/* Only the last voter knows that it has accepted a list of hosts that are gone. */
START_TEST(a_repair_that_cannot_succeed_is_rarely_repeated)
{
	struct message_counter counter = {.observer = {.seen = count_messages}};
	struct voters *last;

	world = voting_world(3, (uint64_t)_i);
	lose_vote(find_voter(world, 1));
	lose_vote(find_voter(world, 2));
	last = &find_voter(world, 2)->node->quorum.voters;
	last->accepted_ballot = 1;
	last->accepted = last->list;
	last->accepted.id.epoch++;
	last->accepted.voters[0].member++;
	last->accepted.voters[1].member++;
	world_run(world, 120 * SECOND_US);
	world_observe(world, &counter.observer);
	world_run(world, 60 * SECOND_US);
	world_unobserve(world, &counter.observer);
	ck_assert(!view_of(find_voter(world, 0)).has_quorum);
	ck_assert_uint_le(counter.count, 100);
}
END_TEST

/* As after an override on a host without storage, which then adopted another list. */
START_TEST(forget_replaces_a_list_that_is_retired_without_a_successor)
{
	struct voters *voters;
	struct host *host;

	world = voting_world(3, 1);
	host = world->hosts[0];
	voters = &host->node->quorum.voters;
	host_crash(world->hosts[1]);
	host_crash(world->hosts[2]);
	voters_succeed(voters, voters->list.id, &(struct voter_list){0});
	expect_no_quorum(host);
	forget(host, "n1");
	forget(host, "n2");
	ck_assert_int_eq(quorum_write(host, "alone", QUORUM_US), ERR_OK);
}
END_TEST

static void
reinstall(struct host *host)
{
	host_crash(host);
	host_replace_disk(host, NULL);
	host->settings.seed_count = 1;
	host_restart(host);
}

START_TEST(two_hosts_recover_when_one_is_reinstalled)
{
	world = voting_world(2, 1);
	ck_assert_int_eq(quorum_write(world->hosts[0], "kept", QUORUM_US), ERR_OK);
	reinstall(world->hosts[1]);
	world_run(world, 10 * SECOND_US);
	await_voters(world);
	expect_acknowledged(world->hosts[1], "kept");
}
END_TEST

START_TEST(a_reinstalled_majority_needs_the_operator)
{
	world = voting_world(3, 1);
	reinstall(world->hosts[1]);
	reinstall(world->hosts[2]);
	ck_assert(world_run_until(world, world_is_synced, NULL, 30 * SECOND_US));
	world_run(world, 20 * SECOND_US);
	expect_no_quorum(world->hosts[0]);
}
END_TEST

/* Its backup is from when it was the only voter. */
START_TEST(a_restored_host_forms_no_list_while_it_is_cut_off)
{
	struct host *host;

	world = voting_world(3, 1);
	host = world->hosts[0];
	stop_cleanly(world, 2, 1);
	stop_cleanly(world, 1, 1);
	host_save(host);
	host_restart(world->hosts[1]);
	host_restart(world->hosts[2]);
	await_voters(world);
	host_crash(host);
	host_replace_disk(host, &host->saved);
	host->side = 1;
	host->settings.has_lost_writes = true;
	host_restart(host);
	expect_no_quorum(host);
	host->side = 0;
	await_voters(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("lost_quorum");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core, a_quorum_is_back_within_3_s_of_a_majority, 0, 5);
	tcase_add_test(core, expiry_gives_a_minority_no_quorum);
	tcase_add_test(core, new_hosts_give_a_minority_no_quorum);
	tcase_add_loop_test(
		core, after_a_staged_shutdown_the_last_host_must_return, 0, 6);
	tcase_add_loop_test(core, hosts_that_stop_together_leave_a_quorum, 0, 6);
	tcase_add_loop_test(core,
		a_host_that_stops_while_it_becomes_a_voter_leaves_a_quorum, 0,
		2 * CHANGE_DECIDING);
	tcase_add_loop_test(
		core, after_a_shutdown_of_all_any_majority_has_a_quorum, 0, 6);
	tcase_add_loop_test(core,
		voters_that_return_apart_have_a_quorum_3_s_after_the_partition, 0, 10);
	tcase_add_test(core, forget_overrides_the_voters_and_locks_wait_15_s);
	tcase_add_loop_test(core, forget_takes_the_short_id_of_a_voter, 0, 2);
	tcase_add_test(core, a_lost_vote_counts_only_after_a_change);
	tcase_add_test(core, no_change_is_forced_until_a_reinstalled_host_responds);
	tcase_add_loop_test(
		core, a_repair_that_cannot_succeed_is_rarely_repeated, 0, 3);
	tcase_add_test(
		core, forget_replaces_a_list_that_is_retired_without_a_successor);
	tcase_add_test(core, two_hosts_recover_when_one_is_reinstalled);
	tcase_add_test(core, a_reinstalled_majority_needs_the_operator);
	tcase_add_test(core, a_restored_host_forms_no_list_while_it_is_cut_off);
	return run_suite(suite);
}
