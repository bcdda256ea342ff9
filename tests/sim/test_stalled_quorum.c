/* SPDX-License-Identifier: MIT */
/* Physics: three voters on a local network, unless a case says otherwise. All of them
 * stay alive, while operations time out for one reason or another. */
#include "voting.h"

#include "run.h"

#define TIMEOUT_US (5 * SECOND_US)

static struct world *world;
static struct host *user;

static void
set_up(void)
{
	world = voting_world(3, 1);
	user = world->hosts[0];
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

/* `kinds` has r, w and l for reads, writes and locks. */
static void
expect_stalled(const char *kinds)
{
	struct quorum_view view = view_of(user);

	ck_assert_int_eq(view.is_stalled[OPERATION_READ], strchr(kinds, 'r') != NULL);
	ck_assert_int_eq(view.is_stalled[OPERATION_WRITE], strchr(kinds, 'w') != NULL);
	ck_assert_int_eq(view.is_stalled[OPERATION_LOCK], strchr(kinds, 'l') != NULL);
}

static enum voter_delay
delay_of(size_t host)
{
	struct quorum_view view = view_of(user);

	for (size_t i = 0; i < view.voter_count; i++)
		if (strcmp(view.voters[i].name, world->hosts[host]->name) == 0)
			return view.voters[i].delay;
	ck_abort_msg("n%zu is no voter", host);
}

static void
slow_down_other_disks(uint64_t flush_us)
{
	world->hosts[1]->flush_us = world->hosts[2]->flush_us = flush_us;
}

/* Each lock then needs a transfer from n2, which has no TCP. */
static void
leave_only_a_voter_without_tcp(void)
{
	world->hosts[2]->blocks_streams = true;
	cluster_write(world, 2, "large", 5000);
	host_crash(world->hosts[1]);
	world_run(world, 10 * SECOND_US);
}

START_TEST(writes_stall_on_slow_disks_although_reads_work)
{
	slow_down_other_disks(3 * SECOND_US);
	ck_assert_int_eq(quorum_write(user, "value", TIMEOUT_US), ERR_TIMEOUT);
	ck_assert(view_of(user).has_quorum);
	expect_stalled("w");
	ck_assert_int_eq(delay_of(0), VOTER_NOT_LATE);
	ck_assert_int_eq(delay_of(1), VOTER_LATE_RESPONSE);
	ck_assert_int_eq(delay_of(2), VOTER_LATE_RESPONSE);
	world_run(world, 10 * SECOND_US);
	ck_assert_int_eq(quorum_read(user), ERR_OK);
	expect_stalled("w");
	/* A success that takes as long changes nothing. */
	ck_assert_int_eq(quorum_write(user, "value", 3 * TIMEOUT_US), ERR_OK);
	expect_stalled("w");
	slow_down_other_disks(0);
	world_run(world, 10 * SECOND_US);
	ck_assert_int_eq(quorum_write(user, "value", TIMEOUT_US), ERR_OK);
	expect_stalled("");
	ck_assert_int_eq(delay_of(1), VOTER_NOT_LATE);
}
END_TEST

START_TEST(locks_stall_without_tcp_although_writes_work)
{
	leave_only_a_voter_without_tcp();
	ck_assert_int_eq(try_lock(user, "lock"), ERR_TIMEOUT);
	ck_assert_int_eq(delay_of(2), VOTER_LATE_TRANSFER);
	for (unsigned i = 0; i < 5; i++) {
		world_run(world, 10 * SECOND_US);
		ck_assert_int_eq(quorum_write(user, "value", TIMEOUT_US), ERR_OK);
		expect_stalled("l");
	}
	world_run(world, 10 * SECOND_US);
	expect_stalled("");
}
END_TEST

START_TEST(one_key_stalls_although_another_works)
{
	static char value[5000];
	struct settling *waiting;

	memset(value, 'x', sizeof(value) - 1);
	user->blocks_streams = true;
	waiting = begin(user, write_of("large", value));
	for (unsigned i = 0; i < 100; i++) {
		world_run(world, 200 * MS_US);
		ck_assert_int_eq(quorum_write(user, "value", TIMEOUT_US), ERR_OK);
		if (i >= 50)
			expect_stalled("w");
	}
	ck_assert_int_eq(finish(user, waiting, 0), ERR_TIMEOUT);
	world_run(world, 7 * SECOND_US);
	ck_assert_int_eq(quorum_write(user, "value", TIMEOUT_US), ERR_OK);
	expect_stalled("");
}
END_TEST

START_TEST(a_patient_client_does_not_hide_the_timeouts_of_another)
{
	world->paths.usual.delay = delay_uniform(400 * MS_US, 400 * MS_US);
	world_run(world, 60 * SECOND_US);
	for (unsigned i = 0; i < 10; i++) {
		ck_assert_int_eq(quorum_write(user, "value", 700 * MS_US), ERR_TIMEOUT);
		ck_assert_int_eq(finish(user, begin(user, write_of("other", "value")),
					 TIMEOUT_US),
			ERR_OK);
		if (i >= 3)
			expect_stalled("w");
	}
}
END_TEST

START_TEST(a_request_stalls_while_it_still_runs)
{
	struct settling *waiting;

	leave_only_a_voter_without_tcp();
	waiting = begin(user, lock_of("lock"));
	world_run(world, 4 * SECOND_US);
	expect_stalled("");
	for (unsigned i = 0; i < 10; i++) {
		world_run(world, 10 * SECOND_US);
		expect_stalled("l");
	}
	ck_assert_int_eq(finish(user, waiting, 0), ERR_TIMEOUT);
}
END_TEST

START_TEST(timeouts_of_a_second_add_up)
{
	slow_down_other_disks(60 * SECOND_US);
	for (unsigned i = 0; i < 3; i++) {
		expect_stalled("");
		ck_assert_int_eq(quorum_write(user, "value", SECOND_US), ERR_TIMEOUT);
		world_run(world, SECOND_US);
	}
	expect_stalled("w");
}
END_TEST

START_TEST(a_write_ends_the_stall_of_locks_whose_voters_were_silent)
{
	slow_down_other_disks(6 * SECOND_US);
	ck_assert_int_eq(try_lock(user, "lock"), ERR_TIMEOUT);
	slow_down_other_disks(0);
	world_run(world, 15 * SECOND_US);
	expect_stalled("l");
	ck_assert_int_eq(quorum_write(user, "value", TIMEOUT_US), ERR_OK);
	expect_stalled("");
}
END_TEST

/* The request has ended by then, or still waits and succeeds. */
START_TEST(a_stall_does_not_outlast_a_lost_quorum)
{
	struct settling *waiting;

	user->side = 1;
	waiting = begin(user, write_of("key", "value"));
	world_run(world, 20 * SECOND_US);
	expect_stalled("w");
	if (_i == 0)
		ck_assert_int_eq(finish(user, waiting, 0), ERR_TIMEOUT);
	user->side = 0;
	if (_i == 0)
		world_run(world, 7 * SECOND_US);
	else
		ck_assert_int_eq(finish(user, waiting, TIMEOUT_US), ERR_OK);
	expect_stalled("");
}
END_TEST

/* --- failures on a healthy quorum --- */

START_TEST(a_short_timeout_is_no_stall)
{
	world->paths.usual.delay = delay_uniform(100 * MS_US, 100 * MS_US);
	for (unsigned i = 0; i < 200; i++)
		ck_assert_int_eq(quorum_write(user, "value", 100 * MS_US), ERR_TIMEOUT);
	expect_stalled("");
}
END_TEST

START_TEST(waiting_for_all_members_stalls_only_without_a_majority)
{
	struct settle all = write_of("key", "value");

	all.asks_all = true;
	world->hosts[1]->flush_us = 60 * SECOND_US;
	for (unsigned i = 0; i < 3; i++)
		ck_assert_int_eq(
			finish(user, begin(user, all), TIMEOUT_US), ERR_TIMEOUT);
	expect_stalled("");
	world->hosts[2]->flush_us = 60 * SECOND_US;
	for (unsigned i = 0; i < 2; i++)
		ck_assert_int_eq(
			finish(user, begin(user, all), TIMEOUT_US), ERR_TIMEOUT);
	expect_stalled("w");
}
END_TEST

START_TEST(waiting_behind_a_holder_is_no_stall)
{
	ck_assert_int_eq(try_lock(world->hosts[1], "lock"), ERR_OK);
	for (unsigned i = 0; i < 100; i++) {
		ck_assert_int_eq(try_lock(user, "lock"), ERR_CONFLICT);
		world_run(world, 200 * MS_US);
	}
	expect_stalled("");
}
END_TEST

START_TEST(a_long_link_is_no_stall)
{
	world->paths.usual.delay = delay_uniform(SECOND_US, SECOND_US);
	world_run(world, 120 * SECOND_US);
	for (unsigned i = 0; i < 3; i++) {
		ck_assert_int_eq(quorum_write(user, "value", 12 * SECOND_US), ERR_OK);
		expect_stalled("");
	}
}
END_TEST

/* One lock times out before the bootstrap, and another waits for it. */
START_TEST(waiting_for_a_cluster_is_no_stall)
{
	struct path path = scene_local();
	struct settling *waiting;

	world_free(world);
	world = world_new(&path, 1);
	world->is_unattended = true;
	world->settings.keeps = true;
	user = world_add(world);
	waiting = begin(user, lock_of("patient"));
	for (int i = 0; i < 4; i++)
		ck_assert_int_eq(try_lock(user, "job"), ERR_TIMEOUT);
	expect_stalled("");
	host_bootstrap(user);
	ck_assert_int_eq(finish(user, waiting, TIMEOUT_US), ERR_OK);
	expect_stalled("");
}
END_TEST

START_TEST(a_timeout_counts_although_the_voters_came_just_before_it)
{
	struct settling *waiting;

	host_crash(world->hosts[1]);
	host_crash(world->hosts[2]);
	world->settings.seed_count = 1;
	user = world_add(world);
	user->side = 1;
	waiting = begin(user, lock_of("job"));
	world_run(world, 3 * SECOND_US);
	user->side = 0;
	while (view_of(user).voter_count == 0)
		world_run(world, 10 * MS_US);
	ck_assert_int_eq(finish(user, waiting, 500 * MS_US), ERR_TIMEOUT);
	world_run(world, 4 * SECOND_US);
	ck_assert_int_eq(
		finish(user, begin(user, lock_of("job")), SECOND_US), ERR_TIMEOUT);
	expect_stalled("l");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stalled quorum");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, set_up, tear_down);
	tcase_add_test(core, writes_stall_on_slow_disks_although_reads_work);
	tcase_add_test(core, locks_stall_without_tcp_although_writes_work);
	tcase_add_test(core, one_key_stalls_although_another_works);
	tcase_add_test(core, a_patient_client_does_not_hide_the_timeouts_of_another);
	tcase_add_test(core, a_request_stalls_while_it_still_runs);
	tcase_add_test(core, timeouts_of_a_second_add_up);
	tcase_add_test(core, a_write_ends_the_stall_of_locks_whose_voters_were_silent);
	tcase_add_loop_test(core, a_stall_does_not_outlast_a_lost_quorum, 0, 2);
	tcase_add_test(core, a_short_timeout_is_no_stall);
	tcase_add_test(core, waiting_for_all_members_stalls_only_without_a_majority);
	tcase_add_test(core, waiting_behind_a_holder_is_no_stall);
	tcase_add_test(core, a_long_link_is_no_stall);
	tcase_add_test(core, waiting_for_a_cluster_is_no_stall);
	tcase_add_test(core, a_timeout_counts_although_the_voters_came_just_before_it);
	return run_suite(suite);
}
