/* SPDX-License-Identifier: MIT */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <check.h>
#include <jansson.h>

#include "base/mem.h"
#include "service/format/isolation.h"
#include "service/listing/zone.h"
#include "run.h"

/* --- zones --- */

static json_t *
instance(const char *name, const char *address, int port, const char *tag)
{
	return json_pack("{ss ss si s[s*]}", "name", name, "address", address, "port",
		port, "tags", tag);
}

/* Releases the instances. */
static char *
records_of(json_t *instances)
{
	char *text = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&text, &len);

	zone_write_records(instances, "lan", stream);
	(void)fclose(stream);
	json_decref(instances);
	return text;
}

START_TEST(a_zone_has_each_record_once)
{
	char *text = records_of(
		json_pack("[o o o]", instance("db", "10.0.0.1", 1, "weight=2"),
			instance("web", "10.0.0.1", 80, "tcp"),
			instance("web", "10.0.0.1", 81, "v2")));

	ck_assert_str_eq(text, "_db._tcp SRV 1 1 1 10-0-0-1.v4.addr\n"
			       "db A 10.0.0.1\n"
			       "_web._tcp SRV 1 1 80 10-0-0-1.v4.addr\n"
			       "_web._tcp SRV 1 1 81 10-0-0-1.v4.addr\n"
			       "_web._v2 SRV 1 1 81 10-0-0-1.v4.addr\n"
			       "tcp.web A 10.0.0.1\n"
			       "v2.web A 10.0.0.1\n"
			       "web A 10.0.0.1\n"
			       "10-0-0-1.v4.addr A 10.0.0.1\n");
	free(text);
}
END_TEST

START_TEST(the_records_of_a_name_fit_into_a_message)
{
	json_t *instances = json_array();
	int count = 0;

	for (int port = 1; port <= 1500; port++)
		json_array_append_new(instances, instance("web", "::1", port, NULL));

	char *text = records_of(instances);

	for (const char *at = text; (at = strstr(at, " SRV ")) != NULL; at++)
		count++;
	/* The header, three numbers, and a name of 46 bytes. */
	ck_assert_int_eq(count, ZONE_SET_SIZE_MAX / (12 + 6 + 46));
	ck_assert_ptr_nonnull(strstr(text, "\nweb AAAA ::1\n"));
	free(text);
}
END_TEST

static unsigned long
serial_of(const char *zone)
{
	return strtoul(strstr(zone, "hostmaster ") + strlen("hostmaster "), NULL, 10);
}

START_TEST(the_serial_grows_with_each_change_within_a_second)
{
	unsigned long began = (unsigned long)time(NULL);
	char *first = zone_complete("a A 10.0.0.1\n", "lan", "not a zone");
	char *same = zone_complete("a A 10.0.0.1\n", "lan", first);
	char *second = zone_complete("", "lan", same);

	ck_assert_uint_ge(serial_of(first), began);
	ck_assert_str_eq(same, first);
	ck_assert_uint_gt(serial_of(second), serial_of(first));
	free(second);
	free(same);
	free(first);
}
END_TEST

/* --- isolation --- */

static struct isolation isolation;

static void
set_up(void)
{
	isolation_init(&isolation, 60000);
}

static void
tear_down(void)
{
	isolation_fini(&isolation);
}

/* The instance's key is its node. */
static void
remove_from(const char *node)
{
	json_t *removed = json_pack("{ss ss}", "node", node, "address", "192.0.2.1");

	isolation_note_removal(&isolation, node, removed);
	json_decref(removed);
}

/* Takes the states of the two other members, or NULL for one that is unknown. Returns
 * how many entries are kept. */
static size_t
update_with(const char *reach, const char *a, const char *b, uint64_t now_ms)
{
	json_auto_t *states =
		json_pack("{ss ss* ss*}", "self", "alive", "a", a, "b", b);
	json_auto_t *status =
		json_pack("{ss s{ss}}", "reach", reach, "node", "name", "self");

	isolation_note_status(&isolation, status);
	isolation_update(&isolation, states, now_ms);
	return json_object_size(isolation.kept);
}

static size_t
update_at(const char *a, const char *b, uint64_t now_ms)
{
	bool has_peer = strcmp(a, "alive") == 0 || strcmp(b, "alive") == 0;

	return update_with(has_peer ? "majority" : "none", a, b, now_ms);
}

