/* SPDX-License-Identifier: MIT */
#include "control/rpc/compat.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "one_world.h"
#include "run.h"
#include "sample.h"

/* --- fields --- */

static void
check_self(const json_t *member)
{
	ck_assert_str_eq(text_at(member, "addr"), "127.0.0.1:7117");
	ck_assert_int_eq(number_at(member, "generation"), 0x1234);
	ck_assert_int_eq(number_at(member, "incarnation"), 0);
}

START_TEST(a_listed_member_has_the_old_fields)
{
	json_t *result = world_result(&world, "member.list", "{}");

	check_self(json_array_get(json_object_get(result, "items"), 0));
	json_decref(result);
}
END_TEST

START_TEST(a_watched_member_has_the_old_fields)
{
	int fd = world_begin(
		&world, "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"member.watch\"}\n");
	char *text = world_read_lines(&world, fd, 2);
	json_t *lines = parse_lines(text);

	check_self(json_object_get(
		json_object_get(answer_at(lines, 0), "params"), "member"));
	json_decref(lines);
	free(text);
	close(fd);
}
END_TEST

/* Announces n2 with this instance id, and returns its generation. */
static json_int_t
generation_after(uint64_t start, uint64_t at_ms)
{
	struct member_info info = sample_info(2);
	struct member_space space;
	struct record_view view;

	info.start = start;
	view = sample_member(stamp_at_ms(at_ms), 2, &info, &space);
	sample_tell_record(world.node, 3, &view, world.now);

	json_t *result = world_result(&world, "member.list", "{}");
	const json_t *member = json_array_get(json_object_get(result, "items"), 0);
	json_int_t generation = number_at(member, "generation");

	ck_assert_str_eq(text_at(member, "name"), "n2");
	json_decref(result);
	return generation;
}

START_TEST(the_generation_changes_only_at_a_restart)
{
	sample_join(world.node, 3, world.now);
	ck_assert_int_eq(generation_after(0xfedcba9876543210, 10), 0x76543210);
	ck_assert_int_eq(generation_after(0xfedcba9876543210, 20), 0x76543210);
	ck_assert_int_eq(generation_after(0x0123456789abcdef, 30), 0x89abcdef);
}
END_TEST

START_TEST(only_a_refused_address_has_an_error)
{
	json_t *result =
		world_result(&world, "member.join", "{\"addresses\":[\"a\",\"b c\"]}");
	const json_t *items = json_object_get(result, "items");

	ck_assert_ptr_null(json_object_get(json_array_get(items, 0), "error"));
	ck_assert_str_eq(text_at(json_array_get(items, 1), "error"), "invalid");
	json_decref(result);
}
END_TEST

static const struct {
	const char *method;
	const char *part; /* NULL for the result itself */
	const char *name;
	const char *json;
} fields[] = {
	{"cluster.status", NULL, "health", "0"},
	{"cluster.status", "node", "generation", "4660"},
	{"cluster.status", "node", "incarnation", "0"},
	{"cluster.status", "storage", "reason", "\"no room\""},
	{"cluster.status", "storage", "behind", "false"},
	{"cluster.status", "storage", "queue_bytes", "7"},
	{"cluster.status", "control", "connections_refused", "0"},
	{"cluster.status", "drops", "clock", "0"},
	{"cluster.status", "drops", "conflict", "0"},
	{"cluster.status", "drops", "quota", "0"},
	{"cluster.status", "limits", "clock_drift_ms", "5000"},
	{"cluster.status", "limits", "ephemeral_life_ms", "30000"},
	{"server.info", "limits", "clock_drift_ms", "5000"},
	{"server.info", "limits", "ephemeral_life_ms", "30000"},
};

static void
break_disk(void)
{
	world.disk.failing = true;
	world.disk.reason = "no room";
	world.disk.waiting = 7;
}

