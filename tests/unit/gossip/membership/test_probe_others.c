/* SPDX-License-Identifier: MIT */
#include "probe_bench.h"

#include "gossip/membership/distance.h"

/* Who was asked last, 2 and on. */
static unsigned relays[VERIFIER_COUNT + 1];
static size_t relay_count;

static void
note_relays(void)
{
	relay_count = 0;
	for (unsigned i = 2; i <= 10; i++)
		if (sent_count(&bench.sent, MESSAGE_PING_REQ, i) > 0)
			relays[relay_count++] = i;
}

static void
ask_others(void)
{
	pass_us(REPEAT_US);
	note_relays();
	ck_assert_uint_gt(relay_count, 0);
}

/* Somebody who was not asked and is not the target. */
static unsigned
somebody_else(unsigned target)
{
	unsigned other = 2;

	for (size_t i = 0; i < relay_count; i++) {
		if (other == target || other == relays[i]) {
			other++;
			i = SIZE_MAX;
		}
	}
	return other;
}

static bool
hear(enum message_type type, unsigned from, uint32_t number,
	struct probe_answer *ret_answer)
{
	struct message message = {.type = type, .answer = {.probe = number}};

	return probes_on_answer(probes, sample_short_id(from), &message, ret_answer);
}

static bool
say(enum message_type type, unsigned from, uint32_t number)
{
	struct probe_answer answer;

	return hear(type, from, number, &answer);
}

static void
all_hear_nothing(uint32_t number)
{
	note_relays();
	for (size_t i = 0; i < relay_count; i++)
		ck_assert(say(MESSAGE_NACK, relays[i], number));
}

/* --- asking others: SWIM, section 4.1 --- */

START_TEST(a_few_others_are_asked_to_ping)
{
	size_t asked = 0;

	bench_join_up_to(&bench, 10);

	unsigned target = next_round(10);
	uint32_t number = number_pinged(target);

	pass_us(REPEAT_US);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 0), INDIRECT_COUNT);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, target), 0);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 1), 0);
	for (unsigned i = 2; i <= 10; i++)
		asked += sent_count(&bench.sent, MESSAGE_PING_REQ, i) == 1;
	ck_assert_uint_eq(asked, INDIRECT_COUNT);

	struct message request = sent_message(&bench.sent, MESSAGE_PING_REQ, 0);

	ck_assert_uint_eq(request.ping_req.probe, number);
	ck_assert_uint_eq(request.ping_req.target, sample_short_id(target));
}
END_TEST

START_TEST(the_target_is_pinged_again_and_again)
{
	bench_join_up_to(&bench, 6);
	enter_phase();

	unsigned target = next_round(6);
	uint32_t number = number_pinged(target);

	for (int i = 1; i < ATTEMPTS; i++) {
		pass_us(REPEAT_US - 1);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 0), 0);
		pass_us(1);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 0), 1);
		ck_assert_uint_eq(number_pinged(target), number | 1);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 0),
			i == 1 ? INDIRECT_COUNT : 0);
		if (i == 1)
			all_hear_nothing(number);
	}
	pass_us(REPEAT_US);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 0), 0);
	ck_assert(!nothing_failed());
}
END_TEST

START_TEST(only_members_thought_alive_are_asked)
{
	bench_join_up_to(&bench, 6);
	for (unsigned i = 3; i <= 6; i++)
		bench_bury(&bench, i, MEMBER_DEAD);
	ck_assert_uint_eq(next_round(6), 2);
	pass_us(REPEAT_US);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 0), 0);
}
END_TEST

START_TEST(everybody_may_be_asked_in_the_end)
{
	bool asked[11] = {false};

	bench_join_up_to(&bench, 10);
	for (int i = 0; i < 100; i++) {
		unsigned target = next_round(10);
		uint32_t number = number_pinged(target);

		pass_us(REPEAT_US);
		for (unsigned j = 2; j <= 10; j++)
			asked[j] |= sent_count(&bench.sent, MESSAGE_PING_REQ, j) > 0;
		ack(target, number);
	}
	for (unsigned j = 2; j <= 10; j++)
		ck_assert(asked[j]);
}
END_TEST

