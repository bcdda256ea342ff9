/* SPDX-License-Identifier: MIT */
#include "cli/args/escape.h"

#include <stdcountof.h>
#include <stdlib.h>

#include "run.h"

START_TEST(text_that_a_terminal_may_obey_is_escaped)
{
	static const struct {
		const char *text;
		const char *escaped;
	} cases[] = {
		{"", ""},
		{"plain grün €", "plain grün €"},
		{"a ~b\\c", "a ~b\\\\c"},
		{"\\ \t \n \r", "\\\\ \\t \\n \\r"},
		{"\x01\x1b\x7f", "\\x01\\x1b\\x7f"},
		{"\xc2\x80\xc2\x9f\xc2\xa0", "\\xc2\\x80\\xc2\\x9f\xc2\xa0"},
		{"\xff\xc3", "\\xff\\xc3"},
		{"\xe2\x82", "\\xe2\\x82"},
		{"\xed\xa0\x80", "\\xed\\xa0\\x80"},
		{"\xf0\x9f\x98\x80", "\xf0\x9f\x98\x80"},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		char *escaped = escape_string(bytes_of_string(cases[i].text));

		ck_assert_str_eq(escaped, cases[i].escaped);
		free(escaped);
	}
}
END_TEST

START_TEST(any_bytes_become_text)
{
	char text[64] = "";
	FILE *stream = fmemopen(text, sizeof(text), "w");

	ck_assert_ptr_nonnull(stream);
	escape(bytes_of("\0a \xc3\xbc\0", 6), stream);
	escape(bytes_of(NULL, 0), stream);
	ck_assert_int_eq(fclose(stream), 0);
	ck_assert_str_eq(text, "\\x00a \xc3\xbc\\x00");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("escape");
	TCase *tcase = add_case(suite, "escape");

	tcase_add_test(tcase, text_that_a_terminal_may_obey_is_escaped);
	tcase_add_test(tcase, any_bytes_become_text);
	return run_suite(suite);
}
