/* SPDX-License-Identifier: MIT */
#include "cli/service/health.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/loop.h"
#include "client/rumor.h"

/* From SIGTERM to SIGKILL. */
#define STOP_MS 100

/* The capacity of a pipe. */
#define READ_SIZE 65536

static bool
add_descriptor(const struct health *health, int fd)
{
	struct epoll_event event = {.events = EPOLLIN};

	return epoll_ctl(health->fd, EPOLL_CTL_ADD, fd, &event) == 0;
}

static bool
is_readable(int fd)
{
	struct pollfd entry = {.fd = fd, .events = POLLIN};

	return poll(&entry, 1, 0) > 0;
}

bool
health_init(struct health *health, const struct health_settings *settings)
{
	*health = (struct health){
		.is_healthy = settings->command == NULL,
		.fd = -1,
		.settings = *settings,
		.pipe = {-1, -1},
	};
	child_init(&health->child);
	if (settings->command == NULL)
		return true;
	health->due_ms = loop_now();
	health->fd = epoll_create1(EPOLL_CLOEXEC);
	return health->fd >= 0 && pipe2(health->pipe, O_CLOEXEC) == 0 &&
	       add_descriptor(health, health->pipe[0]);
}

void
health_stop(struct health *health)
{
	/* The guard stops it. No waiting: a check on a dead network mount may never
	 * exit. */
	if (child_runs(&health->child))
		close(health->child.fd);
	for (size_t i = 0; i < 2; i++)
		if (health->pipe[i] >= 0)
			close(health->pipe[i]);
	if (health->fd >= 0)
		close(health->fd);
	*health = (struct health){.fd = -1, .pipe = {-1, -1}};
}

static void
take_output(struct health *health)
{
	char data[HEALTH_OUTPUT_SIZE + READ_SIZE];
	ssize_t got =
		is_readable(health->pipe[0])
			? read(health->pipe[0], data + health->output_len, READ_SIZE)
			: 0;

	if (got <= 0)
		return;

	size_t len = health->output_len + (size_t)got;

	memcpy(data, health->output, health->output_len);
	health->output_len = len < HEALTH_OUTPUT_SIZE ? len : HEALTH_OUTPUT_SIZE;
	memcpy(health->output, data + len - health->output_len, health->output_len);
}

static void
count_pass(struct health *health)
{
	health->failure_count = 0;
	if (++health->pass_count < health->settings.rise_count || health->is_healthy)
		return;
	health->is_healthy = true;
	health->has_reported_failure = false;
	report(RUMOR_OK, "%s is healthy", health->settings.service);
}

static void
count_failure(struct health *health, const char *what)
{
	size_t len = health->output_len;

	health->pass_count = 0;
	if (++health->failure_count < health->settings.fall_count ||
		health->has_reported_failure)
		return;
	health->is_healthy = false;
	health->has_reported_failure = true;
	while (len > 0 && isspace((unsigned char)health->output[len - 1]))
		len--;
	report(RUMOR_OK, "%s is unhealthy: the check %s%s%.*s",
		health->settings.service, what, len > 0 ? ": " : "", (int)len,
		health->output);
}

static void
begin_run(struct health *health)
{
	char shell[] = "/bin/sh";
	char option[] = "-c";
	char *const words[] = {
		shell, option, mem_copy_string(health->settings.command), NULL};
	const struct child_setup setup = {
		.command_line = words,
		.has_input = true,
		.output = health->pipe[1],
		.merges_errors = true,
		.stop_ms = STOP_MS,
		.stops_descendants = true,
	};

	health->output_len = 0;
	health->is_late = false;
	if (child_try_start(&health->child, &setup)) {
		/* If this fails, the result is collected at the timeout. */
		add_descriptor(health, health->child.fd);
		health->due_ms = loop_now() + health->settings.timeout_ms;
	} else {
		char *what = mem_format("cannot be started: %s", strerror(errno));

		count_failure(health, what);
		free(what);
		health->due_ms = loop_now() + health->settings.interval_ms;
	}
	free(words[2]);
}

static void
end_run(struct health *health)
{
	char what[sizeof("exited with status -2147483648")];

	epoll_ctl(health->fd, EPOLL_CTL_DEL, health->child.fd, NULL);

	int status = child_wait(&health->child);

	take_output(health);
	health->due_ms = loop_now() + health->settings.interval_ms;
	if (health->is_late)
		return;
	snprintf(what, sizeof(what), "exited with status %d", status);
	if (status == 0)
		count_pass(health);
	else
		count_failure(health, what);
}

/* A run that cannot be killed fails again whenever another would have timed out. */
static void
abort_run(struct health *health)
{
	if (!health->is_late)
		child_stop(&health->child);
	health->is_late = true;
	health->due_ms = loop_now() + STOP_MS + health->settings.interval_ms +
			 health->settings.timeout_ms;
	count_failure(health, "timed out");
}

void
health_advance(struct health *health)
{
	if (health->settings.command == NULL)
		return;
	take_output(health);
	if (is_readable(health->child.fd))
		end_run(health);
	else if (loop_now() < health->due_ms)
		return;
	else if (child_runs(&health->child))
		abort_run(health);
	else
		begin_run(health);
}
