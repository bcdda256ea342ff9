/* SPDX-License-Identifier: MIT */
#pragma once

/* The smaller and the larger of two numbers, in their common type. Each argument is
 * evaluated once. */
#define min(a, b) MIN_MAX_CHOOSE(a, <, b, __COUNTER__)
#define max(a, b) MIN_MAX_CHOOSE(a, >, b, __COUNTER__)

/* The ID makes the names unique, so that calls can be nested. */
#define MIN_MAX_NAME(name, id) name##id
#define MIN_MAX_CHOOSE(a, is_preferred, b, id)                                    \
	__extension__({                                                           \
		typeof((a) + (b)) MIN_MAX_NAME(left_, id) = (a);                  \
		typeof((a) + (b)) MIN_MAX_NAME(right_, id) = (b);                 \
		MIN_MAX_NAME(left_, id)                                           \
		is_preferred MIN_MAX_NAME(right_, id) ? MIN_MAX_NAME(left_, id)   \
						      : MIN_MAX_NAME(right_, id); \
	})
