/* SPDX-License-Identifier: MIT */
#include "web/release_table.h"

#include <stdbool.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <check.h>
#include <jansson.h>

#include "base/mem.h"
#include "run.h"

#define ID "0123456789ab"
#define INSTANCE "0123456789abcdef"
#define HASH INSTANCE INSTANCE INSTANCE INSTANCE

#define CONTROL_KEY "release/app/control"
#define BUNDLE_KEY "release/app/" HASH
#define PUSHER_KEY "release/app/pusher/" ID
#define REPORT_KEY "@web1/release/app/" ID
#define PRESENCE_KEY "following/app/web1/" ID

/* With single quotes for double ones; see put(). */
#define CONTROL(fields) "{'format':1,'name':'app','serial':7,'previous':[]," fields "}"
#define STABLE CONTROL("'stable':'" HASH "','candidate':null,'admitted':[]")
#define ROLLOUT(fields) \
	CONTROL("'stable':null,'candidate':'" HASH "','admitted':[]" fields)
#define BUNDLE(rest) "{'format':1,'name':'app'," rest
#define REPORT(fields) "{'instance':'" INSTANCE "','hash':'" HASH "'," fields "}"

static struct release_table table;
static json_t *items;

static void
set_up(void)
{
	release_table_init(&table);
	items = NULL;
}

static void
tear_down(void)
{
	release_table_fini(&table);
	json_decref(items);
}

/* Does nothing if `value` is NULL. */
static void
put(const char *key, const char *value)
{
	char *text;

	if (value == NULL)
		return;
	text = mem_copy_string(value);
	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	ck_assert(release_table_add(&table, key));
	release_table_set(&table, key, text);
	free(text);
}

/* Returns NULL if there is none. */
static const json_t *
first_release(void)
{
	json_decref(items);
	items = release_table_summary(&table);
	return json_array_get(items, 0);
}

static const json_t *
follower_at(size_t index)
{
	return json_array_get(json_object_get(first_release(), "followers"), index);
}

static const char *
text_of(const json_t *object, const char *field)
{
	return json_string_value(json_object_get(object, field));
}

static const char *const other_keys[] = {
	"release/app/withdrawn/" HASH,
	"release/app/control" HASH,
	"release/<b>/" HASH,
	"following/app/pusher/x",
	"release/app/control/x",
	"release//control",
	"release/.app/control",
	"release/<b>/control",
	"release/a" HASH "/control",
	"release/app",
	"following/app/web1/",
	"following/app//" ID,
	"following/app/" HASH HASH HASH HASH "/" ID,
	PRESENCE_KEY "0",
	"@web1/role",
	"@web1/release/app/ABCDEF012345",
	"@",
};

START_TEST(other_keys_are_ignored)
{
	ck_assert(!release_table_add(&table, other_keys[_i]));
	release_table_set(&table, other_keys[_i], INSTANCE);
	ck_assert_ptr_null(first_release());
	ck_assert(!table.is_truncated);
}
END_TEST

static const struct {
	const char *value;
	const char *state;
} controls[] = {
	{STABLE, "stable"},
	{CONTROL("'stable':null,'candidate':'" HASH "','admitted':['web1']"),
		"rollout"},
	{CONTROL("'stable':null,'candidate':'" HASH "','admitted':[1,[]]"), "invalid"},
	{"{'format':1,'name':'app','serial':7,'stable':null,'candidate':null,"
	 "'admitted':[]}",
		"invalid"},
	{CONTROL("'stable':null,'candidate':null,'admitted':[],'new':1"), "none"},
	{CONTROL("'stable':'<b>','candidate':null,'admitted':[]"), "invalid"},
	{CONTROL("'stable':null,'candidate':7,'admitted':[]"), "invalid"},
	{CONTROL("'stable':null,'candidate':null,'admitted':'web1'"), "invalid"},
	{"{'format':1,'name':'db','serial':7,'stable':null,'candidate':null,"
	 "'admitted':[]}",
		"invalid"},
	{"[]", "invalid"},
	{"", "invalid"},
	{NULL, "missing"},
};

START_TEST(the_control_value_decides_the_state_of_a_release)
{
	put(PRESENCE_KEY, INSTANCE);
	put(CONTROL_KEY, controls[_i].value);
	ck_assert_pstr_eq(text_of(first_release(), "state"), controls[_i].state);
}
END_TEST

