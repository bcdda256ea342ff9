/* SPDX-License-Identifier: MIT */
#include "gossip/node.h"

#include "gossip/node_parts.h"
#include "lan.h"
#include "run.h"
#include "sample.h"

/*
 * Nothing written is lost, whatever the length of a partition, and nothing deleted
 * comes back as long as tombstones last: the rules of the data, with two or three nodes
 * that are cut apart and meet again.
 */
static struct lan lan;

/* Long enough to notice that the others are gone, or back, and to repair. */
#define LONG_MS 60000

/* How long a newcomer waits for others. */
#define GATHER_QUIET_MS 20

#define TOMBSTONE_LIFE_MS 100000

static struct settings
settings_for(unsigned number)
{
	struct settings settings = sample_settings(number);

	settings.tombstone_life_ms = TOMBSTONE_LIFE_MS;
	return settings;
}

static void
start(unsigned number)
{
	struct settings settings = settings_for(number);

	lan_start(&lan, number, &settings);
}

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = 1; i <= 3; i++)
		start(i);
	lan_join(&lan, 2, 1);
	lan_join(&lan, 3, 1);
	lan_run_ms(&lan, 5000);
	lan_expect_agreement(&lan);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

/* Node 3 on one side, 1 and 2 on the other. */
static void
part(bool apart)
{
	lan_cut(&lan, 1, 3, apart);
	lan_cut(&lan, 2, 3, apart);
}

static void
meet(void)
{
	part(false);
	lan_run_ms(&lan, LONG_MS);
	lan_expect_agreement(&lan);
	for (unsigned i = 1; i <= 3; i++)
		for (unsigned j = 1; j <= 3; j++)
			ck_assert_int_eq(lan_state(&lan, i, j), MEMBER_ALIVE);
}

static void
expect_all(const char *key, const char *value)
{
	for (unsigned i = 1; i <= 3; i++)
		lan_expect(&lan, i, key, value);
}

START_TEST(a_write_is_everywhere_at_once)
{
	lan_set(&lan, 2, "k", "v");
	lan_settle(&lan);
	expect_all("k", "v");
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(a_delete_while_apart_holds)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	part(true);
	lan_delete(&lan, 1, "k");
	lan_run_ms(&lan, TOMBSTONE_LIFE_MS / 2);
	lan_expect(&lan, 3, "k", "v");
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(the_lonely_side_may_be_the_one_that_deletes)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	part(true);
	lan_delete(&lan, 3, "k");
	lan_run_ms(&lan, TOMBSTONE_LIFE_MS / 2);
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(a_delete_holds_after_a_partition_of_any_length)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	part(true);
	lan_delete(&lan, 1, "k");
	lan_run_ms(&lan, 10 * TOMBSTONE_LIFE_MS);
	lan_expect(&lan, 3, "k", "v");
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(an_overwrite_while_apart_holds)
{
	lan_set(&lan, 1, "k", "old");
	lan_settle(&lan);
	part(true);
	lan_set(&lan, 3, "k", "new");
	lan_run_ms(&lan, LONG_MS);
	meet();
	expect_all("k", "new");
}
END_TEST

START_TEST(of_two_writes_while_apart_the_later_holds)
{
	part(true);
	lan_run_ms(&lan, 1000);
	lan_set(&lan, 3, "k", "earlier");
	lan_run_ms(&lan, 1000);
	lan_set(&lan, 1, "k", "later");
	lan_run_ms(&lan, LONG_MS);
	meet();
	expect_all("k", "later");
}
END_TEST

START_TEST(a_write_after_a_delete_elsewhere_holds)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	part(true);
	lan_delete(&lan, 1, "k");
	lan_run_ms(&lan, 1000);
	lan_set(&lan, 3, "k", "kept");
	meet();
	expect_all("k", "kept");
}
END_TEST

