/* SPDX-License-Identifier: MIT */
#include "control/rpc/line.h"

#include <pthread.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "control/clients/server.h"
#include "control/methods/methods.h"
#include "control/rpc/arena.h"
#include "control/rpc/plain_json.h"
#include "one_world.h"
#include "run.h"

/* --- numbers --- */

static json_t *
parse(const char *text)
{
	struct failure failure = {0};
	json_t *json = NULL;

	ck_assert_int_eq(line_parse(bytes_of_string(text), &json, &failure), ERR_OK);
	return json;
}

static const struct {
	const char *text;
	json_int_t value;
} integers[] = {
	{"1500.0", 1500},
	{"1.5e3", 1500},
	{"1.5E+3", 1500},
	{"15e2", 1500},
	{"150000e-2", 1500},
	{"0.00150e6", 1500},
	{"1500.000000000000000000000", 1500},
	{"-7.0", -7},
	{"-0.0", 0},
	{"0e-99999999999999999999", 0},
	{"9007199254740991.0", 9007199254740991},
};

START_TEST(a_whole_real_is_an_integer)
{
	json_t *json = parse(integers[_i].text);

	ck_assert(json_is_integer(json));
	ck_assert_int_eq(json_integer_value(json), integers[_i].value);
	json_decref(json);
}
END_TEST

static const char *const reals[] = {"1500.5", "1.5005e3", "15e-1",
	"1500.00000000000001", "0.99999999999999999999", "1e-400",
	"1e-99999999999999999999", "4503599627370496.5", "9007199254740992.0",
	"9007199254740993.0", "-9007199254740993.0", "1e19", "1e308"};

START_TEST(nothing_is_rounded)
{
	json_t *json = parse(reals[_i]);

	ck_assert(json_is_real(json));
	json_decref(json);
}
END_TEST

START_TEST(each_real_is_judged_by_its_own_digits)
{
	json_t *json = parse("{\"z 0.5\":\"\\\"1.5\",\"y\":[true,-12,1e-400,2.0,[3e0]],"
			     "\"a\":1.00000000000000001,\"b\":false,\"c\":4.0}");
	json_t *expected =
		json_loads("{\"z 0.5\":\"\\\"1.5\",\"y\":[true,-12,0.0,2,[3]],"
			   "\"a\":1.0,\"b\":false,\"c\":4}",
			0, NULL);

	ck_assert(json_equal(json, expected));
	json_decref(json);
	json_decref(expected);
}
END_TEST

static bool
accepts(const struct param *param, const char *fraction)
{
	struct param alone[] = {*param, {0}};
	struct failure failure = {0};
	struct args args;
	char *text = mem_format("{\"params\":{\"%s\":%lld%s}}", param->name,
		(long long)(param->min > 1 ? param->min : 1), fraction);
	json_t *request = parse(text);
	enum err err = params_read(alone, request, &args, &failure);

	if (err != ERR_OK)
		ck_assert_ptr_nonnull(strstr(failure.text, "must be an integer from"));
	json_decref(request);
	free(text);
	return err == ERR_OK;
}

START_TEST(this_holds_for_every_integer_parameter)
{
	size_t count = 0;

	for (const struct method *method = method_table; method->name != NULL; method++)
		for (const struct param *param = method->params; param->name != NULL;
			param++) {
			if (param->type != PARAM_INTEGER)
				continue;
			ck_assert(accepts(param, ".0"));
			ck_assert(!accepts(param, ".5"));
			count++;
		}
	ck_assert_uint_gt(count, 10);
}
END_TEST

START_TEST(and_for_ids_and_in_batches)
{
	json_t *lines = world_ask(&world, "[" GET("0.0", "a") "," GET("1e0", "a") "]");

	check_ids_in_order(json_array_get(lines, 0), 2);
	json_decref(lines);
}
END_TEST

/* --- limits --- */

