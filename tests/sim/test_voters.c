/* SPDX-License-Identifier: MIT */
/* Physics: up to nine hosts with disks on a local network, unless a test says more. How
 * voters are chosen, and how a change of the list ends when it is interrupted. */
#include "voting.h"

#include "run.h"
#include "sim/runs/rescue.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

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

START_TEST(a_newcomer_cannot_forget_a_voter_that_it_never_knew)
{
	struct host *newcomer;
	char id[2 * sizeof(view_of(newcomer).voters[0].id) + 1];
	struct input input = {.kind = INPUT_FORGET};

	world = voting_world(3, 1);
	for (size_t i = 0; 2 * i + 1 < sizeof(id); i++)
		snprintf(id + 2 * i, 3, "%02x", world->hosts[2]->disk.identity.id[i]);
	input.key = bytes_of_string(id);
	host_crash(world->hosts[2]);
	world_run(world, 10 * SECOND_US);
	world->settings.voter_role = VOTER_ROLE_NEVER;
	newcomer = world_add(world);
	world_run(world, 10 * SECOND_US);
	ck_assert_int_eq(host_ask(newcomer, input), ERR_UNREACHABLE);
	ck_assert_int_eq(host_ask(world->hosts[1], input), ERR_OK);
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(view_of(newcomer).voter_count, 2);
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

/* A round trip of 7 ms is neither near nor far, so the newcomers find no zone. */
START_TEST(a_zone_that_is_not_measured_yet_moves_no_voter)
{
	struct path path = {.delay = delay_uniform(3500, 3500)};

	world = world_new(&path, 1);
	world->settings.zone = "~n0";
	grow(world, 5);
	world->settings.zone = "";
	grow(world, 7);
	world_run(world, 60 * SECOND_US);
	for (size_t rank = 0; rank < 5; rank++)
		ck_assert_uint_lt(find_voter(world, rank)->index, 5);
}
END_TEST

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
	/* No two voters have the same state, so none can coordinate. */
	for (size_t rank = 0; rank < 4; rank++)
		cluster_write(world, find_voter(world, rank)->index, "large", 5000);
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

/* Each has frozen two of five voters, and waits for the fifth, which is silent. The
 * attempts of one begin in the middle of the other's. */
START_TEST(two_coordinators_do_not_take_turns_in_failing)
{
	world = voting_world(5, (uint64_t)_i);
	for (size_t i = 0; i < world->count; i++) {
		world->hosts[i]->node->settings.suspicion_min_us = 60 * SECOND_US;
		world->hosts[i]->side = i == 4 ? 2 : i % 2;
	}
	for (size_t i = 0; i < 2; i++) {
		accept_again(world->hosts[i], 0, 0);
		traffic_settle(world->hosts[i]);
		world_run(world, 200 * MS_US);
	}
	world->hosts[1]->side = world->hosts[3]->side = 0;
	ck_assert_int_eq(quorum_write(world->hosts[0], "soon", QUORUM_US), ERR_OK);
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

static bool
is_gone(const struct world *unused, const void *member)
{
	(void)unused;
	return !member_is_live(member);
}

/* A slow link has made the coordinator patient. */
START_TEST(a_change_does_not_wait_for_a_voter_that_is_gone)
{
	enum change_stage stage = (enum change_stage)_i;
	struct change_run *change;
	struct voter_list next;
	struct host *leader;
	struct member *other;

	world = voting_world(2, 1);
	world->flush_us = 5 * MS_US;
	leader = find_voter(world, 0);
	change = &leader->node->quorum.leader.change;
	next = *host_voters(leader);
	next.id = (struct list_id){0};
	other = members_find(&leader->node->members, next.voters[1].member);
	change_begin(change, CHANGE_KIND_NORMAL, &next, 0, 0);
	traffic_settle(leader);
	while (change->stage < stage)
		world_run(world, MS_US / 100);
	change->rtt_us = 5 * SECOND_US;
	host_crash(find_voter(world, 1));
	ck_assert(world_run_until(world, is_gone, other, 5 * SECOND_US));
	world_run(world, SECOND_US / 2);
	ck_assert_int_eq(change->stage, CHANGE_IDLE);
}
END_TEST

/* As after a late record of a run that its state does not know. No member changes. */
START_TEST(a_voter_that_suspects_a_clone_is_admitted_again)
{
	struct host *host;
	uint64_t vote;

	world = voting_world(3, 1);
	world_run(world, 60 * SECOND_US);
	host = find_voter(world, (size_t)_i);
	vote = host->node->quorum.voters.vote;
	host->node->self.has_clone = true;
	ck_assert(world_run_until(world, has_full_list, NULL, 5 * SECOND_US));
	ck_assert_uint_ne(host->node->quorum.voters.vote, vote);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("voters");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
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
	tcase_add_test(core, a_newcomer_cannot_forget_a_voter_that_it_never_knew);
	tcase_add_loop_test(
		core, a_first_list_that_has_lost_its_votes_is_replaced, 0, 4);
	tcase_add_loop_test(
		core, a_next_list_that_has_lost_its_votes_is_replaced, 0, 4);
	tcase_add_test(core, a_zone_that_is_not_measured_yet_moves_no_voter);
	tcase_add_loop_test(core, voters_spread_over_zones, 0, 3);
	tcase_add_test(core, hosts_without_storage_never_vote);
	tcase_add_test(core, blocked_tcp_does_not_keep_the_voters_frozen);
	tcase_add_test(core, a_host_becomes_a_voter_when_its_tcp_works_again);
	tcase_add_test(core, a_change_is_quick_after_a_time_of_slow_links);
	tcase_add_loop_test(core,
		a_rival_does_not_keep_a_list_of_lost_votes_from_being_replaced, 0, 3);
	tcase_add_loop_test(core,
		a_coordinator_retries_after_its_pause_and_not_after_its_freeze, 0, 5);
	tcase_add_loop_test(
		core, two_coordinators_do_not_wait_for_a_voter_that_has_left, 0, 10);
	tcase_add_loop_test(core, two_coordinators_do_not_take_turns_in_failing, 0, 10);
	tcase_add_test(core, a_new_member_is_expected_to_vote_until_it_does);
	tcase_add_test(core, a_change_among_equal_states_needs_no_stream);
	tcase_add_loop_test(core, a_change_does_not_wait_for_a_voter_that_is_gone,
		CHANGE_FETCHING, CHANGE_DECIDING);
	tcase_add_loop_test(
		core, a_voter_that_suspects_a_clone_is_admitted_again, 0, 3);
	return run_suite(suite);
}
