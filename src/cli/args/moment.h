/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Reads a point in time, as milliseconds since 1970: a duration before `now_ms`
 * ("10m"), an RFC 3339 timestamp, a local time ("2027-01-31 09:30", seconds optional),
 * or "@" and Unix time. Returns false for anything else. */
bool moment_parse(const char *text, uint64_t now_ms, uint64_t *ret_ms);