/* The message names the value too, for clients that show nothing else. */
static void
check_limit(const json_t *answer, const char *limit, size_t max)
{
	const json_t *error = json_object_get(answer, "error");
	const json_t *data = json_object_get(error, "data");
	char *text = mem_format(" %zu ", max);

	ck_assert(json_is_null(json_object_get(answer, "id")));
	ck_assert_pstr_eq(text_at(data, "limit"), limit);
	ck_assert_int_eq(number_at(data, "max"), (json_int_t)max);
	ck_assert_ptr_nonnull(strstr(text_at(error, "message"), text));
	free(text);
}

/* Sends a batch of `count` writes, and a read on the next line. */
static json_t *
ask_writes(size_t count)
{
	static const char write[] = "," SET("0", "a", "x");
	static const char end[] = "]\n" GET("1", "a") "\n";
	size_t len = strlen(write);
	char *text = mem_new(count * len + sizeof(end));

	for (size_t i = 0; i < count; i++)
		memcpy(text + i * len, write, sizeof(write));
	memcpy(text + count * len, end, sizeof(end));
	text[0] = '[';

	json_t *lines = world_ask(&world, text);

	ck_assert_uint_eq(json_array_size(lines), 2);
	free(text);
	return lines;
}

/* rumor-control(7) gives this number. */
#define WRITE_COUNT_MAX 819

START_TEST(a_batch_with_too_many_values_names_the_limit)
{
	json_t *lines = ask_writes(WRITE_COUNT_MAX + 1);

	check_error(answer_at(lines, 0), -32700, "parse_error");
	check_limit(answer_at(lines, 0), "line_commas", LINE_COMMA_COUNT_MAX);
	check_error(answer_at(lines, 1), 1, "not_found");
	json_decref(lines);
	lines = ask_writes(WRITE_COUNT_MAX);
	ck_assert_uint_eq(json_array_size(json_array_get(lines, 0)), WRITE_COUNT_MAX);
	check_result(answer_at(lines, 1));
	json_decref(lines);
}
END_TEST

START_TEST(a_batch_with_too_many_bytes_names_the_limit)
{
	json_t *lines = ask_writes(50000);

	check_error(answer_at(lines, 0), 7, "too_large");
	check_limit(answer_at(lines, 0), "line_bytes", world.settings.line_size_max);
	check_error(answer_at(lines, 1), 1, "not_found");
	json_decref(lines);
}
END_TEST

START_TEST(deep_nesting_names_the_limit)
{
	char text[LINE_DEPTH_MAX + 2] = "";

	/* Arrays, objects, or both. */
	for (int i = 0; i <= LINE_DEPTH_MAX; i++)
		text[i] = "[{"[_i < 2 ? _i : i % 2];

	json_t *lines = world_ask(&world, text);

	check_limit(answer_at(lines, 0), "line_depth", LINE_DEPTH_MAX);
	json_decref(lines);
}
END_TEST

START_TEST(a_request_that_is_dropped_for_memory_names_the_limit)
{
	static const char begun[] = "[" SET("0", "a", "x") ",";
	size_t size_max = 2 * strlen(begun) - 1;
	int first;
	int second;

	world.control->listeners[0].seats.size_max = size_max;
	first = world_begin(&world, begun);
	ck_assert(!world_has_answer(&world, first));
	second = world_begin(&world, begun);

	json_t *answer = world_hear(&world, first);

	check_error(answer, 7, "busy");
	check_limit(answer, "socket_bytes", size_max);
	ck_assert_uint_eq(world.control->connection_count, 1);
	json_decref(answer);
	close(first);
	close(second);
}
END_TEST

START_TEST(a_small_limit_for_requests_does_not_cut_responses)
{
	static char value[1000001];
	struct world small;

	world_init(&small);
	small.settings.line_size_max = 4096;
	world_start(&small);
	memset(value, 'v', sizeof(value) - 1);
	world_put(&small, "a", value);

	json_t *item = world_result(&small, "kv.get", "{\"key\":\"a\"}");

	ck_assert_uint_eq(strlen(text_at(item, "value")), strlen(value));
	json_decref(item);
	world_close(&small);
}
END_TEST

/* --- plain JSON --- */

#define LONG "a string that is long enough: [1.5, {}]"

/* Returns whether the text is plain. If so, its value and the order of members must be
 * those of jansson. */
