/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>

#include "lan.h"
#include "roster_bench.h"

/* Under which number others were asked to look at a suspect last. */
static uint32_t look;

/* A probe of the round has failed. */
static void
fail_round(unsigned target)
{
	struct probe_failure failure = {
		.kind = PROBE_ROUND,
		.target = sample_short_id(target),
		.sent_us = bench_now(&bench).mono_us,
	};

	roster_on_failed(&bench.node->roster, &failure, bench_now(&bench));
	bench_take(&bench);
}

static void
suspect(unsigned number)
{
	fail_round(number);
	look = sent_message(sent, MESSAGE_PING_REQ, 0).ping_req.probe;
}

/* Member `from` says how it went with the look at the suspect. */
static void
report(unsigned from, enum message_type type)
{
	struct message message = {.type = type, .answer = {.probe = look}};

	bench_tell(&bench, from, &message);
}

/* Only such a node stores a death that it reads; see test_hearsay.c. */
static void
become_unsynced(void)
{
	bench.node->readiness.state = READINESS_INITIALIZED;
}

/* Any word, of which nothing follows. */
static void
speak(unsigned from)
{
	struct message message = {.type = MESSAGE_PRUNE};

	bench_tell(&bench, from, &message);
}

static const struct suspicion *
suspicion_of(unsigned number)
{
	return members_find(&bench.node->members, sample_short_id(number))->suspicion;
}

static uint64_t
time_left_us(void)
{
	return heap_deadline(&bench.node->suspicions.timers) -
	       bench_now(&bench).mono_us;
}

/* Up to the next verdict, and no later. */
static void
pass_to_verdict(void)
{
	bench.time_us += time_left_us();
	roster_tick(&bench.node->roster, bench_now(&bench));
	bench_take(&bench);
}

/* Each thing when it is due; how many messages of that type go out meanwhile. */
static size_t
pass_counting_us(uint64_t us, enum message_type type)
{
	uint64_t end_us = bench_now(&bench).mono_us + us;
	size_t count = 0;

	while (bench_now(&bench).mono_us < end_us) {
		uint64_t next_us = node_deadline(bench.node);

		/* A connection that takes long would cause a ping of its own. */
		if (sent_output_count(sent, OUTPUT_STREAM_OPEN) != 0)
			node_stream_connected(bench.node,
				sent_output(sent, OUTPUT_STREAM_OPEN)->stream,
				bench_now(&bench));
		next_us = next_us < end_us ? next_us : end_us;
		bench_pass_us(&bench, next_us - bench_now(&bench).mono_us);
		count += sent_count(sent, type, 0);
	}
	return count;
}

/* --- suspicions: SWIM, section 4.2 --- */

START_TEST(a_failed_probe_makes_suspect_here_alone)
{
	suspect(2);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_SUSPECT, "n2"), 1);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 1);
	ck_assert_uint_eq(suspicion_of(2)->accusers[0], sample_short_id(1));
	ck_assert_uint_eq(sent_count(sent, MESSAGE_SUSPECT, 0), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_SUSPECT, 2), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), 0);
	ck_assert_int_eq(held(2).claim, CLAIM_ALIVE);
}
END_TEST

START_TEST(a_suspect_is_looked_at_at_once_by_others_too)
{
	suspect(2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	for (unsigned i = 3; i <= 1 + OTHER_COUNT; i++)
		ck_assert_uint_eq(sent_count(sent, MESSAGE_PING_REQ, i), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING_REQ, 2), 0);
}
END_TEST

START_TEST(looking_goes_on_while_a_member_is_suspected)
{
	suspect(2);
	for (int i = 0; i < 8; i++) {
		ck_assert_uint_eq(
			pass_counting_us(bench.node->settings.probe_timeout_us,
				MESSAGE_PING_REQ),
			OTHER_COUNT - 1);
		ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	}
	pass_counting_us(4 * SECOND_US, MESSAGE_PING_REQ);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_uint_eq(pass_counting_us(4 * SECOND_US, MESSAGE_PING_REQ), 0);
}
END_TEST

