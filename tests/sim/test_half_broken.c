/* SPDX-License-Identifier: MIT */
/* Physics: a local network, on which one host has one of the lasting faults of
 * sim/runs/half_broken.h. */
#include <stdcountof.h>
#include <stdio.h>

#include "gossip/settle/freeze.h"
#include "gossip/sync/pull.h"
#include "sim/runs/half_broken.h"
#include "voting.h"

#include "run.h"

#define STEP_US (50 * MS_US)

static struct world *world;
static struct faults faults;
static struct half_broken bad;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static uint64_t
now_us(void)
{
	return world->network.now_us;
}

static void
break_host(struct host *host, enum breakage breakage)
{
	faults = (struct faults){.world = world};
	prng_init(&faults.prng, 1);
	half_broken_begin(&bad, &faults, host, breakage);
}

static void
run_for(uint64_t span_us)
{
	for (uint64_t end_us = now_us() + span_us; now_us() < end_us;) {
		half_broken_step(&bad);
		world_run(world, STEP_US);
	}
}

static bool
is_listed(const struct host *host, const char *name)
{
	struct quorum_view view = view_of(host);

	for (size_t i = 0; i < view.voter_count; i++)
		if (strcmp(view.voters[i].name, name) == 0)
			return true;
	return false;
}

static enum voter_impairment
impairment_at(const struct host *host)
{
	struct quorum_view view = view_of(host);

	for (size_t i = 0; i < view.voter_count; i++)
		if (strcmp(view.voters[i].name, bad.host->name) == 0)
			return view.voters[i].impairment;
	ck_abort_msg("%s is no voter for %s", bad.host->name, host->name);
}

/* --- voter changes --- */

/* Returns how long the writes that were slow have taken in all. None may time out. */
static uint64_t
write_for(struct host *host, uint64_t span_us)
{
	uint64_t stalled_us = 0;

	for (uint64_t end_us = now_us() + span_us; now_us() < end_us;) {
		struct settling *settling = begin(host, write_of("key", "value"));
		uint64_t began_us = now_us();

		while (!node_settled(host->node, settling).is_done) {
			ck_assert_uint_lt(now_us() - began_us, 5 * SECOND_US);
			run_for(STEP_US);
		}
		ck_assert_int_eq(finish(host, settling, 0), ERR_OK);
		if (now_us() - began_us > SECOND_US)
			stalled_us += now_us() - began_us;
		run_for(200 * MS_US);
	}
	return stalled_us;
}

/* Returns for how long writes stall. */
static uint64_t
crash_two_voters(enum breakage breakage, uint64_t seed)
{
	struct host *victims[2];
	struct host *writer;
	uint64_t stalled_us = 0;

	world = voting_world(8, seed);
	victims[0] = find_voter(world, 2);
	victims[1] = find_voter(world, 3);
	writer = find_voter(world, 4);
	break_host(find_voter(world, 0), breakage);
	/* A change then needs TCP. */
	cluster_write(world, writer->index, "large", 5000);
	run_for(4 * SECOND_US);
	for (size_t i = 0; i < 2; i++) {
		host_crash(victims[i]);
		stalled_us += write_for(writer, 20 * SECOND_US);
		ck_assert(!is_listed(writer, victims[i]->name));
	}
	ck_assert_int_eq(try_lock(writer, "lock"), ERR_OK);
	return stalled_us;
}

/* The outcome of packet loss depends most on chance. */
START_TEST(two_crashes_beside_a_bad_first_voter_stall_writes_for_under_5_s)
{
	enum breakage breakage = (enum breakage)_i;
	uint64_t seed_count = breakage <= BREAKAGE_LOSS_OUT ? 40 : 2;
	uint64_t longest_us = 0;

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		uint64_t stalled_us;

		if (seed > 1)
			tear_down();
		stalled_us = crash_two_voters(breakage, seed);
		if (stalled_us > longest_us)
			longest_us = stalled_us;
	}
	printf("# the first voter %s: writes stall for up to %.1f s\n", bad.text,
		(double)longest_us / SECOND_US);
	ck_assert_uint_lt(longest_us, 5 * SECOND_US);
}
END_TEST