static bool
check_like_jansson(const char *text, size_t len)
{
	const size_t flags = JSON_REJECT_DUPLICATES | JSON_DECODE_ANY;
	/* Without a terminator, so that AddressSanitizer sees a read beyond the end. */
	char *copy = mem_copy(text, len);
	json_t *wanted = json_loadb(copy, len, flags, NULL);
	json_t *json = plain_json_load(bytes_of(copy, len));
	char *dumps[2] = {
		json_dumps(wanted, JSON_ENCODE_ANY), json_dumps(json, JSON_ENCODE_ANY)};
	bool is_plain = json != NULL;

	if (is_plain && (!json_equal(json, wanted) || strcmp(dumps[0], dumps[1]) != 0))
		ck_abort_msg("misread: %.*s", (int)(len < 300 ? len : 300), text);
	free(dumps[0]);
	free(dumps[1]);
	json_decref(wanted);
	json_decref(json);
	free(copy);
	return is_plain;
}

static const struct {
	bool is_plain;
	const char *text;
} texts[] = {
	{true, "\"" LONG "\""},
	{true, SET("1", "a", LONG)},
	{true, " {\"id\": 10, \"params\" \t: {\"a\": true, \"n\": false}}\r"},
	{true, "[\"\",null,0,[ ],{ },{\"\":\"\",\"c\":[\"\xc3\xa4" LONG "\"]}]"},
	{true, "{\"a name that has all of 31 bytes\":999999999999999999}"},
	{false, "{\"a name that has all of 32 bytes.\":1}"},
	{false, "[9999999999999999999]"},
	{false, "[-1]"},
	{false, "[1.0]"},
	{false, "[\"\\\"\"]"},
	{false, "{\"a\":1,\"b\":2,\"a\":3}"},
};

START_TEST(ordinary_requests_are_plain)
{
	const char *text = texts[_i].text;

	ck_assert_int_eq(check_like_jansson(text, strlen(text)), texts[_i].is_plain);
}
END_TEST

START_TEST(texts_are_read_alike_after_any_cut_or_changed_byte)
{
	static const char bytes[] = "\"\\:,[]{} \n\0\x1f\x7f\x80\xffn10.e-";
	char *text = mem_copy_string(texts[_i].text);
	size_t len = strlen(text);

	for (size_t pos = 0; pos < len; pos++) {
		check_like_jansson(text, pos + 1);
		for (size_t i = 0; i < sizeof(bytes) - 1; i++) {
			text[pos] = bytes[i];
			check_like_jansson(text, len);
		}
		text[pos] = texts[_i].text[pos];
	}
	free(text);
}
END_TEST

START_TEST(so_are_any_number_of_strings_with_any_amount_of_other_text)
{
	char text[8192] = "[";
	size_t len = 1;

	for (int count = 0; count < 100; count++) {
		len += (size_t)snprintf(
			text + len, sizeof(text) - len, "\"%d" LONG "\"]", count);
		check_like_jansson(text, len);
		text[len - 1] = ',';
	}
	for (int space_count = 0; space_count < 5000; space_count++) {
		len = (size_t)snprintf(
			text, sizeof(text), "[\"" LONG "\",%*s1]", space_count, "");
		check_like_jansson(text, len);
	}
}
END_TEST

/* --- memory --- */

static size_t outside_count; /* allocations that are in use, outside any arena */

static void *
count_allocation(size_t size)
{
	outside_count++;
	return mem_new(size);
}

static void
count_free(void *memory)
{
	outside_count--;
	free(memory);
}

/* Must precede any server in this process. */
static void
install_hooks(void)
{
	json_set_alloc_funcs(count_allocation, count_free);
	arena_install();
}

static struct arena *
parse_in_arena(const char *text, struct arena **spare, json_t **ret_json)
{
	struct arena *arena = arena_begin(spare);

	*ret_json = json_loads(text, JSON_DECODE_ANY, NULL);
	arena_end(arena, *ret_json);
	return arena;
}

