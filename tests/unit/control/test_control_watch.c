/* SPDX-License-Identifier: MIT */
#include "control/methods/watch.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "control_world.h"
#include "run.h"

static struct world world;
static int client;      /* a connection that stays open */
static char told[4096]; /* what it was told last, see tell() */

static void
set_up(void)
{
	world_open(&world);
	client = world_connect(&world);
}

static void
tear_down(void)
{
	close(client);
	world_close(&world);
}

/* --- writing and reading --- */

static void
delete(const char *key)
{
	ck_assert_int_eq(node_delete(world.node, bytes_of_string(key),
				 (struct version){0}, world.now, NULL),
		ERR_OK);
}

static void
ask(const char *id, const char *method, const char *params)
{
	char request[512];
	int len = snprintf(request, sizeof(request),
		"{\"jsonrpc\":\"2.0\",\"id\":%s,\"method\":\"%s\",\"params\":%s}\n", id,
		method, params);

	world_send(&world, client, request, (size_t)len);
}

/* Adds one line in short: "1:k=v" for a key, "1:k" without a value, "1:-k" when it is
 * gone, "1!" for a result and "1?" for an error. */
static void
add(const json_t *line)
{
	const json_t *params = json_object_get(line, "params");
	const json_t *member = json_object_get(params, "member");
	const json_t *item = member != NULL ? member : params;
	const char *value = text_at(item, member != NULL ? "state" : "value");
	const char *name = text_at(item, member != NULL ? "name" : "key");
	size_t len = strlen(told);
	char *end = told + len;
	size_t size = sizeof(told) - len;

	if (params == NULL)
		snprintf(end, size, " %lld%s", number_at(line, "id"),
			json_object_get(line, "result") != NULL ? "!" : "?");
	else
		snprintf(end, size, " %lld:%s%s%s%s", number_at(params, "id"),
			json_object_get(params, "gone") != NULL ? "-" : "", name,
			value != NULL ? "=" : "", value != NULL ? value : "");
}

/* Takes what the node has changed, and reads so many lines. */
static void
read_lines(size_t count)
{
	char *text;
	json_t *lines;

	world_settle(&world);
	text = world_read_lines(&world, client, count);
	lines = parse_lines(text);
	told[0] = '\0';
	for (size_t i = 0; i < json_array_size(lines); i++)
		add(json_array_get(lines, i));
	json_decref(lines);
	free(text);
}

#define expect(count, text)                   \
	do {                                  \
		read_lines(count);            \
		ck_assert_str_eq(told, text); \
	} while (false)

/* Nothing else was told: the next line is an answer. */
static void
expect_nothing(void)
{
	ask("99", "kv.get", "{\"key\":\"none\"}");
	expect(1, " 99?");
}

/* --- keys --- */

START_TEST(first_comes_what_is_there_and_then_each_change)
{
	world_put(&world, "a", "1");
	world_put(&world, "b", "2");
	ask("1", "kv.watch", "{}");
	expect(3, " 1:a=1 1:b=2 1!");
	world_put(&world, "b", "3");
	world_put(&world, "c", "4");
	expect(2, " 1:b=3 1:c=4");
	delete("a");
	expect(1, " 1:-a");
	expect_nothing();
}
END_TEST

START_TEST(nothing_is_told_twice_between_a_write_and_the_answer)
{
	const char *requests = SET("1", "a",
		"1") "\n"
		     "{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"kv.watch\"}\n" SET(
			     "3", "a", "2") "\n" SET("4", "a", "3") "\n";

	world_send(&world, client, requests, strlen(requests));
	expect(6, " 1! 2:a=1 2! 3! 4! 2:a=3");
	expect_nothing();
}
END_TEST

START_TEST(prefixes_choose_keys_and_each_comes_once)
{
	world_put(&world, "a/1", "1");
	world_put(&world, "a/2/x", "2");
	world_put(&world, "b", "3");
	world_put(&world, "c", "4");
	ask("1", "kv.watch", "{\"prefix\":[\"c\",\"a/\",\"a/2\"]}");
	expect(4, " 1:a/1=1 1:a/2/x=2 1:c=4 1!");
	world_put(&world, "b", "5");
	world_put(&world, "a/2/x", "6");
	expect(1, " 1:a/2/x=6");
	expect_nothing();
}
END_TEST

