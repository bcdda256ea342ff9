/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/missing.h"

#include "gossip/broadcast/broadcast_member.h"
#include "run.h"
#include "sample.h"

#define TIMEOUT_US (10 * MS_US)
#define RTT_US (3 * MS_US)
#define BEGIN_US (100 * SECOND_US)
/* Questions for one record, and how many of them are equally far apart. */
#define ASK_COUNT 48
#define EVEN_COUNT 8
#define LIMIT 65536

/* Members 2 to 7 are known; 2 is one round trip away, the others none. */
static struct settings settings;
static struct members members;
static struct missing_records records;
static uint64_t time_us;

static void
set_up(void)
{
	settings = sample_settings(1);
	settings.graft_timeout_us = TIMEOUT_US;
	members_init(&members, 100);
	members.extension.size = sizeof(struct broadcast_member);
	for (unsigned i = 1; i <= 7; i++) {
		struct settings theirs = sample_settings(i);
		struct member_info info = sample_info(i);

		members_put(&members, theirs.identity.id, &info, 1);
	}
	members_find(&members, sample_short_id(2))->rtt_us = RTT_US;
	missing_init(&records, &settings, &members);
	time_us = BEGIN_US;
}

static void
tear_down(void)
{
	missing_check(&records);
	missing_fini(&records);
	members_fini(&members);
}

/* That member announces the record with that hash. */
static void
add(uint64_t hash, unsigned from, uint64_t ask_at_us)
{
	missing_add(
		&records, hash, sample_short_id(from), time_us, ask_at_us - time_us);
}

/* Nothing is due until then, and one question is then: to that member, for that record.
 */
static void
expect_question(uint64_t at_us, unsigned to, uint64_t hash)
{
	const struct missing *missing;

	ck_assert_ptr_null(missing_next_due(&records, at_us - 1, false));
	ck_assert_uint_eq(heap_deadline(&records.timers), at_us);
	missing = missing_next_due(&records, at_us, false);
	ck_assert_ptr_nonnull(missing);
	ck_assert_uint_eq(missing->asked, sample_short_id(to));
	ck_assert_uint_eq(missing->hash, hash);
	ck_assert_ptr_null(missing_next_due(&records, at_us, false));
	time_us = at_us;
}

static void
expect_nothing(void)
{
	ck_assert_uint_eq(heap_deadline(&records.timers), DEADLINE_NONE);
	ck_assert_uint_eq(table_count(&records.by_hash), 0);
	ck_assert_ptr_null(missing_next_due(&records, UINT64_MAX, false));
}

/* Counts the questions to each of the members until there are no more. */
static void
count_questions(size_t ret_counts[8])
{
	memset(ret_counts, 0, 8 * sizeof(*ret_counts));
	while (heap_deadline(&records.timers) != DEADLINE_NONE) {
		uint64_t at_us = heap_deadline(&records.timers);
		const struct missing *missing;

		while ((missing = missing_next_due(&records, at_us, false)) != NULL)
			for (unsigned i = 2; i <= 7; i++)
				ret_counts[i] += missing->asked == sample_short_id(i);
	}
}

START_TEST(at_first_nothing_is_missing)
{
	ck_assert_ptr_null(missing_find(&records, 1));
	missing_end(&records, 1);
	expect_nothing();
}
END_TEST

START_TEST(what_is_missing_is_asked_for_in_its_time)
{
	add(1, 3, time_us + 5);
	expect_question(time_us + 5, 3, 1);
}
END_TEST

START_TEST(the_earlier_is_asked_for_first)
{
	add(1, 3, time_us + 5);
	add(2, 4, time_us + 4);
	expect_question(time_us + 4, 4, 2);
	expect_question(time_us + 1, 3, 1);
}
END_TEST

START_TEST(what_has_come_is_not_asked_for)
{
	add(1, 3, time_us + 5);
	add(2, 3, time_us + 5);
	ck_assert_ptr_nonnull(missing_find(&records, 1));
	missing_end(&records, 1);
	ck_assert_ptr_null(missing_find(&records, 1));
	expect_question(time_us + 5, 3, 2);
	missing_end(&records, 2);
	expect_nothing();
}
END_TEST

START_TEST(a_further_announcement_does_not_change_the_time)
{
	add(1, 3, time_us + 5);
	add(1, 4, time_us + 1);
	add(1, 3, time_us + 9);
	expect_question(time_us + 5, 3, 1);
}
END_TEST

START_TEST(all_announcers_are_asked_in_turn)
{
	for (unsigned i = 3; i <= 5; i++)
		add(1, i, time_us);
	for (unsigned round = 0; round < ASK_COUNT / 3; round++)
		for (unsigned i = 3; i <= 5; i++)
			expect_question(heap_deadline(&records.timers), i, 1);
}
END_TEST

START_TEST(patience_doubles_after_some_questions)
{
	add(1, 3, time_us);
	expect_question(time_us, 3, 1);
	for (unsigned asked = 1; asked < ASK_COUNT; asked++)
		expect_question(
			time_us + (TIMEOUT_US << (asked - 1) / EVEN_COUNT), 3, 1);
	missing_next_due(&records, heap_deadline(&records.timers), false);
	expect_nothing();
}
END_TEST

