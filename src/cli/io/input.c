/* SPDX-License-Identifier: MIT */
#include "cli/io/input.h"

#include <errno.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/err.h"
#include "cli/args/report.h"
#include "os/text_file.h"

#define READ_SIZE ((size_t)64 << 10)

/* Enough for a whole mail around an invitation. */
#define TEXT_SIZE_MAX ((size_t)64 << 10)

const char *
input_name(const char *path)
{
	return strcmp(path, "-") == 0 ? "standard input" : path;
}

FILE *
input_open(const char *path)
{
	FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");

	if (file == NULL)
		report_note("cannot read %s: %s", path, strerror(errno));
	return file;
}

enum rumor_result
input_read(const char *path, const char *limit, struct buffer *buffer)
{
	FILE *file = input_open(path);
	enum rumor_result result = RUMOR_OK;

	if (file == NULL)
		return RUMOR_INVALID;
	while (result == RUMOR_OK && !feof(file)) {
		uint8_t data[READ_SIZE];
		size_t got = fread(data, 1, sizeof(data), file);

		if (ferror(file)) {
			result = report(RUMOR_INVALID, "cannot read %s: %s",
				input_name(path), strerror(errno));
		} else if (buffer_append(buffer, bytes_of(data, got)) != ERR_OK) {
			result = report(RUMOR_REFUSED, "%s exceeds %zu bytes (%s)",
				input_name(path), buffer->len_max, limit);
		}
	}
	fclose(file);
	return result;
}

enum rumor_result
input_read_text(const char *path, const char *what, struct text *text)
{
	enum err err;

	if (strcmp(path, "-") != 0) {
		err = text_read_file(text, path, TEXT_SIZE_MAX);
	} else {
		if (isatty(STDIN_FILENO) == 1)
			report_note("reading the %s from the terminal; press Ctrl-D to "
				    "finish",
				what);
		err = text_read(text, STDIN_FILENO, input_name(path), TEXT_SIZE_MAX);
	}
	if (err != ERR_OK)
		return report(err == ERR_TOO_LARGE ? RUMOR_REFUSED : RUMOR_INVALID,
			"%s", text->error);
	return text->len > 0 ? RUMOR_OK
			     : report(RUMOR_INVALID, "%s is empty; expected the %s",
				       input_name(path), what);
}
