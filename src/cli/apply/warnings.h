/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

/* Warnings about the files of one directory: a JSON object with a line of text in each
 * key, and its kind as the value. */

/* In the order of their importance. */
enum warning_kind {
	WARNING_ACCESS,
	WARNING_CONTENT,
};

__attribute__((format(printf, 3, 4))) void warnings_add(
	json_t *warnings, enum warning_kind kind, const char *format, ...);

/* Prints those that are not in `known`, which may be NULL, on standard error. */
void warnings_print(json_t *warnings, const json_t *known, const char *directory);

/* Returns the lines that fit into 4 KiB, with a count of the others; free() it. Returns
 * NULL if there are none. */
char *warnings_join(json_t *warnings);
