/* SPDX-License-Identifier: MIT */
/* Physics: up to nine hosts with disks on a local network, unless a test says more. How
 * the voter list follows the hosts, and when there is a quorum. */
#include "voting.h"

#include <stdio.h>

#include "run.h"
#include "sim/runs/rescue.h"

#define QUORUM_US (3 * SECOND_US)

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static void
expect_acknowledged(struct host *host, const char *value)
{
	ck_assert_int_eq(quorum_read(host), ERR_OK);
	expect_value(host, "key", value);
}

static void
expect_no_quorum(struct host *host)
{
	ck_assert_int_eq(quorum_write(host, "lost", 10 * SECOND_US), ERR_TIMEOUT);
	ck_assert(!view_of(host).has_quorum);
}

static void
forget(struct host *host, const char *name)
{
	ck_assert_int_eq(host_ask(host, (struct input){.kind = INPUT_FORGET,
						.key = bytes_of_string(name)}),
		ERR_OK);
}

/* --- partitions --- */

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

/* The old leader has stepped down, and its successor has missed the decision. */
START_TEST(a_leader_that_missed_its_list_is_told)
{
	struct voter_list next;
	struct host *successor;

	world = voting_world(5, 1);
	successor = find_voter(world, 1);
	next = *host_voters(successor);
	next.id.epoch++;
	next.voters[1] = next.voters[0];
	next.voters[0] = host_voters(successor)->voters[1];
	for (size_t i = 0; i < world->count; i++) {
		if (world->hosts[i] != successor)
			voters_learn(&world->hosts[i]->node->quorum.voters, &next);
		traffic_settle(world->hosts[i]);
	}
	world_run(world, 7 * SECOND_US);
	ck_assert_uint_eq(host_voters(successor)->id.epoch, next.id.epoch);
}
END_TEST

/* --- clean stops --- */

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

/* --- overrides and lost votes --- */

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
has_reached_stage(const struct world *unused, const void *stage)
{
	(void)unused;
	return find_voter(world, 0)->node->quorum.leader.change.stage >=
	       *(const enum change_stage *)stage;
}

/* The change is forced, and its coordinator crashes in each of its stages. */
START_TEST(two_hosts_recover_from_a_lost_vote)
{
	enum change_stage stage = (enum change_stage)_i;
	struct host *leader;

	world = voting_world(2, 1);
	world->flush_us = 5 * MS_US;
	leader = find_voter(world, 0);
	ck_assert_int_eq(quorum_write(leader, "kept", QUORUM_US), ERR_OK);
	lose_vote(find_voter(world, 1));
	ck_assert(world_run_until(world, has_reached_stage, &stage, 30 * SECOND_US));
	host_stop(leader);
	host_restart(leader);
	await_voters(world);
	expect_acknowledged(leader, "kept");
}
END_TEST

/* Stops the coordinator of the next change after it has asked the voters to accept the
 * list, and returns it. */
static struct host *
interrupt_change(struct voter_list *ret_accepted)
{
	for (unsigned step = 0; step < 300000; step++) {
		world_run(world, MS_US / 10);
		for (size_t i = 0; i < world->count; i++) {
			struct host *host = world->hosts[i];

			if (host->node == NULL ||
				host->node->quorum.leader.change.stage !=
					CHANGE_ACCEPTING)
				continue;
			*ret_accepted = host->node->quorum.leader.change.next;
			host_stop(host);
			world_run(world, 200 * MS_US);
			return host;
		}
	}
	ck_abort_msg("no change has begun");
}

static void
add_hosts_at_once(size_t count)
{
	world->settings.keeps = true;
	while (world->count < count)
		world_add(world);
	cluster_introduce(world, VIEWS_ALL);
}

/* All members then have accepted a list, and any of them may finish the change. */
START_TEST(an_interrupted_first_list_is_finished_by_one_of_many)
{
	struct path path = {.delay = delay_uniform(10 * MS_US, 100 * MS_US)};
	struct voter_list accepted;

	world = world_new(&path, (uint64_t)_i);
	add_hosts_at_once(30);
	host_restart(interrupt_change(&accepted));
	ck_assert(world_run_until(world, has_full_list, NULL, 10 * SECOND_US));
}
END_TEST

