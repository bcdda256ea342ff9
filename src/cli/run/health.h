/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "os/option.h"

/* The options that go with --check; see health_read_options(). */
/* clang-format off */
#define OPTIONS_OF_CHECK \
	{"interval", "TIME", "pause between checks (2s)", .param = "interval_ms", \
		.kind = OPTION_TIME}, \
	{"check-timeout", "TIME", "fail a check that takes longer (2s)", \
		.param = "check_ms", .kind = OPTION_TIME}, \
	{"rise", "N", "healthy after N passes in a row (2)", .param = "rise", \
		.kind = OPTION_COUNT}, \
	{"fall", "N", "unhealthy after N failures in a row (3)", .param = "fall", \
		.kind = OPTION_COUNT}
/* clang-format on */

#define HEALTH_FAILURE_SIZE 320

struct health_settings {
	const char *service;   /* for messages */
	const json_t *checks;  /* for sh -c; NULL if the service is always healthy */
	uint64_t interval_ms;  /* from the end of one run to the start of the next */
	uint64_t timeout_ms;   /* of each command */
	uint64_t rise_count;   /* consecutive passes that make the service healthy */
	uint64_t fall_count;   /* consecutive failures that make it unhealthy */
	bool publishes_output; /* `failure` ends with the check's output */
};

/*
 * A periodic health check. A run executes the commands in order, until one fails. Runs
 * never overlap and leave no process behind. A service is unhealthy at first. Changes
 * are reported on standard error, with the end of the check's output. Uses the `check`
 * and `output` of a loop.
 */
struct health {
	bool is_healthy;
	char failure[HEALTH_FAILURE_SIZE]; /* why it last became unhealthy, or "" */
	uint64_t due_ms; /* of health_advance(), by loop_now(); 0 without a check */

	struct health_settings settings;
	struct loop *loop;
	size_t command_index; /* in the current run */
	bool is_late;         /* the current run has been counted as a failure */
	uint64_t pass_count;
	uint64_t failure_count;
	bool has_reported_failure;
};

/* Reads --check and OPTIONS_OF_CHECK. Reports a mistake. */
enum rumor_result health_read_options(const struct invocation *invocation,
	const char *service, struct health_settings *ret_settings);

/* Reports a failure. */
enum rumor_result health_init(struct health *health, struct loop *loop,
	const struct health_settings *settings);

/* Ends the checks; the service stays unhealthy. Can be
 * repeated. */
void health_stop(struct health *health);

/* Does what is due, without blocking. */
void health_advance(struct health *health);

/* Takes the exit status of a command, and starts the next one of its run. */
void health_take_result(struct health *health, int status);
