/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "base/bytes.h"

/*
 * Parses the JSON of ordinary requests without jansson's lexer, which makes several
 * calls for each byte. A plain text is valid JSON without escapes, reals, negative
 * numbers, numbers of over 18 digits, names of over 31 bytes, or duplicate names.
 *
 * Returns the same value as json_loadb(), or NULL if the text is not plain. The caller
 * must have limited the nesting depth.
 */
json_t *plain_json_load(struct bytes text);