/* The leader pauses for as long as its last attempt took. */
START_TEST(the_next_voter_acts_for_a_leader_that_does_nothing)
{
	struct host *second;
	struct host *victim;

	world = voting_world(6, 1);
	second = find_voter(world, 1);
	victim = find_voter(world, 4);
	find_voter(world, 0)->node->quorum.leader.change.frozen_us = 600 * SECOND_US;
	host_crash(victim);
	world_run(world, 10 * SECOND_US);
	ck_assert(!is_listed(second, victim->name));
	ck_assert_ptr_eq(find_voter(world, 0), second);
}
END_TEST

/* No voter is absent, so only the failed attempt shows that something is wrong. */
START_TEST(a_list_grows_although_its_leader_has_no_tcp)
{
	struct host *second;

	world = voting_world(3, 1);
	second = find_voter(world, 1);
	break_host(find_voter(world, 0), BREAKAGE_NO_TCP);
	cluster_write(world, second->index, "large", 5000);
	world->settings.seed_count = 3;
	world_add(world);
	run_for(15 * SECOND_US);
	ck_assert_uint_eq(view_of(second).voter_count, 4);
	ck_assert_ptr_ne(find_voter(world, 0), bad.host);
}
END_TEST

START_TEST(a_failed_attempt_does_not_make_a_later_restart_change_the_voters)
{
	struct host *restarted;
	struct host *leader;
	uint64_t epoch;

	world = voting_world(6, 1);
	leader = find_voter(world, 0);
	restarted = find_voter(world, 4);
	epoch = view_of(leader).epoch;
	change_begin(&leader->node->quorum.leader.change, CHANGE_KIND_NORMAL,
		&(struct voter_list){.count = 1, .voters = {{1, 1}}}, 0, 0);
	traffic_settle(leader);
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_ne(find_voter(world, 1)->node->quorum.voters.frozen_by, 0);
	stop_cleanly(world, restarted->index, 1);
	world_run(world, SECOND_US);
	host_restart(restarted);
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(view_of(leader).epoch, epoch);
}
END_TEST

START_TEST(the_other_voters_tell_the_list_for_a_lossy_leader)
{
	struct host *second;

	world = voting_world(7, 1);
	second = find_voter(world, 1);
	break_host(find_voter(world, 0), BREAKAGE_LOSS_OUT);
	run_for(30 * SECOND_US);
	ck_assert_ptr_eq(find_voter(world, 0), bad.host);
	ck_assert_uint_ne(second->node->quorum.leader.survey.began_us, 0);
}
END_TEST

START_TEST(a_lossy_leader_tells_all_members_its_list)
{
	struct host *leader;
	uint64_t epoch;

	world = voting_world(16, (uint64_t)_i);
	leader = find_voter(world, 0);
	break_host(leader, BREAKAGE_LOSS_OUT);
	run_for(30 * SECOND_US);
	epoch = view_of(leader).epoch;
	stop_cleanly(world, find_voter(world, 4)->index, 1);
	for (unsigned i = 0; view_of(leader).epoch == epoch; i++) {
		ck_assert_uint_lt(i, 300);
		run_for(SECOND_US);
	}
	run_for(8 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL)
			ck_assert_uint_eq(view_of(world->hosts[i]).epoch, epoch + 1);
}
END_TEST

/* It has left one change to the others, and comes first again when their leader stops.
 */
START_TEST(a_lossy_voter_defers_each_time_that_it_leads)
{
	struct host *successor;
	struct member *next;
	uint64_t began_us;

	world = voting_world(8, 1);
	break_host(find_voter(world, 0), BREAKAGE_LOSS_OUT);
	began_us = bad.host->node->quorum.leader.change.began_us;
	run_for(20 * SECOND_US);
	/* It then keeps its survey, as when its probes of the next leader fail. */
	next = members_find(&bad.host->node->members,
		find_voter(world, 1)->node->members.self->short_id);
	host_crash(find_voter(world, 4));
	for (unsigned i = 0; i < 30; i++) {
		next->failed_us = bad.host->node->now.mono_us;
		run_for(SECOND_US);
	}
	successor = find_voter(world, 0);
	ck_assert_ptr_eq(find_voter(world, 1), bad.host);
	stop_cleanly(world, successor->index, 1);
	run_for(10 * SECOND_US);
	ck_assert(!is_listed(find_voter(world, 2), successor->name));
	ck_assert_uint_eq(bad.host->node->quorum.leader.change.began_us, began_us);
}
END_TEST

