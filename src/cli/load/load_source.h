/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/buffer.h"
#include "base/bytes.h"

/*
 * The text that `load` reads, as a window that slides over a file of any length. It
 * always holds a whole entry, so parsers work on a string. It skips a byte order mark,
 * and refuses a NUL, UTF-16 and UTF-32; parsers refuse other invalid UTF-8 in an entry.
 *
 * The source also collects the diagnostics about its text. It prints nothing itself,
 * and the texts may contain any bytes of the input.
 */

/* The longest text of one entry. The largest value of 1 MiB takes up to 6 MiB in JSON.
 */
#define LOAD_TEXT_SIZE_MAX ((size_t)8 << 20)

#define SOURCE_CHUNK_SIZE ((size_t)32 << 10)
#define SOURCE_WARNING_COUNT_MAX 16

struct source_warning {
	char text[160];
	uint64_t line; /* of the first occurrence */
	uint64_t count;
};

struct load_source {
	/* The rest of the file, or more than LOAD_TEXT_SIZE_MAX bytes of it. */
	const char *at;
	size_t len;
	uint64_t line;   /* of `at`, from 1 */
	uint64_t column; /* characters before it on its line */
	uint64_t size;   /* bytes read from the file so far */

	/* The first error. After it, the source behaves as if it had ended. */
	char error[1024];
	uint64_t error_line; /* 0 if the text continues the name of the file */
	int read_errno;      /* not 0 if the error is that the file cannot be read */

	struct source_warning warnings[SOURCE_WARNING_COUNT_MAX];
	size_t warning_count;

	/* Private. */
	FILE *file;
	struct buffer window;
};

/* The file remains the caller's. */
void load_source_init(struct load_source *source, FILE *file);
void load_source_fini(struct load_source *source);

/* Consumes `len` bytes. Pointers into the window become invalid. */
void load_source_skip(struct load_source *source, size_t len);

/* Records an error unless there already is one. Returns false. */
bool load_source_fail(struct load_source *source, uint64_t line, const char *format,
	...) __attribute__((format(printf, 3, 4)));

/* The same for `text`, which is not UTF-8. */
bool load_source_fail_encoding(struct load_source *source, struct bytes text);

bool load_source_failed(const struct load_source *source);

/* Records a warning. Those with the same text are only counted, and further texts
 * beyond SOURCE_WARNING_COUNT_MAX are dropped. */
void load_source_warn(struct load_source *source, uint64_t line, const char *text);
