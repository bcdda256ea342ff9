/* SPDX-License-Identifier: MIT */
#include "seal/window.h"

#define WORD_BITS 64

/* Forgets the oldest packets to make room for newer ones. */
static void
advance(struct window *window, uint64_t number)
{
	uint64_t top = window->reached / WORD_BITS;
	uint64_t steps = number / WORD_BITS - top;

	if (steps > WINDOW_WORD_COUNT)
		steps = WINDOW_WORD_COUNT;
	for (uint64_t i = 1; i <= steps; i++)
		window->words[(top + i) % WINDOW_WORD_COUNT] = 0;
	window->reached = number;
}

bool
window_is_new(const struct window *window, uint64_t number)
{
	uint64_t word = window->words[number / WORD_BITS % WINDOW_WORD_COUNT];

	if (number > window->reached)
		return true;
	return window->reached / WORD_BITS - number / WORD_BITS < WINDOW_WORD_COUNT &&
	       (word >> number % WORD_BITS & 1) == 0;
}

bool
window_take(struct window *window, uint64_t number)
{
	uint64_t *word = &window->words[number / WORD_BITS % WINDOW_WORD_COUNT];

	if (!window_is_new(window, number))
		return false;
	if (number > window->reached)
		advance(window, number);
	*word |= UINT64_C(1) << number % WORD_BITS;
	return true;
}
