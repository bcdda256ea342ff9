/* SPDX-License-Identifier: MIT */
#include "gossip/sync/anti_entropy.h"

#include "gossip/sync/sync_member.h"

#include "anti_entropy_bench.h"

/* How often a member is asked for its fingerprint again while it does not answer. */
#define LOOK_COUNT 4

/* It waits for the round trip as well, which takes no time here. */
#define LOOK_INTERVAL_US (REPAIR_INTERVAL_US + 1)

/* --- looking again --- */

START_TEST(a_first_difference_is_looked_at_again)
{
	compare(2, PROBE_ROUND, other_state());
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(anti_entropy_deadline(anti_entropy),
		bench_now(&bench).mono_us + REPAIR_INTERVAL_US);
	bench_pass_us(&bench, REPAIR_INTERVAL_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(a_difference_that_goes_away_starts_nothing)
{
	look(2, other_state());
	answer(2, own_state());
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 0);
	compare(2, PROBE_ROUND, other_state());
	ck_assert_uint_eq(sketched(0), 0);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(a_member_that_agrees_meanwhile_is_not_asked_again)
{
	compare(2, PROBE_ROUND, other_state());
	compare(2, PROBE_ROUND, own_state());
	bench_pass_us(&bench, REPAIR_INTERVAL_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
	ck_assert_uint_eq(anti_entropy_deadline(anti_entropy), DEADLINE_NONE);
}
END_TEST

START_TEST(one_doubt_at_a_time_is_enough)
{
	compare(2, PROBE_ROUND, other_state());
	bench.time_us += REPAIR_INTERVAL_US / 2;
	compare(3, PROBE_ROUND, other_state());
	bench_pass_us(&bench, REPAIR_INTERVAL_US / 2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 3), 0);
}
END_TEST

START_TEST(an_answer_that_is_lost_is_asked_for_again)
{
	look(2, other_state());
	for (int i = 1; i < LOOK_COUNT; i++) {
		ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
		bench_pass_us(&bench, LOOK_INTERVAL_US);
	}
	ck_assert_uint_eq(anti_entropy_deadline(anti_entropy), DEADLINE_NONE);
	look_twice(3, other_state());
	ck_assert_uint_eq(sketched(3), 1);
	look_twice(2, other_state());
	ck_assert_uint_eq(sketched(2), 1);
}
END_TEST

static void
tell_by_ping(unsigned from, struct state_summary state)
{
	struct message message = {
		.type = MESSAGE_PING,
		.ping = {.probe = 1, .state = state},
	};

	bench_tell(&bench, from, &message);
	bench_pass_us(&bench, REPAIR_INTERVAL_US);
}

START_TEST(a_restart_resets_the_sync_state_of_a_member)
{
	struct member *member = bench_member(&bench, 2);
	struct sync_member *sync = sync_member_edit(member);
	struct settings settings = sample_settings(2);
	struct member_info info = sample_info(2);

	sync->agreement_known = sync->is_synced = sync->is_taken = true;
	sync->was_uninitialized = true;
	members_put(&bench.node->members, settings.identity.id, &info, member->stamp);
	ck_assert(sync->agreement_known && sync->is_synced && sync->is_taken);
	info.start++;
	members_put(&bench.node->members, settings.identity.id, &info, member->stamp);
	ck_assert(!sync->agreement_known);
	ck_assert(!sync->is_synced);
	ck_assert(!sync->is_taken);
	ck_assert(sync->was_uninitialized);
}
END_TEST

START_TEST(who_asks_acts)
{
	for (uint64_t i = 1; i <= 5; i++) {
		tell_by_ping(2, state_with(0, i));
		ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
		ck_assert_uint_eq(sketched(0), 0);
		ck_assert_uint_eq(opened(), 0);
	}
	ck_assert(sync_member_of(bench_member(&bench, 2))->agreement_known);
	ck_assert(!anti_entropy_agrees(anti_entropy, bench_member(&bench, 2)));
}
END_TEST

/* Whoever lacks something hears the same difference from all. */
START_TEST(who_is_told_the_same_difference_again_acts_as_well)
{
	tell_by_ping(2, other_state());
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 0);
	tell_by_ping(3, other_state());
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 3), 1);
	answer(3, other_state());
	ck_assert_uint_eq(sketched(3), 1);
}
END_TEST