START_TEST(a_spare_that_does_not_respond_is_not_made_a_voter)
{
	struct host *leader;
	uint64_t epoch;

	world = voting_world(6, 1);
	leader = find_voter(world, 0);
	epoch = view_of(leader).epoch;
	break_host(find_spare(world), BREAKAGE_NO_UDP_IN);
	run_for(10 * SECOND_US);
	host_crash(find_voter(world, 4));
	/* A request of its own does not show that it can receive. */
	for (unsigned i = 0; i < 10; i++) {
		voters_tell(&bad.host->node->quorum.voters,
			leader->node->members.self->short_id, true);
		traffic_settle(bad.host);
		run_for(SECOND_US);
	}
	run_for(30 * SECOND_US);
	ck_assert_uint_eq(view_of(leader).epoch, epoch);
}
END_TEST

/* --- a host that cannot receive --- */

START_TEST(a_deaf_host_that_waits_for_a_lock_blocks_nobody)
{
	struct settling *waiting;
	struct host *user;

	world = voting_world(6, 1);
	user = find_voter(world, 2);
	break_host(find_spare(world), BREAKAGE_DEAF);
	run_for(8 * SECOND_US);
	waiting = begin(bad.host, lock_of("lock"));
	run_for(100 * MS_US);
	ck_assert_int_eq(finish(user, begin(user, lock_of("lock")), STEP_US), ERR_OK);
	ck_assert_int_eq(finish(bad.host, waiting, 0), ERR_TIMEOUT);
}
END_TEST

/* The writer is no voter, and they probe it only once in 20 s. */
START_TEST(voters_with_slow_disks_are_not_taken_for_silent)
{
	struct settling *settling;
	struct host *writer;
	uint64_t stamp;

	world = voting_world(20, 1);
	world->flush_us = 2500 * MS_US;
	writer = find_spare(world);
	settling = begin(writer, write_of("key", "value"));
	world_run(world, 100 * MS_US);
	stamp = node_stamp(writer->node);
	world_run(world, 6 * SECOND_US);
	/* It has the ballot of the first attempt. */
	ck_assert_uint_le(node_settled(writer->node, settling).version.stamp, stamp);
	ck_assert_int_eq(finish(writer, settling, 0), ERR_OK);
}
END_TEST

/* --- what is reported --- */

static const struct {
	enum breakage breakage;
	enum voter_impairment impairment;
} total_faults[] = {
	{BREAKAGE_FULL_DISK, IMPAIRMENT_DISK},
	{BREAKAGE_HUNG_DISK, IMPAIRMENT_DISK},
	{BREAKAGE_NO_UDP_IN, IMPAIRMENT_UNRESPONSIVE},
	{BREAKAGE_NO_UDP_OUT, IMPAIRMENT_UNRESPONSIVE},
	{BREAKAGE_NO_UDP, IMPAIRMENT_UNRESPONSIVE},
};

#define TOTAL_FAULT_COUNT ((int)countof(total_faults))

START_TEST(a_voter_that_gives_no_votes_is_not_counted)
{
	struct host *user;
	struct host *victim;
	uint64_t epoch;

	world = voting_world(3, 1);
	user = find_voter(world, 0);
	victim = find_voter(world, 1);
	epoch = view_of(user).epoch;
	break_host(find_voter(world, 2), total_faults[_i].breakage);
	run_for(10 * SECOND_US);
	ck_assert_int_eq(impairment_at(user), total_faults[_i].impairment);
	ck_assert(view_of(user).has_quorum);
	ck_assert_uint_eq(view_of(user).tolerated_count, 0);
	host_crash(victim);
	run_for(10 * SECOND_US);
	expect_no_quorum(user);
	ck_assert_uint_gt(view_of(user).lost_ms, 0);
	ck_assert_uint_eq(view_of(user).epoch, epoch);
}
END_TEST

/* The socket of the stalled voter has room for the freeze, but not for the thaw. */
START_TEST(a_voter_that_freezes_after_the_attempt_has_ended_is_thawed)
{
	struct leader *leader;
	struct voter_list same;
	struct host *late;

	world = voting_world(2, 1);
	leader = &find_voter(world, 0)->node->quorum.leader;
	late = find_voter(world, 1);
	same = leader->voters->list;
	same.id = (struct list_id){0};
	host_stall(late);
	change_begin(&leader->change, CHANGE_KIND_NORMAL, &same, 0, 0);
	traffic_settle(find_voter(world, 0));
	world_run(world, STEP_US);
	late->waiting_datagrams = STALL_DATAGRAM_COUNT_MAX;
	while (leader->change.stage != CHANGE_IDLE)
		world_run(world, MS_US);
	world_run(world, STEP_US);
	host_resume(late);
	ck_assert_int_eq(quorum_write(late, "value", FREEZE_US / 10), ERR_OK);
}
END_TEST

