/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"

/*
 * Walks through JSON. jansson reads only whole values and keeps no line numbers, so
 * this module steps through the outer arrays and objects, and has jansson parse what
 * they contain. Errors are left in the source.
 */

#define LOAD_JSON_FLAGS                                               \
	(JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL | \
		JSON_REJECT_DUPLICATES)

/* Skips white space and byte order marks. Returns the next byte, or EOF. */
int load_json_peek(struct load_source *source);

/* Parses the next value without consuming it. All numbers are reals, because etcd's ids
 * exceed json_int_t. Returns a new reference, or NULL after an error. */
json_t *load_json_parse(struct load_parser *parser, size_t *ret_len);

/* The same, and consumes it. */
json_t *load_json_value(struct load_parser *parser);

/* Reads one value and lends it to `take`. Returns false after an error. */
bool load_json_take(struct load_parser *parser,
	bool (*take)(struct load_parser *, uint64_t line, json_t *));

/* Steps into the array or object that is next if `*is_first`, which it clears, or else
 * past a comma. Returns false behind the bracket `close`, or after an error. */
bool load_json_next(struct load_source *source, char close, bool *is_first);

/* Reads the name of a member and its colon. Returns a new string, or NULL. */
json_t *load_json_name(struct load_parser *parser);

/* Calls `read`, which consumes an object, if one is next. Returns false after an error.
 */
bool load_json_object(struct load_parser *parser, bool (*read)(struct load_parser *));

/* The same for each object of the input, a sequence of objects and arrays of objects.
 */
bool load_json_each(struct load_parser *parser, bool (*read)(struct load_parser *));

/* The same for each object of the array that is next. */
bool load_json_each_in_array(
	struct load_parser *parser, bool (*read)(struct load_parser *));

/* Returns the bytes of a string; none for anything else. */
struct bytes load_json_bytes(const json_t *string);

/* Decodes a string. Returns the memory of `*ret_bytes`, to free(), or NULL if it is not
 * a string of base64. */
void *load_json_base64(const json_t *string, struct bytes *ret_bytes);

/* Whether the value exists and is not null, false, 0 or "". */
bool load_json_is_set(const json_t *value);
