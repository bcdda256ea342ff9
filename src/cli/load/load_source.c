/* SPDX-License-Identifier: MIT */
#include "cli/load/load_source.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "base/bytes.h"
#include "base/text.h"

/* --- diagnostics --- */

bool
load_source_failed(const struct load_source *source)
{
	return source->error[0] != '\0';
}

bool
load_source_fail(struct load_source *source, uint64_t line, const char *format, ...)
{
	va_list args;

	if (load_source_failed(source))
		return false;
	va_start(args, format);
	vsnprintf(source->error, sizeof(source->error), format, args);
	va_end(args);
	source->error_line = line;
	source->at = "";
	source->len = 0;
	return false;
}

bool
load_source_fail_encoding(struct load_source *source, struct bytes text)
{
	char reason[TEXT_REASON_SIZE];

	return load_source_fail(source, source->line, "%s", text_explain(text, reason));
}

void
load_source_warn(struct load_source *source, uint64_t line, const char *text)
{
	struct source_warning warning = {.line = line, .count = 1};

	snprintf(warning.text, sizeof(warning.text), "%s", text);
	for (size_t i = 0; i < source->warning_count; i++) {
		if (strcmp(source->warnings[i].text, warning.text) == 0) {
			source->warnings[i].count++;
			return;
		}
	}
	if (source->warning_count < SOURCE_WARNING_COUNT_MAX)
		source->warnings[source->warning_count++] = warning;
}

/* --- the window --- */

static void
advance(struct load_source *source, size_t len)
{
	for (const char *end = source->at + len; source->at < end; source->at++) {
		if (*source->at == '\n' ||
			(*source->at == '\r' && text_line_end_len(source->at) == 1)) {
			source->line++;
			source->column = 0;
		} else if ((*source->at & 0xc0) != 0x80) {
			source->column++;
		}
	}
	source->len -= len;
	buffer_consume(&source->window, len);
}

static void
read_chunk(struct load_source *source)
{
	char *room = (char *)buffer_reserve(&source->window, SOURCE_CHUNK_SIZE + 1);
	struct bytes chunk =
		bytes_of(room, fread(room, 1, SOURCE_CHUNK_SIZE, source->file));
	bool is_first = source->size == 0;

	source->at = room - source->len;
	if (ferror(source->file)) {
		source->read_errno = errno;
		load_source_fail(source, 0, "%s", strerror(errno));
		return;
	}
	if (is_first && text_wide_encoding(chunk) != NULL) {
		load_source_fail_encoding(source, chunk);
		return;
	}
	room[chunk.len] = '\0';

	size_t len = strlen(room);

	buffer_commit(&source->window, len);
	source->len += len;
	source->size += chunk.len;
	if (len < chunk.len) {
		advance(source, source->len);
		load_source_fail_encoding(source, bytes_of("", 1));
	} else if (is_first) {
		advance(source, len - text_skip_bom(chunk).len);
		source->column = 0;
	}
}

void
load_source_skip(struct load_source *source, size_t len)
{
	if (load_source_failed(source))
		return;
	advance(source, len);
	if (source->len > LOAD_TEXT_SIZE_MAX)
		return;
	/* With twice as much, each byte is moved about once. */
	while (source->len < 2 * LOAD_TEXT_SIZE_MAX && !feof(source->file) &&
		!load_source_failed(source))
		read_chunk(source);
}

void
load_source_init(struct load_source *source, FILE *file)
{
	*source = (struct load_source){.at = "", .line = 1, .file = file};
	buffer_init(&source->window, 2 * (LOAD_TEXT_SIZE_MAX + SOURCE_CHUNK_SIZE));
	load_source_skip(source, 0);
}

void
load_source_fini(struct load_source *source)
{
	buffer_fini(&source->window);
}
