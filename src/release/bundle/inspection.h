/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "release/bundle/repository.h"
#include "release/format/control_value.h"

/* A release as this node has it, for the commands that only read. */
struct inspection {
	struct repository repository;
	struct control_value control; /* all zero if it is missing or invalid */
	char *problem;                /* why it is invalid; otherwise NULL */
};

/* Connects, reads the control value, and verifies it if --allowed-signers is given.
 * That it is missing or invalid is no failure; others are reported. In any case call
 * inspection_fini(). */
enum rumor_result inspection_init(
	struct inspection *inspection, struct invocation *invocation, const char *name);
void inspection_fini(struct inspection *inspection);

/* Reports a control value that is invalid, or missing (RUMOR_NEGATIVE). */
enum rumor_result inspection_require(const struct inspection *inspection);

/* Adds the names that have a control value or followers to an empty array, sorted. Does
 * not report a failure. */
enum rumor_result inspection_list_names(struct rumor *rumor, json_t *names);
