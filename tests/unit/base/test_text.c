/* SPDX-License-Identifier: MIT */
#include "base/text.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "run.h"

#include "os/text_file.h"

#define COUNT(array) ((int)(sizeof(array) / sizeof((array)[0])))
#define RAW(literal) literal, sizeof(literal) - 1

static const struct {
	const char *raw;
	size_t len;
	const char *data;
	const char *error;
} encodings[] = {
	{RAW(""), "", NULL},
	{RAW("a\r\nb"), "a\r\nb", NULL},
	{RAW("\xef\xbb\xbfx"), "x", NULL},
	{RAW("# gr\xfc\xdf"), "# gr\xfc\xdf", NULL},
	{RAW("\xff\xfex\0\xfc\0\xac\x20\x3d\xd8\x00\xde"), "xü€😀", NULL},
	{RAW("\xfe\xff\0x\0\xfc\x20\xac\xd8\x3d\xde\x00"), "xü€😀", NULL},
	{RAW("x\0y\0"), "xy", NULL},
	{RAW("\0x\0y"), "xy", NULL},
	{RAW("\xff\xfex\0\n\0y"), "x\n", "F:2: invalid UTF-16; save the file as UTF-8"},
	{RAW("\xff\xfe\x3d\xd8x\0"), "", "F:1: invalid UTF-16; save the file as UTF-8"},
	{RAW("\xff\xfe\0\0x\0\0\0"), "",
		"F:1: UTF-32 is not supported; save the file as UTF-8"},
	{RAW("a\r\nb\rc\0d"), "a\r\nb\rc",
		"F:3: not a text file (contains a NUL byte)"},
};

START_TEST(encodings_are_read_or_named)
{
	struct text text;
	enum err err =
		text_decode(&text, bytes_of(encodings[_i].raw, encodings[_i].len), "F");

	ck_assert_int_eq(err, encodings[_i].error == NULL ? ERR_OK : ERR_MALFORMED);
	ck_assert_str_eq(text.data, encodings[_i].data);
	ck_assert_uint_eq(text.len, strlen(text.data));
	ck_assert_pstr_eq(text.error, encodings[_i].error);
	text_fini(&text);
}
END_TEST

START_TEST(lines_end_with_lf_crlf_or_cr)
{
	static const char *const lines[] = {"a", "b", "c", "", "d", "e"};
	const char *at = "a\nb\r\nc\r\rd\r\r\ne";

	for (int i = 0; i < COUNT(lines); i++)
		ck_assert(bytes_equal(text_next_line(&at), bytes_of_string(lines[i])));
	ck_assert_str_eq(at, "");
}
END_TEST

START_TEST(spaces_and_quotes_are_recognized)
{
	ck_assert_uint_eq(text_space_len("\u00a0"), 2);
	ck_assert_uint_eq(text_space_len("\xa0"), 1);
	ck_assert_uint_eq(text_space_len("\u200b"), 3);
	ck_assert_uint_eq(text_space_len("à"), 0);
	ck_assert_uint_eq(text_space_len("\n"), 0);
	ck_assert_uint_eq(text_space_len(""), 0);
	ck_assert_uint_eq(text_curly_quote_len("“"), 3);
	ck_assert_uint_eq(text_curly_quote_len("\""), 0);
}
END_TEST

/* The second byte of this letter is a no-break space in Latin-1. */
START_TEST(spaces_are_handled_by_characters)
{
	char text[] = "\u00a0a\tà\r\nb\r";

	ck_assert(bytes_equal(
		text_trim(bytes_of_string("\u00a0 là\t")), bytes_of_string("là")));
	ck_assert(text_simplify(text));
	ck_assert_str_eq(text, " a à\nb\n");
	ck_assert(!text_simplify(text));
}
END_TEST

static void
expect_error(const char *path, enum err err, const char *part)
{
	struct text text;

	ck_assert_int_eq(text_read_file(&text, path, 1024), err);
	ck_assert_msg(strstr(text.error, part) != NULL, "%s", text.error);
	text_fini(&text);
}

START_TEST(what_is_no_small_file_is_refused)
{
	expect_error("/dev/zero", ERR_TOO_LARGE, "/dev/zero: larger than 1KiB");
	expect_error("/", ERR_IO, "/: Is a directory");
	expect_error("/no/such/file", ERR_NOT_FOUND, "No such file");
}
END_TEST

START_TEST(a_fifo_needs_a_writer)
{
	char directory[] = "/tmp/test_text.XXXXXX";
	char path[64];
	struct text text;
	pid_t writer;

	ck_assert_ptr_nonnull(mkdtemp(directory));
	snprintf(path, sizeof(path), "%s/fifo", directory);
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	expect_error(path, ERR_TIMEOUT, "this FIFO has no writer");
	writer = fork();
	if (writer == 0)
		_exit(write(open(path, O_WRONLY | O_CLOEXEC), "late", 4) != 4);
	ck_assert_int_eq(text_read_file(&text, path, 1024), ERR_OK);
	ck_assert_str_eq(text.data, "late");
	text_fini(&text);
	ck_assert_int_eq(waitpid(writer, NULL, 0), writer);
	ck_assert_int_eq(unlink(path), 0);
	ck_assert_int_eq(rmdir(directory), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("text");
	TCase *tcase = add_case(suite, "text");

	tcase_set_timeout(tcase, 30);
	tcase_add_loop_test(tcase, encodings_are_read_or_named, 0, COUNT(encodings));
	tcase_add_test(tcase, lines_end_with_lf_crlf_or_cr);
	tcase_add_test(tcase, spaces_and_quotes_are_recognized);
	tcase_add_test(tcase, spaces_are_handled_by_characters);
	tcase_add_test(tcase, what_is_no_small_file_is_refused);
	tcase_add_test(tcase, a_fifo_needs_a_writer);
	return run_suite(suite);
}