START_TEST(a_fact_of_all_nodes_is_watched_by_its_name)
{
	world_put(&world, "@self/role", "db");
	world_put(&world, "@self/role/x", "no");
	world_put(&world, "@self/a", "no");
	ask("1", "kv.watch", "{\"fact\":\"role\"}");
	expect(2, " 1:@web1/role=db 1!");
	world_put(&world, "@self/a", "no");
	world_put(&world, "@self/role", "web");
	expect(1, " 1:@web1/role=web");
	ask("2", "kv.watch", "{\"prefix\":\"@self\"}");
	expect(4, " 2:@web1/a=no 2:@web1/role=web 2:@web1/role/x=no 2!");
	expect_nothing();
}
END_TEST

START_TEST(a_watch_may_begin_with_the_next_change)
{
	world_put(&world, "a", "1");
	ask("1", "kv.watch", "{\"prefix\":\"a\"}");
	expect(2, " 1:a=1 1!");
	world_put(&world, "a", "2");
	ask("2", "kv.watch", "{\"changes_only\":true}");
	expect(2, " 1:a=2 2!");
	world_put(&world, "b", "3");
	delete("a");
	expect(3, " 2:b=3 2:-a 1:-a");
	expect_nothing();
}
END_TEST

START_TEST(keys_alone_come_with_their_version)
{
	json_t *lines;
	char *text;

	world_put(&world, "a", "1");
	ask("1", "kv.watch", "{\"keys_only\":true}");
	text = world_read_lines(&world, client, 2);
	lines = parse_lines(text);
	const json_t *params = json_object_get(json_array_get(lines, 0), "params");

	ck_assert_uint_eq(json_object_size(params), 3);
	ck_assert_ptr_nonnull(text_at(params, "version"));
	json_decref(lines);
	free(text);
}
END_TEST

START_TEST(an_expired_key_is_gone)
{
	struct write write = {.key = bytes_of_string("a"), .ttl_ms = 5000};

	ck_assert_int_eq(node_set(world.node, &write, world.now, NULL), ERR_OK);
	ask("1", "kv.watch", "{}");
	expect(2, " 1:a= 1!");
	world.now.mono_us += 5000 * MS_US;
	node_tick(world.node, world.now);
	expect(1, " 1:-a");
}
END_TEST

START_TEST(a_watch_ends_when_it_is_told_to)
{
	ask("1", "kv.watch", "{}");
	ask("2", "kv.watch", "{\"prefix\":\"a\"}");
	expect(2, " 1! 2!");
	ask("3", "kv.unwatch", "{\"id\":1}");
	ask("4", "kv.unwatch", "{\"id\":1}");
	expect(2, " 3! 4?");
	world_put(&world, "a", "1");
	expect(1, " 2:a=1");
	ask("5", "kv.unwatch", "{\"id\":2}");
	expect(1, " 5!");
	world_put(&world, "a", "2");
	world_settle(&world);
	expect_nothing();
	ck_assert_uint_eq(table_count(&world.control->topics.by_hash), 0);
}
END_TEST

START_TEST(a_daemon_that_ends_tells_nothing_more)
{
	ask("1", "kv.watch", "{}");
	expect(1, " 1!");
	ask("2", "kv.set", "{\"key\":\"own\",\"value\":\"1\",\"ephemeral\":true}");
	expect(2, " 2! 1:own=1");
	world_put(&world, "a", "1");
	control_stop_telling(world.control);
	world_put(&world, "b", "2");
	delete("own");
	world_settle(&world);
	world_turn(&world);
	expect_nothing();
}
END_TEST

START_TEST(a_watch_needs_an_id_of_its_own_and_one_choice_of_keys)
{
	ask("1", "kv.watch", "{}");
	ask("1", "member.watch", "{}");
	ask("2", "kv.watch", "{\"prefix\":\"a\",\"fact\":\"b\"}");
	ask("3", "kv.watch", "{\"prefix\":[]}");
	expect(4, " 1! 1? 2? 3?");
}
END_TEST

START_TEST(a_read_only_client_may_watch)
{
	close(client);
	client = world_connect_to(&world, world.read_only_path);
	world_put(&world, "a", "1");
	ask("1", "kv.watch", "{}");
	expect(2, " 1:a=1 1!");
}
END_TEST

/* --- slow clients --- */

#define LONG_COUNT 40
#define LONG_SIZE 60000

static void
set_long(size_t i, char letter)
{
	char *value = mem_new(LONG_SIZE + 1);
	char key[16];

	memset(value, letter, LONG_SIZE);
	snprintf(key, sizeof(key), "%02zu", i);
	world_put(&world, key, value);
	free(value);
}

static void
set_all_long(char letter)
{
	for (size_t i = 0; i < LONG_COUNT; i++)
		set_long(i, letter);
	world_settle(&world);
	world_turn(&world);
}

