/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

/*
 * How long the turns of the event loop take. A turn is all that is done between two
 * waits, and no socket is read by others meanwhile. It begins with the first callback
 * that reads the clocks.
 */
struct turns {
	uint64_t began_us; /* 0 while the loop waits */
	uint64_t longest_us;
	uint64_t minute; /* the current one, counted by the clock */
	uint64_t longest_this_minute_us;
	uint64_t longest_last_minute_us;
};

/* Does nothing when a turn has begun already. */
void turns_begin(struct turns *turns, uint64_t now_us);

/* To be called before each wait. */
void turns_end(struct turns *turns, uint64_t now_us);

/* The longest turn of the current minute and the one before. */
uint64_t turns_longest_lately_us(const struct turns *turns, uint64_t now_us);