START_TEST(patience_does_not_depend_on_how_many_are_asked)
{
	add(1, 3, time_us);
	add(1, 4, time_us);
	expect_question(time_us, 3, 1);
	for (unsigned i = 0; i < EVEN_COUNT; i++)
		expect_question(time_us + TIMEOUT_US, i % 2 == 0 ? 4 : 3, 1);
	expect_question(time_us + 2 * TIMEOUT_US, 4, 1);
}
END_TEST

START_TEST(who_is_far_away_gets_more_time)
{
	add(1, 2, time_us);
	add(1, 3, time_us);
	expect_question(time_us, 2, 1);
	expect_question(time_us + TIMEOUT_US + RTT_US, 3, 1);
	expect_question(time_us + TIMEOUT_US, 2, 1);
	expect_question(time_us + TIMEOUT_US + RTT_US, 3, 1);
}
END_TEST

START_TEST(who_is_no_member_is_asked_like_others)
{
	add(1, 99, time_us);
	expect_question(time_us, 99, 1);
	expect_question(time_us + TIMEOUT_US, 99, 1);
}
END_TEST

START_TEST(each_announcer_is_asked_as_often)
{
	size_t counts[8];

	for (unsigned i = 2; i <= 4; i++)
		add(1, i, time_us);
	count_questions(counts);
	for (unsigned i = 2; i <= 4; i++)
		ck_assert_uint_eq(counts[i], ASK_COUNT / 3);
	expect_nothing();
}
END_TEST

START_TEST(who_announces_again_is_not_asked_more_often)
{
	size_t counts[8];

	for (int i = 0; i < 10; i++) {
		add(1, 2, time_us);
		add(1, 3, time_us);
	}
	count_questions(counts);
	ck_assert_uint_eq(counts[2], ASK_COUNT / 2);
	ck_assert_uint_eq(counts[3], ASK_COUNT / 2);
}
END_TEST

START_TEST(more_than_four_announcers_are_not_needed)
{
	size_t counts[8];

	for (unsigned i = 2; i <= 7; i++)
		add(1, i, time_us);
	count_questions(counts);
	ck_assert_uint_eq(counts[5], ASK_COUNT / 4);
	ck_assert_uint_eq(counts[6], 0);
	ck_assert_uint_eq(counts[7], 0);
}
END_TEST

START_TEST(who_announces_late_is_asked_from_then_on)
{
	size_t counts[8];

	add(1, 3, time_us);
	for (int i = 0; i < ASK_COUNT / 2; i++)
		expect_question(heap_deadline(&records.timers), 3, 1);
	add(1, 4, time_us);
	count_questions(counts);
	ck_assert_uint_eq(counts[3], ASK_COUNT / 4);
	ck_assert_uint_eq(counts[4], ASK_COUNT / 4);
	expect_nothing();
}
END_TEST

START_TEST(what_was_given_up_can_be_announced_again)
{
	size_t counts[8];

	add(1, 3, time_us);
	count_questions(counts);
	add(1, 4, time_us);
	count_questions(counts);
	ck_assert_uint_eq(counts[3], 0);
	ck_assert_uint_eq(counts[4], ASK_COUNT);
}
END_TEST

/* --- limits --- */

static void
fill(void)
{
	for (uint64_t hash = 1; hash <= LIMIT; hash++)
		add(hash, 3, time_us);
	ck_assert_uint_eq(table_count(&records.by_hash), LIMIT);
}

START_TEST(beyond_a_limit_nothing_is_noted)
{
	fill();
	add(LIMIT + 1, 3, time_us);
	ck_assert_ptr_null(missing_find(&records, LIMIT + 1));
	add(1, 4, time_us);
	ck_assert_uint_eq(missing_find(&records, 1)->announcer_count, 2);
	missing_end(&records, 1);
	add(LIMIT + 1, 3, time_us);
	ck_assert_ptr_nonnull(missing_find(&records, LIMIT + 1));
}
END_TEST

START_TEST(a_flood_of_unanswered_records_is_soon_left_to_anti_entropy)
{
	size_t counts[8];

	fill();
	count_questions(counts);
	ck_assert_uint_lt(counts[3], 2000);
	expect_nothing();
}
END_TEST

/* --- the cap --- */

static size_t
ask_all(void)
{
	size_t count = 0;

	while (missing_next_due(&records, time_us, false) != NULL)
		count++;
	missing_check(&records);
	return count;
}

static void
exceed_cap(void)
{
	for (uint64_t hash = 1; hash <= 1000; hash++)
		add(hash, 3, time_us);
	ck_assert_uint_eq(ask_all(), records.congestion.cap);
}

START_TEST(answers_make_room_for_a_batch_of_the_newest_records)
{
	exceed_cap();
	for (uint64_t hash = 1; hash < 8; hash++)
		missing_end(&records, hash);
	ck_assert_uint_eq(ask_all(), 0);
	missing_end(&records, 8);
	ck_assert_uint_eq(ask_all(), 8);
	ck_assert_uint_eq(missing_find(&records, 1000)->asked_count, 1);
	ck_assert_uint_eq(missing_find(&records, 992)->asked_count, 0);
}
END_TEST

