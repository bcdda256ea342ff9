/* SPDX-License-Identifier: MIT */
#include "gossip/node.h"

#include "lan.h"
#include "run.h"
#include "sample.h"

/* Ephemeral keys last as long as the start of the node that wrote them: that is node 1
 * here, among three. */
static struct lan lan;

/* Long enough to notice that the others are gone, or back, and to repair. */
#define LONG_MS 60000

static void
set_up(void)
{
	lan_init(&lan);
	for (unsigned i = 1; i <= 3; i++) {
		struct settings settings = sample_settings(i);

		lan_start(&lan, i, &settings);
		if (i > 1)
			lan_join(&lan, i, 1);
	}
	lan_run_ms(&lan, 5000);
}

static void
tear_down(void)
{
	lan_fini(&lan);
}

/* Node 1 is alone. */
static void
part(bool apart)
{
	lan_cut(&lan, 1, 2, apart);
	lan_cut(&lan, 1, 3, apart);
}

static void
restart_1(void)
{
	struct settings settings = sample_settings(1);

	settings.identity.start++;
	lan_start(&lan, 1, &settings);
	lan_join(&lan, 1, 2);
}

static void
expect_all(const char *key, const char *value)
{
	for (unsigned i = 1; i <= 3; i++)
		lan_expect(&lan, i, key, value);
}

/* On node 1. */
static void
set_ephemeral(const char *value)
{
	struct write write = {
		.key = bytes_of_string("lock"),
		.value = bytes_of_string(value),
		.is_ephemeral = true,
	};

	ck_assert_int_eq(
		node_set(lan.nodes[1], &write, lan_now(&lan, 1), NULL), ERR_OK);
}

START_TEST(an_ephemeral_key_stays_as_long_as_its_node)
{
	set_ephemeral("v");
	lan_run_ms(&lan, 10 * LONG_MS);
	expect_all("lock", "v");
	lan_kill(&lan, 1);
	lan_run_ms(&lan, 10000);
	lan_expect(&lan, 2, "lock", NULL);
	lan_expect(&lan, 3, "lock", NULL);
}
END_TEST

START_TEST(an_ephemeral_key_ends_with_a_restart_however_short)
{
	set_ephemeral("v");
	lan_settle(&lan);
	restart_1();
	lan_run_ms(&lan, 1000);
	expect_all("lock", NULL);
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(who_was_only_cut_off_brings_its_ephemeral_keys_back)
{
	set_ephemeral("v");
	lan_settle(&lan);
	part(true);
	lan_run_ms(&lan, LONG_MS);
	lan_expect(&lan, 1, "lock", "v");
	lan_expect(&lan, 2, "lock", NULL);
	part(false);
	lan_run_ms(&lan, LONG_MS);
	expect_all("lock", "v");
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(who_takes_the_key_of_one_that_was_cut_off_keeps_it)
{
	set_ephemeral("v");
	lan_settle(&lan);
	part(true);
	lan_run_ms(&lan, LONG_MS);
	lan_set(&lan, 2, "lock", "mine");
	part(false);
	lan_run_ms(&lan, LONG_MS);
	expect_all("lock", "mine");
}
END_TEST

START_TEST(what_it_replaced_does_not_come_back)
{
	lan_set(&lan, 2, "lock", "before");
	lan_settle(&lan);
	part(true);
	set_ephemeral("v");
	lan_run_ms(&lan, LONG_MS);
	part(false);
	lan_run_ms(&lan, LONG_MS);
	expect_all("lock", "v");
	restart_1();
	lan_run_ms(&lan, LONG_MS);
	expect_all("lock", NULL);
	lan_expect_agreement(&lan);
}
END_TEST

/* Node 2 never hears of the key itself, since its owner is dead by then. */
START_TEST(all_agree_on_what_was_replaced_by_one_that_died)
{
	lan_set(&lan, 2, "lock", "before");
	lan_settle(&lan);
	lan_cut(&lan, 2, 1, true);
	lan_cut(&lan, 2, 3, true);
	lan_run_ms(&lan, LONG_MS);
	set_ephemeral("v");
	lan_run_ms(&lan, 1000);
	lan_expect(&lan, 3, "lock", "v");
	lan_kill(&lan, 1);
	lan_run_ms(&lan, LONG_MS);
	lan_cut(&lan, 2, 3, false);
	lan_run_ms(&lan, LONG_MS);
	lan_expect(&lan, 2, "lock", NULL);
	lan_expect(&lan, 3, "lock", NULL);
	lan_expect_agreement(&lan);
}
END_TEST

/* Node 4 runs on a copy of the disk of node 1, whose id it keeps. */
START_TEST(it_outlives_a_change_of_the_id_of_its_node)
{
	struct settings settings = sample_settings(4);

	memcpy(settings.identity.id, sample_settings(1).identity.id, NODE_ID_SIZE);
	settings.identity.start = 1;
	set_ephemeral("v");
	lan_set(&lan, 1, "@self/role", "db");
	lan_settle(&lan);
	lan_start(&lan, 4, &settings);
	lan_join(&lan, 4, 2);
	lan_run_ms(&lan, LONG_MS);
	ck_assert_uint_eq(lan.notices[1][NOTICE_ID_CHANGED], 1);
	ck_assert_uint_eq(lan.notices[4][NOTICE_ID_CHANGED], 0);
	expect_all("lock", "v");
	expect_all("@n1/role", "db");
	lan_expect(&lan, 4, "lock", "v");
	lan_expect_agreement(&lan);
}
END_TEST

START_TEST(a_delete_by_another_counts)
{
	set_ephemeral("v");
	lan_settle(&lan);
	lan_delete(&lan, 2, "lock");
	lan_run_ms(&lan, 1000);
	expect_all("lock", NULL);
}
END_TEST

static void
add_ephemeral(Suite *suite)
{
	TCase *tcase = add_case(suite, "ephemeral");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_ephemeral_key_stays_as_long_as_its_node);
	tcase_add_test(tcase, an_ephemeral_key_ends_with_a_restart_however_short);
	tcase_add_test(tcase, who_was_only_cut_off_brings_its_ephemeral_keys_back);
	tcase_add_test(tcase, who_takes_the_key_of_one_that_was_cut_off_keeps_it);
	tcase_add_test(tcase, what_it_replaced_does_not_come_back);
	tcase_add_test(tcase, all_agree_on_what_was_replaced_by_one_that_died);
	tcase_add_test(tcase, it_outlives_a_change_of_the_id_of_its_node);
	tcase_add_test(tcase, a_delete_by_another_counts);
}

int
main(void)
{
	Suite *suite = suite_create("ephemeral");

	add_ephemeral(suite);
	return run_suite(suite);
}
