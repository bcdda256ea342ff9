/* SPDX-License-Identifier: MIT */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <check.h>
#include <jansson.h>

#include "base/mem.h"
#include "format/field.h"
#include "service/format/instance.h"
#include "service/format/isolation.h"
#include "service/format/registry.h"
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

#define KEEP_MS 600000

static struct isolation isolation;
static json_t *items;
static json_t *members; /* by name */
static const char *reach;

static void
set_member(const char *name, const char *state, int gone_ms)
{
	json_object_set_new(members, name,
		json_pack("{ss ss ss si sb}", "name", name, "id", name, "state", state,
			"gone_ms", gone_ms, "self", strcmp(name, "self") == 0));
}

/* `key` follows SERVICE_ROOT. */
static void
set_key(const char *key, const char *value)
{
	char *full = mem_format(SERVICE_ROOT "%s", key);
	const char *problem;

	json_object_set_new(
		items, full, registry_decode(full, bytes_of_string(value), &problem));
	free(full);
}

static void
add(const char *key)
{
	set_key(key, "{\"address\": \"192.0.2.1\", \"port\": 80}");
}

static void
drop(const char *key)
{
	char *full = mem_format(SERVICE_ROOT "%s", key);

	isolation_note_removal(&isolation, json_object_get(items, full));
	json_object_del(items, full);
	free(full);
}

static void
crash(const char *node)
{
	char *key = mem_format("web/%s/80", node);

	drop(key);
	set_member(node, "dead", 0);
	free(key);
}

/* Returns the nodes of the kept entries, in order. */
static const char *
kept_at(uint64_t now_ms)
{
	static char kept[64];
	json_auto_t *list = json_pack("{ss s[]}", "reach", reach, "items");
	const char *name;
	json_t *member;
	size_t len = 0;

	json_object_foreach(members, name, member)
	{
		json_array_append(json_object_get(list, "items"), member);
	}
	isolation_update(&isolation, items, list, now_ms);

	json_auto_t *sorted = instances_sort(isolation.kept);

	kept[0] = '\0';
	for (size_t i = 0; i < json_array_size(sorted); i++)
		len += (size_t)snprintf(kept + len, sizeof(kept) - len, "%s%s",
			i > 0 ? " " : "",
			field_text(json_array_get(sorted, i), "node"));
	return kept;
}

static void
restart_process(void)
{
	isolation_fini(&isolation);
	isolation_init(&isolation, KEEP_MS);
}

/* The service web runs on a and b. */
static void
set_up(void)
{
	isolation_init(&isolation, KEEP_MS);
	items = json_object();
	members = json_object();
	reach = "majority";
	set_member("self", "alive", 0);
	set_member("a", "alive", 0);
	set_member("b", "alive", 0);
	add("web/a/80");
	add("web/a:80");
	add("web/b/80");
	add("web/b:80");
	kept_at(1);
}

static void
tear_down(void)
{
	isolation_fini(&isolation);
	json_decref(items);
	json_decref(members);
}

START_TEST(the_last_instances_are_kept_for_a_limited_time)
{
	ck_assert(isolation_is_idle(&isolation));
	crash("a");
	ck_assert_str_eq(kept_at(1000), "");
	crash("b");
	ck_assert_str_eq(kept_at(31000), "a b");
	ck_assert_uint_eq(isolation.due_ms, 1000 + KEEP_MS);
	ck_assert_str_eq(kept_at(1000 + KEEP_MS), "b");
	ck_assert_str_eq(kept_at(31000 + KEEP_MS), "");
	ck_assert(isolation_is_idle(&isolation));
}
END_TEST

START_TEST(a_reachable_instance_is_listed_alone)
{
	reach = "none";
	add("web/self/80");
	add("db/a/80");
	drop("db/a/80");
	crash("a");
	crash("b");
	ck_assert_str_eq(kept_at(1000), "a");
	ck_assert_ptr_nonnull(
		json_object_get(isolation.kept, "service/db/a/192.0.2.1:80"));
	/* The others may still work, since this node is cut off. */
	drop("web/self/80");
	ck_assert_str_eq(kept_at(100000), "a a b");
}
END_TEST

START_TEST(a_late_update_keeps_the_entries_too)
{
	crash("a");
	crash("b");
	set_member("a", "dead", 60000);
	ck_assert_str_eq(kept_at(100000), "a b");
}
END_TEST

START_TEST(an_earlier_death_is_not_undone)
{
	crash("a");
	ck_assert_str_eq(kept_at(1000), "");
	reach = "none";
	crash("b");
	ck_assert_str_eq(kept_at(31001), "b");
}
END_TEST