START_TEST(an_answer_through_another_is_an_answer)
{
	struct probe_answer answer = {0};

	bench_join_up_to(&bench, 6);
	enter_phase();

	unsigned target = next_round(6);
	uint32_t number = number_pinged(target);

	ask_others();
	ck_assert(hear(MESSAGE_RELAYED_ACK, relays[0], number, &answer));
	ck_assert_int_eq(answer.kind, PROBE_ROUND);
	ck_assert(answer.reached);
	ck_assert_ptr_eq(answer.member, bench_member(&bench, target));
	pass_us(INTERVAL_US);
	ck_assert(nothing_failed());
}
END_TEST

START_TEST(a_nack_says_who_could_not_be_reached)
{
	struct probe_answer answer = {.reached = true};

	bench_join_up_to(&bench, 6);

	unsigned target = next_round(6);
	uint32_t number = number_pinged(target);

	ask_others();
	ck_assert(hear(MESSAGE_NACK, relays[0], number, &answer));
	ck_assert_int_eq(answer.kind, PROBE_ROUND);
	ck_assert(!answer.reached);
	ck_assert_ptr_eq(answer.member, bench_member(&bench, target));
}
END_TEST

START_TEST(a_nack_does_not_end_the_probe)
{
	bench_join_up_to(&bench, 6);

	unsigned target = next_round(6);
	uint32_t number = number_pinged(target);

	ask_others();
	ck_assert(say(MESSAGE_NACK, relays[0], number));
	ck_assert(ack(target, number));
	ck_assert(!say(MESSAGE_NACK, relays[1], number));
}
END_TEST

START_TEST(nobody_answers_for_another_unasked)
{
	bench_join_up_to(&bench, 6);

	unsigned target = next_round(6);
	uint32_t number = number_pinged(target);

	ck_assert(!say(MESSAGE_RELAYED_ACK, 2, number));
	ck_assert(!say(MESSAGE_NACK, 2, number));
	ck_assert(ack(target, number));
}
END_TEST

START_TEST(who_was_not_asked_has_no_say)
{
	bench_join_up_to(&bench, 10);

	unsigned target = next_round(10);
	uint32_t number = number_pinged(target);

	ask_others();
	ck_assert(!say(MESSAGE_NACK, somebody_else(target), number));
	ck_assert(!say(MESSAGE_RELAYED_ACK, somebody_else(target), number));
	ck_assert(!say(MESSAGE_NACK, target, number));
	ck_assert(!say(MESSAGE_RELAYED_ACK, 99, number));
	ck_assert(ack(target, number));
}
END_TEST

START_TEST(who_heard_nothing_may_hear_something_later)
{
	bench_join_up_to(&bench, 10);

	uint32_t number = number_pinged(next_round(10));

	ask_others();
	ck_assert(say(MESSAGE_NACK, relays[1], number));
	ck_assert(say(MESSAGE_RELAYED_ACK, relays[1], number));
}
END_TEST

START_TEST(without_any_answer_the_probe_fails_at_the_end_of_its_time)
{
	bench_join_up_to(&bench, 6);

	unsigned target = next_round(6);

	pass_us(TIMEOUT_US - 1);
	ck_assert(nothing_failed());
	pass_us(1);
	expect_failed(PROBE_ROUND, target);
}
END_TEST

START_TEST(an_answer_after_the_end_is_too_late)
{
	bench_join_up_to(&bench, 6);

	unsigned target = next_round(6);
	uint32_t number = number_pinged(target);

	pass_us(TIMEOUT_US);
	ck_assert(!ack(target, number));
	ck_assert(!say(MESSAGE_RELAYED_ACK, 2, number));
}
END_TEST

/* --- local health: Lifeguard, section IV.A --- */

START_TEST(an_answered_probe_is_a_good_sign)
{
	bench_join_up_to(&bench, 2);
	health_worsen(&probes->health, 3);
	next_round(2);
	ack(2, number_pinged(2));
	ck_assert_uint_eq(probes->health.score, 2);
}
END_TEST

/* The others are asked after a fifth of the time, and have half of it. */
START_TEST(who_was_asked_and_says_nothing_is_pinged_itself)
{
	bench_join_up_to(&bench, 10);

	uint32_t number = number_pinged(next_round(10));

	ask_others();
	ck_assert(say(MESSAGE_NACK, relays[0], number));
	pass_us(2 * REPEAT_US);
	for (size_t i = 0; i < INDIRECT_COUNT; i++)
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, relays[i]), 0);
	pass_us(REPEAT_US);
	for (size_t i = 0; i < INDIRECT_COUNT; i++)
		ck_assert_uint_eq(
			sent_count(&bench.sent, MESSAGE_PING, relays[i]), i > 0);
}
END_TEST

