/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

/* Reads the members of JSON objects. The object may be NULL. */

/* Return NULL, and "", if there is no such member or it is not a string. */
const char *field_string(const json_t *object, const char *name);
const char *field_text(const json_t *object, const char *name);

/* Returns 0 if there is no such member, or it is not a number or negative. */
uint64_t field_count(const json_t *object, const char *name);

bool field_is_true(const json_t *object, const char *name);

/* Returns the strings of an array with the separator between them; free() it. */
char *field_join(const json_t *strings, const char *separator);
