/* SPDX-License-Identifier: MIT */
#include "control/rpc/reply.h"

#include <endian.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/base64.h"
#include "base/line_separator.h"
#include "base/now.h"
#include "base/timestamp.h"

size_t
reply_len(const struct reply *reply)
{
	return reply->output == NULL ? 0 : buffer_len(reply->output);
}

/* A response has dozens of small parts, and two calls for each cost too much. */
static inline uint8_t *
extend(struct buffer *output, size_t len)
{
	if (len >= output->size - output->end)
		buffer_reserve(output, len);
	output->end += len;
	return output->data + output->end - len;
}

static inline void
put(struct reply *reply, const void *data, size_t len)
{
	if (reply->output != NULL && len > 0)
		memcpy(extend(reply->output, len), data, len);
}

static inline void
put_text(struct reply *reply, const char *text)
{
	put(reply, text, strlen(text));
}

static bool
is_plain(uint8_t byte)
{
	return byte >= 0x20 && byte != '"' && byte != '\\';
}

#define EACH_BYTE UINT64_C(0x0101010101010101)

/* Not 0 if a byte of the word is below `limit`, which is at most 0x80. The lowest
 * bit that is set is then in the lowest such byte. */
static uint64_t
bytes_below(uint64_t word, uint8_t limit)
{
	return (word - EACH_BYTE * limit) & ~word & EACH_BYTE * 0x80;
}

size_t
reply_plain_len(struct bytes text)
{
	size_t len = 0;

	for (; text.len - len >= sizeof(uint64_t); len += sizeof(uint64_t)) {
		uint64_t word;
		uint64_t marks;

		memcpy(&word, text.data + len, sizeof(word));
		word = le64toh(word);
		marks = bytes_below(word, 0x20) |
			bytes_below(word ^ EACH_BYTE * '"', 1) |
			bytes_below(word ^ EACH_BYTE * '\\', 1);
		if (marks != 0)
			return len + (size_t)__builtin_ctzll(marks) / 8;
	}
	while (len < text.len && is_plain(text.data[len]))
		len++;
	return len;
}

static const char digits[] = "0123456789abcdef";

static void
put_escape(struct reply *reply, uint8_t byte)
{
	const char text[] = {'\\', 'u', '0', '0', digits[byte >> 4], digits[byte & 15]};

	switch (byte) {
	case '"':
		put_text(reply, "\\\"");
		break;
	case '\\':
		put_text(reply, "\\\\");
		break;
	case '\n':
		put_text(reply, "\\n");
		break;
	case '\r':
		put_text(reply, "\\r");
		break;
	case '\t':
		put_text(reply, "\\t");
		break;
	default:
		put(reply, text, sizeof(text));
		break;
	}
}

static void
put_on_one_line(struct reply *reply, struct bytes json)
{
	while (json.len > 0) {
		struct bytes piece = line_separator_next(&json);

		put(reply, piece.data, piece.len);
	}
}

static void
put_string(struct reply *reply, struct bytes text)
{
	put(reply, "\"", 1);
	while (text.len > 0) {
		size_t len = reply_plain_len(text);

		put_on_one_line(reply, bytes_of(text.data, len));
		if (len < text.len) {
			put_escape(reply, text.data[len]);
			len++;
		}
		text = bytes_after(text, len);
	}
	put(reply, "\"", 1);
}

/* Writes the comma after the value before this one, and the name. */
static void
put_name(struct reply *reply, const char *name)
{
	if (reply->comma)
		put_text(reply, ",");
	reply->comma = true;
	if (reply->output == NULL || name == NULL)
		return;

	size_t len = strlen(name);
	uint8_t *room = extend(reply->output, len + 3);

	room[0] = room[len + 1] = '"';
	room[len + 2] = ':';
	memcpy(room + 1, name, len);
}

static void
put_uint(struct reply *reply, uint64_t value)
{
	char text[20];
	size_t start = sizeof(text);

	do {
		text[--start] = (char)('0' + value % 10);
		value /= 10;
	} while (value > 0);
	put(reply, text + start, sizeof(text) - start);
}

void
reply_begin_answer(struct reply *reply, const json_t *id, const char *content)
{
	if (reply->has_element != NULL) {
		put_text(reply, *reply->has_element ? "," : "[");
		*reply->has_element = true;
	}
	put_text(reply, "{\"jsonrpc\":\"2.0\",");
	reply_id(reply, "id", id);
	reply_open(reply, content, '{');
}