/* Those who answer were not heard, so this node does not hear well; the others say
 * nothing about it. */
START_TEST(its_answer_to_a_retry_is_a_bad_sign)
{
	bench_join_up_to(&bench, 10);
	next_round(10);
	ask_others();
	pass_us(3 * REPEAT_US);
	ck_assert(ack(relays[0], number_pinged(relays[0])));
	ck_assert_uint_eq(probes->health.score, 0);
	pass_us(REPEAT_US);
	ck_assert(ack(relays[1], number_pinged(relays[1])));
	ck_assert_uint_eq(probes->health.score, 1);
	ck_assert(ack(relays[2], number_pinged(relays[2])));
	ck_assert_uint_eq(probes->health.score, 2);
	pass_us(REPEAT_US);
	ck_assert_uint_eq(probes->health.score, 2);
}
END_TEST

START_TEST(its_silence_is_a_failure_of_its_own)
{
	struct probe_failure failure;
	size_t count = 0;

	bench_join_up_to(&bench, 10);
	next_round(10);
	ask_others();
	probes->round_at_us = UINT64_MAX;
	pass_us(3 * REPEAT_US + TIMEOUT_US);
	while (probes_next_failed(probes, &failure))
		count += failure.kind == PROBE_SILENT;
	ck_assert_uint_eq(count, INDIRECT_COUNT);
	ck_assert_uint_eq(probes->health.score, 0);
}
END_TEST

START_TEST(a_node_that_is_not_well_pings_none_of_the_silent)
{
	bench_join_up_to(&bench, 10);
	health_worsen(&probes->health, 8);

	unsigned target = next_round(10);

	for (unsigned i = 2; i <= 10; i++)
		if (i != target)
			ck_assert_uint_eq(
				pass_counting_us(TIMEOUT_US, MESSAGE_PING, i), 0);
}
END_TEST

START_TEST(a_nack_that_comes_twice_counts_once)
{
	bench_join_up_to(&bench, 10);

	unsigned target = next_round(10);
	uint32_t number = number_pinged(target);

	ask_others();
	ck_assert(say(MESSAGE_NACK, relays[0], number));
	for (size_t i = 0; i < INDIRECT_COUNT; i++)
		ck_assert(!say(MESSAGE_NACK, relays[0], number));
	pass_us(TIMEOUT_US - REPEAT_US);
	expect_failed(PROBE_ROUND, target);
}
END_TEST

START_TEST(with_all_nacks_the_target_is_to_blame)
{
	bench_join_up_to(&bench, 10);

	unsigned target = next_round(10);
	uint32_t number = number_pinged(target);

	pass_us(REPEAT_US);
	all_hear_nothing(number);
	pass_us(TIMEOUT_US - REPEAT_US);
	expect_failed(PROBE_ROUND, target);
	ck_assert_uint_eq(probes->health.score, 0);
}
END_TEST

START_TEST(with_nobody_to_ask_a_failure_says_nothing_of_health)
{
	bench_join_up_to(&bench, 2);
	next_round(2);
	pass_us(REPEAT_US);
	pass_us(TIMEOUT_US - REPEAT_US);
	ck_assert_uint_eq(probes->health.score, 0);
}
END_TEST

/* --- the other kinds --- */

START_TEST(a_suspect_hears_of_it_with_each_ping)
{
	struct probe_failure failure = {
		.kind = PROBE_ROUND, .target = sample_short_id(2)};

	bench_join_up_to(&bench, 2);
	roster_on_failed(&bench.node->roster, &failure, bench_now(&bench));
	bench_take(&bench);
	probes->round_at_us = UINT64_MAX;
	for (int i = 0; i < ATTEMPTS; i++) {
		struct message message = sent_message(&bench.sent, MESSAGE_SUSPECT, 2);

		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 2), 1);
		ck_assert_uint_eq(message.suspect.member, sample_short_id(2));
		ck_assert_uint_eq(
			message.suspect.stamp, bench_member(&bench, 2)->stamp);
		ck_assert_uint_eq(bench.sent.packet_count, 1);
		pass_us(REPEAT_US);
	}
}
END_TEST

