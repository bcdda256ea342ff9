/* SPDX-License-Identifier: MIT */
#include "gossip/request.h"
#include "roster_bench.h"

/* How long an accused node leaves it to its answer, and when it has forgotten. */
#define ANSWERED_US (300 * MS_US)
#define ACCUSED_LATELY_US (5 * SECOND_US)

/* For how long a newcomer is awaited. */
#define AWAITED_US SECOND_US

static void
say_ping(unsigned from, uint64_t record_count)
{
	struct message ping = {
		.type = MESSAGE_PING, .ping.state.record_count = record_count};

	bench_tell(&bench, from, &ping);
}

/* --- coming and going: SWIM, section 4.2 --- */

START_TEST(a_node_is_a_member_from_its_start)
{
	ck_assert_int_eq(state_of(1), MEMBER_ALIVE);
	ck_assert_int_eq(held(1).claim, CLAIM_ALIVE);
	ck_assert_uint_eq(held(1).start, sample_start(1));
}
END_TEST

START_TEST(a_newcomer_is_alive_and_announced_once)
{
	hear_alive(7);
	ck_assert_int_eq(state_of(7), MEMBER_ALIVE);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_JOINED, "n7"), 1);
	hear_alive(7);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_JOINED, "n7"), 0);
}
END_TEST

START_TEST(a_member_that_leaves_has_left)
{
	hear((struct word){.about = 2, .claim = CLAIM_LEFT});
	ck_assert_int_eq(state_of(2), MEMBER_LEFT);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_LEFT, "n2"), 1);
	ck_assert_ptr_null(overlay_find(&bench.node->overlay, sample_short_id(2)));
}
END_TEST

START_TEST(a_goodbye_that_is_read_is_believed)
{
	/* The sender must not be new to this node; see test_hearsay.c. */
	bench_pass_us(&bench, 5 * SECOND_US);
	hear((struct word){.about = 2, .claim = CLAIM_LEFT, .is_read = true});
	ck_assert_int_eq(state_of(2), MEMBER_LEFT);
}
END_TEST

START_TEST(the_fate_of_strangers_is_no_news)
{
	hear((struct word){.about = 7, .claim = CLAIM_LEFT});
	ck_assert_int_eq(state_of(7), MEMBER_LEFT);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_LEFT, "n7"), 0);
	hear_death(8);
	ck_assert_int_eq(state_of(8), MEMBER_DEAD);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_DEAD, "n8"), 0);
}
END_TEST

START_TEST(a_restart_wins_over_death_and_leave)
{
	hear_death(2);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	hear_restart(2);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_JOINED, "n2"), 1);
	hear((struct word){.about = 3, .claim = CLAIM_LEFT});
	hear_restart(3);
	ck_assert_int_eq(state_of(3), MEMBER_ALIVE);
	bench_pass_us(&bench, 2 * AWAITED_US);
	ck_assert_ptr_nonnull(overlay_find(&bench.node->overlay, sample_short_id(3)));
}
END_TEST

static bool
is_neighbour(unsigned number)
{
	return overlay_find(&bench.node->overlay, sample_short_id(number)) != NULL;
}

START_TEST(a_newcomer_is_no_neighbour_before_it_pings)
{
	hear_alive(7);
	ck_assert(!is_neighbour(7));
	ck_assert_uint_eq(bench.node->members.awaited_count, 1);
	say_ping(7, 1);
	ck_assert(!is_neighbour(7));
	say_ping(7, 2);
	ck_assert(is_neighbour(7));
	ck_assert_uint_eq(bench.node->members.awaited_count, 0);
}
END_TEST

START_TEST(a_newcomer_that_never_pings_is_a_neighbour_in_time)
{
	hear_alive(7);
	bench_pass_us(&bench, AWAITED_US / 2);
	ck_assert(!is_neighbour(7));
	bench_pass_us(&bench, AWAITED_US);
	ck_assert(is_neighbour(7));
}
END_TEST

START_TEST(a_newcomer_that_goes_again_is_not_awaited)
{
	hear_alive(7);
	hear_death(7);
	ck_assert_uint_eq(bench.node->members.awaited_count, 0);
	say_ping(7, 2);
	ck_assert(!is_neighbour(7));
}
END_TEST