START_TEST(a_delete_after_a_write_elsewhere_holds)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	part(true);
	lan_set(&lan, 3, "k", "too early");
	lan_run_ms(&lan, 1000);
	lan_delete(&lan, 1, "k");
	lan_run_ms(&lan, 1000);
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(a_write_while_apart_loses_to_a_later_delete_of_any_age)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	part(true);
	lan_set(&lan, 3, "k", "unseen");
	lan_run_ms(&lan, 1000);
	lan_delete(&lan, 1, "k");
	lan_run_ms(&lan, 10 * TOMBSTONE_LIFE_MS);
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(everything_written_while_apart_is_kept)
{
	part(true);
	for (unsigned i = 0; i < 100; i++) {
		lan_set(&lan, 1 + i % 3, sample_name(i), "v");
		lan_run_ms(&lan, 100);
	}
	meet();
	for (unsigned i = 0; i < 100; i++)
		expect_all(sample_name(i), "v");
}
END_TEST

/* On node 1, for twenty seconds. */
static void
set_for_a_while(void)
{
	struct write write = {
		.key = bytes_of_string("k"),
		.value = bytes_of_string("v"),
		.ttl_ms = 20000,
	};

	ck_assert_int_eq(
		node_set(lan.nodes[1], &write, lan_now(&lan, 1), NULL), ERR_OK);
}