START_TEST(who_is_not_suspected_hears_of_nothing)
{
	bench_join_up_to(&bench, 2);
	next_round(2);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_SUSPECT, 0), 0);
}
END_TEST

static void
start(enum probe_kind kind, unsigned target)
{
	probes_start(
		probes, kind, bench_member(&bench, target), bench_now(&bench).mono_us);
	bench_take(&bench);
}

START_TEST(to_verify_more_others_are_asked_at_once)
{
	uint32_t number;

	bench_join_up_to(&bench, 10);
	start(PROBE_VERIFY, 3);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 3), 1);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 0), VERIFIER_COUNT);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 3), 0);
	number = number_pinged(3);

	struct message request = sent_message(&bench.sent, MESSAGE_PING_REQ, 0);

	ck_assert_uint_eq(request.ping_req.probe, number);
	ck_assert_uint_eq(request.ping_req.target, sample_short_id(3));
}
END_TEST

/* The shortest suspicion has time for two of them, however slow this node feels. */
START_TEST(a_verification_does_not_stretch_with_the_own_health)
{
	bench_join_up_to(&bench, 10);
	health_worsen(&probes->health, 3);
	start(PROBE_VERIFY, 3);
	probes->round_at_us = UINT64_MAX;
	for (int i = 1; i < ATTEMPTS; i++) {
		pass_us(REPEAT_US);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 3), 1);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 0), 0);
	}
	pass_us(REPEAT_US - 1);
	ck_assert(nothing_failed());
	pass_us(1);
	expect_failed(PROBE_VERIFY, 3);
	ck_assert_uint_eq(probes->health.score, 3);
}
END_TEST

START_TEST(those_asked_to_verify_may_answer_at_once)
{
	struct probe_answer answer = {.reached = true};
	uint32_t number;

	bench_join_up_to(&bench, 6);
	start(PROBE_VERIFY, 3);
	note_relays();
	number = number_pinged(3);
	ck_assert(hear(MESSAGE_NACK, relays[0], number, &answer));
	ck_assert_int_eq(answer.kind, PROBE_VERIFY);
	ck_assert(!answer.reached);
	ck_assert(hear(MESSAGE_RELAYED_ACK, relays[1], number, &answer));
	ck_assert(answer.reached);
	ck_assert_ptr_eq(answer.member, bench_member(&bench, 3));
	ck_assert_uint_eq(table_count(&probes->by_number), 0);
}
END_TEST

START_TEST(only_rounds_and_verifications_accuse)
{
	static const enum probe_kind kinds[] = {
		PROBE_COMPARE, PROBE_CONTACT, PROBE_LEAVE};

	bench_join_up_to(&bench, 6);
	probes->round_at_us = UINT64_MAX;
	for (size_t i = 0; i < 3; i++) {
		start(kinds[i], 3);
		pass_us(REPEAT_US);
		ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING_REQ, 0), 0);
		pass_us(10 * INTERVAL_US);
		ck_assert(nothing_failed());
	}
	ck_assert_uint_eq(table_count(&probes->by_number), 0);
	ck_assert_uint_eq(probes->health.score, 0);
}
END_TEST

START_TEST(an_answer_tells_what_was_asked)
{
	struct address address = sample_address(2);
	struct probe_answer answer = {0};

	bench_join_up_to(&bench, 3);
	start(PROBE_COMPARE, 2);
	ck_assert(probes_on_ack(probes, sample_short_id(2), &address, number_pinged(2),
		bench_now(&bench), &answer));
	ck_assert_int_eq(answer.kind, PROBE_COMPARE);
	ck_assert_ptr_eq(answer.member, bench_member(&bench, 2));
	ck_assert_uint_eq(probes->health.score, 0);
}
END_TEST

/* Whoever answers has read it there. */
START_TEST(nobody_can_guess_the_next_number)
{
	uint32_t first;

	bench_join_up_to(&bench, 3);
	start(PROBE_COMPARE, 2);
	first = number_pinged(2);
	start(PROBE_COMPARE, 3);
	ck_assert_uint_gt(number_pinged(3) - first, 1000);
	ck_assert_uint_gt(first - number_pinged(3), 1000);
}
END_TEST