/* The unconfirmed timeout is 6 s. Another member sends a packet every second. */
static const struct {
	size_t health_max;
	size_t verifier_count;
	unsigned last_packet_s;
	unsigned death_s;
	bool has_own_loss;
} unconfirmed[] = {
	{8, 8, 0, 6, true},
	{8, 8, 10, 16, true},
	{8, 8, 100, 54, true},
	{0, 8, 100, 6, true},
	{8, 0, 100, 6, true},
	{8, 8, 100, 12, false},
	{0, 8, 100, 6, false},
};

START_TEST(packets_extend_an_unconfirmed_suspicion_up_to_a_limit)
{
	bench.node->settings.health_max = unconfirmed[_i].health_max;
	bench.node->settings.verifier_count = unconfirmed[_i].verifier_count;
	fail_round(2);
	bench.node->members.has_own_loss = unconfirmed[_i].has_own_loss;
	for (unsigned s = 1; s <= unconfirmed[_i].death_s; s++) {
		ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
		bench.time_us += SECOND_US;
		if (s <= unconfirmed[_i].last_packet_s)
			speak(3);
		roster_tick(roster, bench_now(&bench));
	}
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
}
END_TEST

/* The others may have forgotten the member, and then confirm nothing. */
START_TEST(a_record_of_its_death_confirms_a_suspicion)
{
	bench_member(&bench, 2)->told_dead = true;
	fail_round(2);
	for (unsigned s = 1; s <= 6; s++) {
		bench.time_us += SECOND_US;
		speak(3);
		roster_tick(roster, bench_now(&bench));
	}
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
}
END_TEST

START_TEST(the_next_probe_of_the_round_starts_no_second_look)
{
	suspect(2);
	fail_round(2);
	ck_assert_uint_eq(sent->packet_count, 0);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_SUSPECT, "n2"), 0);
}
END_TEST

START_TEST(who_cannot_reach_it_either_confirms)
{
	uint64_t alone_us;

	suspect(2);
	alone_us = time_left_us();
	report(3, MESSAGE_NACK);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 2);
	ck_assert_uint_eq(suspicion_of(2)->accusers[1], sample_short_id(3));
	ck_assert_uint_lt(time_left_us(), alone_us);
	report(4, MESSAGE_NACK);
	report(5, MESSAGE_NACK);
	ck_assert_uint_eq(time_left_us(), bench.node->settings.suspicion_min_us);
}
END_TEST

START_TEST(everybody_confirms_once)
{
	suspect(2);
	report(3, MESSAGE_NACK);
	report(3, MESSAGE_NACK);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 2);
	pass_counting_us(bench.node->settings.probe_timeout_us - 1, MESSAGE_PING_REQ);
	bench_pass_us(&bench, 1);
	look = sent_message(sent, MESSAGE_PING_REQ, 0).ping_req.probe;
	report(3, MESSAGE_NACK);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 2);
	report(4, MESSAGE_NACK);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 3);
}
END_TEST

START_TEST(a_stranger_confirms_nothing)
{
	suspect(2);
	report(9, MESSAGE_NACK);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 1);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
}
END_TEST

/* Those asked by the probe of a round came before the suspicion. */
START_TEST(only_those_who_were_asked_to_verify_confirm)
{
	suspect(2);
	probes_start(&bench.node->probes, PROBE_ROUND, bench_member(&bench, 2),
		bench_now(&bench).mono_us);
	bench_take(&bench);
	look = sent_message(sent, MESSAGE_PING, 2).ping.probe;
	ck_assert_uint_gt(pass_counting_us(200 * MS_US, MESSAGE_PING_REQ), 0);
	report(3, MESSAGE_NACK);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 1);
}
END_TEST

/* --- signs of life --- */

static void
expect_refuted(void)
{
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_REFUTED, "n2"), 1);
	ck_assert_ptr_null(suspicion_of(2));
	ck_assert_uint_eq(heap_deadline(&bench.node->suspicions.timers), DEADLINE_NONE);
}

START_TEST(any_word_of_the_suspect_ends_the_suspicion)
{
	suspect(2);
	speak(3);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	speak(2);
	expect_refuted();
}
END_TEST

