/* SPDX-License-Identifier: MIT */
#include "cli/apply/programs.h"

#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "base/printable.h"
#include "cli/run/capture.h"
#include "cli/run/child.h"
#include "cli/run/guard.h"
#include "cli/run/loop.h"

/* How much of the end of a program's output is kept. */
#define OUTPUT_SIZE 2048

/* Returns a program's output in printable lines; free() it. */
static char *
printable_output(struct bytes output)
{
	/* An escape takes up to four bytes for one. */
	char *text = mem_new(4 * output.len + 1);
	const char *at = (const char *)output.data;
	const char *end = at + output.len;
	size_t len = 0;

	while (at < end) {
		const char *newline = memchr(at, '\n', (size_t)(end - at));
		struct bytes line =
			bytes_of(at, (size_t)((newline != NULL ? newline : end) - at));

		len += printable_copy(text + len, 4 * line.len, line);
		at += line.len + (newline != NULL);
		if (at < end)
			text[len++] = '\n';
	}
	return text;
}

static void
start(struct loop *loop, struct program program)
{
	/* The pipe stays open, since a program may leave a server that writes to it. */
	bool is_captured = program.is_captured &&
			   (loop->output.writer != 0 ||
				   capture_open(&loop->output, OUTPUT_SIZE, true));

	if (program.output_size > 0 &&
		!capture_open(&loop->output, program.output_size, false))
		guard_fail();

	const struct child_setup setup = {
		.command_line = program.command_line,
		.has_input = true,
		.input = program.input,
		.output = loop->output.writer,
		.merges_errors = is_captured,
	};

	capture_clear(&loop->output);
	if (program.command_line != NULL)
		child_start(&loop->check, &setup);
	else if (!child_try_shell(&loop->check, program.command, setup))
		guard_fail();
}

int
programs_run(
	struct supervisor *supervisor, struct program program, struct failure *failure)
{
	struct loop *loop = &supervisor->loop;
	unsigned limit_ms =
		program.limit_ms != 0 ? program.limit_ms : PROGRAMS_LIMIT_MS;
	uint64_t until_ms = loop_now() + limit_ms;
	enum event cause = EVENT_CHECK;
	bool is_too_long = false;

	start(loop, program);
	while (child_runs(&loop->check)) {
		enum event event = supervisor_next(supervisor, until_ms);

		if (event == EVENT_TIME || event == EVENT_SIGNAL) {
			cause = event;
			until_ms = 0;
			child_stop(&loop->check);
		} else if (program.output_size > 0 && loop->output.is_truncated &&
			   !is_too_long) {
			is_too_long = true;
			child_stop(&loop->check);
		}
	}
	if (cause == EVENT_SIGNAL)
		return PROGRAMS_SIGNALLED;
	if (is_too_long)
		failure_report(failure, 0, "%s printed more than %zu MiB%s",
			program.name, program.output_size >> 20, program.effect);
	else if (cause == EVENT_TIME)
		failure_report(failure, 0, "%s did not finish within %u s%s",
			program.name, limit_ms / 1000, program.effect);
	else if (loop->check.status != 0)
		failure_report(failure, 0, "%s failed with exit status %d%s",
			program.name, loop->check.status, program.effect);
	else
		return 0;
	if (program.is_captured && buffer_len(&loop->output.tail) > 0) {
		char *output = printable_output(buffer_bytes(&loop->output.tail));

		failure_add_output(failure, output);
		free(output);
	}
	return cause == EVENT_TIME || is_too_long ? PROGRAMS_TIMED_OUT
						  : loop->check.status;
}
