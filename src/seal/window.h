/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/*
 * Remembers which numbered packets of a sender have arrived, so that none counts twice
 * (RFC 6479). Packets may overtake each other; one that comes more than some 900
 * packets late is taken for a repeated one.
 */

#define WINDOW_WORD_COUNT 16

/* It starts as zeros. */
struct window {
	uint64_t reached; /* the highest number that has arrived */
	uint64_t words[WINDOW_WORD_COUNT];
};

/* Returns what window_take() would. */
bool window_is_new(const struct window *window, uint64_t number);

/* Returns whether the packet arrives for the first time, and remembers it. */
bool window_take(struct window *window, uint64_t number);
