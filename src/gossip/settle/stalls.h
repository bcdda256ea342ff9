/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "gossip/types.h"
#include "wire/voters.h"

struct settling;
struct voters;

/*
 * Notices that this node's quorum operations do not get through, whatever the cause
 * (decision 0039). This only affects what the node reports.
 *
 * An operation is *late* when it has run for 2.5 s and some round trips, or when it
 * times out after more than half a second. Reads, writes and locks each *stall* when
 * they have been late for about 5 s, with no timely success in between, or when they
 * keep timing out for 10 s, whatever else succeeds. Waiting for
 * members beyond a majority of the voters does not count, and a conflict is a result.
 */
struct stall {
	uint64_t since_us; /* when the first late operation began; 0 if there is none */
	uint64_t late_us;  /* when one was last late */
	uint64_t until_us; /* the end of the report */
	uint64_t timely_us; /* the last timely success */

	/* About the last late operation. */
	uint64_t key;    /* from lease_key_of() */
	bool is_silence; /* it only lacked responses */
	struct list_id list;
	enum voter_delay delays[VOTER_COUNT_MAX]; /* by position in that list */
};

/* The first and the last of a series. */
struct timeouts {
	uint64_t since_us;
	uint64_t last_us;
};

/* Begins zeroed. */
struct stalls {
	struct stall by_kind[OPERATION_KIND_COUNT];
	struct timeouts timeouts[OPERATION_KIND_COUNT];
};

/* To be called a few times a second while an operation runs, and before it ends with
 * this result. */
void stalls_on_waiting(struct settling *settling);
void stalls_on_result(struct settling *settling, enum err err);

/* Sets `is_stalled` and the delays in a view that has its voters. */
void stalls_describe(const struct stalls *stalls, const struct voters *voters,
	struct quorum_view *view);
