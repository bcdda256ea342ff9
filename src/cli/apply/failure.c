/* SPDX-License-Identifier: MIT */
#include "cli/apply/failure.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "base/printable.h"
#include "cli/args/report.h"

#define MESSAGE_SIZE 1024

void
failure_report(struct failure *failure, int number, const char *format, ...)
{
	char message[MESSAGE_SIZE];
	va_list args;

	va_start(args, format);
	vsnprintf(message, sizeof(message), format, args);
	va_end(args);
	report_note("%s", message);
	failure->text[printable_copy(
		failure->text, MESSAGE_SIZE, bytes_of_string(message))] = '\0';
	failure->number = number;
}

void
failure_add_output(struct failure *failure, const char *output)
{
	size_t len = strlen(failure->text);
	size_t room = FAILURE_TEXT_SIZE - len - 2;
	const char *start =
		output + (strlen(output) > room ? strlen(output) - room : 0);

	while ((*start & 0xc0) == 0x80)
		start++;
	if (*start != '\0')
		snprintf(failure->text + len, FAILURE_TEXT_SIZE - len, "\n%s", start);
}
