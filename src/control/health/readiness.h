/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct status;

/*
 * Explains why a node is not synced, for the status and for requests that have to wait
 * for it.
 */

#define READINESS_TEXT_SIZE 320

/* Returns a sentence that says what the node waits for, and what to do about it. The
 * node must not be synced. The result may be in `text`. */
const char *readiness_explain(
	const struct status *status, char text[READINESS_TEXT_SIZE]);

/* Returns whether the node is uninitialized, and stays so until another host or the
 * operator acts. */
bool readiness_is_blocked(const struct status *status);