START_TEST(agreement_is_remembered)
{
	compare(2, PROBE_ROUND, own_state());
	ck_assert(sync_member_of(bench_member(&bench, 2))->agreement_known);
	ck_assert(anti_entropy_agrees(anti_entropy, bench_member(&bench, 2)));
	ck_assert(!sync_member_of(bench_member(&bench, 3))->agreement_known);
	compare(2, PROBE_ROUND, other_state());
	ck_assert(!anti_entropy_agrees(anti_entropy, bench_member(&bench, 2)));
}
END_TEST

/* --- differences that change --- */

START_TEST(a_difference_that_changes_is_told_by_a_sketch_nevertheless)
{
	look(2, state_with(1, 1));
	answer(2, state_with(1, 2));
	ck_assert_uint_eq(sketched(2), 1);
}
END_TEST

START_TEST(a_large_difference_that_changes_is_looked_at_four_times_more)
{
	look(2, state_with(MORE_MAX + 1, 1));
	for (uint64_t i = 2; i <= 4; i++) {
		answer(2, state_with(MORE_MAX + 1, i));
		ck_assert_uint_eq(opened(), 0);
		ck_assert_uint_eq(sketched(0), 0);
		bench_pass_us(&bench, REPAIR_INTERVAL_US);
		ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	}
	answer(2, state_with(MORE_MAX + 1, 5));
	ck_assert_uint_eq(opened(), 1);
}
END_TEST

START_TEST(a_large_difference_that_stays_while_both_write_starts_an_exchange)
{
	compare(2, PROBE_ROUND, far_state());
	bench_set(&bench, "k", "v");
	bench_pass_us(&bench, REPAIR_INTERVAL_US);
	answer(2, far_state());
	ck_assert_uint_eq(opened(), 1);
}
END_TEST

START_TEST(a_large_difference_that_stays_at_the_third_look_starts_an_exchange)
{
	look(2, state_with(MORE_MAX + 1, 1));
	answer(2, state_with(MORE_MAX + 1, 2));
	ck_assert_uint_eq(opened(), 0);
	bench_pass_us(&bench, REPAIR_INTERVAL_US);
	answer(2, state_with(MORE_MAX + 1, 2));
	ck_assert_uint_eq(opened(), 1);
}
END_TEST