START_TEST(what_a_stranger_tells_of_itself_begins_its_way_here)
{
	struct member_space space;
	struct member_info info = sample_info(7);
	struct record_view view = sample_member(stamp_at_ms(0), 7, &info, &space);

	bench_tell_record(&bench, 7, &view);
	ck_assert_int_eq(state_of(7), MEMBER_ALIVE);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), OTHER_COUNT);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 7), 0);
}
END_TEST

START_TEST(who_refutes_its_death_is_a_neighbour_at_once)
{
	hear_death(2);
	hear_alive(2);
	ck_assert(is_neighbour(2));
}
END_TEST

START_TEST(awaiting_leaves_other_links_alone)
{
	uint64_t change_count = bench.node->overlay.change_count;

	for (unsigned i = 7; i < 30; i++)
		hear_alive(i);
	ck_assert_uint_eq(bench.node->overlay.change_count, change_count);
}
END_TEST

START_TEST(what_was_said_before_its_last_word_does_not_count)
{
	uint64_t before = held_record(2)->stamp;

	hear_alive(2);
	hear((struct word){.about = 2, .claim = CLAIM_DEAD, .stamp = before});
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	hear((struct word){.about = 2, .claim = CLAIM_LEFT, .stamp = before});
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

START_TEST(who_tells_an_outdated_word_is_told_the_last_one)
{
	uint64_t before = held_record(2)->stamp;

	hear_alive(2);
	bench_pass_us(&bench, 10 * SECOND_US);
	hear((struct word){.about = 2, .claim = CLAIM_DEAD, .stamp = before});
	ck_assert_uint_eq(sent_message(sent, MESSAGE_GIVE, 6).record.view.stamp,
		held_record(2)->stamp);
}
END_TEST

START_TEST(a_name_that_is_taken_is_told)
{
	struct member_space space;
	struct member_info info = sample_info(7);
	struct record_view view;

	info.name = bytes_of_string("n2");
	view = sample_member(stamp_at_ms(0), 7, &info, &space);
	bench_tell_record(&bench, 7, &view);
	ck_assert_uint_eq(notices(NOTICE_NAME_CONFLICT, "n2"), 1);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_int_eq(state_of(7), MEMBER_ALIVE);
}
END_TEST

START_TEST(a_wiped_host_has_no_conflict_with_its_former_self)
{
	struct member_space space;
	struct member_info info = sample_info(7);
	struct record_view view;
	struct member_view shown;

	info.name = bytes_of_string("n2");
	info.address = sample_address(2);
	view = sample_member(stamp_at_ms(0), 7, &info, &space);
	bench_tell_record(&bench, 6, &view);
	ck_assert_uint_eq(notices(NOTICE_NAME_CONFLICT, "n2"), 0);
	ck_assert(node_get_member(bench.node, bench_member(&bench, 7)->id, &shown));
	ck_assert(!shown.name_conflict);
}
END_TEST

START_TEST(a_death_that_is_news_is_believed)
{
	hear_death(2);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_uint_eq(notices(NOTICE_MEMBER_DEAD, "n2"), 1);
}
END_TEST

START_TEST(a_dead_member_that_speaks_is_told_of_its_death)
{
	struct message message = {.type = MESSAGE_PING, .ping = {.probe = 1}};

	hear_death(2);
	bench_tell(&bench, 2, &message);
	ck_assert_int_eq(told(2).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(whoever_is_gone_is_forgotten_in_time)
{
	hear_death(2);
	hear((struct word){.about = 3, .claim = CLAIM_LEFT});
	bench_pass_us(&bench, 3601 * SECOND_US);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_ptr_null(bench_member(&bench, 3));
	bench_pass_us(&bench, bench.node->settings.forget_after_ms * MS_US);
	ck_assert_ptr_null(bench_member(&bench, 2));
	ck_assert_int_eq(state_of(4), MEMBER_ALIVE);
}
END_TEST

/* --- a record that is deleted: somebody has the member forgotten --- */

static void
hear_removal(unsigned about)
{
	struct member_space space;
	struct member_info info = sample_info(about);
	struct record_view view =
		sample_member(held_record(about)->stamp + 1, about, &info, &space);

	view.deleted = true;
	view.value = bytes_of(NULL, 0);
	view.tomb_ms = 24 * 3600 * SECOND_MS;
	bench_tell_record(&bench, 6, &view);
}

START_TEST(a_member_can_be_forgotten_at_once)
{
	hear_death(2);
	hear_removal(2);
	ck_assert_ptr_null(bench_member(&bench, 2));
	hear_removal(3);
	ck_assert_int_eq(state_of(3), MEMBER_ALIVE);
	bench.node->readiness.state = READINESS_INITIALIZED;
	hear_removal(3);
	ck_assert_ptr_null(bench_member(&bench, 3));
	ck_assert_ptr_null(overlay_find(&bench.node->overlay, sample_short_id(3)));
}
END_TEST

START_TEST(a_node_that_was_forgotten_says_that_it_is_there)
{
	hear_removal(1);
	ck_assert_int_eq(state_of(1), MEMBER_ALIVE);
	ck_assert_int_eq(told(3).claim, CLAIM_ALIVE);
}
END_TEST

/* --- accusations --- */

/* Member `from` accuses the member, of which it holds the word with that stamp. */
static void
hear_accusation(unsigned about, uint64_t stamp, unsigned from)
{
	struct message message = {
		.type = MESSAGE_SUSPECT,
		.suspect = {.member = sample_short_id(about), .stamp = stamp},
	};

	bench_tell(&bench, from, &message);
}

START_TEST(what_is_said_of_others_makes_nobody_suspect)
{
	uint64_t own = held_record(1)->stamp;

	for (int i = 0; i < 3; i++) {
		hear_accusation(2, held_record(2)->stamp, 3);
		ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
		ck_assert_uint_eq(sent->packet_count, 0);
		bench.time_us += ANSWERED_US;
	}
	ck_assert_uint_eq(held_record(1)->stamp, own);
}
END_TEST

START_TEST(an_outdated_accusation_is_corrected)
{
	uint64_t before = held_record(2)->stamp;

	hear_alive(2);
	hear_accusation(2, before, 3);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
	ck_assert_uint_eq(sent->packet_count, 1);
	ck_assert_uint_eq(sent_record_count(sent, held_record(2)->hash, 3), 1);
}
END_TEST

START_TEST(who_accuses_the_dead_is_told_of_the_death)
{
	uint64_t before = held_record(2)->stamp;

	hear_death(2);
	hear_accusation(2, before, 3);
	ck_assert_int_eq(state_of(2), MEMBER_DEAD);
	ck_assert_int_eq(told(3).claim, CLAIM_DEAD);
}
END_TEST

START_TEST(an_accusation_of_what_is_unknown_is_ignored)
{
	hear_accusation(9, 1, 3);
	ck_assert_uint_eq(sent->packet_count, 0);
	hear_accusation(2, held_record(2)->stamp + 7, 3);
	ck_assert_uint_eq(sent->packet_count, 0);
	ck_assert_int_eq(state_of(2), MEMBER_ALIVE);
}
END_TEST

/* --- this node itself --- */

/* The stamp of the last word of this node about itself. */
static uint64_t
own_stamp(void)
{
	ck_assert_int_eq(state_of(1), MEMBER_ALIVE);
	ck_assert_int_eq(held(1).claim, CLAIM_ALIVE);
	ck_assert_uint_eq(held(1).start, sample_start(1));
	return held_record(1)->stamp;
}

/* The ping that comes along is answered in any case. */
START_TEST(the_first_accusation_is_left_to_the_answer)
{
	uint64_t before = own_stamp();

	hear_accusation(1, before, 3);
	ck_assert_uint_eq(sent->packet_count, 0);
	ck_assert_uint_eq(own_stamp(), before);
}
END_TEST

START_TEST(whoever_goes_on_accusing_is_refuted_before_all)
{
	uint64_t before = own_stamp();

	hear_accusation(1, before, 3);
	bench.time_us += ANSWERED_US - 1;
	hear_accusation(1, before, 3);
	ck_assert_uint_eq(sent->packet_count, 0);
	bench.time_us += 1;
	hear_accusation(1, before, 3);
	ck_assert_uint_gt(own_stamp(), before);
	for (unsigned i = 2; i <= 1 + OTHER_COUNT; i++)
		ck_assert_uint_eq(sent_record_count(sent, held_record(1)->hash, i), 1);
}
END_TEST

START_TEST(one_refutation_answers_all_accusers)
{
	uint64_t before = own_stamp();
	uint64_t refuted;

	hear_accusation(1, before, 3);
	bench.time_us += ANSWERED_US;
	hear_accusation(1, before, 4);
	refuted = own_stamp();
	ck_assert_uint_gt(refuted, before);
	bench.time_us += ANSWERED_US;
	hear_accusation(1, before, 3);
	bench.time_us += ANSWERED_US;
	hear_accusation(1, before, 5);
	ck_assert_uint_eq(own_stamp(), refuted);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_RECORD, 0), 1);
	ck_assert_uint_eq(sent_record_count(sent, held_record(1)->hash, 5), 1);
}
END_TEST

START_TEST(an_accusation_is_forgotten_in_time)
{
	uint64_t before = own_stamp();

	hear_accusation(1, before, 3);
	bench.time_us += ACCUSED_LATELY_US + 1;
	hear_accusation(1, before, 3);
	ck_assert_uint_eq(own_stamp(), before);
	bench.time_us += ACCUSED_LATELY_US;
	hear_accusation(1, before, 3);
	ck_assert_uint_gt(own_stamp(), before);
}
END_TEST

/* Lifeguard, section IV.A: to be accused is a sign of being unwell. */
START_TEST(an_accused_node_doubts_its_health_once)
{
	uint64_t before = bench.node->probes.health.score;

	hear_accusation(1, own_stamp(), 3);
	ck_assert_uint_eq(bench.node->probes.health.score, before + 1);
	hear_accusation(1, own_stamp(), 4);
	bench.time_us += ANSWERED_US;
	hear_accusation(1, own_stamp(), 5);
	ck_assert_uint_eq(bench.node->probes.health.score, before + 1);
}
END_TEST

/* As after its disk was put back: the others hold a later word than it does. */
START_TEST(an_accusation_by_a_later_word_is_refuted_too)
{
	uint64_t later = own_stamp() + 7 * 65536;

	hear_accusation(1, later, 3);
	bench.time_us += ANSWERED_US;
	hear_accusation(1, later, 3);
	ck_assert_uint_gt(own_stamp(), later);
}
END_TEST

START_TEST(a_node_that_is_said_to_be_dead_refutes)
{
	uint64_t before = own_stamp();

	hear_death(1);
	ck_assert_uint_gt(own_stamp(), before + 1);
	ck_assert_uint_eq(notices(NOTICE_SELF_ACCUSED, "n1"), 1);
	ck_assert_int_eq(told(3).claim, CLAIM_ALIVE);
	ck_assert_uint_ge(sent_record_count(sent, held_record(1)->hash, 6), 1);
}
END_TEST

START_TEST(nobody_else_takes_leave_for_a_node)
{
	uint64_t before = own_stamp();

	hear((struct word){.about = 1, .claim = CLAIM_LEFT});
	ck_assert_uint_gt(own_stamp(), before + 1);
}
END_TEST

/* Somebody has taken its last life for dead when this one had begun. */
START_TEST(the_death_of_an_earlier_life_is_no_accusation)
{
	uint64_t before = own_stamp();

	hear((struct word){.about = 1, .claim = CLAIM_DEAD, .start = 5});
	ck_assert_uint_gt(own_stamp(), before + 1);
	ck_assert_uint_eq(notices(NOTICE_SELF_ACCUSED, "n1"), 0);
	hear((struct word){
		.about = 1, .claim = CLAIM_DEAD, .start = 5, .stamp = before});
	ck_assert_uint_eq(notices(NOTICE_SELF_ACCUSED, "n1"), 0);
}
END_TEST

START_TEST(a_node_speaks_last_about_itself_whatever_its_clock_says)
{
	uint64_t late = stamp_at_ms(UINT64_C(365) * 24 * 3600 * 1000);

	hear((struct word){.about = 1, .claim = CLAIM_DEAD, .stamp = late});
	ck_assert_uint_gt(own_stamp(), late);
	/* Beyond what moves a clock. */
	hear((struct word){.about = 1, .claim = CLAIM_DEAD, .stamp = UINT64_MAX - 5});
	ck_assert_uint_gt(own_stamp(), UINT64_MAX - 5);
}
END_TEST

static void
add_coming_and_going(Suite *suite)
{
	TCase *tcase = add_case(suite, "coming and going");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_node_is_a_member_from_its_start);
	tcase_add_test(tcase, a_newcomer_is_alive_and_announced_once);
	tcase_add_test(tcase, a_member_that_leaves_has_left);
	tcase_add_test(tcase, a_goodbye_that_is_read_is_believed);
	tcase_add_test(tcase, the_fate_of_strangers_is_no_news);
	tcase_add_test(tcase, a_restart_wins_over_death_and_leave);
	tcase_add_test(tcase, a_newcomer_is_no_neighbour_before_it_pings);
	tcase_add_test(tcase, a_newcomer_that_never_pings_is_a_neighbour_in_time);
	tcase_add_test(tcase, a_newcomer_that_goes_again_is_not_awaited);
	tcase_add_test(tcase, what_a_stranger_tells_of_itself_begins_its_way_here);
	tcase_add_test(tcase, who_refutes_its_death_is_a_neighbour_at_once);
	tcase_add_test(tcase, awaiting_leaves_other_links_alone);
	tcase_add_test(tcase, what_was_said_before_its_last_word_does_not_count);
	tcase_add_test(tcase, who_tells_an_outdated_word_is_told_the_last_one);
	tcase_add_test(tcase, a_name_that_is_taken_is_told);
	tcase_add_test(tcase, a_wiped_host_has_no_conflict_with_its_former_self);
	tcase_add_test(tcase, a_death_that_is_news_is_believed);
	tcase_add_test(tcase, a_dead_member_that_speaks_is_told_of_its_death);
	tcase_add_test(tcase, whoever_is_gone_is_forgotten_in_time);
	tcase_add_test(tcase, a_member_can_be_forgotten_at_once);
	tcase_add_test(tcase, a_node_that_was_forgotten_says_that_it_is_there);
}

