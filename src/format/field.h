/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

/* Reads the members of JSON objects. The object may be NULL. */

/* Returns "" if there is no such member or it is not a string. */
const char *field_text(const json_t *object, const char *name);

/* Returns 0 if there is no such member, or it is not a number or negative. */
uint64_t field_count(const json_t *object, const char *name);

bool field_is_true(const json_t *object, const char *name);
