/* SPDX-License-Identifier: MIT */
#include "gossip/membership/hearsay.h"

#include "gossip/state/hlc.h"
#include "roster_bench.h"

/* Member 6 reports the death of member 2. */

static void
pass_ms(unsigned ms)
{
	for (unsigned i = 0; i < ms; i += 10)
		bench_pass_us(&bench, 10 * MS_US);
}

static void
hear_uncertain_death(unsigned about)
{
	bench.node->settings.forget_after_ms--;
	hear_death(about);
	bench.node->settings.forget_after_ms++;
}

static void
expect_challenged(void)
{
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_int_eq(held(2).claim, CLAIM_ALIVE);
	ck_assert_int_eq(told(2).claim, CLAIM_DEAD);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
}

static bool
is_uncertain(unsigned about)
{
	return (held_record(about)->terms->life_ms & DEATH_TTL_UNCERTAIN) != 0;
}

START_TEST(a_death_from_anti_entropy_goes_only_to_its_subject)
{
	read_death(2);
	expect_challenged();
	read_death(2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 0);
}
END_TEST

START_TEST(a_doubtful_death_that_is_true_is_stored_in_the_end)
{
	read_death(2);
	pass_ms(510);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	read_death(2);
	ck_assert_int_eq(held(2).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(a_sender_is_doubted_for_five_seconds_after_its_return)
{
	bench_bury(&bench, 6, MEMBER_DEAD);
	hear_alive(6);
	pass_ms(4900);
	hear_death(2);
	expect_challenged();
	pass_ms(100);
	hear_death(3);
	ck_assert_int_eq(state_of(3), MEMBER_DEAD);
}
END_TEST

START_TEST(a_recent_leave_is_doubted_only_from_a_returning_sender)
{
	pass_ms(5000);
	hear((struct word){.about = 4, .claim = CLAIM_LEFT, .is_read = true});
	ck_assert_int_eq(state_of(4), MEMBER_LEFT);
	bench_bury(&bench, 6, MEMBER_DEAD);
	hear_alive(6);
	hear((struct word){.about = 3, .claim = CLAIM_LEFT});
	ck_assert_int_eq(state_of(3), MEMBER_ALIVE);
	hear((struct word){.about = 2, .claim = CLAIM_LEFT, .is_read = true});
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_int_eq(told(2).claim, CLAIM_LEFT);
	pass_ms(510);
	hear((struct word){.about = 2, .claim = CLAIM_LEFT, .is_read = true});
	ck_assert_int_eq(state_of(2), MEMBER_LEFT);
}
END_TEST

/* A sender that was away for long has been forgotten, and returns as a new member. */
START_TEST(a_leave_is_doubted_from_a_sender_that_was_forgotten)
{
	pass_ms(5000);
	bench_bury(&bench, 6, MEMBER_DEAD);
	ck_assert_int_eq(
		roster_forget(roster, bench_member(&bench, 6), bench_now(&bench)),
		ERR_OK);
	hear_alive(6);
	pass_ms(4900);
	hear((struct word){.about = 3, .claim = CLAIM_LEFT, .is_read = true});
	ck_assert_int_eq(state_of(3), MEMBER_ALIVE);
	ck_assert_int_eq(told(3).claim, CLAIM_LEFT);
	pass_ms(100);
	hear((struct word){.about = 4, .claim = CLAIM_LEFT, .is_read = true});
	ck_assert_int_eq(state_of(4), MEMBER_LEFT);
}
END_TEST

START_TEST(a_leave_is_doubted_if_the_instance_was_heard_long_after_it)
{
	struct word leave = {.about = 2, .claim = CLAIM_LEFT, .is_read = _i != 0};

	pass_ms(5000);
	bench_tell(&bench, 2, &(struct message){.type = MESSAGE_PRUNE});
	leave.age_ms = 5100;
	hear(leave);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_int_eq(told(2).claim, CLAIM_LEFT);
	leave.age_ms = 4900;
	hear(leave);
	ck_assert_int_eq(state_of(2), MEMBER_LEFT);
}
END_TEST

/* Two sides of a partition meet, and only this one still has the leave. */
START_TEST(a_leave_is_doubted_if_the_member_became_known_long_after_it)
{
	struct word leave = {.about = 7, .claim = CLAIM_LEFT, .is_read = true};

	pass_ms(5000);
	hear_alive(7);
	leave.age_ms = 5100;
	hear(leave);
	ck_assert_int_eq(state_of(7), MEMBER_ALIVE);
	ck_assert_int_eq(told(7).claim, CLAIM_LEFT);
	leave.age_ms = 4900;
	hear(leave);
	ck_assert_int_eq(state_of(7), MEMBER_LEFT);
}
END_TEST

/* Returns a refutation that the dead member 2 wrote this long ago. */
static struct word
return_of_age_ms(unsigned ms)
{
	uint64_t stamp = (bench_now(&bench).wall_ms + 10) << HLC_COUNTER_BITS;

	bench_bury(&bench, 2, MEMBER_DEAD);
	pass_ms(ms);
	return (struct word){.about = 2, .claim = CLAIM_ALIVE, .stamp = stamp};
}

START_TEST(a_recent_return_is_believed)
{
	hear(return_of_age_ms(9900));
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(an_old_return_is_a_death_for_its_subject_and_sender)
{
	hear(return_of_age_ms(10100));
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_int_eq(told(2).claim, CLAIM_DEAD);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GIVE, 6), 1);
	ck_assert(is_uncertain(2));
}
END_TEST

START_TEST(a_refutation_that_looks_old_is_believed)
{
	hear(return_of_age_ms(20000));
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	hear_alive(2);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(a_node_that_is_not_synced_believes_an_old_return)
{
	struct word word = return_of_age_ms(20000);

	bench.node->readiness.state = READINESS_INITIALIZED;
	hear(word);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(a_node_that_is_not_synced_stores_every_death)
{
	bench.node->readiness.state = READINESS_INITIALIZED;
	bench_tell(&bench, 2, &(struct message){.type = MESSAGE_PRUNE});
	read_death(2);
	ck_assert_int_eq(held(2).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(the_death_of_a_member_that_was_just_heard_is_checked)
{
	bench_tell(&bench, 2, &(struct message){.type = MESSAGE_PRUNE});
	hear_death(2);
	expect_challenged();
}
END_TEST

START_TEST(a_large_cluster_does_not_defend_a_lossy_member)
{
	struct settings settings = sample_settings(1);

	settings.direct_count_max = 3;
	tear_down();
	set_up_with(&settings);
	pass_ms(500);
	bench_tell(&bench, 2, &(struct message){.type = MESSAGE_PRUNE});
	hear_death(2);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
}
END_TEST

START_TEST(an_odd_forget_after_marks_no_death)
{
	bench.node->settings.forget_after_ms = 60001;
	ck_assert_int_eq(self_write_death(roster->self, bench_member(&bench, 2), true,
				 bench_now(&bench)),
		ERR_OK);
	ck_assert(!is_uncertain(2));
}
END_TEST

START_TEST(a_member_that_responds_but_never_refutes_is_not_defended_for_ever)
{
	for (int i = 0; i < 16; i++) {
		struct message ack = {.type = MESSAGE_ACK, .ping.agrees = true};

		read_death(2);
		expect_challenged();
		ack.ping.probe = sent_message(sent, MESSAGE_PING, 2).ping.probe;
		bench_tell(&bench, 2, &ack);
	}
	read_death(2);
	ck_assert_int_eq(held(2).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(the_death_of_a_later_instance_is_stored)
{
	hear((struct word){
		.about = 2, .claim = CLAIM_DEAD, .start = 77, .is_read = true});
	ck_assert_int_eq(held(2).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(an_uncertain_death_is_checked_briefly_and_stays_uncertain)
{
	hear_uncertain_death(2);
	expect_challenged();
	pass_ms(100);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert(is_uncertain(2));
}
END_TEST

START_TEST(a_refutation_through_others_voids_the_check)
{
	hear_uncertain_death(2);
	hear_alive(2);
	pass_ms(200);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(only_a_large_failure_makes_a_sender_credible_that_was_right)
{
	struct settings settings = sample_settings(1);
	bool is_large_cluster = _i % 2 == 1;
	unsigned death_count = _i < 2 ? 7 : 8;

	settings.direct_count_max = is_large_cluster ? 3 : 32;
	tear_down();
	set_up_with(&settings);
	/* Departed members do not make a cluster large. */
	for (unsigned number = 7; number <= 40; number++)
		hear((struct word){.about = number,
			.claim = number < 15 ? CLAIM_ALIVE : CLAIM_LEFT});
	for (unsigned i = 0; i < death_count; i++)
		hear_uncertain_death(7 + i);
	pass_ms(100);
	hear_uncertain_death(3);
	ck_assert_int_eq(state_of(3),
		is_large_cluster && death_count == 8 ? MEMBER_DEAD : MEMBER_ALIVE);
	bench_tell(&bench, 4, &(struct message){.type = MESSAGE_PRUNE});
	hear_uncertain_death(4);
	ck_assert_int_eq(state_of(4), MEMBER_ALIVE);
}
END_TEST

/* Suspects member 2, and returns the NACK for the first verification. */
static struct message
suspect(void)
{
	struct probe_failure failure = {.kind = PROBE_ROUND,
		.target = sample_short_id(2),
		.sent_us = bench_now(&bench).mono_us};

	roster_on_failed(roster, &failure, bench_now(&bench));
	bench_take(&bench);
	return (struct message){.type = MESSAGE_NACK,
		.answer.probe = sent_message(sent, MESSAGE_PING_REQ, 0).ping_req.probe};
}

START_TEST(a_death_is_uncertain_if_a_quarter_of_the_relays_is_silent)
{
	struct message nack = suspect();

	for (int step = 0; step < 6; step++) {
		pass_ms(200);
		for (unsigned relay = 3 + (unsigned)_i; relay <= 6; relay++)
			bench_tell(&bench, relay, &nack);
	}
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_int_eq(is_uncertain(2), _i);
}
END_TEST

static void
expect_long_suspicion(const struct message *nack)
{
	for (unsigned relay = 3; relay <= 6; relay++)
		bench_tell(&bench, relay, nack);
	pass_ms(11900);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	pass_ms(200);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
}

START_TEST(a_joining_node_gives_an_unmeasured_member_more_time)
{
	struct message nack = suspect();

	bench.node->readiness.state = READINESS_UNINITIALIZED;
	bench.node->readiness.knows_cluster = true;
	expect_long_suspicion(&nack);
}
END_TEST

START_TEST(a_suspicion_that_began_while_joining_a_large_cluster_lasts_longer)
{
	struct message nack;

	bench_member(&bench, 2)->rtt_us = MS_US;
	bench.node->readiness.state = READINESS_UNINITIALIZED;
	nack = suspect();
	bench.node->readiness.state = READINESS_SYNCED;
	/* The cluster stays large while the silent members of the bench die. */
	bench.node->settings.direct_count_max = 1;
	expect_long_suspicion(&nack);
}
END_TEST

START_TEST(a_late_nack_confirms_only_the_suspicion_that_it_belongs_to)
{
	struct message nack = suspect();

	pass_ms(700);
	bench_tell(&bench, 3, &nack);
	ck_assert_uint_eq(bench_member(&bench, 2)->suspicion->accuser_count, 2);
	bench_tell(&bench, 2, &(struct message){.type = MESSAGE_PRUNE});
	(void)suspect();
	bench_tell(&bench, 4, &nack);
	ck_assert_uint_eq(bench_member(&bench, 2)->suspicion->accuser_count, 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("hearsay");
	TCase *tcase = add_case(suite, "hearsay");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_death_from_anti_entropy_goes_only_to_its_subject);
	tcase_add_test(tcase, a_doubtful_death_that_is_true_is_stored_in_the_end);
	tcase_add_test(tcase, a_sender_is_doubted_for_five_seconds_after_its_return);
	tcase_add_test(tcase, a_recent_leave_is_doubted_only_from_a_returning_sender);
	tcase_add_test(tcase, a_leave_is_doubted_from_a_sender_that_was_forgotten);
	tcase_add_test(
		tcase, a_leave_is_doubted_if_the_member_became_known_long_after_it);
	tcase_add_test(tcase, a_recent_return_is_believed);
	tcase_add_test(tcase, an_old_return_is_a_death_for_its_subject_and_sender);
	tcase_add_test(tcase, a_refutation_that_looks_old_is_believed);
	tcase_add_test(tcase, a_node_that_is_not_synced_believes_an_old_return);
	tcase_add_test(tcase, a_node_that_is_not_synced_stores_every_death);
	tcase_add_loop_test(tcase,
		a_leave_is_doubted_if_the_instance_was_heard_long_after_it, 0, 2);
	tcase_add_test(tcase, the_death_of_a_member_that_was_just_heard_is_checked);
	tcase_add_test(tcase,
		a_member_that_responds_but_never_refutes_is_not_defended_for_ever);
	tcase_add_test(tcase, a_large_cluster_does_not_defend_a_lossy_member);
	tcase_add_test(tcase, an_odd_forget_after_marks_no_death);
	tcase_add_test(tcase, the_death_of_a_later_instance_is_stored);
	tcase_add_test(
		tcase, an_uncertain_death_is_checked_briefly_and_stays_uncertain);
	tcase_add_test(tcase, a_refutation_through_others_voids_the_check);
	tcase_add_loop_test(tcase,
		only_a_large_failure_makes_a_sender_credible_that_was_right, 0, 4);
	tcase_add_loop_test(
		tcase, a_death_is_uncertain_if_a_quarter_of_the_relays_is_silent, 0, 2);
	tcase_add_test(
		tcase, a_late_nack_confirms_only_the_suspicion_that_it_belongs_to);
	tcase_add_test(tcase, a_joining_node_gives_an_unmeasured_member_more_time);
	tcase_add_test(tcase,
		a_suspicion_that_began_while_joining_a_large_cluster_lasts_longer);
	return run_suite(suite);
}