static void
add_accusations(Suite *suite)
{
	TCase *tcase = add_case(suite, "accusations");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_is_said_of_others_makes_nobody_suspect);
	tcase_add_test(tcase, an_outdated_accusation_is_corrected);
	tcase_add_test(tcase, who_accuses_the_dead_is_told_of_the_death);
	tcase_add_test(tcase, an_accusation_of_what_is_unknown_is_ignored);
}

static void
add_self(Suite *suite)
{
	TCase *tcase = add_case(suite, "the node itself");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, the_first_accusation_is_left_to_the_answer);
	tcase_add_test(tcase, whoever_goes_on_accusing_is_refuted_before_all);
	tcase_add_test(tcase, one_refutation_answers_all_accusers);
	tcase_add_test(tcase, an_accusation_is_forgotten_in_time);
	tcase_add_test(tcase, an_accused_node_doubts_its_health_once);
	tcase_add_test(tcase, an_accusation_by_a_later_word_is_refuted_too);
	tcase_add_test(tcase, a_node_that_is_said_to_be_dead_refutes);
	tcase_add_test(tcase, nobody_else_takes_leave_for_a_node);
	tcase_add_test(tcase, the_death_of_an_earlier_life_is_no_accusation);
	tcase_add_test(tcase, a_node_speaks_last_about_itself_whatever_its_clock_says);
}

int
main(void)
{
	Suite *suite = suite_create("roster");

	add_coming_and_going(suite);
	add_accusations(suite);
	add_self(suite);
	return run_suite(suite);
}
