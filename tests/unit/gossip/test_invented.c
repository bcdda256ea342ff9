/* SPDX-License-Identifier: MIT */
#include "lan.h"
#include "run.h"
#include "sample.h"

/* A member that was taken over invents others: they keep nobody out, and are soon known
 * to be dead. */

/* The numbers of those that are invented begin here. */
#define INVENTED 1000

static struct lan lan;

static void
start(unsigned number, size_t member_count_max)
{
	struct settings settings = sample_settings(number);

	settings.member_count_max = member_count_max;
	lan_start(&lan, number, &settings);
	if (number > 1)
		lan_join(&lan, number, 1);
}

static void
start_two(size_t member_count_max)
{
	lan_init(&lan);
	start(1, member_count_max);
	start(2, member_count_max);
	lan_run_ms(&lan, 2000);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

/* Member 2 tells the first one of so many. */
static void
invent(unsigned count)
{
	for (unsigned i = INVENTED; i < INVENTED + count; i++) {
		struct now now = lan_now(&lan, 1);
		struct member_info info = sample_info(i);
		struct member_space space;
		struct record_view view =
			sample_member(now.wall_ms << 16, i, &info, &space);

		sample_tell_record(lan.nodes[1], 2, &view, now);
		lan_settle(&lan);
	}
}

static size_t
live_count(unsigned number)
{
	struct status status;

	node_status(lan.nodes[number], &status);
	return status.members[MEMBER_ALIVE] + status.members[MEMBER_SUSPECT];
}

static void
expect_company(void)
{
	for (unsigned i = 1; i <= 3; i++)
		for (unsigned j = 1; j <= 3; j++)
			ck_assert_msg(lan_state(&lan, i, j) == MEMBER_ALIVE,
				"%u does not see %u", i, j);
	lan_set(&lan, 3, "k", "v");
	lan_run_ms(&lan, 1000);
	for (unsigned i = 1; i <= 3; i++)
		lan_expect(&lan, i, "k", "v");
}

START_TEST(who_is_real_finds_a_place_among_them)
{
	start_two(64);
	invent(500);
	start(3, 64);
	lan_run_ms(&lan, 3000);
	expect_company();
}
END_TEST

START_TEST(who_is_real_keeps_its_place)
{
	start_two(64);
	start(3, 64);
	lan_run_ms(&lan, 2000);
	for (int i = 0; i < 10; i++) {
		invent(100);
		lan_run_ms(&lan, 200);
	}
	expect_company();
}
END_TEST

START_TEST(they_are_soon_known_to_be_dead)
{
	start_two(1000);
	start(3, 1000);
	lan_run_ms(&lan, 2000);
	invent(100);
	ck_assert_uint_ge(live_count(1), 100);
	lan_run_ms(&lan, 20000);
	for (unsigned i = 1; i <= 3; i++)
		ck_assert_uint_eq(live_count(i), 3);
	expect_company();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("invented");
	TCase *tcase = add_case(suite, "members");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_test(tcase, who_is_real_finds_a_place_among_them);
	tcase_add_test(tcase, who_is_real_keeps_its_place);
	tcase_add_test(tcase, they_are_soon_known_to_be_dead);
	return run_suite(suite);
}
