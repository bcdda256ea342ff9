/* SPDX-License-Identifier: MIT */
#include "gossip/sync/anti_entropy.h"

#include "anti_entropy_bench.h"

static void
ask(void)
{
	anti_entropy_ask_around(anti_entropy, bench_now(&bench));
	bench_take(&bench);
}

START_TEST(who_told_the_state_of_now_is_counted)
{
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 0);
	compare(2, PROBE_MEASURE, own_state());
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 1);
	compare(3, PROBE_MEASURE, other_state());
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 1);
	compare(3, PROBE_MEASURE, own_state());
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 2);
	compare(2, PROBE_MEASURE, other_state());
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 1);
}
END_TEST

START_TEST(nobody_has_told_a_state_that_is_new)
{
	compare(2, PROBE_MEASURE, own_state());
	anti_entropy->store->fingerprint++;
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 0);
	compare(3, PROBE_MEASURE, own_state());
	ck_assert_uint_eq(anti_entropy_agree_count(anti_entropy), 1);
	anti_entropy->store->fingerprint--;
}
END_TEST

START_TEST(only_those_not_known_to_be_the_same_are_asked)
{
	compare(3, PROBE_MEASURE, own_state());
	ask();
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 0), 2);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 3), 0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 4), 1);
}
END_TEST

START_TEST(those_beyond_the_limit_are_asked_the_next_time)
{
	unsigned last = ASK_AROUND_COUNT_MAX + 10;
	size_t asked[ASK_AROUND_COUNT_MAX + 11] = {0};

	/* Members 2 to 4 are there. */
	for (unsigned number = 5; number <= last; number++)
		sample_join(bench.node, number, bench_now(&bench));
	bench_take(&bench);
	for (int i = 0; i < 2; i++) {
		ask();
		ck_assert_uint_eq(
			sent_count(sent, MESSAGE_PING, 0), ASK_AROUND_COUNT_MAX);
		for (unsigned number = 2; number <= last; number++)
			asked[number] += sent_count(sent, MESSAGE_PING, number);
	}
	for (unsigned number = 2; number <= last; number++)
		ck_assert_uint_ge(asked[number], 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("anti entropy around");
	TCase *tcase = add_case(suite, "repair_around");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_told_the_state_of_now_is_counted);
	tcase_add_test(tcase, nobody_has_told_a_state_that_is_new);
	tcase_add_test(tcase, only_those_not_known_to_be_the_same_are_asked);
	tcase_add_test(tcase, those_beyond_the_limit_are_asked_the_next_time);
	return run_suite(suite);
}
