/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "cli/run/loop.h"
#include "os/option.h"

/* The options that batch_init() reads. */
/* clang-format off */
#define OPTION_DEBOUNCE \
	{"debounce", "TIME", "wait until nothing has changed for TIME", \
		.param = "debounce_ms", .kind = OPTION_TIME}
#define BATCH_OPTIONS \
	OPTION_DEBOUNCE, \
	{"retry", "TIME", "repeat a failed run after TIME (10s; 0s: never)", \
		.param = "retry_ms", .kind = OPTION_PAUSE}
/* clang-format on */

/* Without --debounce, a run starts this long after the first change. */
#define BATCH_WINDOW_MS 100

/* With it, constant changes delay a run by at most this many times its value. */
#define BATCH_DEBOUNCE_COUNT_MAX 10

/*
 * Collects changes for the next run of a program, and says when that is due. There is
 * one row for each key, the latest. The rows of a failed run return to the batch.
 *
 * Times are those of loop_now().
 */
struct batch {
	uint64_t window_ms; /* may be set */
	uint64_t debounce_ms;
	uint64_t retry_ms; /* 0 for no retries */
	uint64_t hold_ms;  /* may be set: no change makes a run due before this time */

	uint64_t due_ms;   /* 0 if no run is needed */
	uint64_t first_ms; /* of the first change since the last run; 0 if there is none
			    */
	json_t *rows;
	json_t *last_rows;
	bool has_failed; /* the last run */
	bool is_back;    /* the daemon has reconnected since that run began */

	unsigned run_count;
};

void batch_init(struct batch *batch, const struct invocation *invocation);
void batch_fini(struct batch *batch);

/* Stores a row, in place of an older one for the same key. */
void batch_put(struct batch *batch, const char *key, struct bytes row);

/* Schedules a run for a change. */
void batch_note_change(struct batch *batch, uint64_t now_ms);

/* Makes a run due at once. */
void batch_hurry(struct batch *batch);

/* A program that asks the daemon fails while that is restarted, and nothing has to
 * change afterwards. So a failed run is repeated when the daemon is back. */
void batch_note_reconnection(struct batch *batch);

bool batch_is_due(const struct batch *batch, uint64_t now_ms);

/* Begins a run: later changes are for the next one. */
void batch_begin(struct batch *batch);

/* Takes the rows, and starts the program with them as the child of the loop. */
void batch_start(struct batch *batch, struct loop *loop, char *const *command_line,
	size_t withheld_count);

/* Notes that a run has failed before the program got any rows. */
void batch_fail(struct batch *batch, uint64_t now_ms);

/* Returns the end of the message for a failure, which says whether a retry follows;
 * free() it. */
char *batch_describe_retry(const struct batch *batch, uint64_t now_ms);

/* Ends the program's run. */
void batch_end(struct batch *batch, bool has_failed, uint64_t now_ms);
