/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/*
 * Converts between milliseconds since 1970 and RFC 3339 timestamps. The
 * functions of the C library cannot be used for this: they go through time_t, which
 * ends in 2038 on many 32-bit systems, while a key may expire more than a century from
 * now.
 */

#define TIMESTAMP_TEXT_SIZE sizeof("9999-12-31T23:59:59.999Z")

/* Writes "2026-11-23T18:42:07.123Z" and returns `text`. A time after the year 9999 is
 * written as the end of that year. */
const char *timestamp_format(uint64_t wall_ms, char text[TIMESTAMP_TEXT_SIZE]);

/* Reads any RFC 3339 timestamp. Decimals beyond milliseconds are dropped, a leap second
 * is the second after it, and a time before 1970 is 0. Returns false for anything else,
 * and for a date that does not exist. */
bool timestamp_parse(const char *text, uint64_t *ret_wall_ms);
