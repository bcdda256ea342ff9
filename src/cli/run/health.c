/* SPDX-License-Identifier: MIT */
#include "cli/run/health.h"

#include <ctype.h>
#include <errno.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/capture.h"
#include "cli/run/child.h"
#include "client/rumor.h"

/* From SIGTERM to SIGKILL. */
#define STOP_MS 100

#define OUTPUT_SIZE 200

enum rumor_result
health_read_options(const struct invocation *invocation, const char *service,
	struct health_settings *ret_settings)
{
	static const struct option_entry options[] = {OPTIONS_OF_CHECK};
	const json_t *checks = invocation_arguments(invocation, "check");

	if (invocation_has_blank(invocation, "check"))
		return report_usage(invocation, "--check: the command is empty");
	for (size_t i = 0; i < countof(options); i++)
		if (checks == NULL && invocation_has(invocation, options[i].name))
			return report_usage(invocation, "--%s requires --check COMMAND",
				options[i].name);
	*ret_settings = (struct health_settings){
		.service = service,
		.checks = checks,
		.interval_ms = invocation_number(invocation, "interval_ms", 2000),
		.timeout_ms = invocation_number(invocation, "check_ms", 2000),
		.rise_count = invocation_number(invocation, "rise", 2),
		.fall_count = invocation_number(invocation, "fall", 3),
	};
	return RUMOR_OK;
}

enum rumor_result
health_init(struct health *health, struct loop *loop,
	const struct health_settings *settings)
{
	*health = (struct health){
		.is_healthy = settings->checks == NULL,
		.due_ms = settings->checks != NULL ? loop_now() : 0,
		.settings = *settings,
		.loop = loop,
	};
	if (settings->checks != NULL &&
		!capture_open(&loop->output, OUTPUT_SIZE, false))
		return report(
			RUMOR_REFUSED, "cannot prepare the check: %s", strerror(errno));
	return RUMOR_OK;
}

void
health_stop(struct health *health)
{
	struct child *check = &health->loop->check;

	/* The guard stops it. No waiting: a check on a dead network mount may never
	 * exit. */
	if (child_runs(check))
		close(check->fd);
	child_init(check);
	health->is_healthy = false;
	health->due_ms = 0;
}

static void
count_pass(struct health *health)
{
	health->failure_count = 0;
	if (++health->pass_count < health->settings.rise_count || health->is_healthy)
		return;
	health->is_healthy = true;
	health->has_reported_failure = false;
	report_note("%s is healthy", health->settings.service);
}

static void
count_failure(struct health *health, const char *what)
{
	struct bytes output = buffer_bytes(&health->loop->output.tail);
	char name[32] = "the check";

	health->pass_count = 0;
	if (++health->failure_count < health->settings.fall_count ||
		health->has_reported_failure)
		return;
	health->is_healthy = false;
	health->has_reported_failure = true;
	while (output.len > 0 && isspace(output.data[output.len - 1]))
		output.len--;
	if (json_array_size(health->settings.checks) > 1)
		snprintf(name, sizeof(name), "check %zu", health->command_index + 1);
	snprintf(health->failure, sizeof(health->failure), "%s %s%s%.*s", name, what,
		output.len > 0 ? ": " : "", (int)output.len,
		output.len > 0 ? (const char *)output.data : "");
	report_note("%s is unhealthy: %s", health->settings.service, health->failure);
	/* Every user of every host can read a published failure. */
	if (!health->settings.publishes_output)
		snprintf(health->failure, sizeof(health->failure), "%s %s", name, what);
}

static void
start_command(struct health *health, size_t index)
{
	const char *command =
		json_string_value(json_array_get(health->settings.checks, index));
	struct loop *loop = health->loop;
	const struct child_setup setup = {
		.has_input = true,
		.output = loop->output.writer,
		.merges_errors = true,
		.stop_ms = STOP_MS,
		.stops_descendants = true,
	};

	capture_clear(&loop->output);
	health->command_index = index;
	health->is_late = false;
	if (child_try_shell(&loop->check, command, setup)) {
		health->due_ms = loop_now() + health->settings.timeout_ms;
	} else {
		char *what = mem_format("cannot be started: %s", strerror(errno));

		count_failure(health, what);
		free(what);
		health->due_ms = loop_now() + health->settings.interval_ms;
	}
}

void
health_take_result(struct health *health, int status)
{
	char what[sizeof("exited with status -2147483648")];
	size_t next = health->command_index + 1;

	health->due_ms = loop_now() + health->settings.interval_ms;
	if (health->is_late)
		return;
	snprintf(what, sizeof(what), "exited with status %d", status);
	if (status != 0)
		count_failure(health, what);
	else if (next < json_array_size(health->settings.checks))
		start_command(health, next);
	else
		count_pass(health);
}

/* A run that cannot be killed fails again whenever another would have timed out. */
static void
abort_run(struct health *health)
{
	if (!health->is_late)
		child_stop(&health->loop->check);
	health->is_late = true;
	health->due_ms = loop_now() + STOP_MS + health->settings.interval_ms +
			 health->settings.timeout_ms;
	count_failure(health, "timed out");
}

void
health_advance(struct health *health)
{
	if (health->due_ms == 0 || loop_now() < health->due_ms)
		return;
	if (child_runs(&health->loop->check))
		abort_run(health);
	else
		start_command(health, 0);
}