START_TEST(a_majority_keeps_nothing_if_the_last_instance_fails)
{
	crash("a");
	ck_assert_str_eq(kept_at(1000), "");
	drop("web/b/80");
	ck_assert_str_eq(kept_at(1001), "");
	set_member("b", "dead", 0);
	ck_assert_str_eq(kept_at(2000), "");
}
END_TEST

START_TEST(a_node_that_has_left_is_not_kept)
{
	crash("a");
	crash("b");
	set_member("b", "left", 0);
	ck_assert_str_eq(kept_at(1000), "a");
}
END_TEST

START_TEST(a_disabled_deregistered_or_forgotten_instance_is_not_kept)
{
	crash("a");
	crash("b");
	set_key("web/a+disabled", "");
	ck_assert_str_eq(kept_at(1000), "b");
	drop("web/a+disabled");
	ck_assert_str_eq(kept_at(2000), "a b");
	drop("web/b:80");
	ck_assert_str_eq(kept_at(3000), "a");
	json_object_del(members, "a");
	json_object_del(members, "b");
	ck_assert_str_eq(kept_at(4000), "");
}
END_TEST

START_TEST(an_unknown_node_counts_as_dead_after_a_state_loss)
{
	crash("a");
	crash("b");
	ck_assert_str_eq(kept_at(1000), "a b");
	json_object_del(members, "a");
	json_object_del(members, "b");
	json_object_set_new(json_object_get(members, "self"), "id", json_string("new"));
	ck_assert_str_eq(kept_at(2000), "a b");
	set_member("c", "alive", 0);
	ck_assert_str_eq(kept_at(3000), "");
}
END_TEST

START_TEST(a_new_process_keeps_the_same_instances_for_the_rest_of_the_time)
{
	crash("a");
	crash("b");
	set_member("a", "dead", 200000);
	set_member("b", "dead", 100000);
	set_member("c", "dead", 100000);
	set_key("web/c:80",
		"{\"address\": \"::1\", \"port\": 80, \"reason\": \"ill\"}");
	restart_process();
	ck_assert_str_eq(kept_at(1000), "b");
	ck_assert_str_eq(kept_at(1000 + KEEP_MS - 100000), "");
	set_member("a", "dead", KEEP_MS + 1);
	set_member("b", "dead", KEEP_MS);
	restart_process();
	ck_assert_str_eq(kept_at(1000), "");
}
END_TEST

START_TEST(a_member_has_not_returned_until_this_node_reaches_it)
{
	reach = "none";
	drop("web/a/80");
	drop("web/b/80");
	ck_assert_str_eq(kept_at(20000), "a b");
	ck_assert_uint_eq(isolation.due_ms, 21000);
	reach = "majority";
	ck_assert_str_eq(kept_at(21000), "a b");
	ck_assert_uint_eq(isolation.due_ms, 24000);
	ck_assert_str_eq(kept_at(24000), "");
}
END_TEST

START_TEST(entries_have_time_to_return_after_a_restart_of_the_daemon)
{
	drop("web/a/80");
	drop("web/b/80");
	isolation_note_restart(&isolation);
	ck_assert_str_eq(kept_at(1000), "a b");
	set_member("b", "suspect", 0);
	ck_assert_str_eq(kept_at(4000), "b");
}
END_TEST

START_TEST(a_removal_after_the_return_counts_at_once)
{
	crash("a");
	crash("b");
	ck_assert_str_eq(kept_at(1000), "a b");
	set_member("a", "alive", 0);
	add("web/a/80");
	ck_assert_str_eq(kept_at(2000), "");
	drop("web/a/80");
	ck_assert_str_eq(kept_at(2001), "");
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
	tcase_add_test(kept, the_last_instances_are_kept_for_a_limited_time);
	tcase_add_test(kept, a_reachable_instance_is_listed_alone);
	tcase_add_test(kept, a_late_update_keeps_the_entries_too);
	tcase_add_test(kept, an_earlier_death_is_not_undone);
	tcase_add_test(kept, a_majority_keeps_nothing_if_the_last_instance_fails);
	tcase_add_test(kept, a_node_that_has_left_is_not_kept);
	tcase_add_test(kept, a_disabled_deregistered_or_forgotten_instance_is_not_kept);
	tcase_add_test(kept, an_unknown_node_counts_as_dead_after_a_state_loss);
	tcase_add_test(
		kept, a_new_process_keeps_the_same_instances_for_the_rest_of_the_time);
	tcase_add_test(kept, a_member_has_not_returned_until_this_node_reaches_it);
	tcase_add_test(kept, entries_have_time_to_return_after_a_restart_of_the_daemon);
	tcase_add_test(kept, a_removal_after_the_return_counts_at_once);
	return run_suite(suite);
}