START_TEST(its_answer_ends_the_suspicion_and_the_looking)
{
	struct message message = {.type = MESSAGE_ACK};

	suspect(2);
	message.ping.probe = look;
	message.ping.state = probes_summary(&bench.node->probes);
	bench_tell(&bench, 2, &message);
	expect_refuted();
	ck_assert_uint_eq(pass_counting_us(5 * SECOND_US, MESSAGE_PING), 0);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(who_reached_it_ends_the_suspicion_and_the_looking)
{
	suspect(2);
	report(3, MESSAGE_NACK);
	report(4, MESSAGE_RELAYED_ACK);

	/* The node now tests the direct path, which works. */
	struct message ack = {.type = MESSAGE_ACK,
		.ping = {.probe = sent_message(sent, MESSAGE_PING, 0).ping.probe}};

	ack.ping.state = probes_summary(&bench.node->probes);
	expect_refuted();
	bench_tell(&bench, 2, &ack);
	ck_assert_uint_eq(pass_counting_us(5 * SECOND_US, MESSAGE_PING), 0);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(once_it_was_heard_nobody_confirms_any_more)
{
	suspect(2);
	speak(2);
	report(3, MESSAGE_NACK);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_ptr_null(suspicion_of(2));
}
END_TEST

/* What was sent before it was heard says less than what was heard since. */
START_TEST(a_look_that_outlives_its_suspicion_accuses_nobody)
{
	suspect(2);
	bench_pass_us(&bench, 10 * MS_US);
	speak(2);
	pass_counting_us(5 * SECOND_US, MESSAGE_PING);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(however_often_it_is_suspected_one_look_at_it_goes_on)
{
	for (int i = 0; i < 3; i++) {
		suspect(2);
		bench_pass_us(&bench, 10 * MS_US);
		speak(2);
	}
	suspect(2);
	pass_counting_us(bench.node->settings.probe_timeout_us, MESSAGE_PING_REQ);
	ck_assert_uint_eq(pass_counting_us(bench.node->settings.probe_timeout_us,
				  MESSAGE_PING_REQ),
		OTHER_COUNT - 1);
}
END_TEST

START_TEST(a_later_word_refutes_suspicion)
{
	suspect(2);
	hear_alive(2);
	expect_refuted();
}
END_TEST

START_TEST(after_a_refutation_it_takes_a_new_failure)
{
	suspect(2);
	report(3, MESSAGE_NACK);
	speak(2);
	suspect(2);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_uint_eq(suspicion_of(2)->accuser_count, 1);
	ck_assert_uint_eq(suspicion_of(2)->start_us, bench_now(&bench).mono_us);
}
END_TEST

/* --- verdicts --- */

START_TEST(without_refutation_the_suspect_is_dead)
{
	suspect(2);
	pass_to_verdict();
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_DEAD, "n2"), 1);
	ck_assert_int_eq(held(2).claim, CLAIM_DEAD);
	ck_assert_int_eq(told(3).claim, CLAIM_DEAD);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 2), 0);
	ck_assert_ptr_null(suspicion_of(2));
}
END_TEST

/* So that no two verdicts travel. */
START_TEST(all_who_declare_a_member_dead_write_the_same_record)
{
	uint64_t before = held_record(2)->stamp;
	uint64_t hash;

	suspect(2);
	pass_to_verdict();
	hash = held_record(2)->hash;
	ck_assert_uint_eq(held_record(2)->stamp, before + 1);
	hear((struct word){.about = 2, .claim = CLAIM_DEAD, .stamp = before + 1});
	ck_assert_uint_eq(held_record(2)->hash, hash);
	ck_assert_uint_eq(bench.node->merge.duplicates, 1);
}
END_TEST

START_TEST(a_node_that_did_not_run_gives_no_verdict_at_once)
{
	suspect(2);
	bench.time_us += 3600 * SECOND_US;
	roster_tick(&bench.node->roster, bench_now(&bench));
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_uint_eq(time_left_us(), bench.node->settings.suspicion_min_us);
	pass_to_verdict();
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
}
END_TEST

