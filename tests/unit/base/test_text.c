/* SPDX-License-Identifier: MIT */
#include "base/text.h"

#include <fcntl.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "run.h"

#include "os/text_file.h"

#define RAW(literal) literal, sizeof(literal) - 1

#define ERROR(line, cause, encoding)                                  \
	"F:" #line ": not UTF-8 text (" cause "); if it is " encoding \
	", convert it with: iconv -f " encoding " -t UTF-8"

static const struct {
	const char *raw;
	size_t len;
	const char *data;
	enum err err;
	const char *error;
} encodings[] = {
	{RAW(""), "", ERR_OK, NULL},
	{RAW("a\r\nb"), "a\r\nb", ERR_OK, NULL},
	{RAW("\xef\xbb\xbfxü€😀"), "xü€😀", ERR_OK, NULL},
	{RAW("# gr\xfc\xdf\nx # \xfc"), "# gr\xfc\xdf\nx # \xfc", ERR_OK, NULL},
	{RAW("# \xfc\rx#\xe4\ny"), "# \xfc\rx#\xe4\ny", ERR_INVALID,
		ERROR(2, "byte 0xe4", "WINDOWS-1252")},
	{RAW("x\xc3"), "x\xc3", ERR_INVALID, ERROR(1, "byte 0xc3", "WINDOWS-1252")},
	{RAW("\xff\xfex\0\n\0"), "", ERR_MALFORMED, ERROR(1, "byte 0xff", "UTF-16")},
	{RAW("\xfe\xff\0x"), "", ERR_MALFORMED, ERROR(1, "byte 0xfe", "UTF-16")},
	{RAW("x\0y\0"), "", ERR_MALFORMED, ERROR(1, "NUL byte", "UTF-16LE")},
	{RAW("\0x\0y"), "", ERR_MALFORMED, ERROR(1, "NUL byte", "UTF-16BE")},
	{RAW("\xff\xfe\0\0x\0\0\0"), "", ERR_MALFORMED,
		ERROR(1, "byte 0xff", "UTF-32")},
	{RAW("a\r\nb\rc\0d"), "a\r\nb\rc", ERR_MALFORMED,
		ERROR(3, "NUL byte", "UTF-16")},
};

START_TEST(encodings_are_read_or_named)
{
	struct text text;
	enum err err =
		text_decode(&text, bytes_of(encodings[_i].raw, encodings[_i].len), "F");

	ck_assert_int_eq(err, encodings[_i].err);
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

	for (size_t i = 0; i < countof(lines); i++)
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
	tcase_add_loop_test(tcase, encodings_are_read_or_named, 0, countof(encodings));
	tcase_add_test(tcase, lines_end_with_lf_crlf_or_cr);
	tcase_add_test(tcase, spaces_and_quotes_are_recognized);
	tcase_add_test(tcase, spaces_are_handled_by_characters);
	tcase_add_test(tcase, what_is_no_small_file_is_refused);
	tcase_add_test(tcase, a_fifo_needs_a_writer);
	return run_suite(suite);
}
