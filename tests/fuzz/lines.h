/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"

/* Calls the handler for each line of the input, up to a NUL, with the text before and
 * after its first space. `value` is NULL for a line without a space. */
static inline void
for_each_line(struct bytes input,
	void (*handler)(void *context, const char *name, const char *value),
	void *context)
{
	char *text = mem_new(input.len + 1);

	if (input.len > 0)
		memcpy(text, input.data, input.len);
	for (char *rest = text; rest != NULL;) {
		char *value = strsep(&rest, "\n");
		const char *name = strsep(&value, " ");

		handler(context, name, value);
	}
	free(text);
}