/* It was due while the node did not run, but only just. */
START_TEST(a_stop_puts_verdicts_off_by_as_long)
{
	struct settings settings = sample_settings(1);
	uint64_t left_us;

	settings.probe_interval_us = 3600 * SECOND_US;
	tear_down();
	set_up_with(&settings);
	suspect(2);
	left_us = time_left_us();
	bench_pass_us(&bench, left_us + 100 * MS_US);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_uint_gt(time_left_us(), left_us / 2);
}
END_TEST

/* A queued packet begins or confirms it, before the overdue tick. */
START_TEST(a_stall_extends_no_suspicion_beyond_its_timeout)
{
	const struct settings *settings = &bench.node->settings;
	bool began_before = _i == 1;

	/* An overdue probe is what shows the stall. */
	probes_start(&bench.node->probes, PROBE_MEASURE, bench_member(&bench, 3),
		bench_now(&bench).mono_us);
	if (began_before)
		suspect(2);
	bench.time_us += 3600 * SECOND_US;
	suspicions_accuse(&bench.node->suspicions, bench_member(&bench, 2),
		sample_short_id(3), bench.node->members.live_count,
		bench_now(&bench).mono_us);
	member_set_state(&bench.node->members, bench_member(&bench, 2), MEMBER_SUSPECT);
	overlay_remove(&bench.node->overlay, bench_member(&bench, 2));
	bench_pass_us(&bench, 0);
	ck_assert_uint_ge(time_left_us(), settings->suspicion_min_us / 2);
	ck_assert_uint_le(time_left_us(),
		settings->suspicion_min_us * settings->suspicion_max_factor);
	ck_assert_uint_le(bench_member(&bench, 2)->suspicion->start_us,
		bench_now(&bench).mono_us);
}
END_TEST

START_TEST(a_verdict_that_knows_nothing_of_a_refutation_is_void)
{
	uint64_t before = held_record(2)->stamp;

	hear_alive(2);
	hear((struct word){.about = 2, .claim = CLAIM_DEAD, .stamp = before + 1});
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_DEAD, "n2"), 0);
	ck_assert_int_eq(held(2).claim, CLAIM_ALIVE);
}
END_TEST

/* --- what is read in the state of others --- */

START_TEST(a_death_that_is_read_is_only_a_suspicion)
{
	become_unsynced();
	read_death(2);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_DEAD, "n2"), 0);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_SUSPECT, "n2"), 1);
	hear_alive(2);
	expect_refuted();
}
END_TEST

START_TEST(a_death_that_is_read_and_not_refuted_comes_true_without_a_word)
{
	uint64_t hash;

	become_unsynced();
	read_death(2);
	hash = held_record(2)->hash;
	pass_to_verdict();
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_DEAD, "n2"), 1);
	ck_assert_uint_eq(sent->packet_count, 0);
	ck_assert_uint_eq(held_record(2)->hash, hash);
}
END_TEST

START_TEST(who_speaks_after_its_death_was_read_lives_and_is_told_of_it)
{
	struct message message = {.type = MESSAGE_PING, .ping = {.probe = 1}};

	become_unsynced();
	read_death(2);
	bench_tell(&bench, 2, &message);
	expect_refuted();
	ck_assert_int_eq(told(2).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(whoever_reads_of_a_death_asks_the_dead)
{
	become_unsynced();
	read_death(2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_SUSPECT, 2), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING_REQ, 0), 0);
	ck_assert_uint_gt(pass_counting_us(SECOND_US, MESSAGE_PING_REQ), 0);
}
END_TEST

START_TEST(what_is_read_may_move_a_suspect_to_another_zone)
{
	become_unsynced();
	read_death(2);
	hear((struct word){
		.about = 2, .claim = CLAIM_DEAD, .is_read = true, .zone = "y"});
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_str_eq(bench_member(&bench, 2)->zone, "y");
	overlay_check(&bench.node->overlay);
}
END_TEST

