/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "cli/run/child.h"

struct health_settings {
	const char *service;  /* for messages */
	const char *command;  /* for sh -c; NULL if the service is always healthy */
	uint64_t interval_ms; /* from the end of one run to the start of the next */
	uint64_t timeout_ms;
	uint64_t rise_count; /* consecutive passes that make the service healthy */
	uint64_t fall_count; /* consecutive failures that make it unhealthy */
};

#define HEALTH_OUTPUT_SIZE 200

/*
 * A periodic health check. Runs never overlap and leave no process behind. A service is
 * unhealthy at first. Changes are reported on standard error, with the end of the
 * check's output.
 */
struct health {
	bool is_healthy;
	int fd;          /* call health_advance() when this is readable, */
	uint64_t due_ms; /* or at this time of loop_now(); -1 and 0 without a check */

	struct health_settings settings;
	struct child child;
	int pipe[2];
	bool is_late; /* the current run has been counted as a failure */
	uint64_t pass_count;
	uint64_t failure_count;
	bool has_reported_failure;
	char output[HEALTH_OUTPUT_SIZE];
	size_t output_len;
};

/* Sets errno if it fails. Call health_stop() in either case. */
MUST_CHECK bool health_init(
	struct health *health, const struct health_settings *settings);

/* Ends the checks and frees their resources; the service stays unhealthy. Can be
 * repeated. */
void health_stop(struct health *health);

/* Does what is due, without blocking. */
void health_advance(struct health *health);
