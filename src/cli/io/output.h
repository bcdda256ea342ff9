/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"
#include "client/rumor.h"

/*
 * Standard output, which is for data only. The functions that write do not return
 * errors: output_finish() reports them at the end. A command that writes a lot can stop
 * early when output_failed() returns true.
 *
 * On a terminal everything but newlines passes through base/printable.h, so no command
 * has to guard against control characters, and none may write to stdout by itself.
 */

bool output_is_terminal(void);

/* Writes the bytes, unchanged unless the output is a terminal. */
void output_bytes(struct bytes bytes);
void output_text(const char *text);

/* Writes bytes of any kind as text on one line, see escape.h. */
void output_escaped(struct bytes bytes);

/* Writes a row of two escaped columns with a tab between them. */
void output_row(struct bytes name, struct bytes text);

/* Write formatted text, and for output_line() a newline. The text is escaped, so its
 * parts can come from other hosts. */
void output_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
void output_line(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Control sequences for output_styled(), which writes them only to a terminal that has
 * colours, and only if NO_COLOR is not set. */
#define STYLE_NONE ""
#define STYLE_BOLD "\033[1m"
#define STYLE_GREEN "\033[32m"
#define STYLE_YELLOW "\033[33m"
#define STYLE_RED "\033[31m"
#define STYLE_FAINT "\033[2m"

void output_styled(const char *style, const char *text);

/* Writes rows as aligned columns, on a terminal below a header unless there are none. A
 * row is an array of strings: its style, and the text of each column. Texts are
 * escaped, and an empty one is written as "-", so that scripts can split each row into
 * the same number of words. Releases the references to both. */
void output_table(json_t *header, json_t *rows);

/* Writes the value on one line. */
void output_json(const json_t *value);
void output_json_new(json_t *value); /* also releases it */

/* Writes what is buffered, so that the reader sees rows as they arrive. */
void output_flush(void);

bool output_failed(void);

/* Redirects all further output to a file. It is written under a temporary name and
 * replaces `path` in output_finish(RUMOR_OK), so a failure leaves an existing file
 * unchanged. It keeps that file's access, and is otherwise private. If the file cannot
 * be created, reports it and returns RUMOR_INVALID. */
enum rumor_result output_to_file(const char *path);

/* Writes what is buffered and closes the output. Returns the exit status: `result`, or
 * RUMOR_INVALID after an error, which is reported. It is not an error if the reader of
 * a pipe has gone. */
enum rumor_result output_finish(enum rumor_result result);