START_TEST(a_suspect_that_moves_into_the_zone_becomes_a_neighbour)
{
	struct overlay *overlay = &bench.node->overlay;

	become_unsynced();
	for (unsigned number = 2; number <= 4; number++)
		hear((struct word){.about = number, .claim = CLAIM_ALIVE, .zone = "y"});
	hear((struct word){
		.about = 2, .claim = CLAIM_DEAD, .is_read = true, .zone = "y"});
	ck_assert_ptr_null(overlay_find(overlay, sample_short_id(2)));
	read_death(2);
	ck_assert_int_eq(state_of(2), MEMBER_SUSPECT);
	ck_assert_ptr_nonnull(overlay_find(overlay, sample_short_id(2)));
	overlay_check(overlay);
}
END_TEST

/* --- many nodes --- */

static void
start_lan(struct lan *lan, unsigned count)
{
	lan_init(lan);
	for (unsigned i = 1; i <= count; i++) {
		struct settings settings = sample_settings(i);

		lan_start(lan, i, &settings);
		if (i > 1)
			lan_join(lan, i, 1);
	}
	lan_run_ms(lan, 5000);
}

START_TEST(a_crash_is_known_to_all_soon)
{
	struct lan lan;

	start_lan(&lan, 6);
	lan_kill(&lan, 6);
	lan_run_ms(&lan, 4000);
	for (unsigned i = 1; i <= 5; i++) {
		for (unsigned j = 1; j <= 5; j++)
			ck_assert_int_eq(lan_state(&lan, i, j), MEMBER_ALIVE);
		ck_assert_int_eq(lan_state(&lan, i, 6), MEMBER_DEAD);
	}
	lan_expect_agreement(&lan);
	lan_fini(&lan);
}
END_TEST

static void
expect_alive_but(struct lan *lan, unsigned other)
{
	for (unsigned i = 1; i < other; i++)
		for (unsigned j = 1; j < other; j++)
			ck_assert_int_ne(lan_state(lan, i, j), MEMBER_DEAD);
}

/* A firewall may keep datagrams away. */
START_TEST(whoever_answers_over_streams_only_is_alive)
{
	struct lan lan;

	start_lan(&lan, 3);
	lan.mute = true;
	for (int i = 0; i < 300; i++) {
		lan_run_ms(&lan, 100);
		expect_alive_but(&lan, 4);
	}
	for (unsigned i = 1; i <= 3; i++) {
		ck_assert_uint_ge(lan.notices[i][NOTICE_NO_PACKETS], 1);
		ck_assert_uint_le(lan.notices[i][NOTICE_NO_PACKETS], 2);
		ck_assert_uint_le(lan.notices[i][NOTICE_MEMBER_SUSPECT], 30);
	}
	lan_fini(&lan);
}
END_TEST

/* It hears nothing, so it takes all others for dead, and says so. */
START_TEST(a_deaf_node_kills_nobody)
{
	struct lan lan;

	uint64_t stamps[5];

	start_lan(&lan, 5);
	for (unsigned i = 1; i <= 4; i++) {
		stamps[i] = lan.nodes[i]->members.self->stamp;
		lan.cut[i][5] = true;
	}
	for (int i = 0; i < 300; i++) {
		lan_run_ms(&lan, 100);
		expect_alive_but(&lan, 5);
	}
	for (unsigned i = 1; i <= 4; i++) {
		ck_assert_int_eq(lan_state(&lan, 5, i), MEMBER_DEAD);
		ck_assert_uint_eq(lan.notices[i][NOTICE_SELF_ACCUSED], 0);
		ck_assert_uint_gt(lan.nodes[i]->members.self->stamp, stamps[i]);
	}
	lan_fini(&lan);
}
END_TEST

START_TEST(a_slow_stream_does_not_show_a_closed_port)
{
	bench.time_us += 20 * SECOND_US;
	for (int is_prompt = 0; is_prompt <= 1; is_prompt++) {
		suspect(2);
		roster_on_reached(
			roster, bench_member(&bench, 2), is_prompt, bench_now(&bench));
		bench_take(&bench);
		ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
		ck_assert_int_eq(bench_member(&bench, 2)->by_streams, is_prompt);
	}
}
END_TEST

