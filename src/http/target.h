/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/*
 * The request target: path and query (RFC 9112 3.2). libevent decodes it leniently into
 * C strings, where "%00" would cut a value short and so select more than was asked for.
 */

#define TARGET_ERROR \
	"invalid URL: expected percent-encoded UTF-8 without NUL, and no fragment"

/* Whether every escape has two hex digits, the decoded text is UTF-8 without NUL, and
 * there is no fragment. */
bool target_is_valid(const char *target);

/* Finds a parameter in the query of a valid target, which may be NULL. Its decoded
 * value is for free(), or NULL if it is absent. Returns false unless the query has the
 * form a=1&b=2, and if it gives this parameter two different values. */
bool target_find_parameter(const char *query, const char *name, char **ret_value);