void
reply_begin_notification(struct reply *reply, const char *method)
{
	put_text(reply, "{\"jsonrpc\":\"2.0\",");
	reply_text(reply, "method", method);
	reply_open(reply, "params", '{');
}

void
reply_end(struct reply *reply)
{
	put_text(reply, "}}");
	if (reply->has_element == NULL)
		put_text(reply, "\n");
	reply->comma = false;
}

void
reply_end_array(struct reply *reply)
{
	if (*reply->has_element)
		put_text(reply, "]\n");
}

void
reply_open(struct reply *reply, const char *name, char bracket)
{
	put_name(reply, name);
	put(reply, &bracket, 1);
	reply->comma = false;
}

void
reply_close(struct reply *reply, char bracket)
{
	put(reply, &bracket, 1);
	reply->comma = true;
}

void
reply_string(struct reply *reply, const char *name, struct bytes text)
{
	put_name(reply, name);
	put_string(reply, text);
}

void
reply_text(struct reply *reply, const char *name, const char *text)
{
	reply_string(reply, name, bytes_of_string(text));
}

void
reply_uint(struct reply *reply, const char *name, uint64_t value)
{
	put_name(reply, name);
	put_uint(reply, value);
}

void
reply_int(struct reply *reply, const char *name, int64_t value)
{
	put_name(reply, name);
	if (value < 0)
		put(reply, "-", 1);
	put_uint(reply, value < 0 ? -(uint64_t)value : (uint64_t)value);
}

void
reply_bool(struct reply *reply, const char *name, bool value)
{
	put_name(reply, name);
	put_text(reply, value ? "true" : "false");
}

void
reply_null(struct reply *reply, const char *name)
{
	put_name(reply, name);
	put_text(reply, "null");
}

void
reply_hex(struct reply *reply, const char *name, struct bytes bytes)
{
	put_name(reply, name);
	put(reply, "\"", 1);
	for (size_t i = 0; i < bytes.len; i++) {
		char text[] = {digits[bytes.data[i] >> 4], digits[bytes.data[i] & 15]};

		put(reply, text, sizeof(text));
	}
	put(reply, "\"", 1);
}

void
reply_word(struct reply *reply, const char *name, uint64_t word)
{
	char text[17];

	snprintf(text, sizeof(text), "%016" PRIx64, word);
	reply_text(reply, name, text);
}

void
reply_us_as_ms(struct reply *reply, const char *name, uint64_t time_us)
{
	char text[32];

	snprintf(text, sizeof(text), "%" PRIu64 ".%03u", time_us / MS_US,
		(unsigned)(time_us % MS_US));
	put_name(reply, name);
	put_text(reply, text);
}

void
reply_time(struct reply *reply, const char *name, uint64_t wall_ms)
{
	char text[TIMESTAMP_TEXT_SIZE];

	put_name(reply, name);
	put_text(reply, "\"");
	put(reply, timestamp_format(wall_ms, text), TIMESTAMP_TEXT_SIZE - 1);
	put_text(reply, "\"");
}

void
reply_value(struct reply *reply, struct bytes value)
{
	bool has_nul = value.len > 0 && memchr(value.data, 0, value.len) != NULL;
	size_t len = base64_encoded_len(value.len);

	if (!has_nul && bytes_is_utf8(value)) {
		reply_string(reply, "value", value);
		return;
	}
	put_name(reply, "value_b64");
	put(reply, "\"", 1);
	if (reply->output != NULL) {
		base64_encode(value, (char *)buffer_reserve(reply->output, len + 1));
		buffer_commit(reply->output, len);
	}
	put(reply, "\"", 1);
}

void
reply_json(struct reply *reply, const char *name, json_t *value)
{
	char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);

	put_name(reply, name);
	put_on_one_line(reply, bytes_of_string(text));
	free(text);
	json_decref(value);
}

void
reply_id(struct reply *reply, const char *name, const json_t *id)
{
	if (json_is_integer(id)) {
		reply_int(reply, name, json_integer_value(id));
	} else if (json_is_string(id)) {
		reply_string(reply, name,
			bytes_of(json_string_value(id), json_string_length(id)));
	} else {
		reply_null(reply, name);
	}
}
