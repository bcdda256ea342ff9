/* SPDX-License-Identifier: MIT */
#include "cli/io/output.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/line_separator.h"
#include "base/mem.h"
#include "base/printable.h"
#include "cli/args/escape.h"
#include "cli/args/report.h"
#include "cli/io/file_access.h"
#include "os/file.h"

#define STYLE_END "\033[0m"

#define COLUMN_COUNT_MAX 16
#define COLUMN_GAP 2

/* The errno of the first write that failed; 0 if none has. */
static int failure;

/* Cached, because every write asks. */
static enum {
	UNKNOWN,
	TERMINAL,
	OTHER
} destination;

/* After output_to_file(): the file to replace, and the one that is written. */
static char *file_path;
static struct atomic_file file;

static void
note_failure(bool has_failed)
{
	if (has_failed && failure == 0)
		failure = errno;
}

bool
output_failed(void)
{
	return failure != 0;
}

bool
output_is_terminal(void)
{
	if (destination == UNKNOWN)
		destination = isatty(STDOUT_FILENO) == 1 ? TERMINAL : OTHER;
	return destination == TERMINAL;
}

/* --- text --- */

static void
write_raw(struct bytes bytes)
{
	if (failure == 0 && bytes.len > 0)
		note_failure(fwrite(bytes.data, 1, bytes.len, stdout) < bytes.len);
}

static void
write_printable(struct bytes bytes)
{
	report_progress_end();
	while (bytes.len > 0) {
		char space[PRINTABLE_ESCAPE_SIZE];
		bool is_newline = bytes.data[0] == '\n';
		struct bytes piece = printable_next(&bytes, space);

		write_raw(is_newline ? bytes_of_string("\n") : piece);
	}
}

void
output_bytes(struct bytes bytes)
{
	if (output_is_terminal())
		write_printable(bytes);
	else
		write_raw(bytes);
}

void
output_text(const char *text)
{
	output_bytes(bytes_of_string(text));
}

void
output_escaped(struct bytes bytes)
{
	while (bytes.len > 0) {
		char space[ESCAPE_SIZE];

		output_bytes(escape_next(&bytes, space));
	}
}

void
output_row(struct bytes name, struct bytes text)
{
	output_escaped(name);
	output_text("\t");
	output_escaped(text);
	output_text("\n");
}

__attribute__((format(printf, 1, 0))) static void
write_format(const char *format, va_list args)
{
	char *text;
	int len = vasprintf(&text, format, args);

	if (len < 0)
		mem_fail();
	output_escaped(bytes_of(text, (size_t)len));
	free(text);
}

void
output_format(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	write_format(format, args);
	va_end(args);
}

void
output_line(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	write_format(format, args);
	va_end(args);
	output_text("\n");
}

void
output_styled(const char *style, const char *text)
{
	const char *no_colour = getenv("NO_COLOR");
	const char *terminal = getenv("TERM");
	bool has_style = style[0] != '\0' && output_is_terminal() &&
			 (no_colour == NULL || no_colour[0] == '\0') &&
			 terminal != NULL && strcmp(terminal, "dumb") != 0;

	write_raw(bytes_of_string(has_style ? style : ""));
	output_text(text);
	write_raw(bytes_of_string(has_style ? STYLE_END : ""));
}

void
output_flush(void)
{
	if (failure == 0)
		note_failure(fflush(stdout) != 0);
}

/* --- JSON --- */

static int
write_piece(const char *text, size_t len, void *context)
{
	(void)context;
	for (struct bytes rest = bytes_of(text, len); rest.len > 0;)
		output_bytes(line_separator_next(&rest));
	return 0;
}

void
output_json(const json_t *value)
{
	json_dump_callback(value, write_piece, NULL, JSON_COMPACT | JSON_ENCODE_ANY);
	output_text("\n");
}

void
output_json_new(json_t *value)
{
	output_json(value);
	json_decref(value);
}

/* --- tables --- */

/* Counts the characters of UTF-8 text; each is assumed to be one column wide. */
static size_t
width_of(const char *text)
{
	size_t width = 0;

	for (; *text != '\0'; text++)
		width += ((unsigned char)*text & 0xc0) != 0x80;
	return width;
}

/* Escapes the texts of a row and widens the columns for them. */
static void
prepare_row(json_t *row, size_t *widths)
{
	for (size_t i = 1; i < json_array_size(row); i++) {
		const json_t *string = json_array_get(row, i);
		struct bytes cell =
			bytes_of(json_string_value(string), json_string_length(string));
		char *text = output_is_terminal() ? escape_for_terminal(cell)
						  : escape_string(cell);
		const char *shown = text[0] != '\0' ? text : "-";
		size_t width = width_of(shown);

		widths[i] = width > widths[i] ? width : widths[i];
		json_array_set_new(row, i, json_string(shown));
		free(text);
	}
}

