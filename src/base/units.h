/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"

#include <stdint.h>

/*
 * Numbers with units, as people write them in the configuration and on the command line
 * of every program: "1.5s", "64KiB". The same text means the same everywhere.
 */

/* What a number measures, and which units it can have. */
enum units {
	UNITS_COUNT,    /* no units: "12" */
	UNITS_SIZE,     /* bytes: "1400", "64KiB" or "64K", and so on up to TiB */
	UNITS_DURATION, /* microseconds: "20us", "500ms", "1s", "5m" or "5min", "1h",
			   "9d"; or a sum in descending units: "1h29m", "1 h 29 min" */
	UNITS_SECONDS,  /* a duration, in seconds if it has no unit */
	UNITS_MS,       /* a duration, in milliseconds if it has no unit */
};

/* The smallest and the largest number that is accepted, with units; NULL if any is. */
struct units_range {
	enum units units;
	const char *min;
	const char *max;
};

/* The size of the longest reason of units_parse(), with its NUL. */
#define UNITS_REASON_SIZE 160

/* Reads a number: bytes for a size, microseconds for a duration. If it returns
 * ERR_INVALID, it writes the reason, such as "`5x` is not a whole number", unless
 * `reason` is NULL. The reason contains a part of the text, so escape it before it is
 * printed on a terminal. */
enum err units_parse(const struct units_range *range, const char *text,
	uint64_t *ret_number, char *reason);

/* The size of the longest text of the functions below, with its NUL. */
#define UNITS_TEXT_SIZE 32

/* Write the number for people, rounded down: "412ms", "12s", "5m12s", "3d4h"; "512 B",
 * "3.4 KiB". */
const char *units_round_duration(uint64_t ms, char text[UNITS_TEXT_SIZE]);
const char *units_round_size(uint64_t size, char text[UNITS_TEXT_SIZE]);
