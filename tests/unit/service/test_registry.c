/* SPDX-License-Identifier: MIT */
#include "service/format/registry.h"

#include <stdcountof.h>
#include <stdlib.h>

#include <check.h>
#include <jansson.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "format/field.h"
#include "service/format/service_metrics.h"
#include "run.h"

#define VALUE(more) "{\"address\":\"192.0.2.1\",\"port\":80" more "}"
#define ENTRY "service/web/a/80", VALUE("")
#define STATUS "service/web/a:80", VALUE(",\"reason\":\"check\"")
#define DISABLED "service/web/a+disabled", "disk"
#define NODE_DISABLED "service/web/a+node-disabled", "kernel"

/* `keys` has keys and values in turn, and ends with NULL. */
static json_t *
derive(const char *const *keys, const char *node_state)
{
	json_t *members = json_pack("{ss*}", "a", node_state);
	json_t *items = json_object();

	for (; *keys != NULL; keys += 2) {
		const char *problem;
		json_t *item =
			registry_decode(keys[0], bytes_of_string(keys[1]), &problem);

		ck_assert_ptr_null(problem);
		if (item != NULL)
			json_object_set_new(items, keys[0], item);
	}

	json_t *instances = registry_instances(items, members);

	json_decref(items);
	json_decref(members);
	return instances;
}

static const struct {
	const char *keys[7];
	const char *node_state;
	const char *wanted; /* the state and reason; ": " if there is no instance */
} cases[] = {
	{{ENTRY}, NULL, "passing: "},
	{{STATUS, ENTRY}, "alive", "passing: "},
	{{ENTRY, STATUS, DISABLED}, "alive",
		"passing: disabled, but its entry remains"},
	{{STATUS}, "alive", "failing: check"},
	{{STATUS}, "suspect", "failing: check"},
	{{STATUS}, "dead", "unreachable: its node is dead"},
	{{STATUS}, "left", "unreachable: its node has left"},
	{{STATUS}, NULL, "unreachable: its node is not a member"},
	{{STATUS, NODE_DISABLED}, "dead", "disabled: kernel"},
	// NOLINTNEXTLINE(bugprone-suspicious-missing-comma): VALUE() joins strings
	{{STATUS, NODE_DISABLED, DISABLED}, "alive", "disabled: disk"},
	{{STATUS, "service/web/ab+disabled", ""}, "alive", "failing: check"},
	{{STATUS, "service/+disabled/a", "all"}, "dead", "disabled: all"},
	{{STATUS, "service/+disabled/ab", "all"}, "alive", "failing: check"},
	{{DISABLED}, "alive", ": "},
	{{"service/web/a:80", "up"}, "alive", ": "},
	{{"service/web/a:", VALUE("")}, "alive", ": "},
	{{"service/web/a/80/x", VALUE("")}, "alive", ": "},
	{{"service/web/a/x:1+disabled", VALUE("")}, "alive", "passing: "},
	{{STATUS, "service/web/a+disabled", "a\tb\n\xff"}, "alive",
		"disabled: a b\\n\\xff"},
};

START_TEST(keys_and_the_node_decide_the_state)
{
	json_t *instances = derive(cases[_i].keys, cases[_i].node_state);
	const json_t *first = json_array_get(instances, 0);
	char *got = mem_format(
		"%s: %s", field_text(first, "state"), field_text(first, "reason"));

	ck_assert_uint_le(json_array_size(instances), 1);
	ck_assert_str_eq(got, cases[_i].wanted);
	free(got);
	json_decref(instances);
}
END_TEST

START_TEST(only_entries_add_tags_and_labels_to_a_passing_instance)
{
	static const char *const keys[] = {"service/web/a:80",
		VALUE(",\"tags\":[\"old\"],\"labels\":[\"old\"]"), "service/web/a/1",
		VALUE(",\"tags\":[\"a\"],\"labels\":[\"x, y\",1]"), "service/web/a/2",
		VALUE(",\"labels\":[\"z\",\"x, y\"]"), "service/web/a/3",
		VALUE(",\"labels\":{\"of\":\"another program\"}"), NULL};
	json_t *instances = derive(keys, "alive");
	const json_t *first = json_array_get(instances, 0);
	char *tags = field_join(json_object_get(first, "tags"), ";");
	char *labels = field_join(json_object_get(first, "labels"), ";");

	ck_assert_uint_eq(json_array_size(instances), 1);
	ck_assert_str_eq(tags, "a");
	ck_assert_str_eq(labels, "x, y;z");
	free(labels);
	free(tags);
	json_decref(instances);
}
END_TEST

START_TEST(metrics_count_each_registered_service)
{
	static const char *const keys[] = {"service/+disabled/c", "",
		"service/db/a+disabled", "", ENTRY, STATUS, "service/web/b:80",
		VALUE(""), "service/web2/a:80", VALUE(""), "service/web2/c:80",
		VALUE(""), NULL};
	struct service_metrics metrics;

	service_metrics_init(&metrics);
	json_object_set_new(metrics.member_states, "a", json_string("alive"));
	json_object_set_new(metrics.member_states, "b", json_string("dead"));
	for (const char *const *at = keys; *at != NULL; at += 2) {
		json_t *listed = json_pack("{ss ss}", "key", at[0], "value", at[1]);

		service_metrics_add(&metrics, listed);
		json_decref(listed);
	}

	char *text = service_metrics_finish(&metrics);

	ck_assert_str_eq(text,
		"# HELP rumord_service_instances Registered instances of a service, by "
		"state.\n"
		"# TYPE rumord_service_instances gauge\n"
		"rumord_service_instances{service=\"web\",state=\"passing\"} 1\n"
		"rumord_service_instances{service=\"web\",state=\"unreachable\"} 1\n"
		"rumord_service_instances{service=\"web2\",state=\"passing\"} 0\n"
		"rumord_service_instances{service=\"web2\",state=\"failing\"} 1\n"
		"rumord_service_instances{service=\"web2\",state=\"disabled\"} 1\n");
	free(text);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("registry");
	TCase *tcase = add_case(suite, "states");

	tcase_add_loop_test(
		tcase, keys_and_the_node_decide_the_state, 0, countof(cases));
	tcase_add_test(tcase, only_entries_add_tags_and_labels_to_a_passing_instance);
	tcase_add_test(tcase, metrics_count_each_registered_service);
	return run_suite(suite);
}