/* An attempt ends at the first refusal, so its thaw often overtakes its freeze. */
START_TEST(rival_attempts_at_a_first_list_end_despite_reordering)
{
	struct path path = {.delay = {.kind = DELAY_EXPONENTIAL, .a_us = 20 * MS_US},
		.reorder = 0.1,
		.reorder_us = 100 * MS_US};
	struct voter_list accepted;

	world = world_new(&path, (uint64_t)_i);
	add_hosts_at_once(20);
	host_restart(interrupt_change(&accepted));
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = (unsigned)i;
	world_run(world, 20 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = 0;
	ck_assert(world_run_until(world, world_knows_all, NULL, 60 * SECOND_US));
	ck_assert(world_run_until(world, has_full_list, NULL, 10 * SECOND_US));
}
END_TEST

START_TEST(a_leader_that_was_paused_in_a_change_repeats_it_soon)
{
	struct host *leader;
	uint64_t epoch;

	world = voting_world(3, 1);
	leader = find_voter(world, 0);
	epoch = view_of(leader).epoch;
	world_add(world);
	while (leader->node->quorum.leader.change.stage == CHANGE_IDLE)
		world_run(world, MS_US / 10);
	for (size_t i = 0; i < world->count; i++)
		host_stall(world->hosts[i]);
	world_run(world, 40 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		host_resume(world->hosts[i]);
	ck_assert_uint_eq(view_of(leader).epoch, epoch);
	ck_assert(world_run_until(world, has_full_list, NULL, 5 * SECOND_US));
}
END_TEST

static void
crash_by_id(const struct voter_list *list, const struct host *except)
{
	for (size_t i = 0; i < world->count; i++) {
		struct host *host = world->hosts[i];

		if (host != except && host->node != NULL &&
			voter_list_find(list, host->node->members.self->short_id) !=
				NULL)
			host_crash(host);
	}
}

/* The next list drops two dead voters, and its change is interrupted. */
START_TEST(the_advice_covers_voters_that_only_the_old_list_has)
{
	struct voter_list accepted;
	struct voter_list old;
	struct host *survivor;

	world = voting_world(8, (uint64_t)_i);
	survivor = find_voter(world, 1);
	old = *host_voters(survivor);
	host_crash(find_voter(world, 3));
	host_crash(find_voter(world, 4));
	interrupt_change(&accepted);
	crash_by_id(&old, survivor);
	crash_by_id(&accepted, survivor);
	world_run(world, 20 * SECOND_US);
	ck_assert(view_of(survivor).is_stranded);
	ck_assert_uint_eq(view_of(survivor).to_forget_count, 4);
	for (size_t round = 0; round < 2; round++) {
		struct quorum_view view = view_of(survivor);

		ck_assert_int_eq(view.has_quorum, round == 1);
		for (size_t i = 0; i < view.to_forget_count; i++)
			rescue_forget_voter(survivor, &view.to_forget[i]);
		world_run(world, 5 * SECOND_US);
	}
	ck_assert_int_eq(quorum_write(survivor, "new", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(the_advice_names_one_voter_when_all_absent_ones_are_forgotten)
{
	struct host *spare;
	struct quorum_view view;

	world = voting_world(6, 1);
	spare = find_spare(world);
	crash_by_id(host_voters(spare), spare);
	world_run(world, 20 * SECOND_US);
	ck_assert_uint_eq(view_of(spare).to_forget_count, 5);
	for (size_t i = spare->node->members.count; i-- > 0;) {
		struct member *member = spare->node->members.sorted[i];

		if (!member_is_live(member))
			ck_assert_int_eq(roster_forget(&spare->node->roster, member,
						 host_now(spare)),
				ERR_OK);
	}
	traffic_settle(spare);
	view = view_of(spare);
	ck_assert_uint_eq(view.to_forget_count, 1);
	rescue_forget_voter(spare, &view.to_forget[0]);
	ck_assert_int_eq(quorum_write(spare, "new", QUORUM_US), ERR_OK);
}
END_TEST

/* Interrupts a change, and voids the votes of a majority of the next list. Of the old
 * voters, one stays intact. */
static void
void_next_list(void)
{
	struct voter_list accepted;
	struct host *coordinator = interrupt_change(&accepted);
	size_t left = voter_list_majority(&accepted);

	for (size_t i = world->count; i-- > 0 && left > 0;) {
		struct host *host = world->hosts[i];

		if (host->node == NULL ||
			voter_list_find(
				&accepted, host->node->members.self->short_id) == NULL)
			continue;
		lose_vote(host);
		left--;
	}
	ck_assert_uint_eq(left, 0);
	host_restart(coordinator);
}

START_TEST(a_first_list_that_has_lost_its_votes_is_replaced)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	add_hosts_at_once(7);
	void_next_list();
	await_voters(world);
	ck_assert_int_eq(quorum_write(world->hosts[0], "on", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(a_next_list_that_has_lost_its_votes_is_replaced)
{
	world = voting_world(2, (uint64_t)_i);
	ck_assert_int_eq(quorum_write(world->hosts[0], "kept", QUORUM_US), ERR_OK);
	world_run(world, SECOND_US);
	world->paths.usual.delay = delay_uniform(10 * MS_US, 10 * MS_US);
	while (world->count < 5)
		world_add(world);
	void_next_list();
	await_voters(world);
	expect_acknowledged(world->hosts[4], "kept");
}
END_TEST

/* Stops five voters. The first `count` of them return with backups from before the
 * first list, and choose another one. */
static void
refound(uint64_t seed, size_t count, struct host *ret_voters[5])
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->settings.keeps = true;
	while (world->count < 5) {
		struct host *host = world_add(world);

		host->side = (unsigned)host->index;
		world->settings.seed_count = 5;
	}
	world_run(world, 10 * SECOND_US);
	for (size_t i = 0; i < 5; i++) {
		host_save(world->hosts[i]);
		world->hosts[i]->side = 0;
	}
	await_voters(world);
	world_run(world, 3 * SECOND_US);
	for (size_t i = 0; i < 5; i++)
		ret_voters[i] = find_voter(world, i);
	for (size_t i = 0; i < 5; i++)
		host_stop(world->hosts[i]);
	for (size_t i = 0; i < count; i++) {
		host_replace_disk(ret_voters[i], &ret_voters[i]->saved);
		ret_voters[i]->settings.has_lost_writes = true;
		host_restart(ret_voters[i]);
	}
	await_voters(world);
}

/* The older list must not look like one to merge into. */
START_TEST(a_list_whose_voters_have_moved_on_blocks_nobody)
{
	struct host *voters[5];
	unsigned ms = 0;

	refound((uint64_t)_i, 4, voters);
	host_restart(voters[4]);
	while (host_voters(voters[4])->id.lineage !=
		host_voters(voters[0])->id.lineage) {
		ck_assert_uint_lt(ms++, 10000);
		world_run(world, MS_US);
	}
	ck_assert_uint_ge(view_of(voters[4]).present_count, 4);
	await_voters(world);
}
END_TEST

START_TEST(a_repair_does_not_wait_for_voters_with_another_list)
{
	struct host *voters[5];

	refound((uint64_t)_i, 2, voters);
	voters[2]->settings.has_lost_writes = true;
	for (size_t i = 2; i < 5; i++)
		host_restart(voters[i]);
	await_voters(world);
}
END_TEST

START_TEST(an_override_does_not_wait_for_voters_with_another_list)
{
	struct host *voters[5];

	refound((uint64_t)_i, 2, voters);
	host_restart(voters[2]);
	world_run(world, 20 * SECOND_US);
	expect_no_quorum(voters[2]);
	forget(voters[2], voters[3]->name);
	forget(voters[2], voters[4]->name);
	await_voters(world);
}
END_TEST

/* Hosts would otherwise swap such lists, and each swap cancels an override. */
START_TEST(a_list_of_unknown_voters_gives_way_only_to_known_ones)
{
	struct path path = scene_local();
	struct voter_list list = {
		.id = {.lineage = 1, .epoch = 1},
		.count = 1,
		.voters = {{.member = 1, .vote = 1}},
	};
	struct voters *voters;

	world = scene_new(&path, 2, 1);
	voters = &world->hosts[0]->node->quorum.voters;
	voters_learn(voters, &list);
	list.id.lineage = 2;
	voters_learn(voters, &list);
	ck_assert_uint_eq(voters->list.id.lineage, 1);
	list.voters[0].member = world->hosts[1]->node->members.self->short_id;
	voters_learn(voters, &list);
	ck_assert_uint_eq(voters->list.id.lineage, 2);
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

/* --- the choice of voters --- */

START_TEST(voters_spread_over_zones)
{
	struct path path = scene_local();
	size_t counts[3] = {0};

	world = world_new(&path, (uint64_t)_i);
	world->settings.zone = "0";
	grow(world, 5);
	world->settings.zone = "1";
	grow(world, 7);
	world->settings.zone = "2";
	grow(world, 9);
	world_run(world, 60 * SECOND_US);
	for (size_t rank = 0; rank < 5; rank++)
		counts[find_voter(world, rank)->zone[0] - '0']++;
	for (size_t zone = 0; zone < 3; zone++)
		ck_assert(counts[zone] == 1 || counts[zone] == 2);
	for (size_t i = 0; i < 5; i++)
		host_crash(world->hosts[i]);
	ck_assert_int_eq(quorum_write(world->hosts[8], "on", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(hosts_without_storage_never_vote)
{
	world = voting_world(2, 1);
	world->settings.keeps = false;
	world_add(world);
	world_run(world, 30 * SECOND_US);
	ck_assert_uint_eq(view_of(world->hosts[2]).voter_count, 2);
	ck_assert_int_eq(quorum_write(world->hosts[2], "on", QUORUM_US), ERR_OK);
}
END_TEST

/* --- changes that cannot succeed, or slowly --- */

START_TEST(blocked_tcp_does_not_keep_the_voters_frozen)
{
	enum change_stage stage = CHANGE_FREEZING;
	struct host *holder;

	world = voting_world(4, 1);
	world->flush_us = 5 * MS_US;
	holder = find_voter(world, 1);
	ck_assert_int_eq(try_lock(holder, "lock"), ERR_OK);
	world_add(world);
	ck_assert(world_run_until(world, has_reached_stage, &stage, 30 * SECOND_US));
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->blocks_streams = true;
	cluster_write(world, find_voter(world, 0)->index, "large", 5000);
	for (unsigned i = 0; i < 120; i++) {
		ck_assert_int_eq(quorum_write(holder, "on", QUORUM_US), ERR_OK);
		world_run(world, 500 * MS_US);
	}
	ck_assert_int_eq(lock_at(holder, "lock").state, LOCK_HELD);
	ck_assert_uint_eq(view_of(holder).voter_count, 4);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->blocks_streams = false;
	await_voters(world);
}
END_TEST

/* An idle cluster opens no streams by itself. */
START_TEST(a_host_becomes_a_voter_when_its_tcp_works_again)
{
	struct host *added;

	world = voting_world(5, 1);
	added = world_add(world);
	world_run(world, 10 * SECOND_US);
	/* This is what a failed connection leaves behind. */
	members_find(&find_voter(world, 0)->node->members,
		added->node->members.self->short_id)
		->no_streams = true;
	host_crash(find_voter(world, 4));
	world_run(world, 30 * SECOND_US);
	ck_assert(view_of(added).is_voter);
}
END_TEST

/* Round trips are estimated slowly, and a change must not wait for that. */
START_TEST(a_change_is_quick_after_a_time_of_slow_links)
{
	struct path path = {.delay = delay_uniform(150 * MS_US, 150 * MS_US)};

	world = world_new(&path, 1);
	grow(world, 4);
	world_run(world, 30 * SECOND_US);
	world->paths.usual = scene_local();
	world_add(world);
	ck_assert(world_run_until(world, has_reached_stage,
		&(enum change_stage){CHANGE_FREEZING}, 30 * SECOND_US));
	ck_assert_int_eq(quorum_write(world->hosts[0], "on", 200 * MS_US), ERR_OK);
}
END_TEST

/* Rivals that have half of the other voters each must not both wait for that one. */
START_TEST(rival_writes_go_on_while_a_voter_is_silent)
{
	struct settling *settlings[9] = {0};
	struct host *silent;

	world = voting_world(9, (uint64_t)_i);
	silent = find_voter(world, 4);
	host_stall(silent);
	for (size_t i = 0; i < 9; i++)
		if (world->hosts[i] != silent)
			settlings[i] = begin(world->hosts[i], write_of("key", "rival"));
	world_run(world, SECOND_US);
	for (size_t i = 0; i < 9; i++)
		if (settlings[i] != NULL)
			ck_assert_int_eq(
				finish(world->hosts[i], settlings[i], 0), ERR_OK);
}
END_TEST

/* --- traffic --- */

static double
idle_bytes(size_t count, bool keeps)
{
	struct message_counter counter = {.observer = {.seen = count_messages}};
	struct path path = scene_local();
	double bytes;

	world_free(world);
	world = world_new(&path, 1);
	world->settings.keeps = keeps;
	scene_fill(world, count);
	world_run(world, 60 * SECOND_US);
	ck_assert_int_eq(view_of(world->hosts[0]).basis == BASIS_VOTERS, keeps);
	bytes = world->network.bytes_sent;
	world_observe(world, &counter.observer);
	world_run(world, 300 * SECOND_US);
	world_unobserve(world, &counter.observer);
	ck_assert_uint_eq(counter.count, 0);
	return world->network.bytes_sent - bytes;
}

START_TEST(voters_add_no_idle_traffic)
{
	size_t count = _i == 0 ? 3 : 9;
	double without;

	world = NULL;
	without = idle_bytes(count, false);
	ck_assert_double_eq_tol(idle_bytes(count, true), without, without / 100);
}
END_TEST

/* Only the operator can end this state, and it may last for days. */
START_TEST(a_list_without_a_majority_rarely_contacts_its_rival)
{
	struct message_counter counter = {.observer = {.seen = count_messages}};
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 6;
	for (unsigned i = 0; i < 6; i++)
		world_add(world)->side = i % 2;
	world_run(world, 20 * SECOND_US);
	host_crash(world->hosts[0]);
	host_crash(world->hosts[2]);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = 0;
	world_run(world, 120 * SECOND_US);
	expect_no_quorum(world->hosts[4]);
	world_observe(world, &counter.observer);
	world_run(world, 60 * SECOND_US);
	world_unobserve(world, &counter.observer);
	ck_assert_uint_le(counter.count, 40);
	host_restart(world->hosts[0]);
	host_restart(world->hosts[2]);
	ck_assert(world_run_until(world, has_full_list, NULL, 10 * SECOND_US));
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

/* Each repair retires a lineage, and a node stores only the last few. */
START_TEST(a_late_message_does_not_revive_a_retired_list)
{
	struct message late = {.type = MESSAGE_VOTERS};
	struct voters *voters;
	struct list_id id;

	world = voting_world(2, (uint64_t)_i);
	voters = &world->hosts[0]->node->quorum.voters;
	for (size_t i = 0; i <= WIRE_RETIRED_COUNT_MAX; i++) {
		late.voters.list = voters->list;
		late.voters.retired_count = voters->retired_count;
		memcpy(late.voters.retired, voters->retired, sizeof(voters->retired));
		lose_vote(world->hosts[1]);
		world_run(world, 5 * SECOND_US);
	}
	id = voters->list.id;
	ck_assert_uint_eq(late.voters.retired_count, WIRE_RETIRED_COUNT_MAX);
	voters_receive(voters, world->hosts[1]->node->members.self->short_id, &late);
	ck_assert(list_id_equal(voters->list.id, id));
	ck_assert(voters_is_retired(voters, late.voters.list.id));
}
END_TEST

/* As a host that was restored from its memory, and was then told by the rival. */
START_TEST(a_merge_tells_members_that_the_leader_has_told_before)
{
	struct path path = scene_local();
	struct host *stray = NULL;
	struct host *rival;

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 9;
	for (unsigned i = 0; i < 9; i++)
		world_add(world)->side = i >= 7;
	world_run(world, 20 * SECOND_US);
	rival = world->hosts[8];
	ck_assert_uint_eq(host_voters(rival)->count, 2);
	for (size_t i = 0; i < 7; i++)
		if (!view_of(world->hosts[i]).is_voter)
			stray = world->hosts[i];
	ck_assert_ptr_nonnull(stray);
	stray->node->quorum.voters.list = *host_voters(rival);
	world->hosts[7]->side = rival->side = 0;
	await_voters(world);
}
END_TEST

/* As after a change that was interrupted: the voter has accepted its list again, with
 * so many votes that are lost, and stays frozen for that long. */
static void
accept_again(struct host *host, size_t lost_count, uint64_t frozen_us)
{
	struct voters *voters = &host->node->quorum.voters;

	voters->accepted_ballot = 1;
	voters->accepted = voters->list;
	voters->accepted.id.epoch++;
	for (size_t i = 0; i < lost_count; i++)
		voters->accepted.voters[i].vote += 2;
	voters->frozen_until_us = host_now(host).mono_us + frozen_us;
	voters->version++;
}

START_TEST(a_rival_does_not_keep_a_list_of_lost_votes_from_being_replaced)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->settings.keeps = true;
	world->settings.seed_count = 6;
	for (unsigned i = 0; i < 6; i++)
		world_add(world)->side = i % 2;
	world_run(world, 20 * SECOND_US);
	for (size_t i = 0; i < world->count; i++) {
		accept_again(world->hosts[i], 2, 40 * SECOND_US);
		world->hosts[i]->side = 0;
	}
	await_voters(world);
}
END_TEST

/* The freeze ends at a fixed time, at which two coordinators would collide again. */
START_TEST(a_coordinator_retries_after_its_pause_and_not_after_its_freeze)
{
	const struct change_run *change;
	struct host *host;

	world = voting_world(3, (uint64_t)_i);
	host = world->hosts[0];
	change = &host->node->quorum.leader.change;
	host->node->settings.suspicion_min_us = 60 * SECOND_US;
	host->side = 1;
	world_run(world, 5 * SECOND_US);
	accept_again(host, 0, 0);
	for (unsigned ms = 0; change->failure_count == 0; ms++) {
		ck_assert_uint_lt(ms, 10000);
		world_run(world, MS_US);
	}
	world_run(world, 100 * MS_US);
	ck_assert_int_eq(change->stage, CHANGE_FREEZING);
}
END_TEST

/* A silent host stays a live member for a minute. */
static void
delay_deaths(void)
{
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->node->settings.suspicion_min_us = 60 * SECOND_US;
}

/* One voter is frozen for long, so that all rivals have become patient. */
START_TEST(a_write_does_not_wait_long_for_a_voter_that_stays_silent)
{
	struct settling *settlings[9] = {0};
	struct host *frozen;
	size_t done_count = 0;

	world = voting_world(9, (uint64_t)_i);
	delay_deaths();
	frozen = find_voter(world, 2);
	host_stall(find_voter(world, 3));
	host_stall(find_voter(world, 4));
	frozen->node->quorum.voters.frozen_until_us =
		host_now(frozen).mono_us + 5 * SECOND_US;
	for (size_t i = 0; i < 9; i++)
		if (!world->hosts[i]->stalled)
			settlings[i] = begin(world->hosts[i], write_of("key", "rival"));
	world_run(world, 5 * SECOND_US + QUORUM_US / 2);
	for (size_t i = 0; i < 9; i++)
		if (settlings[i] != NULL)
			done_count +=
				finish(world->hosts[i], settlings[i], 0) == ERR_OK;
	ck_assert_uint_eq(done_count, 7);
}
END_TEST

/* The third voter of a write takes a higher ballot before the confirmation arrives. */
START_TEST(a_write_tries_again_if_only_a_silent_voter_could_confirm_it)
{
	struct settling *settling;
	struct host *host;
	struct host *third;

	world = voting_world(5, (uint64_t)_i);
	delay_deaths();
	host = find_voter(world, 0);
	third = find_voter(world, 2);
	host_stall(find_voter(world, 3));
	host_stall(find_voter(world, 4));
	world_run(world, 10 * MS_US);
	settling = begin(host, write_of("key", "value"));
	for (unsigned i = 0; node_settled(host->node, settling).version.stamp == 0;
		i++) {
		ck_assert_uint_lt(i, 10000);
		world_run(world, MS_US / 100);
	}
	promises_inherit(&third->node->quorum.promises,
		node_settled(host->node, settling).version.stamp + 1);
	ck_assert_int_eq(finish(host, settling, QUORUM_US), ERR_OK);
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

/* Each freezes itself and is refused by the other. Waiting for the third voter would
 * make their next attempts overlap too. */
START_TEST(two_coordinators_do_not_wait_for_a_voter_that_has_left)
{
	world = voting_world(3, (uint64_t)_i);
	stop_cleanly(world, 2, 1);
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(view_of(world->hosts[0]).voter_count, 3);
	accept_again(world->hosts[0], 0, 0);
	accept_again(world->hosts[1], 0, 0);
	traffic_settle(world->hosts[0]);
	traffic_settle(world->hosts[1]);
	ck_assert_int_eq(quorum_write(world->hosts[0], "soon", 500 * MS_US), ERR_OK);
}
END_TEST

START_TEST(a_write_asks_a_voter_that_becomes_a_member_again)
{
	struct path path = scene_local();
	struct host *host;

	world = world_new(&path, (uint64_t)_i);
	world->settings.forget_after_ms = 5 * SECOND_MS;
	grow(world, 3);
	host = world->hosts[0];
	host_crash(world->hosts[1]);
	host_crash(world->hosts[2]);
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(host->node->members.count, 1);

	/* The third voter seems to be live, and never responds. */
	host->node->settings.suspicion_min_us = 60 * SECOND_US;
	world->hosts[1]->settings.suspicion_min_us = 60 * SECOND_US;
	host_restart(world->hosts[2]);
	for (unsigned ms = 0; host->node->members.live_count == 1; ms++) {
		ck_assert_uint_lt(ms, 10000);
		world_run(world, MS_US);
	}
	host_crash(world->hosts[2]);
	host_restart(world->hosts[1]);
	ck_assert_int_eq(quorum_write(host, "back", QUORUM_US), ERR_OK);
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

/* The reader has neither the key nor its tombstone. Of the two voters that it reaches,
 * one has the tombstone and the other the key. */
START_TEST(a_read_returns_no_value_that_a_voter_has_deleted)
{
	struct settle erase = write_of("key", "");
	struct host **hosts;
	struct item item;

	world = voting_world(5, 1);
	hosts = world->hosts;
	hosts[4]->side = 1;
	ck_assert_int_eq(quorum_write(hosts[0], "deleted", QUORUM_US), ERR_OK);
	world_run(world, 20 * MS_US);
	hosts[3]->side = 2;
	paths_own(&world->paths, 0, 3)->cut = paths_own(&world->paths, 3, 0)->cut =
		true;
	erase.kind = SETTLE_KIND_DELETE;
	ck_assert_int_eq(finish(hosts[0], begin(hosts[0], erase), QUORUM_US), ERR_OK);
	world_run(world, 20 * MS_US);
	hosts[0]->side = hosts[3]->side = 1;
	expect_value(hosts[3], "key", "deleted");
	ck_assert(!node_is_deleted(hosts[4]->node, erase.write.key));
	ck_assert_int_eq(
		node_get(hosts[4]->node, erase.write.key, false, &item), ERR_NOT_FOUND);
	ck_assert_int_eq(quorum_read(hosts[4]), ERR_OK);
	ck_assert_int_eq(
		node_get(hosts[4]->node, erase.write.key, false, &item), ERR_NOT_FOUND);
}
END_TEST

START_TEST(a_new_member_is_expected_to_vote_until_it_does)
{
	struct host *old;

	world = voting_world(2, 1);
	old = world->hosts[0];
	ck_assert(!view_of(old).is_growing);
	world_add(world);
	ck_assert(world_run_until(world, world_knows_all, NULL, 10 * SECOND_US));
	ck_assert_uint_eq(view_of(old).voter_count, 2);
	while (view_of(old).is_growing)
		world_run(world, MS_US);
	ck_assert_uint_eq(view_of(old).voter_count, 3);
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

START_TEST(a_change_among_equal_states_needs_no_stream)
{
	world = voting_world(3, 1);
	ck_assert_int_eq(quorum_write(world->hosts[0], "kept", QUORUM_US), ERR_OK);
	world_run(world, SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->blocks_streams = true;
	stop_cleanly(world, 2, 1);
	stop_cleanly(world, 1, 1);
	ck_assert_uint_eq(view_of(world->hosts[0]).voter_count, 1);
}
END_TEST

START_TEST(a_host_that_is_restored_to_before_the_first_list_asks_for_it)
{
	struct path path = scene_local();
	struct host *founder = NULL;
	struct host *restored;

	world = world_new(&path, (uint64_t)_i);
	world->records = true;
	world->settings.keeps = true;
	world->settings.seed_count = 5;
	while (world->count < 5)
		world_add(world);
	while (founder == NULL) {
		world_run(world, MS_US / 10);
		for (size_t i = 0; i < world->count; i++)
			if (world->hosts[i]->node->quorum.leader.change.stage !=
				CHANGE_IDLE)
				founder = world->hosts[i];
	}
	restored = world->hosts[(founder->index + 1) % world->count];
	host_remember(restored);
	await_voters(world);
	world_run(world, 10 * SECOND_US);
	host_put_back(restored);
	ck_assert_uint_eq(view_of(restored).voter_count, 0);
	await_voters(world);
}
END_TEST

START_TEST(a_host_that_is_restored_with_its_memory_learns_the_new_list)
{
	struct path path = scene_local();
	struct host *restored;
	struct host *voter;

	world = world_new(&path, 1);
	world->records = true;
	grow(world, 8);
	restored = _i == 0 ? find_spare(world) : find_voter(world, 2);
	voter = find_voter(world, 1);
	host_remember(restored);
	host_crash(voter);
	world_run(world, 30 * SECOND_US);
	host_restart(voter);
	world_run(world, 30 * SECOND_US);
	host_put_back(restored);
	ck_assert_uint_lt(view_of(restored).epoch, view_of(voter).epoch);
	await_voters(world);
}
END_TEST

/* It has missed no record of another member. */
START_TEST(a_restored_host_that_was_declared_dead_learns_the_new_list)
{
	struct path path = scene_local();
	struct voter_list next;
	struct host *restored;
	struct host *leader;

	world = world_new(&path, (uint64_t)_i);
	world->records = true;
	grow(world, 8);
	world_run(world, 30 * SECOND_US);
	restored = find_spare(world);
	leader = find_voter(world, 0);
	host_remember(restored);
	next = *host_voters(leader);
	next.id = (struct list_id){0};
	change_begin(
		&leader->node->quorum.leader.change, CHANGE_KIND_NORMAL, &next, 0, 0);
	traffic_settle(leader);
	world_run(world, 10 * SECOND_US);
	host_crash(restored);
	world_run(world, 5 * SECOND_US);
	host_put_back(restored);
	ck_assert_uint_lt(view_of(restored).epoch, view_of(leader).epoch);
	await_voters(world);
}
END_TEST

static void
add_tests_of_lost_quorums(TCase *core)
{
	tcase_add_loop_test(core, a_quorum_is_back_within_3_s_of_a_majority, 0, 5);
	tcase_add_test(core, expiry_gives_a_minority_no_quorum);
	tcase_add_test(core, new_hosts_give_a_minority_no_quorum);
	tcase_add_test(core, a_leader_that_missed_its_list_is_told);
	tcase_add_loop_test(
		core, after_a_staged_shutdown_the_last_host_must_return, 0, 6);
	tcase_add_loop_test(core, hosts_that_stop_together_leave_a_quorum, 0, 6);
	tcase_add_loop_test(
		core, after_a_shutdown_of_all_any_majority_has_a_quorum, 0, 6);
	tcase_add_loop_test(core,
		voters_that_return_apart_have_a_quorum_3_s_after_the_partition, 0, 10);
	tcase_add_test(core, forget_overrides_the_voters_and_locks_wait_15_s);
	tcase_add_loop_test(core, forget_takes_the_short_id_of_a_voter, 0, 2);
	tcase_add_test(core, a_lost_vote_counts_only_after_a_change);
	tcase_add_loop_test(core, two_hosts_recover_from_a_lost_vote, CHANGE_FREEZING,
		CHANGE_DECIDING + 1);
	tcase_add_loop_test(
		core, an_interrupted_first_list_is_finished_by_one_of_many, 0, 4);
	tcase_add_loop_test(
		core, rival_attempts_at_a_first_list_end_despite_reordering, 0, 6);
	tcase_add_test(core, a_leader_that_was_paused_in_a_change_repeats_it_soon);
	tcase_add_loop_test(
		core, the_advice_covers_voters_that_only_the_old_list_has, 0, 3);
	tcase_add_test(
		core, the_advice_names_one_voter_when_all_absent_ones_are_forgotten);
	tcase_add_loop_test(
		core, a_first_list_that_has_lost_its_votes_is_replaced, 0, 4);
	tcase_add_loop_test(
		core, a_next_list_that_has_lost_its_votes_is_replaced, 0, 4);
	tcase_add_loop_test(
		core, a_list_whose_voters_have_moved_on_blocks_nobody, 0, 3);
	tcase_add_loop_test(
		core, a_repair_does_not_wait_for_voters_with_another_list, 0, 3);
	tcase_add_loop_test(
		core, an_override_does_not_wait_for_voters_with_another_list, 0, 3);
	tcase_add_test(core, a_list_of_unknown_voters_gives_way_only_to_known_ones);
	tcase_add_test(core, no_change_is_forced_until_a_reinstalled_host_responds);
}

static void
add_tests_of_changes(TCase *core)
{
	tcase_add_loop_test(core, voters_spread_over_zones, 0, 3);
	tcase_add_test(core, hosts_without_storage_never_vote);
	tcase_add_test(core, blocked_tcp_does_not_keep_the_voters_frozen);
	tcase_add_test(core, a_host_becomes_a_voter_when_its_tcp_works_again);
	tcase_add_test(core, a_change_is_quick_after_a_time_of_slow_links);
	tcase_add_loop_test(core, rival_writes_go_on_while_a_voter_is_silent, 0, 20);
	tcase_add_loop_test(core, voters_add_no_idle_traffic, 0, 2);
	tcase_add_loop_test(
		core, a_list_without_a_majority_rarely_contacts_its_rival, 0, 3);
	tcase_add_loop_test(
		core, a_repair_that_cannot_succeed_is_rarely_repeated, 0, 3);
	tcase_add_loop_test(core, a_late_message_does_not_revive_a_retired_list, 0, 3);
	tcase_add_loop_test(
		core, a_merge_tells_members_that_the_leader_has_told_before, 0, 10);
	tcase_add_loop_test(core,
		a_rival_does_not_keep_a_list_of_lost_votes_from_being_replaced, 0, 3);
	tcase_add_loop_test(core,
		a_coordinator_retries_after_its_pause_and_not_after_its_freeze, 0, 5);
	tcase_add_loop_test(core,
		a_write_tries_again_if_only_a_silent_voter_could_confirm_it, 0, 3);
	tcase_add_loop_test(
		core, a_write_does_not_wait_long_for_a_voter_that_stays_silent, 0, 10);
	tcase_add_test(
		core, forget_replaces_a_list_that_is_retired_without_a_successor);
	tcase_add_loop_test(
		core, two_coordinators_do_not_wait_for_a_voter_that_has_left, 0, 10);
	tcase_add_loop_test(
		core, a_write_asks_a_voter_that_becomes_a_member_again, 0, 5);
	tcase_add_test(core, two_hosts_recover_when_one_is_reinstalled);
	tcase_add_test(core, a_reinstalled_majority_needs_the_operator);
	tcase_add_test(core, a_read_returns_no_value_that_a_voter_has_deleted);
	tcase_add_test(core, a_new_member_is_expected_to_vote_until_it_does);
	tcase_add_test(core, a_restored_host_forms_no_list_while_it_is_cut_off);
	tcase_add_test(core, a_change_among_equal_states_needs_no_stream);
	tcase_add_loop_test(core,
		a_host_that_is_restored_to_before_the_first_list_asks_for_it, 0, 5);
	tcase_add_loop_test(core,
		a_host_that_is_restored_with_its_memory_learns_the_new_list, 0, 2);
	tcase_add_loop_test(
		core, a_restored_host_that_was_declared_dead_learns_the_new_list, 0, 5);
}

int
main(void)
{
	Suite *suite = suite_create("voters");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	add_tests_of_lost_quorums(core);
	add_tests_of_changes(core);
	return run_suite(suite);
}
