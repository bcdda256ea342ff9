/* SPDX-License-Identifier: MIT */
#include "cli/args/report.h"

#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/bytes.h"
#include "cli/args/escape.h"
#include "os/clock.h"

#define REDRAW_INTERVAL_MS 100

/* The progress line. */
static bool progress_is_drawn;
static uint64_t progress_time_ms; /* when it was last due */

static bool must_not_block;

void
report_without_blocking(void)
{
	must_not_block = true;
}

__attribute__((format(printf, 1, 0))) static void
print_message(const char *format, va_list args)
{
	char text[REPORT_TEXT_SIZE];

	if (must_not_block &&
		poll(&(struct pollfd){.fd = STDERR_FILENO, .events = POLLOUT}, 1, 0) ==
			0)
		return;
	vsnprintf(text, sizeof(text), format, args);

	char *escaped = escape_for_terminal(bytes_of_string(text));

	report_progress_end();
	fprintf(stderr, "rumor: %s\n", escaped);
	free(escaped);
}

enum rumor_result
report(enum rumor_result result, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	print_message(format, args);
	va_end(args);
	return result;
}

void
report_note(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	print_message(format, args);
	va_end(args);
}

void
report_progress(const char *what, uint64_t count, uint64_t done, uint64_t total)
{
	uint64_t now_ms = clock_wall_ms();

	/* If the clock was set back the difference is a large number. */
	if (now_ms - progress_time_ms < REDRAW_INTERVAL_MS)
		return;
	progress_time_ms = now_ms;
	progress_is_drawn = isatty(STDERR_FILENO) == 1;
	if (!progress_is_drawn)
		return;
	fprintf(stderr, "\r%" PRIu64 " keys %s", count, what);
	/* Keys that are added during the run can make it more than 100 %. */
	if (total > 0)
		fprintf(stderr, ", %" PRIu64 " %%",
			done < total ? 100 * done / total : 100);
	fputs("\033[K", stderr);
	fflush(stderr);
}

void
report_progress_end(void)
{
	if (progress_is_drawn)
		fputs("\r\033[K", stderr);
	progress_is_drawn = false;
}