static const struct {
	const char *presence;
	const char *report;
	const char *state;
	const char *output;
} followers[] = {
	{INSTANCE, REPORT("'serial':7,'outcome':'ok','output':'x'"), "ok", NULL},
	{INSTANCE, REPORT("'serial':7,'outcome':'failed','output':'x'"), "failed", "x"},
	{INSTANCE, REPORT("'serial':7,'outcome':'waiting','output':1"), "waiting",
		NULL},
	{INSTANCE, REPORT("'serial':6,'outcome':'failed','output':'x'"), "pending",
		NULL},
	{INSTANCE, REPORT("'serial':6,'outcome':'rejected','output':'x'"), "rejected",
		"x"},
	{INSTANCE, REPORT("'serial':6,'outcome':'ok'"), "ok", NULL},
	{"fedcba9876543210", REPORT("'serial':7,'outcome':'ok'"), "pending", NULL},
	{INSTANCE, REPORT("'serial':7,'outcome':'<b>'"), "pending", NULL},
	{INSTANCE, REPORT("'serial':'7','outcome':'ok'"), "pending", NULL},
	{INSTANCE, NULL, "pending", NULL},
	{"<b>", "<b>", "pending", NULL},
	{NULL, REPORT("'serial':7,'outcome':'ok'"), "stopped", NULL},
	{NULL, "{}", NULL, NULL},
};

START_TEST(a_report_counts_only_for_its_instance_and_serial)
{
	put(CONTROL_KEY, STABLE);
	put(PRESENCE_KEY, followers[_i].presence);
	put(REPORT_KEY, followers[_i].report);
	ck_assert_pstr_eq(text_of(follower_at(0), "state"), followers[_i].state);
	ck_assert_pstr_eq(text_of(follower_at(0), "output"), followers[_i].output);
}
END_TEST

START_TEST(a_release_goes_with_its_control_key_and_last_follower)
{
	put(CONTROL_KEY, STABLE);
	put(PRESENCE_KEY, INSTANCE);
	put(REPORT_KEY, REPORT("'serial':7,'outcome':'ok'"));
	ck_assert(release_table_remove(&table, CONTROL_KEY));
	ck_assert_pstr_eq(text_of(follower_at(0), "hash"), HASH);
	ck_assert(release_table_remove(&table, PRESENCE_KEY));
	ck_assert_ptr_null(first_release());
}
END_TEST

START_TEST(outputs_are_limited_in_size_and_count)
{
	char output[2 * RELEASE_OUTPUT_SIZE_MAX] = "x";
	char key[64];
	char *report;

	for (size_t len = 1; len + 2 < sizeof(output); len += 2)
		memcpy(output + len, "\u00e9", sizeof("\u00e9"));
	report = mem_format(
		REPORT("'serial':7,'outcome':'failed','output':'%s'"), output);
	for (int i = 0; i <= RELEASE_OUTPUT_COUNT_MAX; i++) {
		snprintf(key, sizeof(key), "following/app/web%d/" ID, i);
		put(key, INSTANCE);
		snprintf(key, sizeof(key), "@web%d/release/app/" ID, i);
		put(key, report);
	}
	free(report);
	memcpy(output + RELEASE_OUTPUT_SIZE_MAX - 1, "\u2026", sizeof("\u2026"));
	ck_assert_pstr_eq(
		text_of(follower_at(RELEASE_OUTPUT_COUNT_MAX - 1), "output"), output);
	ck_assert_pstr_eq(
		text_of(follower_at(RELEASE_OUTPUT_COUNT_MAX), "state"), "failed");
	ck_assert_ptr_null(text_of(follower_at(RELEASE_OUTPUT_COUNT_MAX), "output"));
}
END_TEST

static const struct {
	const char *start;
	const char *author;
	const char *message;
} bundles[] = {
	{BUNDLE("'author':'ann','message':'new','files':[]}"), "ann", "new"},
	{BUNDLE("'author':'ann','message':'new','files':[{'path':'a"), "ann", "new"},
	{BUNDLE("'author':'ann','message':'ne"), "ann", NULL},
	{BUNDLE("'author':7,'message':'\\',\\'files\\':','fi"), NULL, "\",\"files\":"},
	{BUNDLE("'message':'a\\u0000b'}"), NULL, NULL},
	{BUNDLE("7:'x','files':[{'message':'inner'}]}"), NULL, NULL},
	{" {\n 'name' : 'app', 'format' : 2 ,\n 'message' : 'new'", NULL, "new"},
	{"{'format':3,'name':'app','message':'new'}", NULL, NULL},
	{"{'format':1,'name':'db','message':'new'}", NULL, NULL},
	{"", NULL, NULL},
	{NULL, NULL, NULL},
};