START_TEST(entries_of_the_last_30_s_are_kept_for_a_limited_time)
{
	remove_from("a");
	ck_assert_uint_eq(update_at("dead", "alive", 1000), 0);
	ck_assert_uint_eq(update_at("dead", "suspect", 31000), 1);
	remove_from("b");
	ck_assert_uint_eq(update_at("dead", "dead", 33000), 2);
	ck_assert_uint_eq(update_at("dead", "dead", 90999), 2);
	ck_assert_uint_eq(update_at("dead", "dead", 91000), 0);
	ck_assert_uint_eq(isolation.due_ms, 0);
}
END_TEST

START_TEST(a_late_update_keeps_the_entries_too)
{
	ck_assert_uint_eq(update_at("alive", "alive", 1000), 0);
	remove_from("a");
	ck_assert_uint_eq(update_at("dead", "dead", 100000), 1);
}
END_TEST

START_TEST(an_earlier_death_is_not_undone)
{
	remove_from("a");
	ck_assert_uint_eq(update_at("dead", "alive", 1000), 0);
	remove_from("b");
	ck_assert_uint_eq(update_at("dead", "dead", 31001), 1);
	ck_assert_ptr_nonnull(json_object_get(isolation.kept, "b"));
}
END_TEST

START_TEST(a_deliberate_removal_is_not_undone)
{
	remove_from("a");
	remove_from("b");
	ck_assert_uint_eq(update_at("alive", "left", 1000), 0);
	ck_assert_uint_eq(update_at("dead", "left", 2000), 0);
}
END_TEST

START_TEST(an_unknown_node_counts_as_dead_only_after_a_state_loss)
{
	remove_from("a");
	remove_from("b");
	isolation_note_restart(&isolation);
	ck_assert_uint_eq(update_with("none", nullptr, "dead", 1000), 2);
	/* The new state knew of b, so it has been forgotten. */
	ck_assert_uint_eq(update_with("majority", nullptr, nullptr, 2000), 1);
	ck_assert_uint_eq(update_with("majority", nullptr, nullptr, 20000), 1);
	ck_assert_ptr_nonnull(json_object_get(isolation.kept, "a"));
}
END_TEST

START_TEST(a_member_has_not_returned_until_this_node_reaches_it)
{
	remove_from("a");
	remove_from("self");
	ck_assert_uint_eq(update_with("none", "alive", "alive", 1000), 1);
	ck_assert_uint_eq(update_with("none", "alive", "alive", 20000), 1);
	ck_assert_uint_eq(isolation.due_ms, 21000);
	ck_assert_uint_eq(update_at("alive", "alive", 21000), 1);
	ck_assert_uint_eq(update_at("alive", "alive", 24000), 0);
}
END_TEST

START_TEST(a_removal_after_the_return_counts_at_once)
{
	remove_from("a");
	ck_assert_uint_eq(update_at("dead", "dead", 1000), 1);
	remove_from("a");
	ck_assert_uint_eq(update_at("alive", "dead", 2000), 0);
}
END_TEST

START_TEST(members_have_time_to_return_and_the_next_isolation_starts_anew)
{
	remove_from("a");
	remove_from("b");
	ck_assert_uint_eq(update_at("dead", "dead", 1000), 2);
	ck_assert_uint_eq(update_at("alive", "dead", 50000), 2);
	ck_assert_uint_eq(isolation.due_ms, 53000);
	ck_assert_uint_eq(update_at("alive", "dead", 53000), 0);
	remove_from("a");
	ck_assert_uint_eq(update_at("dead", "dead", 100000), 1);
	ck_assert_uint_eq(update_at("dead", "dead", 159999), 1);
	ck_assert_uint_eq(isolation.due_ms, 160000);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("listing");
	TCase *zones = add_case(suite, "zones");
	TCase *kept = add_case(suite, "isolation");

	tcase_add_test(zones, a_zone_has_each_record_once);
	tcase_add_test(zones, the_records_of_a_name_fit_into_a_message);
	tcase_add_test(zones, the_serial_grows_with_each_change_within_a_second);
	tcase_add_checked_fixture(kept, set_up, tear_down);
	tcase_add_test(kept, entries_of_the_last_30_s_are_kept_for_a_limited_time);
	tcase_add_test(kept, a_late_update_keeps_the_entries_too);
	tcase_add_test(kept, an_earlier_death_is_not_undone);
	tcase_add_test(kept, a_deliberate_removal_is_not_undone);
	tcase_add_test(kept, a_removal_after_the_return_counts_at_once);
	tcase_add_test(kept, a_member_has_not_returned_until_this_node_reaches_it);
	tcase_add_test(kept, an_unknown_node_counts_as_dead_only_after_a_state_loss);
	tcase_add_test(
		kept, members_have_time_to_return_and_the_next_isolation_starts_anew);
	return run_suite(suite);
}
