/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/reach.h"

#include "lan.h"
#include "run.h"
#include "sample.h"

/* Four nodes on a wire without delay. */
static struct lan lan;

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = 1; i <= 4; i++) {
		struct settings settings = sample_settings(i);

		lan_start(&lan, i, &settings);
		if (i > 1)
			lan_join(&lan, i, 1);
	}
	lan_run_ms(&lan, 5000);
	lan_expect_agreement(&lan);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

static enum err
ask(unsigned number, const char *key)
{
	struct item item;

	return node_reach(
		lan.nodes[number], bytes_of_string(key), lan_now(&lan, number), &item);
}

/* What the node knows by now. */
static struct reached
look(unsigned number)
{
	struct reached reached;

	ck_assert(node_reached(lan.nodes[number], &reached));
	return reached;
}

START_TEST(a_write_that_all_have_is_timed)
{
	struct reached reached;

	lan_set(&lan, 1, "a", "1");
	lan_settle(&lan);
	ck_assert_int_eq(ask(2, "a"), ERR_OK);
	lan_settle(&lan);
	reached = look(2);
	ck_assert_uint_eq(reached.member_count, 4);
	ck_assert_uint_eq(reached.missing_count, 0);
	ck_assert(reached.is_timed);
	ck_assert_uint_le(reached.took_us, 1);
	node_end_reach(lan.nodes[2]);
}
END_TEST

/* The question comes to the others together with the write. */
START_TEST(a_write_that_was_made_just_now_is_timed)
{
	struct reached reached;

	lan_set(&lan, 1, "a", "1");
	ck_assert_int_eq(ask(1, "a"), ERR_OK);
	lan_run_ms(&lan, 100);
	reached = look(1);
	ck_assert_uint_eq(reached.missing_count, 0);
	ck_assert(reached.is_timed);
	node_end_reach(lan.nodes[1]);
}
END_TEST

/* The one that was cut off gets the write when the wire is mended. */
START_TEST(the_last_member_and_its_delay_are_told)
{
	struct reached reached;

	for (unsigned i = 1; i <= 3; i++)
		lan_cut(&lan, i, 4, true);
	lan_set(&lan, 1, "a", "1");
	lan_run_ms(&lan, 300);
	ck_assert_int_eq(ask(2, "a"), ERR_OK);
	lan_run_ms(&lan, 100);
	reached = look(2);
	ck_assert_uint_eq(reached.missing_count, 1);
	ck_assert_str_eq(reached.missing[0], "n4");

	for (unsigned i = 1; i <= 3; i++)
		lan_cut(&lan, i, 4, false);
	lan_run_ms(&lan, 5000);
	reached = look(2);
	ck_assert_uint_eq(reached.missing_count, 0);
	ck_assert(reached.is_timed);
	ck_assert_str_eq(reached.last, "n4");
	ck_assert_uint_ge(reached.took_us, 400 * MS_US);
	ck_assert_uint_lt(reached.took_us, 5400 * MS_US);
	node_end_reach(lan.nodes[2]);
}
END_TEST

START_TEST(one_key_is_looked_for_at_a_time)
{
	lan_set(&lan, 1, "a", "1");
	lan_settle(&lan);
	ck_assert_int_eq(ask(1, "a"), ERR_OK);
	ck_assert_int_eq(ask(1, "a"), ERR_BUSY);
	node_end_reach(lan.nodes[1]);
	ck_assert_int_eq(ask(1, "b"), ERR_NOT_FOUND);
	ck_assert_int_eq(ask(1, ""), ERR_INVALID);
	ck_assert_int_eq(ask(1, "a"), ERR_OK);
	node_end_reach(lan.nodes[1]);
}
END_TEST

START_TEST(a_key_that_is_written_again_is_not_looked_for_any_more)
{
	struct reached reached;

	lan_set(&lan, 1, "a", "1");
	lan_settle(&lan);
	ck_assert_int_eq(ask(2, "a"), ERR_OK);
	lan_set(&lan, 1, "a", "2");
	lan_settle(&lan);
	ck_assert(!node_reached(lan.nodes[2], &reached));
	node_end_reach(lan.nodes[2]);
}
END_TEST

/* It has taken the state of the others as a whole, so nobody knows when the write would
 * have come. */
START_TEST(a_member_that_was_restarted_has_no_time)
{
	struct settings settings = sample_settings(3);

	settings.seed_count = 1;
	lan_set(&lan, 1, "a", "1");
	lan_settle(&lan);
	lan_kill(&lan, 3);
	lan_start(&lan, 3, &settings);
	lan_join(&lan, 3, 1);
	lan_run_ms(&lan, 5000);
	ck_assert_int_eq(ask(1, "a"), ERR_OK);
	lan_settle(&lan);
	ck_assert_uint_eq(look(1).member_count, 4);
	ck_assert_uint_eq(look(1).missing_count, 0);
	ck_assert(!look(1).is_timed);
	node_end_reach(lan.nodes[1]);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("reach");
	TCase *tcase = add_case(suite, "reach");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_write_that_all_have_is_timed);
	tcase_add_test(tcase, a_write_that_was_made_just_now_is_timed);
	tcase_add_test(tcase, the_last_member_and_its_delay_are_told);
	tcase_add_test(tcase, one_key_is_looked_for_at_a_time);
	tcase_add_test(tcase, a_key_that_is_written_again_is_not_looked_for_any_more);
	tcase_add_test(tcase, a_member_that_was_restarted_has_no_time);
	return run_suite(suite);
}