/* Whether the last of these lines about each key tells a value of that letter. */
static bool
are_all(const char *text, char letter, size_t *ret_line_count)
{
	json_t *lines = parse_lines(text);
	char last[LONG_COUNT] = {0};
	bool are = true;

	for (size_t i = 0; i < json_array_size(lines); i++) {
		const json_t *item =
			json_object_get(json_array_get(lines, i), "params");

		last[strtoul(text_at(item, "key"), NULL, 10)] =
			text_at(item, "value")[0];
	}
	for (size_t i = 0; i < LONG_COUNT; i++)
		are = are && last[i] == letter;
	*ret_line_count = json_array_size(lines);
	json_decref(lines);
	return are;
}

/* Reads until the latest value of each key was told. Returns how many lines that took.
 */
static size_t
read_until_all_are(char letter)
{
	size_t line_count = 0;
	size_t len = 0;
	char *all = NULL;

	do {
		char *text = world_read_lines(&world, client, 1);
		size_t text_len = strlen(text);

		all = mem_resize(all, len + text_len + 1, 1);
		memcpy(all + len, text, text_len + 1);
		len += text_len;
		free(text);
	} while (all[len - 1] != '\n' || !are_all(all, letter, &line_count));
	free(all);
	return line_count;
}

START_TEST(a_slow_client_is_told_the_latest_of_each_key)
{
	ask("1", "kv.watch", "{}");
	expect(1, " 1!");
	for (char letter = 'a'; letter <= 'z'; letter++)
		set_all_long(letter);
	/* The system and the output take some lines of the first rounds. */
	ck_assert_uint_le(read_until_all_are('z'), 2 * LONG_COUNT);
	ck_assert_uint_le(world.control->feed.by_name.count, LONG_COUNT);
	expect_nothing();
	world_put(&world, "a", "1");
	expect(1, " 1:a=1");
	ck_assert_uint_le(world.control->feed.by_name.count, 1);
}
END_TEST

START_TEST(what_changes_while_all_is_told_comes_once)
{
	set_all_long('a');
	ask("1", "kv.watch", "{}");
	world_turn(&world);
	/* Some keys were told by now, others not yet. */
	set_long(0, 'b');
	set_long(LONG_COUNT - 1, 'b');
	world_settle(&world);

	size_t count[LONG_COUNT] = {0};
	bool is_answered = false;
	char *text = world_read_lines(&world, client, LONG_COUNT + 2);
	json_t *lines = parse_lines(text);

	for (size_t i = 0; i < json_array_size(lines); i++) {
		const json_t *line = json_array_get(lines, i);
		const char *key = text_at(json_object_get(line, "params"), "key");

		if (key != NULL)
			count[strtoul(key, NULL, 10)]++;
		else
			is_answered = json_object_get(line, "result") != NULL;
	}
	ck_assert(is_answered);
	ck_assert_uint_eq(count[0], 2);
	for (size_t i = 1; i < LONG_COUNT; i++)
		ck_assert_uint_eq(count[i], 1);
	json_decref(lines);
	free(text);
	expect_nothing();
}
END_TEST

/* --- members --- */

START_TEST(members_are_told_with_their_state)
{
	ask("1", "member.watch", "{}");
	expect(2, " 1:web1=alive 1!");
	node_leave(world.node, world.now);
	expect(1, " 1:web1=left");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_watch");
	TCase *tcase = add_case(suite, "keys");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, first_comes_what_is_there_and_then_each_change);
	tcase_add_test(tcase, nothing_is_told_twice_between_a_write_and_the_answer);
	tcase_add_test(tcase, prefixes_choose_keys_and_each_comes_once);
	tcase_add_test(tcase, a_fact_of_all_nodes_is_watched_by_its_name);
	tcase_add_test(tcase, a_watch_may_begin_with_the_next_change);
	tcase_add_test(tcase, keys_alone_come_with_their_version);
	tcase_add_test(tcase, an_expired_key_is_gone);
	tcase_add_test(tcase, a_watch_ends_when_it_is_told_to);
	tcase_add_test(tcase, a_daemon_that_ends_tells_nothing_more);
	tcase_add_test(tcase, a_watch_needs_an_id_of_its_own_and_one_choice_of_keys);
	tcase_add_test(tcase, a_read_only_client_may_watch);
	tcase = add_case(suite, "slow clients");
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_slow_client_is_told_the_latest_of_each_key);
	tcase_add_test(tcase, what_changes_while_all_is_told_comes_once);
	tcase = add_case(suite, "members");
	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, members_are_told_with_their_state);
	return run_suite(suite);
}
