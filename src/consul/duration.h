/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Reads a duration as Go writes it: "0", or numbers with units, such as "1m30s" or
 * "1.5h". It also takes rumor's units "min" and "d". The result is rounded up, and is
 * at most `max_us`; a negative duration gives 0. Returns false for any other text. */
bool duration_parse(const char *text, uint64_t max_us, uint64_t *ret_us);
