/* SPDX-License-Identifier: MIT */
#include "sim/checks/run_log.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/now.h"

void
run_log_note(const struct run_log *log, const char *format, ...)
{
	va_list arguments;

	if (log == NULL || !log->is_verbose)
		return;
	fprintf(stderr, "%10.6f ", (double)log->world->network.now_us / SECOND_US);
	va_start(arguments, format);
	vfprintf(stderr, format, arguments);
	va_end(arguments);
	fputc('\n', stderr);
}

bool
run_log_fail(struct run_log *log, const char *format, ...)
{
	va_list arguments;

	if (!run_log_is_clean(log))
		return false;
	va_start(arguments, format);
	vsnprintf(log->fault, sizeof(log->fault), format, arguments);
	va_end(arguments);
	run_log_note(log, "violation: %s", log->fault);
	return false;
}