START_TEST(what_another_member_differs_in_says_nothing_about_this_one)
{
	struct message late = {.type = MESSAGE_ACK};

	look(2, state_with(MORE_MAX + 1, 1));
	late.ping.probe = sent_message(sent, MESSAGE_PING, 2).ping.probe;
	compare(3, PROBE_ROUND, state_with(MORE_MAX + 1, 2));
	late.ping.state = state_with(MORE_MAX + 1, 2);
	bench_tell(&bench, 2, &late);
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

START_TEST(looks_at_another_member_count_anew)
{
	look(2, state_with(MORE_MAX + 1, 1));
	for (uint64_t i = 2; i <= 4; i++) {
		answer(2, state_with(MORE_MAX + 1, i));
		bench_pass_us(&bench, REPAIR_INTERVAL_US);
	}
	/* The last answer is lost, and so are those that follow. */
	for (int i = 0; i < LOOK_COUNT; i++)
		bench_pass_us(&bench, LOOK_INTERVAL_US);
	look(3, state_with(MORE_MAX + 1, 1));
	answer(3, state_with(MORE_MAX + 1, 2));
	ck_assert_uint_eq(opened(), 0);
}
END_TEST

/* --- how often --- */

START_TEST(exchanges_keep_their_distance)
{
	look_twice(2, far_state());
	ck_assert_uint_eq(opened(), 1);
	fail_stream();
	look_twice_at(3, far_state(), bench.time_us + EXCHANGE_INTERVAL_US - 1);
	ck_assert_uint_eq(opened(), 0);
	look_twice(3, far_state());
	ck_assert_uint_eq(opened(), 1);
}
END_TEST

/* The member is repaired at this time, and not before. */
static void
assert_repaired_at(unsigned number, uint64_t time_us)
{
	bench.time_us = time_us - 1;
	compare(number, PROBE_COMPARE, state_with(0, 1));
	ck_assert_uint_eq(sketched(number) + opened(), 0);
	bench.time_us = time_us;
	compare(number, PROBE_COMPARE, state_with(0, 1));
	ck_assert_uint_eq(sketched(number) + opened(), 1);
	if (opened() > 0)
		fail_stream();
}

START_TEST(a_member_is_left_alone_for_a_moment_after_a_sketch)
{
	look_twice(2, other_state());
	ck_assert_uint_eq(sketched(2), 1);
	assert_repaired_at(2, bench.time_us + AGAIN_US);
}
END_TEST

/* From one repair to the next, after so many of them. */
static uint64_t
wait_us(int repair_count)
{
	uint64_t us = AGAIN_US;

	for (int i = EVEN_COUNT; i < repair_count; i++)
		us *= 2;
	return us < AGAIN_MAX_US ? us : AGAIN_MAX_US;
}

START_TEST(repairs_that_lead_nowhere_come_less_and_less)
{
	look_twice(2, other_state());
	for (int i = 1; i < EVEN_COUNT + 10; i++)
		assert_repaired_at(2, bench.time_us + wait_us(i));
	ck_assert_uint_eq(wait_us(EVEN_COUNT + 10), AGAIN_MAX_US);
}
END_TEST

/* Repairs that lead nowhere; the next one is far. */
static void
repair_in_vain(void)
{
	look_twice(2, other_state());
	for (int i = 1; i < EVEN_COUNT + 4; i++)
		assert_repaired_at(2, bench.time_us + wait_us(i));
}

START_TEST(agreement_ends_the_patience)
{
	repair_in_vain();
	compare(2, PROBE_ROUND, own_state());
	look_twice(2, other_state());
	ck_assert_uint_eq(sketched(2), 1);
	assert_repaired_at(2, bench.time_us + AGAIN_US);
}
END_TEST

START_TEST(other_members_do_not_wait_for_the_one)
{
	repair_in_vain();
	look_twice(3, other_state());
	ck_assert_uint_eq(sketched(3), 1);
}
END_TEST

START_TEST(who_asks_for_a_large_record_does_not_wait)
{
	repair_in_vain();
	bench.time_us += EXCHANGE_INTERVAL_US;
	ck_assert(anti_entropy_with(
		anti_entropy, bench_member(&bench, 2), 0, bench_now(&bench)));
}
END_TEST

static void
add_looks(Suite *suite)
{
	TCase *tcase = add_case(suite, "looking again");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_first_difference_is_looked_at_again);
	tcase_add_test(tcase, a_difference_that_goes_away_starts_nothing);
	tcase_add_test(tcase, a_member_that_agrees_meanwhile_is_not_asked_again);
	tcase_add_test(tcase, one_doubt_at_a_time_is_enough);
	tcase_add_test(tcase, an_answer_that_is_lost_is_asked_for_again);
	tcase_add_test(tcase, a_restart_resets_the_sync_state_of_a_member);
	tcase_add_test(tcase, who_asks_acts);
	tcase_add_test(tcase, who_is_told_the_same_difference_again_acts_as_well);
	tcase_add_test(tcase, agreement_is_remembered);
}

static void
add_changes(Suite *suite)
{
	TCase *tcase = add_case(suite, "differences that change");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(
		tcase, a_difference_that_changes_is_told_by_a_sketch_nevertheless);
	tcase_add_test(
		tcase, a_large_difference_that_changes_is_looked_at_four_times_more);
	tcase_add_test(tcase,
		a_large_difference_that_stays_while_both_write_starts_an_exchange);
	tcase_add_test(tcase,
		a_large_difference_that_stays_at_the_third_look_starts_an_exchange);
	tcase_add_test(
		tcase, what_another_member_differs_in_says_nothing_about_this_one);
	tcase_add_test(tcase, looks_at_another_member_count_anew);
}

static void
add_pace(Suite *suite)
{
	TCase *tcase = add_case(suite, "how often");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, exchanges_keep_their_distance);
	tcase_add_test(tcase, a_member_is_left_alone_for_a_moment_after_a_sketch);
	tcase_add_test(tcase, repairs_that_lead_nowhere_come_less_and_less);
	tcase_add_test(tcase, agreement_ends_the_patience);
	tcase_add_test(tcase, other_members_do_not_wait_for_the_one);
	tcase_add_test(tcase, who_asks_for_a_large_record_does_not_wait);
}

int
main(void)
{
	Suite *suite = suite_create("anti entropy");

	add_looks(suite);
	add_changes(suite);
	add_pace(suite);
	return run_suite(suite);
}