START_TEST(a_record_expires_on_both_sides)
{
	set_for_a_while();
	lan_settle(&lan);
	part(true);
	expect_all("k", "v");
	lan_run_ms(&lan, 19999);
	expect_all("k", "v");
	lan_run_ms(&lan, 1);
	expect_all("k", NULL);
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(a_life_is_as_long_whatever_the_wall_clocks_show)
{
	set_for_a_while();
	lan_settle(&lan);
	lan.wall_offset_ms[1] = 3600000;
	lan.wall_offset_ms[2] = (uint64_t)-3600000;
	lan_run_ms(&lan, 19999);
	expect_all("k", "v");
	lan_run_ms(&lan, 1);
	expect_all("k", NULL);
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(an_expired_record_does_not_come_back)
{
	part(true);
	set_for_a_while();
	lan_run_ms(&lan, 30000);
	meet();
	expect_all("k", NULL);
}
END_TEST

START_TEST(what_has_expired_does_not_uncover_what_it_replaced)
{
	lan_set(&lan, 1, "k", "for ever");
	lan_settle(&lan);
	part(true);
	set_for_a_while();
	lan_run_ms(&lan, 30000);
	lan_expect(&lan, 3, "k", "for ever");
	meet();
	expect_all("k", NULL);
}
END_TEST

/* --- limits and clocks --- */

static void
start_small(unsigned number, size_t state_size_max)
{
	struct settings settings = settings_for(number);

	settings.state_size_max = state_size_max;
	settings.identity.start++;
	lan_start(&lan, number, &settings);
	lan_join(&lan, number, 1);
	lan_run_ms(&lan, 2000);
}

START_TEST(the_limit_of_a_node_binds_who_writes_there_and_nobody_else)
{
	char large[1200] = {0};
	struct write write = {.key = bytes_of_string("j")};

	memset(large, 'v', sizeof(large) - 1);
	start_small(3, 1000);
	lan_set(&lan, 1, "large", large);
	lan_run_ms(&lan, 1000);
	expect_all("large", large);
	lan_expect_agreement(&lan);
	ck_assert_int_eq(
		node_set(lan.nodes[3], &write, lan_now(&lan, 3), NULL), ERR_QUOTA);
	lan_delete(&lan, 3, "large");
	lan_set(&lan, 3, "j", "v");
	lan_run_ms(&lan, 1000);
	expect_all("large", NULL);
	expect_all("j", "v");
}
END_TEST

START_TEST(a_clock_that_is_ahead_takes_nothing_from_anybody)
{
	lan.wall_offset_ms[3] = 3600000;
	lan_set(&lan, 3, "k", "from the future");
	lan_run_ms(&lan, 1000);
	expect_all("k", "from the future");
	lan_set(&lan, 1, "k", "now");
	lan_run_ms(&lan, 1000);
	expect_all("k", "now");
	lan_delete(&lan, 2, "k");
	lan_run_ms(&lan, 1000);
	expect_all("k", NULL);
	ck_assert_int_eq(lan_state(&lan, 1, 3), MEMBER_ALIVE);
}
END_TEST

START_TEST(only_who_has_a_wrong_clock_is_told)
{
	lan.wall_offset_ms[3] = 3600000;
	lan_run_ms(&lan, 20000);
	ck_assert_uint_eq(lan.notices[3][NOTICE_CLOCK_OFF], 1);
	ck_assert_uint_eq(lan.notices[3][NOTICE_CLOCK_WELL], 0);
	lan.wall_offset_ms[3] = 0;
	lan_run_ms(&lan, 20000);
	ck_assert_uint_eq(lan.notices[3][NOTICE_CLOCK_WELL], 1);
	for (unsigned i = 1; i <= 2; i++)
		ck_assert_uint_eq(lan.notices[i][NOTICE_CLOCK_OFF], 0);
}
END_TEST

/* --- restarts --- */

static void
start_again(unsigned number, unsigned seed)
{
	struct settings settings = settings_for(number);

	settings.identity.start++;
	lan_start(&lan, number, &settings);
	lan_join(&lan, number, seed);
}

START_TEST(a_restart_without_state_loses_and_deletes_nothing)
{
	lan_set(&lan, 1, "k", "v");
	lan_set(&lan, 1, "@self/role", "db");
	lan_run_ms(&lan, 1000);
	lan_kill(&lan, 1);
	lan_run_ms(&lan, 1000);
	start_again(1, 2);
	lan_run_ms(&lan, LONG_MS);
	lan_expect_agreement(&lan);
	expect_all("k", "v");
	expect_all("@n1/role", "db");
	lan_delete(&lan, 1, "k");
	lan_settle(&lan);
	expect_all("k", NULL);
	ck_assert_int_eq(lan_state(&lan, 2, 1), MEMBER_ALIVE);
}
END_TEST

START_TEST(a_restart_long_after_its_death_is_welcome)
{
	lan_set(&lan, 1, "k", "v");
	lan_settle(&lan);
	lan_kill(&lan, 1);
	lan_run_ms(&lan, 5 * LONG_MS);
	ck_assert_int_eq(lan_state(&lan, 2, 1), MEMBER_DEAD);
	ck_assert_int_eq(lan_state(&lan, 3, 1), MEMBER_DEAD);
	start_again(1, 3);
	lan_run_ms(&lan, 1000);
	ck_assert_int_eq(lan_state(&lan, 2, 1), MEMBER_ALIVE);
	ck_assert_int_eq(lan_state(&lan, 3, 1), MEMBER_ALIVE);
	expect_all("k", "v");
}
END_TEST

START_TEST(what_was_written_before_the_first_meeting_is_not_lost)
{
	struct settings settings = settings_for(1);

	lan_set(&lan, 1, "k", "before");
	lan_run_ms(&lan, 1000);
	settings.identity.start++;
	lan_start(&lan, 1, &settings);
	lan_set(&lan, 1, "k", "after");
	lan_join(&lan, 1, 2);
	lan_run_ms(&lan, 5000);
	expect_all("k", "after");
}
END_TEST

/* --- names --- */

START_TEST(two_live_nodes_of_one_name_are_shown_and_not_fought_over)
{
	struct settings settings = settings_for(4);
	struct member_view view;
	size_t cursor = 0;
	size_t conflicts = 0;
	size_t before;

	settings.name = "n2";
	lan_start(&lan, 4, &settings);
	lan_join(&lan, 4, 1);
	lan_run_ms(&lan, 5000);
	while (node_next_member(lan.nodes[1], &cursor, &view))
		conflicts += view.name_conflict;
	ck_assert_uint_eq(conflicts, 2);
	ck_assert_int_eq(lan_state(&lan, 1, 2), MEMBER_ALIVE);
	ck_assert_int_eq(lan_state(&lan, 1, 4), MEMBER_ALIVE);
	ck_assert_uint_ge(lan.notices[1][NOTICE_NAME_CONFLICT], 1);
	before = (size_t)lan.nodes[1]->merge.applied;
	lan_run_ms(&lan, LONG_MS);
	ck_assert_uint_eq(lan.nodes[1]->merge.applied, before);
}
END_TEST

START_TEST(the_name_of_a_dead_node_is_free)
{
	struct settings settings = settings_for(4);

	lan_set(&lan, 2, "@self/role", "old");
	lan_settle(&lan);
	lan_kill(&lan, 2);
	lan_run_ms(&lan, LONG_MS);
	lan_expect(&lan, 1, "@n2/role", NULL);
	settings.name = "n2";
	lan_start(&lan, 4, &settings);
	lan_join(&lan, 4, 1);
	lan_run_ms(&lan, 1000);
	lan_set(&lan, 4, "@self/role", "new");
	lan_settle(&lan);
	lan_expect(&lan, 1, "@n2/role", "new");
	lan_expect(&lan, 3, "@n2/role", "new");
	ck_assert_uint_eq(lan.notices[1][NOTICE_NAME_CONFLICT], 0);
}
END_TEST

static void
add_partitions(Suite *suite)
{
	TCase *tcase = add_case(suite, "partitions");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_write_is_everywhere_at_once);
	tcase_add_test(tcase, a_delete_while_apart_holds);
	tcase_add_test(tcase, the_lonely_side_may_be_the_one_that_deletes);
	tcase_add_test(tcase, a_delete_holds_after_a_partition_of_any_length);
	tcase_add_test(tcase, an_overwrite_while_apart_holds);
	tcase_add_test(tcase, of_two_writes_while_apart_the_later_holds);
	tcase_add_test(tcase, a_write_after_a_delete_elsewhere_holds);
	tcase_add_test(tcase, a_delete_after_a_write_elsewhere_holds);
	tcase_add_test(tcase, a_write_while_apart_loses_to_a_later_delete_of_any_age);
	tcase_add_test(tcase, everything_written_while_apart_is_kept);
}

static void
add_expiry(Suite *suite)
{
	TCase *tcase = add_case(suite, "expiry");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_record_expires_on_both_sides);
	tcase_add_test(tcase, a_life_is_as_long_whatever_the_wall_clocks_show);
	tcase_add_test(tcase, an_expired_record_does_not_come_back);
	tcase_add_test(tcase, what_has_expired_does_not_uncover_what_it_replaced);
}

static void
add_limits_and_clocks(Suite *suite)
{
	TCase *tcase = add_case(suite, "limits and clocks");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(
		tcase, the_limit_of_a_node_binds_who_writes_there_and_nobody_else);
	tcase_add_test(tcase, a_clock_that_is_ahead_takes_nothing_from_anybody);
	tcase_add_test(tcase, only_who_has_a_wrong_clock_is_told);
}

static void
add_restarts(Suite *suite)
{
	TCase *tcase = add_case(suite, "restarts");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_restart_without_state_loses_and_deletes_nothing);
	tcase_add_test(tcase, a_restart_long_after_its_death_is_welcome);
	tcase_add_test(tcase, what_was_written_before_the_first_meeting_is_not_lost);
}

static void
add_names(Suite *suite)
{
	TCase *tcase = add_case(suite, "names");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, two_live_nodes_of_one_name_are_shown_and_not_fought_over);
	tcase_add_test(tcase, the_name_of_a_dead_node_is_free);
}

int
main(void)
{
	Suite *suite = suite_create("data_rules");

	add_partitions(suite);
	add_expiry(suite);
	add_limits_and_clocks(suite);
	add_restarts(suite);
	add_names(suite);
	return run_suite(suite);
}
