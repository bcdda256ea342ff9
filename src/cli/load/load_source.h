/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/bytes.h"

/*
 * The text that `load` reads, as a stream of any length in constant memory. Parsers see
 * UTF-8 with LF line endings, whether the file has CRLF or CR or is UTF-16 with a BOM.
 *
 * The source also collects the diagnostics about its text. It prints nothing itself,
 * and the texts may contain any bytes of the input.
 */

#define SOURCE_CHUNK_SIZE ((size_t)32 << 10)
#define SOURCE_WARNING_COUNT_MAX 16

#define SOURCE_BOM "\xef\xbb\xbf"

struct source_warning {
	char text[160];
	uint64_t line; /* of the first occurrence */
	uint64_t count;
};

struct load_source {
	uint64_t line;   /* of the next byte, from 1 */
	uint64_t column; /* bytes before it on its line */
	uint64_t size;   /* bytes read from the file so far */

	/* The first error. After it, the source behaves as if it had ended. */
	char error[1024];
	uint64_t error_line; /* 0 if the text continues the name of the file */
	int read_errno;      /* not 0 if the error is that the file cannot be read */

	struct source_warning warnings[SOURCE_WARNING_COUNT_MAX];
	size_t warning_count;

	/* Private. */
	FILE *file;
	bool is_utf16;
	bool is_big_endian;
	bool is_after_cr;
	bool has_ended;
	char raw[SOURCE_CHUNK_SIZE]; /* read, but not decoded yet */
	size_t raw_len;
	uint8_t text[2 * SOURCE_CHUNK_SIZE];
	size_t start;
	size_t end;
};

/* The file remains the caller's. */
void load_source_init(struct load_source *source, FILE *file);

/* Returns the next bytes without consuming them: at least one whole character, or none
 * at the end. A NUL follows them. They are valid until the next call that looks at the
 * text. */
struct bytes load_source_bytes(struct load_source *source);

/* Returns the next byte without consuming it, or EOF. */
int load_source_peek(struct load_source *source);

/* Consumes `len` of the bytes that were last returned. */
void load_source_skip(struct load_source *source, size_t len);

/* Consumes `text`, of at most 8 bytes, if the source continues with it. */
bool load_source_accept(struct load_source *source, const char *text);

/* Records an error unless there already is one. Returns false. */
bool load_source_fail(struct load_source *source, uint64_t line, const char *format,
	...) __attribute__((format(printf, 3, 4)));

bool load_source_failed(const struct load_source *source);

/* Records a warning. Those with the same text are only counted, and further texts
 * beyond SOURCE_WARNING_COUNT_MAX are dropped. */
void load_source_warn(struct load_source *source, uint64_t line, const char *text);