START_TEST(a_small_request_is_in_its_arena_and_is_wiped)
{
	struct arena *spare = NULL;
	json_t *json;
	struct arena *arena = parse_in_arena(SET("0", "a", "secret"), &spare, &json);
	const char *value = text_at(json_object_get(json, "params"), "value");
	json_t *copy;

	ck_assert_uint_eq(outside_count, 0);
	copy = json_deep_copy(json);
	arena_release(arena, &spare);
	/* With sanitizers the arena is freed. */
	if (spare != NULL)
		ck_assert_mem_eq(value, "\0\0\0\0\0\0", 6);
	free(spare);
	ck_assert_str_eq(text_at(json_object_get(copy, "params"), "value"), "secret");
	json_decref(copy);
	ck_assert_uint_eq(outside_count, 0);
}
END_TEST

/* The arena fills up at every point of the parse, which fails for odd `_i`. An older
 * arena stays in use meanwhile, as that of a request that waits. */
START_TEST(a_line_of_any_size_is_parsed_and_freed)
{
	struct arena *spare = NULL;
	json_t *older;
	struct arena *waiting = parse_in_arena("[\"older\"]", &spare, &older);

	for (int len = 0; len < 5000; len += 3) {
		char *text = mem_format(
			"[\"%*s\",{\"a\":[1,2.5,\"b\"]}%s", len, "", _i % 2 ? "" : "]");
		json_t *wanted = json_loads(text, 0, NULL);
		json_t *json;
		struct arena *arena = parse_in_arena(text, &spare, &json);

		if (_i % 2 ? json != NULL : !json_equal(json, wanted))
			ck_abort_msg("misread with %d bytes", len);
		arena_release(arena, &spare);
		json_decref(wanted);
		free(text);
	}
	ck_assert_str_eq(json_string_value(json_array_get(older, 0)), "older");
	arena_release(waiting, &spare);
	free(spare);
	ck_assert_uint_eq(outside_count, 0);
}
END_TEST

static void *
make_string(void *text)
{
	return json_string(text);
}

START_TEST(other_threads_do_not_use_the_arena)
{
	struct arena *spare = NULL;
	struct arena *arena = arena_begin(&spare);
	char text[] = "kept";
	pthread_t thread;
	void *json;

	ck_assert_int_eq(pthread_create(&thread, NULL, make_string, text), 0);
	ck_assert_int_eq(pthread_join(thread, &json), 0);
	arena_end(arena, NULL);
	arena_release(arena, &spare);
	free(spare);
	ck_assert_uint_gt(outside_count, 0);
	ck_assert_pstr_eq(json_string_value(json), text);
	json_decref(json);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_line");
	TCase *memory = add_case(suite, "memory");
	TCase *alone = add_case(suite, "alone");
	TCase *served = add_case(suite, "served");

	tcase_add_unchecked_fixture(memory, install_hooks, NULL);
	tcase_add_test(memory, a_small_request_is_in_its_arena_and_is_wiped);
	tcase_add_loop_test(memory, a_line_of_any_size_is_parsed_and_freed, 0, 2);
	tcase_add_test(memory, other_threads_do_not_use_the_arena);
	tcase_add_loop_test(alone, a_whole_real_is_an_integer, 0, countof(integers));
	tcase_add_loop_test(alone, nothing_is_rounded, 0, countof(reals));
	tcase_add_test(alone, each_real_is_judged_by_its_own_digits);
	tcase_add_test(alone, this_holds_for_every_integer_parameter);
	tcase_add_test(alone, a_small_limit_for_requests_does_not_cut_responses);
	tcase_add_loop_test(alone, ordinary_requests_are_plain, 0, countof(texts));
	tcase_add_loop_test(alone, texts_are_read_alike_after_any_cut_or_changed_byte,
		0, countof(texts));
	tcase_add_test(
		alone, so_are_any_number_of_strings_with_any_amount_of_other_text);
	tcase_add_checked_fixture(served, world_set_up, world_tear_down);
	tcase_add_test(served, and_for_ids_and_in_batches);
	tcase_add_test(served, a_batch_with_too_many_values_names_the_limit);
	tcase_add_test(served, a_batch_with_too_many_bytes_names_the_limit);
	tcase_add_loop_test(served, deep_nesting_names_the_limit, 0, 3);
	tcase_add_test(served, a_request_that_is_dropped_for_memory_names_the_limit);
	return run_suite(suite);
}
