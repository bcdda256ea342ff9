/* SPDX-License-Identifier: MIT */
#include "cli/apply/warnings.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/printable.h"
#include "cli/args/report.h"

/* This leaves room for the count. */
#define JOINED_LEN_MAX 4000

void
warnings_add(json_t *warnings, enum warning_kind kind, const char *format, ...)
{
	char text[REPORT_TEXT_SIZE];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);

	char *line = printable_string(text);

	json_object_set_new(warnings, line, json_integer(kind));
	free(line);
}

void
warnings_print(json_t *warnings, const json_t *known, const char *directory)
{
	const char *line;
	json_t *kind;

	json_object_foreach(warnings, line, kind)
	{
		if (json_object_get(known, line) == NULL)
			report_note("warning: %s: %s", directory, line);
	}
}

char *
warnings_join(json_t *warnings)
{
	char text[JOINED_LEN_MAX + 1] = "";
	size_t len = 0;
	size_t omitted_count = json_object_size(warnings);
	const char *line;
	json_t *value;

	for (int kind = WARNING_ACCESS; kind <= WARNING_CONTENT; kind++) {
		json_object_foreach(warnings, line, value)
		{
			if (json_integer_value(value) != kind ||
				len + strlen(line) >= JOINED_LEN_MAX)
				continue;
			len += (size_t)snprintf(
				text + len, sizeof(text) - len, "%s\n", line);
			omitted_count--;
		}
	}
	if (omitted_count > 0)
		return mem_format(
			"%sand %zu more; see the follower's log", text, omitted_count);
	return len > 0 ? mem_format("%.*s", (int)len - 1, text) : NULL;
}