static void
write_row(const json_t *row, const size_t *widths)
{
	size_t last = json_array_size(row) - 1;
	char *line = NULL;
	size_t line_len;
	FILE *stream = mem_open_stream(&line, &line_len);

	for (size_t i = 1; i <= last; i++) {
		const char *text = json_string_value(json_array_get(row, i));
		size_t gap = widths[i] - width_of(text) + COLUMN_GAP;

		fprintf(stream, "%s%*s", text, i < last ? (int)gap : 0, "");
	}
	fclose(stream);
	output_styled(json_string_value(json_array_get(row, 0)), line);
	output_text("\n");
	free(line);
}

void
output_table(json_t *header, json_t *rows)
{
	size_t widths[COLUMN_COUNT_MAX + 1] = {0};

	if (output_is_terminal() && json_array_size(rows) > 0)
		json_array_insert(rows, 0, header);
	for (size_t i = 0; i < json_array_size(rows); i++)
		prepare_row(json_array_get(rows, i), widths);
	for (size_t i = 0; i < json_array_size(rows); i++)
		write_row(json_array_get(rows, i), widths);
	json_decref(header);
	json_decref(rows);
}

/* --- a file --- */

static enum rumor_result
refuse_file(const char *path)
{
	return report(RUMOR_INVALID, "cannot write %s: %s", path, strerror(errno));
}

/* In a directory such as /tmp, anyone can create a file in order to read what replaces
 * it. The kernel's fs.protected_regular has the same rule. */
static bool
may_be_planted(const char *path, uid_t owner)
{
	char *copy = mem_copy_string(path);
	struct stat parent;
	bool is_shared = stat(dirname(copy), &parent) == 0 &&
			 (parent.st_mode & S_ISVTX) != 0 &&
			 (parent.st_mode & S_IWOTH) != 0;

	free(copy);
	return is_shared && owner != geteuid() && owner != parent.st_uid;
}

/* Returns the reason for a failure, or NULL. `former` is NULL if there is no file. */
static const char *
open_replacement(const struct stat *former)
{
	if (!atomic_file_open_unique(&file, file_path))
		return strerror(errno);
	if (former != NULL && may_be_planted(file_path, former->st_uid))
		return "another user owns it, in a directory that everyone can write; "
		       "remove it, or choose another directory";
	if (former != NULL && !file_access_keep(file.fd, AT_FDCWD, file_path))
		return errno == EPERM ? FILE_ACCESS_ADVICE : strerror(errno);
	return dup2(file.fd, STDOUT_FILENO) < 0 ? strerror(errno) : NULL;
}

enum rumor_result
output_to_file(const char *path)
{
	struct stat there;
	bool is_there = stat(path, &there) == 0;

	if (!is_there && errno != ENOENT)
		return refuse_file(path);
	/* Renaming a file to /dev/null would replace the device. */
	if (is_there && !S_ISREG(there.st_mode)) {
		return report(RUMOR_INVALID,
			"cannot replace %s: not a regular file; redirect standard "
			"output instead",
			path);
	}
	/* Keep a symbolic link, and replace the file that it points to. */
	file_path = is_there ? realpath(path, NULL) : mem_copy_string(path);
	if (file_path == NULL)
		return refuse_file(path);

	const char *reason = open_replacement(is_there ? &there : NULL);

	if (reason != NULL) {
		atomic_file_close(&file);
		free(file_path);
		file_path = NULL;
		return report(RUMOR_INVALID, "cannot write %s: %s", path, reason);
	}
	destination = OTHER;
	return RUMOR_OK;
}

static enum rumor_result
finish_file(enum rumor_result result)
{
	if (result == RUMOR_OK && failure == 0) {
		note_failure(!atomic_file_commit(&file, AT_FDCWD, file_path, true) ||
			     !directory_flush_parent(file_path));
	}
	if (failure != 0) {
		errno = failure;
		result = refuse_file(file_path);
	}
	atomic_file_close(&file);
	free(file_path);
	return result;
}

enum rumor_result
output_finish(enum rumor_result result)
{
	output_flush();
	if (file_path != NULL)
		return finish_file(result);
	/* Some file systems report a full disk only when a file is closed. */
	note_failure(fclose(stdout) != 0);
	if (failure == 0 || failure == EPIPE)
		return result;
	return report(RUMOR_INVALID, "cannot write to standard output: %s",
		strerror(failure));
}
