/* SPDX-License-Identifier: MIT */
#include "base/printable.h"

#include <jansson.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "run.h"

static const struct {
	const char *text;
	const char *printable;
} cases[] = {
	{"", ""},
	{"a\tb\\c ~ grün € שלום 😀", "a\tb\\c ~ grün € שלום 😀"},
	{"\n\r\x01\b\x1b[2J", "\\n\\r\\x01\\x08\\x1b[2J"},
	{"\x7f\xc2\x80\xc2\x9f\xc2\xa0", "\\u007f\\u0080\\u009f\xc2\xa0"},
	{"\x9b\xff\xc2", "\\x9b\\xff\\xc2"},
	{"\xc0\x9b\xed\xa0\x80", "\\xc0\\x9b\\xed\\xa0\\x80"},
	{"\u061c\u200d\u200e\u200f", "\\u061c\u200d\\u200e\\u200f"},
	{"\u2027\u2028\u202e\u202c\u202f", "\u2027\\u2028\\u202e\\u202c\u202f"},
	{"\u2066\u2069", "\\u2066\\u2069"},
};

START_TEST(controls_and_invalid_bytes_are_escaped)
{
	char *printable = printable_string(cases[_i].text);

	ck_assert_str_eq(printable, cases[_i].printable);
	free(printable);
}
END_TEST

START_TEST(a_copy_is_cut_between_characters)
{
	static const size_t lens[] = {0, 1, 1, 1, 4, 4, 4, 4, 8, 9, 9};

	for (size_t size = 0; size < countof(lens); size++) {
		char copy[16] = "";

		ck_assert_uint_eq(
			printable_copy(copy, size, bytes_of("a€\0z", 6)), lens[size]);
		ck_assert_uint_eq(strlen(copy), lens[size]);
		ck_assert_mem_eq(copy, "a€\\x00z", lens[size]);
	}
}
END_TEST

START_TEST(json_keeps_its_meaning)
{
	for (unsigned code = 1; code < 0x3000; code++) {
		json_t *source = json_sprintf("[\"\\\\\\u%04x\"]", code);
		json_t *value = json_loads(json_string_value(source), 0, NULL);
		char *text = json_dumps(value, JSON_COMPACT);
		char *printable = printable_string(text);
		json_t *again = json_loads(printable, 0, NULL);

		ck_assert_msg(json_equal(value, again), "%s", printable);
		json_decref(again);
		free(printable);
		free(text);
		json_decref(value);
		json_decref(source);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("printable");
	TCase *tcase = add_case(suite, "printable");

	tcase_add_loop_test(
		tcase, controls_and_invalid_bytes_are_escaped, 0, countof(cases));
	tcase_add_test(tcase, a_copy_is_cut_between_characters);
	tcase_add_test(tcase, json_keeps_its_meaning);
	return run_suite(suite);
}
