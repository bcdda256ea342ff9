/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/congestion.h"

#include "gossip/broadcast/broadcast_member.h"
#include "run.h"
#include "sample.h"

#define RTT_US (1 * MS_US)
#define LATE_US (400 * MS_US)
#define CAP_MIN 32
#define CAP_USUAL 128

static struct members members;
static struct congestion congestion;
static uint64_t time_us;

static struct member *
member(unsigned number)
{
	return members_find(&members, sample_short_id(number));
}

static void
set_up(void)
{
	members_init(&members, 100);
	members.extension.size = sizeof(struct broadcast_member);
	for (unsigned i = 1; i <= 3; i++) {
		struct settings theirs = sample_settings(i);
		struct member_info info = sample_info(i);

		members_put(&members, theirs.identity.id, &info, 1);
		member(i)->rtt_us = member(i)->rtt_low_us = RTT_US;
	}
	congestion_init(&congestion, &members);
	time_us = 100 * SECOND_US;
}

static void
tear_down(void)
{
	members_fini(&members);
}

/* The cap is used up. */
static void
answer(unsigned from, uint64_t delay_us, bool is_duplicate)
{
	congestion_on_answer(&congestion,
		&(struct answer){.from = sample_short_id(from),
			.delay_us = delay_us,
			.outstanding_count = congestion.cap,
			.is_duplicate = is_duplicate},
		time_us);
}

static void
duplicate_for_a_second(unsigned from)
{
	for (int i = 0; i < 20; i++, time_us += 50 * MS_US)
		answer(from, LATE_US, true);
}

static uint64_t
backoff_of(unsigned number)
{
	return congestion_backoff_us(member(number), time_us);
}

START_TEST(duplicates_double_the_backoff_until_it_covers_the_delay)
{
	duplicate_for_a_second(2);
	ck_assert_uint_eq(backoff_of(2), 640 * MS_US);
	ck_assert_uint_eq(backoff_of(3), 0);
	time_us += 2 * SECOND_US;
	ck_assert_uint_eq(backoff_of(2), 320 * MS_US);
	time_us += 10 * SECOND_US;
	ck_assert_uint_eq(backoff_of(2), 0);
}
END_TEST

START_TEST(the_duplicates_after_a_stall_count_once)
{
	for (int i = 0; i < 100; i++)
		answer(2, LATE_US, true);
	ck_assert_uint_eq(backoff_of(2), 20 * MS_US);
}
END_TEST

START_TEST(duplicates_within_the_usual_jitter_cause_no_backoff)
{
	member(2)->rtt_deviation_us = LATE_US / 4;
	duplicate_for_a_second(2);
	ck_assert_uint_eq(backoff_of(2), 0);
}
END_TEST

START_TEST(it_takes_two_slow_members_for_a_congestion)
{
	duplicate_for_a_second(2);
	ck_assert(!congestion_is_recent(&congestion, time_us));
	duplicate_for_a_second(3);
	ck_assert(congestion_is_present(&congestion, time_us));
	ck_assert(!congestion_is_present(&congestion, time_us + 5 * SECOND_US));
	ck_assert(congestion_is_recent(&congestion, time_us + 30 * SECOND_US));
	ck_assert(!congestion_is_recent(&congestion, time_us + 35 * SECOND_US));
}
END_TEST

START_TEST(random_loss_raises_the_cap)
{
	for (int i = 0; i < 300; i++) {
		answer(2, RTT_US, false);
		congestion_on_unanswered(&congestion);
	}
	congestion_on_capped(&congestion, time_us);
	ck_assert_uint_eq(congestion.cap, CAP_USUAL + 200);
	ck_assert(!congestion_is_present(&congestion, time_us));
	ck_assert_uint_eq(congestion_capped_wait_us(&congestion), 0);
}
END_TEST

START_TEST(slow_or_missing_answers_lower_the_cap)
{
	for (int i = 0; i < 300; i++)
		if (_i == 0)
			answer(2, LATE_US, false);
		else
			congestion_on_unanswered(&congestion);
	congestion_on_capped(&congestion, time_us);
	ck_assert_uint_eq(congestion.cap, CAP_MIN);
	ck_assert(congestion_is_present(&congestion, time_us));
	ck_assert_uint_gt(congestion_capped_wait_us(&congestion), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("congestion");
	TCase *tcase = add_case(suite, "congestion");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, duplicates_double_the_backoff_until_it_covers_the_delay);
	tcase_add_test(tcase, the_duplicates_after_a_stall_count_once);
	tcase_add_test(tcase, duplicates_within_the_usual_jitter_cause_no_backoff);
	tcase_add_test(tcase, it_takes_two_slow_members_for_a_congestion);
	tcase_add_test(tcase, random_loss_raises_the_cap);
	tcase_add_loop_test(tcase, slow_or_missing_answers_lower_the_cap, 0, 2);
	return run_suite(suite);
}
