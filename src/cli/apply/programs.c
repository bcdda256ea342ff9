/* SPDX-License-Identifier: MIT */
#include "cli/apply/programs.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/printable.h"
#include "os/file.h"

void
programs_init(struct programs *programs, struct loop *loop, struct failure *failure,
	bool is_strict)
{
	*programs = (struct programs){.loop = loop,
		.failure = failure,
		.is_strict = is_strict,
		.pipe = {-1, -1}};
	child_init(&programs->lingering);
	if (is_strict && pipe2(programs->pipe, O_CLOEXEC) != 0)
		programs->pipe[0] = programs->pipe[1] = -1;
}

void
programs_fini(struct programs *programs)
{
	child_fini(&programs->lingering);
	for (size_t i = 0; i < 2; i++)
		if (programs->pipe[i] >= 0)
			close(programs->pipe[i]);
}

/* Takes what the pipe holds now, so a program that never stops writing delays nothing.
 */
static void
take_output(struct programs *programs)
{
	char data[PROGRAMS_OUTPUT_SIZE];
	int left = 0;
	ssize_t got;

	if (programs->pipe[0] < 0 || ioctl(programs->pipe[0], FIONREAD, &left) != 0)
		return;
	while (left > 0 && (got = read(programs->pipe[0], data, sizeof(data))) > 0) {
		size_t len = (size_t)got;
		size_t kept = programs->output_len + len <= sizeof(data)
				      ? programs->output_len
				      : sizeof(data) - len;
		bool is_copied = file_write_all(STDERR_FILENO, bytes_of(data, len));

		(void)is_copied;
		memmove(programs->output,
			programs->output + programs->output_len - kept, kept);
		memcpy(programs->output + kept, data, len);
		programs->output_len = kept + len;
		left -= (int)got;
	}
}

static enum event
next_event(struct programs *programs, uint64_t until_ms, int input)
{
	enum event event;

	programs->loop->input = input;
	event = loop_next_until(programs->loop, until_ms);
	if (event != EVENT_INPUT || input != programs->pipe[0])
		return event;
	take_output(programs);
	return until_ms != 0 && loop_now() >= until_ms ? EVENT_TIME : EVENT_DAEMON;
}

/* Returns the end of the last program's output in printable lines; free() it. */
static char *
printable_output(const struct programs *programs)
{
	/* An escape takes up to four bytes for one. */
	char *text = mem_new(4 * programs->output_len + 1);
	const char *at = programs->output;
	const char *end = at + programs->output_len;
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

/* Reports the failure of a program, if any, and returns its exit status. */
static int
judge(struct programs *programs, bool is_late, const char *name, const char *effect)
{
	int status = is_late ? PROGRAMS_TIMED_OUT : programs->loop->status;

	if (status == 0)
		return 0;
	if (is_late)
		failure_report(programs->failure, 0, "%s did not finish within %d s%s",
			name, PROGRAMS_LIMIT_MS / 1000, effect);
	else
		failure_report(programs->failure, 0, "%s failed with exit status %d%s",
			name, status, effect);

	char *output = printable_output(programs);

	failure_add_output(programs->failure, output);
	free(output);
	return status;
}

static int
run(struct programs *programs, struct child_setup setup, bool may_linger,
	const char *name, const char *effect)
{
	struct child *child = &programs->loop->child;
	uint64_t until_ms = loop_now() + PROGRAMS_LIMIT_MS;
	enum event cause = EVENT_END;

	take_output(programs);
	programs->output_len = 0;
	setup.has_input = true;
	setup.merges_errors = programs->pipe[1] >= 0;
	setup.output = setup.merges_errors ? programs->pipe[1] : 0;
	child_start(child, &setup);
	while (child_runs(child)) {
		enum event event = next_event(programs, until_ms, programs->pipe[0]);

		if (event == EVENT_TIME && may_linger) {
			programs->lingering = *child;
			programs->lingering_name = name;
			child_init(child);
			return PROGRAMS_STILL_RUNNING;
		}
		if (event == EVENT_TIME || event == EVENT_SIGNAL) {
			cause = event;
			until_ms = 0;
			child_stop(child);
		}
	}
	take_output(programs);
	return cause == EVENT_SIGNAL
		       ? PROGRAMS_SIGNALLED
		       : judge(programs, cause == EVENT_TIME, name, effect);
}

int
programs_run_shell(struct programs *programs, const char *command, const char *name,
	const char *effect)
{
	char shell[] = "/bin/sh";
	char option[] = "-c";
	char *const words[] = {shell, option, mem_copy_string(command), NULL};
	int status = run(programs, (struct child_setup){.command_line = words}, false,
		name, effect);

	free(words[2]);
	return status;
}

int
programs_run(struct programs *programs, struct child_setup setup)
{
	return run(programs, setup, !programs->is_strict, setup.command_line[0], "");
}

enum event
programs_wait(struct programs *programs, uint64_t until_ms)
{
	struct child *lingering = &programs->lingering;
	enum event event = next_event(programs, until_ms,
		child_runs(lingering) ? lingering->fd : programs->pipe[0]);

	if (event != EVENT_INPUT)
		return event;
	programs->loop->status = child_wait(lingering);
	judge(programs, false, programs->lingering_name, "");
	return EVENT_END;
}

void
programs_end_by_signal(struct programs *programs)
{
	child_fini(&programs->lingering);
	loop_end_by_signal(programs->loop);
}
