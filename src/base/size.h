/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* Converts a limit or a count from outside to size_t, which may have only 32 bits. A
 * cast would wrap around and turn a large number into a small one. */
static inline size_t
size_clamp(uint64_t number)
{
	return number < SIZE_MAX ? (size_t)number : SIZE_MAX;
}