START_TEST(the_start_of_a_bundle_yields_its_complete_fields)
{
	put(CONTROL_KEY, STABLE);
	put(BUNDLE_KEY, bundles[_i].start);

	const json_t *bundle = json_object_get(first_release(), "stable_bundle");

	ck_assert_pstr_eq(text_of(bundle, "author"), bundles[_i].author);
	ck_assert_pstr_eq(text_of(bundle, "message"), bundles[_i].message);
}
END_TEST

START_TEST(a_message_is_limited_in_size)
{
	char *text =
		mem_format(BUNDLE("'message':'%0*d'"), 2 * RELEASE_MESSAGE_SIZE_MAX, 0);

	put(BUNDLE_KEY, text);
	free(text);
	ck_assert_ptr_null(first_release());
	put(CONTROL_KEY, ROLLOUT(""));
	ck_assert_uint_eq(
		strlen(text_of(json_object_get(first_release(), "candidate_bundle"),
			"message")),
		RELEASE_MESSAGE_SIZE_MAX + strlen("\u2026"));
}
END_TEST

/* Returns how many keys were accepted before the first that was not. */
static int
fill(const char *prefix, const char *suffix)
{
	char key[128];
	int count = -1;

	do
		snprintf(key, sizeof(key), "%s%d%s", prefix, ++count, suffix);
	while (release_table_add(&table, key));
	return count;
}

START_TEST(followers_and_releases_have_separate_limits)
{
	ck_assert_int_eq(
		fill("following/app/web", "/" ID), RELEASE_FOLLOWER_KEY_COUNT_MAX);
	ck_assert(table.is_truncated);
	ck_assert_int_eq(fill("release/app", "/control"), RELEASE_COUNT_MAX);
	ck_assert(release_table_remove(&table, "release/app0/control"));
	ck_assert(release_table_add(&table, CONTROL_KEY));
}
END_TEST

START_TEST(too_many_bundles_do_not_truncate_the_table)
{
	ck_assert_int_eq(fill("release/app", "/" HASH), RELEASE_BUNDLE_COUNT_MAX);
	ck_assert(!table.is_truncated);
	put(PRESENCE_KEY, INSTANCE);
}
END_TEST

START_TEST(a_rollout_is_abandoned_only_if_its_pusher_is_known_to_be_gone)
{
	put(CONTROL_KEY, ROLLOUT(""));
	ck_assert_ptr_null(json_object_get(first_release(), "abandoned"));
	put(CONTROL_KEY, ROLLOUT(",'pusher_key':true"));
	put(PUSHER_KEY, "");
	ck_assert(json_is_false(json_object_get(first_release(), "abandoned")));
	ck_assert(release_table_remove(&table, PUSHER_KEY));
	ck_assert(json_is_true(json_object_get(first_release(), "abandoned")));
	ck_assert_int_eq(fill("release/db/pusher/", ""), RELEASE_PUSHER_COUNT_MAX);
	ck_assert_ptr_null(json_object_get(first_release(), "abandoned"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("web_releases");
	TCase *tcase = add_case(suite, "releases");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, other_keys_are_ignored, 0, countof(other_keys));
	tcase_add_loop_test(tcase, the_control_value_decides_the_state_of_a_release, 0,
		countof(controls));
	tcase_add_loop_test(tcase, a_report_counts_only_for_its_instance_and_serial, 0,
		countof(followers));
	tcase_add_test(tcase, a_release_goes_with_its_control_key_and_last_follower);
	tcase_add_test(tcase, outputs_are_limited_in_size_and_count);
	tcase_add_test(tcase, followers_and_releases_have_separate_limits);
	tcase_add_loop_test(tcase, the_start_of_a_bundle_yields_its_complete_fields, 0,
		countof(bundles));
	tcase_add_test(tcase, a_message_is_limited_in_size);
	tcase_add_test(tcase, too_many_bundles_do_not_truncate_the_table);
	tcase_add_test(
		tcase, a_rollout_is_abandoned_only_if_its_pusher_is_known_to_be_gone);
	return run_suite(suite);
}
