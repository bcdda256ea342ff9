/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/buffer.h"
#include "base/bytes.h"

/*
 * Writes JSON straight into the output of a connection. It sees to commas and escapes;
 * the caller has to match the brackets.
 *
 * Every call takes the name of the member that it writes, or NULL for an element of an
 * array.
 */
struct reply {
	struct buffer *output; /* without a limit; NULL: all that is written is lost */
	bool comma;            /* is needed before the next value */

	/* NULL, or the answers are elements of an array on one line; then this is
	 * whether there is one. */
	bool *has_element;
};

/* How many bytes are in the output. */
size_t reply_len(const struct reply *reply);

/* The lines of JSON-RPC. What is written before reply_end() stands in the object
 * "result" or "error", as `content` says, or in "params". `id` as for reply_id(). */
void reply_begin_answer(struct reply *reply, const json_t *id, const char *content);
void reply_begin_notification(struct reply *reply, const char *method);
void reply_end(struct reply *reply);

/* Ends the array, if it has begun. */
void reply_end_array(struct reply *reply);

/* Opens with '{' or '[', closes with '}' or ']'. */
void reply_open(struct reply *reply, const char *name, char bracket);
void reply_close(struct reply *reply, char bracket);

/* How many bytes at the front need no escape in a JSON string. */
size_t reply_plain_len(struct bytes text);

/* The text must be UTF-8. */
void reply_string(struct reply *reply, const char *name, struct bytes text);
void reply_text(struct reply *reply, const char *name, const char *text);
void reply_uint(struct reply *reply, const char *name, uint64_t value);
void reply_int(struct reply *reply, const char *name, int64_t value);
void reply_bool(struct reply *reply, const char *name, bool value);
void reply_null(struct reply *reply, const char *name);

/* A string of two lower-case hexadecimal digits for each byte. */
void reply_hex(struct reply *reply, const char *name, struct bytes bytes);

/* A string of sixteen lower-case hexadecimal digits. */
void reply_word(struct reply *reply, const char *name, uint64_t word);

/* A number of milliseconds with three decimals. */
void reply_us_as_ms(struct reply *reply, const char *name, uint64_t time_us);

/* A string "2026-11-23T18:42:07.123Z"; what is after 9999 becomes its last moment. */
void reply_time(struct reply *reply, const char *name, uint64_t wall_ms);

/* The member "value" when the bytes are UTF-8 without NUL, else "value_b64". */
void reply_value(struct reply *reply, struct bytes value);

/* Any JSON; takes over the reference. This is slow. */
void reply_json(struct reply *reply, const char *name, json_t *value);

/* The id of a request: a string, an integer or null; NULL counts as null. */
void reply_id(struct reply *reply, const char *name, const json_t *id);