/* The seed drops the first ping if it is encrypted for its last start. */
START_TEST(a_brief_probe_of_a_seed_is_repeated_soon_after_slow_links)
{
	struct address seed = sample_address(20);
	uint64_t now_us = bench_now(&bench).mono_us;

	members_note_round_trip(&bench.node->members, 2 * SECOND_US, 0, now_us);
	probes_ask(probes, &seed, true, now_us);
	bench_take(&bench);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 20), 1);
	ck_assert_uint_eq(pass_counting_us(TIMEOUT_US + MS_US, MESSAGE_PING, 20), 1);
}
END_TEST

/* With jitter, a relayed ACK often overtakes the direct one. */
START_TEST(a_relay_is_tried_at_once_only_if_the_direct_path_is_unproven)
{
	uint64_t now_us = bench_now(&bench).mono_us;

	bench_join_up_to(&bench, 3);
	bench_member(&bench, 2)->direct_us = _i == 0 ? 0 : now_us;
	probes_try_direct(
		probes, bench_member(&bench, 2), bench_member(&bench, 3), now_us);
	bench_take(&bench);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sent_count(&bench.sent, MESSAGE_RELAY, 3), _i == 0);
	ck_assert_uint_eq(pass_counting_us(REPEAT_US, MESSAGE_RELAY, 3), 1);
}
END_TEST

static void
add_indirect(Suite *suite)
{
	TCase *tcase = add_case(suite, "through others");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_few_others_are_asked_to_ping);
	tcase_add_test(tcase, the_target_is_pinged_again_and_again);
	tcase_add_test(tcase, only_members_thought_alive_are_asked);
	tcase_add_test(tcase, everybody_may_be_asked_in_the_end);
	tcase_add_test(tcase, an_answer_through_another_is_an_answer);
	tcase_add_test(tcase, a_nack_says_who_could_not_be_reached);
	tcase_add_test(tcase, a_nack_does_not_end_the_probe);
	tcase_add_test(tcase, nobody_answers_for_another_unasked);
	tcase_add_test(tcase, who_was_not_asked_has_no_say);
	tcase_add_test(tcase, who_heard_nothing_may_hear_something_later);
	tcase_add_test(
		tcase, without_any_answer_the_probe_fails_at_the_end_of_its_time);
	tcase_add_test(tcase, an_answer_after_the_end_is_too_late);
	tcase_add_test(tcase, an_answered_probe_is_a_good_sign);
	tcase_add_test(tcase, who_was_asked_and_says_nothing_is_pinged_itself);
	tcase_add_test(tcase, its_answer_to_a_retry_is_a_bad_sign);
	tcase_add_test(tcase, its_silence_is_a_failure_of_its_own);
	tcase_add_test(tcase, a_node_that_is_not_well_pings_none_of_the_silent);
	tcase_add_test(tcase, a_nack_that_comes_twice_counts_once);
	tcase_add_test(tcase, with_all_nacks_the_target_is_to_blame);
	tcase_add_test(tcase, with_nobody_to_ask_a_failure_says_nothing_of_health);
}

static void
add_other_kinds(Suite *suite)
{
	TCase *tcase = add_case(suite, "other kinds");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_suspect_hears_of_it_with_each_ping);
	tcase_add_test(tcase, who_is_not_suspected_hears_of_nothing);
	tcase_add_test(tcase, to_verify_more_others_are_asked_at_once);
	tcase_add_test(tcase, a_verification_does_not_stretch_with_the_own_health);
	tcase_add_test(tcase, those_asked_to_verify_may_answer_at_once);
	tcase_add_test(tcase, only_rounds_and_verifications_accuse);
	tcase_add_test(tcase, an_answer_tells_what_was_asked);
	tcase_add_loop_test(tcase,
		a_relay_is_tried_at_once_only_if_the_direct_path_is_unproven, 0, 2);
	tcase_add_test(
		tcase, a_brief_probe_of_a_seed_is_repeated_soon_after_slow_links);
	tcase_add_test(tcase, nobody_can_guess_the_next_number);
}

int
main(void)
{
	Suite *suite = suite_create("probe_others");

	add_indirect(suite);
	add_other_kinds(suite);
	return run_suite(suite);
}
