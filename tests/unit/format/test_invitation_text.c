/* SPDX-License-Identifier: MIT */
#include "format/invitation_text.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "run.h"

#define SECRET "ASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4mrze8="
#define OTHER "/////////////////////////////////////////w8="
#define START "rumor-invitation-1 web1 12:" SECRET ":by-hand,3:" OTHER
#define LINE START " 10.0.0.1:7117,[fd00::2]:400"

static void
expect(const char *text, const char *line)
{
	struct invitation_text found;

	ck_assert_msg(invitation_text_find(text, &found) == ERR_OK, "%s", text);
	ck_assert_msg(strcmp(found.words, line) == 0, "%s gives %s", text, found.words);
}

static const char *const pastes[] = {
	LINE,
	"\"" LINE "\"\r\n",
	"`" LINE "`",
	"“" LINE "”",
	"```text\n" LINE "\n```\n",
	"root@web1:~# rumor invite\n" LINE "\nroot@web1:~# ",
	"# " LINE " # for web2",
	"$ echo '" LINE "' | rumor accept",
	"Hi,\n\n> > " LINE ".\n\nThanks, Ann",
	"Use " LINE ", then reply.",
	LINE " 2 hosts need it",
	LINE "\n\n1. Paste it.",
	LINE "\n> " LINE,
	"{\"invitation\":\"" LINE "\"}",
	"\033[200~" LINE "\033[201~",
	"rumor-invitation-1\u00a0web1\u00a012:\u200b" SECRET ":by-hand,3:" OTHER
	"\u00a010.0.0.1:7117, [fd00::2]:400",
};

START_TEST(what_surrounds_the_line_is_ignored)
{
	expect(pastes[_i], LINE);
}
END_TEST

START_TEST(the_line_may_be_wrapped_at_any_column)
{
	static const char *const breaks[] = {
		"\n", "\r", " \r\n> ", "\n    ", "\\\n", "\n# "};

	for (int width = 3; width < (int)sizeof(LINE); width++) {
		for (size_t i = 0; i < countof(breaks); i++) {
			char text[1024];
			size_t len = 0;

			for (int at = 0; at < (int)strlen(LINE); at += width)
				len += (size_t)snprintf(text + len, sizeof(text) - len,
					"%.*s%s", width, &LINE[at], breaks[i]);
			snprintf(text + len, sizeof(text) - len, "bye");
			expect(text, LINE);
		}
	}
}
END_TEST

START_TEST(names_and_bare_keys_are_kept)
{
	expect("rumor-invitation-1\nc\n" SECRET "\nnode1,node2:7118\n",
		"rumor-invitation-1 c " SECRET " node1,node2:7118");
	expect(START " ::1", START " ::1");
}
END_TEST

static const struct {
	const char *text;
	unsigned line;
	const char *why;
} damaged[] = {
	{"rumor-invitation-1", 1, "name is missing"},
	{"\nrumor-invitation-1 1:" SECRET " 10.0.0.1:7117", 2, "name is missing"},
	{"rumor-invitation-1 c\r\n1:ASNF\r\n10.0.0.1:7117", 2, "32 bytes"},
	{"\n\n" START "\n", 3, "addresses"},
	{LINE "\n,10.0.", 2, "addresses"},
	{LINE "\n" START " 10.0.0.9:7117", 2, "differs"},
};

START_TEST(damage_is_reported_with_its_line)
{
	struct invitation_text found;

	ck_assert_int_eq(invitation_text_find(damaged[_i].text, &found), ERR_INVALID);
	ck_assert_uint_eq(found.line, damaged[_i].line);
	ck_assert_msg(strstr(found.why, damaged[_i].why) != NULL, "%s", found.why);
}
END_TEST

START_TEST(another_format_is_not_found)
{
	struct invitation_text found;

	ck_assert_int_eq(
		invitation_text_find("rumor-invitation-10 c", &found), ERR_NOT_FOUND);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("invitation_text");
	TCase *tcase = add_case(suite, "invitation_text");

	tcase_add_loop_test(
		tcase, what_surrounds_the_line_is_ignored, 0, countof(pastes));
	tcase_add_test(tcase, the_line_may_be_wrapped_at_any_column);
	tcase_add_test(tcase, names_and_bare_keys_are_kept);
	tcase_add_loop_test(
		tcase, damage_is_reported_with_its_line, 0, countof(damaged));
	tcase_add_test(tcase, another_format_is_not_found);
	return run_suite(suite);
}
