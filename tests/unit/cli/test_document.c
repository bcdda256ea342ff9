/* SPDX-License-Identifier: MIT */
#include "cli/load/document.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/prng.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"
#include "run.h"

#define SEED_COUNT 1000
#define KEY_COUNT 12
#define TEXT_SIZE 128

static const char *const path_parts[] = {
	"a", "b", "/", "/", ".", "0", "\"", "\\", " ", "\u2028", "\u00e9"};
static const char *const variable_parts[] = {"A", "b", "_", "export", "x1"};

/* "" stands for a NUL. */
static const char *const value_parts[] = {"", "0", "1", "-", ".", "e", "1e999", "1.10",
	"12345678901234567890", "true", "false", "null", "[", "]", "[]", "[1,\"a b\"]",
	"[{\"a\":1,\"a\":2}]", "[\"\u2028\"]", "{}", ",", "\"", "'", "\\", "\\n", " ",
	"\t", "\n", "\r", "#", ";", "=", "~", "$A", "$(a)", "`", "\xff", "\ufeff",
	"\u00a0", "\u201c", "\u2029", "\x01"};

static size_t
draw(struct prng *prng, const char *const *parts, size_t part_count, char *text)
{
	size_t len = 0;

	memset(text, 0, TEXT_SIZE);
	for (uint64_t i = prng_below(prng, 5); i > 0; i--) {
		const char *part = parts[prng_below(prng, part_count)];

		snprintf(text + len, TEXT_SIZE - len, "%s", part);
		len += part[0] != '\0' ? strlen(part) : 1;
	}
	return len;
}

static int
compare_names(const void *a, const void *b)
{
	return strcmp(a, b);
}

static void
take_item(void *keys, const struct load_item *item)
{
	char *key =
		mem_format("%.*s", (int)item->key.len, (const char *)item->key.data);

	ck_assert_ptr_null(json_object_get(keys, key));
	ck_assert_ptr_null(item->refusal);
	json_object_set_new(keys, key,
		json_stringn((const char *)item->value.data, item->value.len));
	free(key);
}

static void
assert_loads(struct document *document, enum load_format format, const json_t *keys)
{
	struct bytes text;

	ck_assert_ptr_null(document_finish(document, &text));

	char *copy = mem_format("%.*s", (int)text.len, (const char *)text.data);
	FILE *file = fmemopen(copy, text.len, "r");
	json_t *loaded = json_object();
	json_t *parsed = json_loads(copy, LOAD_JSON_FLAGS, NULL);
	struct load_parser *parser = load_parser_new(file, take_item, loaded);

	ck_assert_msg(load_parser_run(parser, format), "%.999s", copy);
	ck_assert_msg(json_equal(keys, loaded), "%.999s", copy);
	ck_assert_uint_eq(parser->source.warning_count, 0);
	ck_assert(json_is_object(parsed) == (format == FORMAT_JSON));
	load_parser_free(parser);
	json_decref(parsed);
	json_decref(loaded);
	ck_assert_int_eq(fclose(file), 0);
	free(copy);
}

static bool
can_hold(enum load_format format, json_t *keys, const char *name, struct bytes value)
{
	const char *other;
	json_t *ignored;

	json_object_foreach(keys, other, ignored)
	{
		if (strncmp(name, other, strlen(other)) == 0 &&
			name[strlen(other)] == '/')
			return false;
	}
	return bytes_is_utf8(value) &&
	       (format == FORMAT_JSON ||
		       (name[0] != '\0' &&
			       strcspn((const char *)value.data, "\r") == value.len));
}

static void
check_seed(uint64_t seed, enum load_format format, bool has_only_strings)
{
	struct document *document = document_new(format, has_only_strings);
	char names[KEY_COUNT][TEXT_SIZE];
	json_t *keys = json_object();
	struct prng prng;

	prng_init(&prng, seed);
	for (size_t i = 0; i < KEY_COUNT; i++)
		if (format == FORMAT_JSON)
			draw(&prng, path_parts, countof(path_parts), names[i]);
		else
			draw(&prng, variable_parts, countof(variable_parts), names[i]);
	qsort(names, KEY_COUNT, TEXT_SIZE, compare_names);
	for (size_t i = 0; i < KEY_COUNT; i++) {
		char text[TEXT_SIZE];
		size_t len = draw(&prng, value_parts, countof(value_parts), text);

		if (json_object_get(keys, names[i]) != NULL)
			continue;

		bool is_held =
			document_add(document, names[i], bytes_of(text, len)) == NULL;

		ck_assert_msg(is_held == can_hold(format, keys, names[i],
						 bytes_of(text, len)),
			"%s=%s", names[i], text);
		if (is_held)
			json_object_set_new(keys, names[i], json_stringn(text, len));
	}
	assert_loads(document, format, keys);
	json_decref(keys);
	document_free(document);
}

START_TEST(dump_and_load_change_nothing)
{
	for (uint64_t seed = 1; seed <= SEED_COUNT; seed++)
		check_seed(seed, _i == 0 ? FORMAT_ENV : FORMAT_JSON, _i == 2);
}
END_TEST

START_TEST(the_largest_value_is_loaded_or_refused)
{
	size_t len = (size_t)1 << 20;
	char *text = mem_new(len);

	memset(text, _i == 0 ? '\'' : 1, len);

	enum load_format format = _i == 0 ? FORMAT_ENV : FORMAT_JSON;
	struct document *document = document_new(format, false);
	json_t *keys = json_pack("{ss%}", "A", text, len);

	ck_assert_ptr_null(document_add(document, "A", bytes_of(text, len)));
	assert_loads(document, format, keys);
	document_free(document);
	json_decref(keys);

	for (size_t i = 0; i < len; i += 2)
		text[i] = '"';
	document = document_new(format, false);
	ck_assert((document_add(document, "A", bytes_of(text, len)) != NULL) ==
		  (format == FORMAT_ENV));
	document_free(document);
	free(text);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("document");
	TCase *tcase = add_case(suite, "document");

	tcase_add_loop_test(tcase, dump_and_load_change_nothing, 0, 3);
	tcase_add_loop_test(tcase, the_largest_value_is_loaded_or_refused, 0, 2);
	return run_suite(suite);
}