/* With zones and wrong clocks, regular probes can miss a member for many seconds. */
START_TEST(a_deaf_voter_that_keeps_sending_is_found_by_the_requests_to_it)
{
	struct host *user;

	world = voting_world(3, 1);
	user = find_voter(world, 0);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->node->probes.round_at_us = now_us() + 60 * SECOND_US;
	break_host(find_voter(world, 2), BREAKAGE_DEAF);
	for (unsigned i = 0; i < 100; i++) {
		scene_write(world, bad.host->index, "heartbeat", "value", 0);
		ck_assert_int_eq(
			finish(user, begin(user, write_of("key", "value")), SECOND_US),
			ERR_OK);
		run_for(STEP_US);
	}
	ck_assert_uint_eq(view_of(user).tolerated_count, 0);
}
END_TEST

/* Its vote is not lost, and it has promises that an override would ignore. */
START_TEST(a_full_disk_does_not_let_forget_override_the_voters)
{
	struct host *user;
	struct host *victim;

	world = voting_world(3, 1);
	user = find_voter(world, 0);
	victim = find_voter(world, 1);
	break_host(find_voter(world, 2), BREAKAGE_FULL_DISK);
	host_crash(victim);
	run_for(10 * SECOND_US);
	forget(user, victim->name);
	ck_assert(!view_of(user).is_overriding);
}
END_TEST

START_TEST(a_voter_that_stops_hands_over_if_another_gives_no_votes)
{
	struct host *user;
	size_t leaver;

	world = voting_world(3, 1);
	user = find_voter(world, 0);
	leaver = find_voter(world, 1)->index;
	break_host(find_voter(world, 2), total_faults[_i].breakage);
	run_for(10 * SECOND_US);
	stop_cleanly(world, leaver, 1);
	ck_assert_int_eq(try_lock(user, "lock"), ERR_OK);
}
END_TEST

/* In the second case there is a further member, which cannot vote. */
START_TEST(a_voter_that_stops_hands_over_if_another_has_no_tcp)
{
	struct host *user;
	struct host *leaver;

	world = voting_world(3, 1);
	world->settings.voter_role = VOTER_ROLE_NEVER;
	while (world->count < 3 + (size_t)_i)
		world_add(world);
	user = find_voter(world, 0);
	leaver = find_voter(world, 1);
	break_host(find_voter(world, 2), BREAKAGE_NO_TCP);
	cluster_write(world, user->index, "large", 5000);
	run_for(20 * SECOND_US);
	stop_cleanly(world, leaver->index, 1);
	for (unsigned i = 0; i < 3; i++) {
		ck_assert_int_eq(try_lock(user, "lock"), ERR_OK);
		unlock(user, "lock");
		run_for(10 * SECOND_US);
	}
	bad.host->blocks_streams = false;
	host_restart(leaver);
	run_for(20 * SECOND_US);
	ck_assert_uint_eq(view_of(user).tolerated_count, 1);
}
END_TEST

/* From there, both others seem to have no TCP. */
START_TEST(a_voter_without_tcp_stops_without_a_handover)
{
	struct host *user;
	uint64_t began_us;

	world = voting_world(3, 1);
	user = find_voter(world, 0);
	break_host(find_voter(world, 2), BREAKAGE_NO_TCP);
	cluster_write(world, user->index, "large", 5000);
	run_for(20 * SECOND_US);
	began_us = now_us();
	stop_cleanly(world, bad.host->index, 1);
	ck_assert_uint_lt(now_us() - began_us, 100 * MS_US);
	ck_assert_int_eq(try_lock(user, "lock"), ERR_OK);
}
END_TEST

static void
expect_tolerance(size_t count)
{
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i] != bad.host)
			ck_assert_uint_eq(
				view_of(world->hosts[i]).tolerated_count, count);
}

