/* SPDX-License-Identifier: MIT */
#include "cli/load/load_source.h"

#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "base/text.h"

#define LOOKAHEAD 8

void
load_source_init(struct load_source *source, FILE *file)
{
	memset(source, 0, sizeof(*source));
	source->file = file;
	source->line = 1;
}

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
	return false;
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

/* --- decoding --- */

/* Windows PowerShell writes UTF-16 when output is redirected. */
static void
detect_utf16(struct load_source *source)
{
	source->is_big_endian = memcmp(source->raw, "\xfe\xff", 2) == 0;
	source->is_utf16 =
		source->is_big_endian || memcmp(source->raw, "\xff\xfe", 2) == 0;
}

/* Moves raw bytes to `to`, which has room for their UTF-8. Returns its length. */
static size_t
decode(struct load_source *source, uint8_t *to, size_t room)
{
	struct bytes raw = bytes_of(source->raw, source->raw_len);
	size_t len;

	assert(room >= raw.len + raw.len / 2);
	if (!source->is_utf16) {
		memcpy(to, raw.data, raw.len);
		source->raw_len = 0;
		return raw.len;
	}
	len = text_from_utf16(&raw, source->is_big_endian, (char *)to);
	/* A character of four bytes may continue in the next chunk. */
	if (raw.len >= 4 || (raw.len > 0 && source->has_ended))
		load_source_fail(source, 0, "is not valid UTF-16");
	memmove(source->raw, raw.data, raw.len);
	source->raw_len = raw.len;
	return len;
}

static size_t
normalize_newlines(struct load_source *source, uint8_t *text, size_t len)
{
	size_t kept = 0;

	if (!source->is_after_cr && memchr(text, '\r', len) == NULL)
		return len;
	for (size_t i = 0; i < len; i++) {
		uint8_t byte = text[i];

		if (byte != '\n' || !source->is_after_cr)
			text[kept++] = byte == '\r' ? '\n' : byte;
		source->is_after_cr = byte == '\r';
	}
	return kept;
}

static void
refill(struct load_source *source)
{
	size_t wanted = sizeof(source->raw) - source->raw_len;
	size_t got = fread(source->raw + source->raw_len, 1, wanted, source->file);

	source->has_ended = got < wanted;
	if (ferror(source->file)) {
		source->read_errno = errno;
		load_source_fail(source, 0, "%s", strerror(errno));
		return;
	}
	source->raw_len += got;
	if (source->size == 0)
		detect_utf16(source);
	source->size += got;

	source->end -= source->start;
	memmove(source->text, source->text + source->start, source->end);
	source->start = 0;

	uint8_t *fresh = source->text + source->end;
	size_t len = decode(source, fresh, sizeof(source->text) - source->end);

	source->end += normalize_newlines(source, fresh, len);
	source->text[source->end] = '\0';
}

/* --- reading --- */

struct bytes
load_source_bytes(struct load_source *source)
{
	while (source->end - source->start < LOOKAHEAD && !source->has_ended &&
		!load_source_failed(source))
		refill(source);
	return bytes_of(source->text + source->start,
		load_source_failed(source) ? 0 : source->end - source->start);
}

int
load_source_peek(struct load_source *source)
{
	struct bytes bytes = load_source_bytes(source);

	return bytes.len > 0 ? bytes.data[0] : EOF;
}

void
load_source_skip(struct load_source *source, size_t len)
{
	const uint8_t *at = source->text + source->start;
	const uint8_t *end = at + len;
	const uint8_t *newline;

	while ((newline = memchr(at, '\n', (size_t)(end - at))) != NULL) {
		source->line++;
		source->column = 0;
		at = newline + 1;
	}
	source->column += (size_t)(end - at);
	source->start += len;
}

bool
load_source_accept(struct load_source *source, const char *text)
{
	if (!bytes_has_prefix(load_source_bytes(source), bytes_of_string(text)))
		return false;
	load_source_skip(source, strlen(text));
	return true;
}