START_TEST(queued_records_are_kept_for_a_minute_while_answers_are_late)
{
	ck_assert_uint_eq(ask_all(), 0);
	exceed_cap();
	records.congestion.late_until_us = UINT64_MAX;
	time_us += 59 * SECOND_US;
	(void)ask_all();
	ck_assert(missing_fills_link(&records, time_us));
	ck_assert_uint_eq(table_count(&records.by_hash), 1000);
	time_us += SECOND_US;
	(void)ask_all();
	ck_assert(!missing_fills_link(&records, time_us));
	ck_assert_uint_eq(records.queued_count, 0);
}
END_TEST

/* --- patience --- */

/* A record is announced by member 2 and comes so much later from that member. */
static void
come_after(uint64_t hash, uint64_t late_us, unsigned from)
{
	add(hash, 2, time_us + SECOND_US);
	missing_come(&records, hash, sample_short_id(from), time_us + late_us);
	ck_assert_ptr_null(missing_find(&records, hash));
}

START_TEST(patience_follows_how_late_records_come_by_themselves)
{
	for (uint64_t hash = 1; hash <= 100; hash++)
		come_after(hash, 300 * MS_US, 3);
	ck_assert_uint_ge(missing_patience_us(&records), 299 * MS_US);
	ck_assert_uint_le(missing_patience_us(&records), 310 * MS_US);
	for (uint64_t hash = 1; hash <= 100; hash++)
		come_after(hash, MS_US, 3);
	ck_assert_uint_eq(missing_patience_us(&records), 20 * MS_US);
}
END_TEST

START_TEST(patience_has_a_limit)
{
	for (uint64_t hash = 1; hash <= 100; hash++)
		come_after(hash, 60 * SECOND_US, 3);
	ck_assert_uint_eq(missing_patience_us(&records), SECOND_US);
}
END_TEST

START_TEST(what_was_asked_for_says_nothing_about_patience)
{
	uint64_t patience_us = missing_patience_us(&records);

	add(1, 2, time_us);
	ck_assert_ptr_nonnull(missing_next_due(&records, time_us, false));
	missing_come(&records, 1, sample_short_id(2), time_us + MS_US);
	ck_assert_uint_eq(missing_patience_us(&records), patience_us);
	add(2, 2, time_us);
	ck_assert_ptr_nonnull(missing_next_due(&records, time_us, false));
	missing_come(&records, 2, sample_short_id(3), time_us + MS_US);
	ck_assert_uint_ne(missing_patience_us(&records), patience_us);
}
END_TEST

START_TEST(while_busy_an_answer_may_come_late)
{
	uint64_t patience_us = missing_patience_us(&records);

	add(1, 3, time_us);
	ck_assert_ptr_nonnull(missing_next_due(&records, time_us, true));
	expect_question(time_us + TIMEOUT_US + patience_us, 3, 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("missing");
	TCase *asking = add_case(suite, "asking");
	TCase *patience = add_case(suite, "patience");
	TCase *limits = add_case(suite, "limits");

	tcase_add_checked_fixture(asking, set_up, tear_down);
	tcase_add_test(asking, at_first_nothing_is_missing);
	tcase_add_test(asking, what_is_missing_is_asked_for_in_its_time);
	tcase_add_test(asking, the_earlier_is_asked_for_first);
	tcase_add_test(asking, what_has_come_is_not_asked_for);
	tcase_add_test(asking, a_further_announcement_does_not_change_the_time);
	tcase_add_test(asking, all_announcers_are_asked_in_turn);
	tcase_add_test(asking, patience_doubles_after_some_questions);
	tcase_add_test(asking, patience_does_not_depend_on_how_many_are_asked);
	tcase_add_test(asking, who_is_far_away_gets_more_time);
	tcase_add_test(asking, who_is_no_member_is_asked_like_others);
	tcase_add_test(asking, each_announcer_is_asked_as_often);
	tcase_add_test(asking, who_announces_again_is_not_asked_more_often);
	tcase_add_test(asking, more_than_four_announcers_are_not_needed);
	tcase_add_test(asking, who_announces_late_is_asked_from_then_on);
	tcase_add_test(asking, what_was_given_up_can_be_announced_again);
	tcase_add_checked_fixture(patience, set_up, tear_down);
	tcase_add_test(patience, patience_follows_how_late_records_come_by_themselves);
	tcase_add_test(patience, patience_has_a_limit);
	tcase_add_test(patience, what_was_asked_for_says_nothing_about_patience);
	tcase_add_test(patience, while_busy_an_answer_may_come_late);
	tcase_add_checked_fixture(limits, set_up, tear_down);
	tcase_add_test(limits, beyond_a_limit_nothing_is_noted);
	tcase_add_test(
		limits, a_flood_of_unanswered_records_is_soon_left_to_anti_entropy);
	tcase_add_test(limits, answers_make_room_for_a_batch_of_the_newest_records);
	tcase_add_test(
		limits, queued_records_are_kept_for_a_minute_while_answers_are_late);
	return run_suite(suite);
}
