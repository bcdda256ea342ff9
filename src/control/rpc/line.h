/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"
#include "base/err.h"
#include "control/rpc/failure.h"

/* Parses the JSON in one line from a client, in bounded memory. */

/* The deepest nesting of arrays and objects, and the most commas outside strings. The
 * parsed form takes many times the memory of the text, and both can be checked before
 * it is built. */
#define LINE_DEPTH_MAX 32
#define LINE_COMMA_COUNT_MAX 4096

/* Returns a new reference. As in JSON Schema, a number such as 1500.0 or 1.5e3 is an
 * integer; it is converted if its magnitude is below 2^53. So a real in the result is
 * never valid where an integer is expected, even if it was rounded to one. */
enum err line_parse(struct bytes line, json_t **ret_json, struct failure *failure);

/* For a line that cannot be parsed, or only its beginning. The first returns a new
 * reference to the "id" of the outermost object, or NULL if that cannot be read. The
 * second tells whether a client may wait for some ID in it, also within a batch. */
json_t *line_find_id(struct bytes line);
bool line_may_have_id(struct bytes line, bool is_cut);