START_TEST(status_and_info_have_the_old_fields)
{
	break_disk();

	json_t *result = world_result(&world, fields[_i].method, "{}");
	const json_t *part = fields[_i].part != NULL
				     ? json_object_get(result, fields[_i].part)
				     : result;
	char *json =
		json_dumps(json_object_get(part, fields[_i].name), JSON_ENCODE_ANY);

	ck_assert_pstr_eq(json, fields[_i].json);
	free(json);
	json_decref(result);
}
END_TEST

START_TEST(a_healthy_disk_has_no_reason)
{
	json_t *status = world_result(&world, "cluster.status", "{}");
	const json_t *storage = json_object_get(status, "storage");

	ck_assert_int_eq(number_at(storage, "queue_bytes"), 0);
	ck_assert_ptr_null(json_object_get(storage, "reason"));
	json_decref(status);
}
END_TEST

/* --- metrics --- */

static bool
metrics_have(const char *wanted)
{
	json_t *result = world_result(&world, "server.metrics", "{}");
	bool is_found = strstr(text_at(result, "text"), wanted) != NULL;

	json_decref(result);
	return is_found;
}

#define METRIC(name, type, value)        \
	{"# HELP " name " Deprecated: ", \
		"# TYPE " name " " type "\n" name " " value "\n"}

static const char *const metrics[][2] = {
	METRIC("rumord_generation", "gauge", "4660"),
	METRIC("rumord_incarnation", "gauge", "0"),
	METRIC("rumord_stamps_ahead_seconds", "gauge", "0.000000"),
	METRIC("rumord_storage_behind", "gauge", "0"),
	METRIC("rumord_storage_queue_bytes", "gauge", "7"),
	METRIC("rumord_control_connections_refused_total", "counter", "0"),
	{"clock, quota and conflict are deprecated",
		"\nrumord_drops_total{reason=\"clock\"} 0\n"
		"rumord_drops_total{reason=\"quota\"} 0\n"
		"rumord_drops_total{reason=\"conflict\"} 0\n"},
};

START_TEST(old_metrics_are_marked_as_deprecated)
{
	break_disk();
	ck_assert_msg(metrics_have(metrics[_i][0]), "%s", metrics[_i][0]);
	ck_assert_msg(metrics_have(metrics[_i][1]), "%s", metrics[_i][1]);
}
END_TEST

START_TEST(timestamps_ahead_of_the_clock_are_measured)
{
	world.now.wall_ms -= 2500;
	ck_assert(metrics_have("\nrumord_stamps_ahead_seconds 2.500000\n"));
	world.now.wall_ms += 9000;
	ck_assert(metrics_have("\nrumord_stamps_ahead_seconds 0.000000\n"));
}
END_TEST

START_TEST(without_a_disk_there_are_no_storage_values)
{
	world.disk = (struct disk){.reason = ""};

	json_t *status = world_result(&world, "cluster.status", "{}");

	ck_assert_uint_eq(json_object_size(json_object_get(status, "storage")), 1);
	ck_assert(!metrics_have("rumord_storage_behind"));
	ck_assert(!metrics_have("rumord_storage_queue_bytes"));
	json_decref(status);
}
END_TEST

#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))

int
main(void)
{
	Suite *suite = suite_create("control_compat");
	TCase *tcase = add_case(suite, "fields and metrics");

	tcase_add_checked_fixture(tcase, world_set_up, world_tear_down);
	tcase_add_test(tcase, a_listed_member_has_the_old_fields);
	tcase_add_test(tcase, a_watched_member_has_the_old_fields);
	tcase_add_test(tcase, the_generation_changes_only_at_a_restart);
	tcase_add_test(tcase, only_a_refused_address_has_an_error);
	tcase_add_loop_test(
		tcase, status_and_info_have_the_old_fields, 0, COUNT(fields));
	tcase_add_test(tcase, a_healthy_disk_has_no_reason);
	tcase_add_loop_test(
		tcase, old_metrics_are_marked_as_deprecated, 0, COUNT(metrics));
	tcase_add_test(tcase, timestamps_ahead_of_the_clock_are_measured);
	tcase_add_test(tcase, without_a_disk_there_are_no_storage_values);
	return run_suite(suite);
}