static void
add_suspicions(Suite *suite)
{
	TCase *tcase = add_case(suite, "suspicions");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_failed_probe_makes_suspect_here_alone);
	tcase_add_test(tcase, a_suspect_is_looked_at_at_once_by_others_too);
	tcase_add_test(tcase, looking_goes_on_while_a_member_is_suspected);
	tcase_add_test(tcase, a_record_of_its_death_confirms_a_suspicion);
	tcase_add_test(tcase, the_next_probe_of_the_round_starts_no_second_look);
	tcase_add_test(tcase, who_cannot_reach_it_either_confirms);
	tcase_add_test(tcase, everybody_confirms_once);
	tcase_add_test(tcase, a_stranger_confirms_nothing);
	tcase_add_test(tcase, only_those_who_were_asked_to_verify_confirm);
	tcase_add_test(tcase, any_word_of_the_suspect_ends_the_suspicion);
	tcase_add_test(tcase, its_answer_ends_the_suspicion_and_the_looking);
	tcase_add_test(tcase, who_reached_it_ends_the_suspicion_and_the_looking);
	tcase_add_test(tcase, once_it_was_heard_nobody_confirms_any_more);
	tcase_add_test(tcase, a_look_that_outlives_its_suspicion_accuses_nobody);
	tcase_add_test(tcase, however_often_it_is_suspected_one_look_at_it_goes_on);
	tcase_add_test(tcase, a_later_word_refutes_suspicion);
	tcase_add_test(tcase, after_a_refutation_it_takes_a_new_failure);
	tcase_add_test(tcase, a_slow_stream_does_not_show_a_closed_port);
}

/* Of two records with that stamp either may count, as their hashes decide. */
START_TEST(a_verdict_may_come_after_the_last_stamp_there_is)
{
	for (unsigned i = 2; i <= 1 + OTHER_COUNT; i++) {
		hear((struct word){
			.about = i, .claim = CLAIM_ALIVE, .stamp = UINT64_MAX});
		fail_round(i);
	}
	for (unsigned i = 2; i <= 1 + OTHER_COUNT; i++)
		pass_to_verdict();
	for (unsigned i = 2; i <= 1 + OTHER_COUNT; i++)
		ck_assert_uint_eq(held_record(i)->stamp, UINT64_MAX);
}
END_TEST

static void
add_verdicts(Suite *suite)
{
	TCase *tcase = add_case(suite, "verdicts");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, without_refutation_the_suspect_is_dead);
	tcase_add_loop_test(tcase,
		packets_extend_an_unconfirmed_suspicion_up_to_a_limit, 0,
		(int)countof(unconfirmed));
	tcase_add_test(tcase, all_who_declare_a_member_dead_write_the_same_record);
	tcase_add_test(tcase, a_node_that_did_not_run_gives_no_verdict_at_once);
	tcase_add_test(tcase, a_stop_puts_verdicts_off_by_as_long);
	tcase_add_loop_test(
		tcase, a_stall_extends_no_suspicion_beyond_its_timeout, 0, 2);
	tcase_add_test(tcase, a_verdict_that_knows_nothing_of_a_refutation_is_void);
	tcase_add_test(tcase, a_verdict_may_come_after_the_last_stamp_there_is);
	tcase_add_test(tcase, a_death_that_is_read_is_only_a_suspicion);
	tcase_add_test(
		tcase, a_death_that_is_read_and_not_refuted_comes_true_without_a_word);
	tcase_add_test(
		tcase, who_speaks_after_its_death_was_read_lives_and_is_told_of_it);
	tcase_add_test(tcase, whoever_reads_of_a_death_asks_the_dead);
	tcase_add_test(tcase, what_is_read_may_move_a_suspect_to_another_zone);
	tcase_add_test(tcase, a_suspect_that_moves_into_the_zone_becomes_a_neighbour);
}

int
main(void)
{
	Suite *suite = suite_create("roster_suspects");
	TCase *many = add_case(suite, "many nodes");

	add_suspicions(suite);
	add_verdicts(suite);
	tcase_add_test(many, a_crash_is_known_to_all_soon);
	tcase_add_test(many, whoever_answers_over_streams_only_is_alive);
	tcase_add_test(many, a_deaf_node_kills_nobody);
	return run_suite(suite);
}
