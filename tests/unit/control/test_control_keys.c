/* SPDX-License-Identifier: MIT */
#include "control/api/keys.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "control_world.h"
#include "run.h"
#include "sample.h"

/* The host has two keys. Its disk takes a change when a test says so. */
static struct world world;
static enum key_change changed;
static char changed_text[64];
static enum err outcome = ERR_OK;
static uint64_t heard_name;

static size_t
host_list(void *context, struct key_view views[KEY_VIEW_COUNT_MAX])
{
	(void)context;
	views[0] = (struct key_view){
		.number = 2, .name = 0xbb, .kind = "shared", .is_best = true};
	views[1] = (struct key_view){.number = 1, .name = 0xaa, .kind = "shared"};
	return 2;
}

static uint64_t
host_heard_with(void *context, uint64_t start)
{
	(void)context;
	(void)start;
	return heard_name;
}

static enum err
host_change(void *context, enum key_change change, const char *text,
	uint64_t *ret_number, char reason[KEY_REASON_SIZE])
{
	(void)context;
	if (strcmp(text, "9") == 0) {
		snprintf(reason, KEY_REASON_SIZE, "there is no key 9");
		return ERR_NOT_FOUND;
	}
	changed = change;
	snprintf(changed_text, sizeof(changed_text), "%s", text);
	*ret_number = 7;
	return ERR_OK;
}

static enum err
host_outcome(void *context, uint64_t number, char reason[KEY_REASON_SIZE])
{
	(void)context;
	ck_assert_uint_eq(number, 7);
	snprintf(reason, KEY_REASON_SIZE, "the disk refuses");
	return outcome;
}

static void
set_up(void)
{
	world_init(&world);
	world.keys = (struct key_host){
		.list = host_list,
		.heard_with = host_heard_with,
		.change = host_change,
		.outcome = host_outcome,
	};
	world_start(&world);
}

static void
tear_down(void)
{
	world_close(&world);
}

START_TEST(keys_are_told_with_who_lacks_the_best)
{
	json_t *result;
	const json_t *best;

	sample_join(world.node, 2, world.now);
	heard_name = 0xaa;
	result = world_result(&world, "keys.list", "{}");
	best = json_array_get(json_object_get(result, "items"), 0);
	ck_assert_int_eq(number_at(best, "number"), 2);
	ck_assert_str_eq(text_at(best, "name"), "00000000000000bb");
	ck_assert(json_is_true(json_object_get(best, "best")));
	ck_assert_int_eq(number_at(best, "members"), 1);
	ck_assert_uint_eq(json_array_size(json_object_get(best, "lacking")), 1);
	ck_assert_int_eq(number_at(json_array_get(json_object_get(result, "items"), 1),
				 "members"),
		1);
	json_decref(result);
}
END_TEST

START_TEST(changes_reach_the_host)
{
	world_do(&world, "keys.rotate", "{}");
	ck_assert_int_eq(changed, KEY_CHANGE_ROTATE);
	world_do(&world, "keys.add", "{\"key\":\"3 SECRET\"}");
	ck_assert_int_eq(changed, KEY_CHANGE_ADD);
	ck_assert_str_eq(changed_text, "3 SECRET");
	world_do(&world, "keys.use", "{\"key\":\"3\"}");
	ck_assert_int_eq(changed, KEY_CHANGE_USE);
	world_do(&world, "keys.remove", "{\"key\":\"1\"}");
	ck_assert_int_eq(changed, KEY_CHANGE_REMOVE);
	ck_assert_int_eq(world_code(&world, "keys.remove", "{\"key\":\"9\"}"), 1);
}
END_TEST

START_TEST(a_change_is_answered_when_it_is_on_disk)
{
	json_t *answer;
	int client;

	outcome = ERR_BUSY;
	client = world_begin(
		&world, "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"keys.rotate\"}\n");
	ck_assert(!world_has_answer(&world, client));
	outcome = ERR_IO;
	control_wake(world.control);
	answer = world_hear(&world, client);
	check_error(answer, 7, "io");
	json_decref(answer);
	close(client);
}
END_TEST

START_TEST(a_reload_is_answered_with_what_changes)
{
	struct reload_change change = {
		.key = (char[]){"gossip.fanout"},
		.before = (char[]){"3"},
		.after = (char[]){"4"},
	};
	json_t *answer;
	const json_t *result;
	int client;

	world.reload.result = ERR_BUSY;
	client = world_begin(&world,
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"server.reload\"}\n");
	ck_assert(!world_has_answer(&world, client));
	world.reload = (struct reload_report){.changes = &change, .change_count = 1};
	control_wake(world.control);
	answer = world_hear(&world, client);
	result = json_object_get(answer, "result");
	ck_assert(json_is_true(json_object_get(result, "taken")));
	ck_assert_str_eq(
		text_at(json_array_get(json_object_get(result, "changes"), 0), "after"),
		"4");
	json_decref(answer);
	close(client);
}
END_TEST

START_TEST(nobody_reads_keys_on_the_read_only_socket)
{
	static const char *const methods[][2] = {
		{"cluster.invite", ""},
		{"cluster.accept", ",\"params\":{\"invitation\":\"x\"}"},
		{"keys.list", ""},
		{"keys.rotate", ""},
		{"keys.add", ",\"params\":{\"key\":\"1\"}"},
		{"keys.use", ",\"params\":{\"key\":\"1\"}"},
		{"keys.remove", ",\"params\":{\"key\":\"1\"}"},
	};

	for (size_t i = 0; i < countof(methods); i++) {
		char request[128];
		json_t *answers;

		snprintf(request, sizeof(request),
			"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"%s\"%s}\n",
			methods[i][0], methods[i][1]);
		answers = world_ask_at(&world, world.read_only_path, request);
		check_error(answer_at(answers, 0), 6, "read_only");
		json_decref(answers);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_keys");
	TCase *tcase = add_case(suite, "keys");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, keys_are_told_with_who_lacks_the_best);
	tcase_add_test(tcase, changes_reach_the_host);
	tcase_add_test(tcase, a_change_is_answered_when_it_is_on_disk);
	tcase_add_test(tcase, a_reload_is_answered_with_what_changes);
	tcase_add_test(tcase, nobody_reads_keys_on_the_read_only_socket);
	return run_suite(suite);
}