/* A host probes that voter itself only once in 40 s. */
START_TEST(all_of_many_hosts_soon_know_of_a_voter_without_udp)
{
	world = voting_world(3, (uint64_t)_i);
	world->settings.keeps = false;
	while (world->count < 40)
		world_add(world);
	world_run(world, 20 * SECOND_US);
	break_host(find_voter(world, 2), BREAKAGE_NO_UDP_IN);
	run_for(9 * SECOND_US);
	expect_tolerance(0);
	paths_clear(&world->paths);
	run_for(10 * SECOND_US);
	expect_tolerance(1);
}
END_TEST

START_TEST(a_voter_without_tcp_counts_again_when_that_works)
{
	world = voting_world(3, 1);
	break_host(find_voter(world, 2), BREAKAGE_NO_TCP);
	cluster_write(world, find_voter(world, 0)->index, "large", 5000);
	run_for(20 * SECOND_US);
	ck_assert_int_eq(impairment_at(find_voter(world, 0)), IMPAIRMENT_NO_TCP);
	expect_tolerance(0);
	bad.host->blocks_streams = false;
	run_for(10 * SECOND_US);
	expect_tolerance(1);
}
END_TEST

static void
connect_to(const struct host *peer)
{
	struct node *node = bad.host->node;
	struct member *member =
		members_find(&node->members, peer->node->members.self->short_id);

	if (member != NULL)
		pull_since(&node->exchanges, member, node->now.mono_us - 1, false);
	traffic_settle(bad.host);
}

/* It stalls until it is dead, or has expired, and then has only TCP. */
START_TEST(a_voter_that_returns_without_udp_is_never_counted)
{
	struct path path = scene_local();
	struct host *user;
	bool has_returned = false;

	world = world_new(&path, 1);
	world->settings.forget_after_ms = _i == 0 ? 3600 * SECOND_MS : 10 * SECOND_MS;
	grow(world, 2);
	user = find_voter(world, 0);
	break_host(find_voter(world, 1), BREAKAGE_NO_UDP_OUT);
	host_stall(bad.host);
	world_run(world, 30 * SECOND_US);
	host_resume(bad.host);
	for (unsigned i = 0; i < 600; i++) {
		if (i % 20 == 0)
			connect_to(user);
		run_for(STEP_US);
		has_returned |= view_of(user).present_count == 2;
		ck_assert(!view_of(user).has_quorum);
	}
	ck_assert(has_returned);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("half_broken");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core,
		two_crashes_beside_a_bad_first_voter_stall_writes_for_under_5_s, 0,
		BREAKAGE_COUNT);
	tcase_add_test(core, the_next_voter_acts_for_a_leader_that_does_nothing);
	tcase_add_test(core, a_list_grows_although_its_leader_has_no_tcp);
	tcase_add_test(
		core, a_failed_attempt_does_not_make_a_later_restart_change_the_voters);
	tcase_add_test(core, the_other_voters_tell_the_list_for_a_lossy_leader);
	tcase_add_loop_test(core, a_lossy_leader_tells_all_members_its_list, 1, 5);
	tcase_add_test(core, a_lossy_voter_defers_each_time_that_it_leads);
	tcase_add_test(core, a_spare_that_does_not_respond_is_not_made_a_voter);
	tcase_add_test(core, a_deaf_host_that_waits_for_a_lock_blocks_nobody);
	tcase_add_loop_test(
		core, a_voter_that_gives_no_votes_is_not_counted, 0, TOTAL_FAULT_COUNT);
	tcase_add_test(
		core, a_deaf_voter_that_keeps_sending_is_found_by_the_requests_to_it);
	tcase_add_test(
		core, a_voter_that_freezes_after_the_attempt_has_ended_is_thawed);
	tcase_add_test(core, voters_with_slow_disks_are_not_taken_for_silent);
	tcase_add_test(core, a_full_disk_does_not_let_forget_override_the_voters);
	tcase_add_loop_test(core,
		a_voter_that_stops_hands_over_if_another_gives_no_votes, 0,
		TOTAL_FAULT_COUNT);
	tcase_add_loop_test(
		core, all_of_many_hosts_soon_know_of_a_voter_without_udp, 1, 9);
	tcase_add_loop_test(
		core, a_voter_that_stops_hands_over_if_another_has_no_tcp, 0, 2);
	tcase_add_test(core, a_voter_without_tcp_stops_without_a_handover);
	tcase_add_test(core, a_voter_without_tcp_counts_again_when_that_works);
	tcase_add_loop_test(
		core, a_voter_that_returns_without_udp_is_never_counted, 0, 2);
	return run_suite(suite);
}
