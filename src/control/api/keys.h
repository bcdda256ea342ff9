/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "format/key_change.h"

/*
 * The keys that the traffic of the cluster is sealed with, as programs see them. The
 * daemon has them, and lends these functions to the control protocol.
 */

#define KEY_VIEW_COUNT_MAX 8
#define KEY_VIEW_ABSENT_MAX 16

struct key_view {
	uint32_t number;
	uint64_t name;    /* a hash that tells keys with one number apart */
	const char *kind; /* "shared", "by-hand" or "spare" */
	bool is_best;     /* it seals what this node sends, where the others have it */

	/* Of an old key that is kept for absent members. */
	uint64_t grace_ms; /* for how much longer; 0 if it is not */
	const char *absent[KEY_VIEW_ABSENT_MAX]; /* valid until the end of the turn */
	size_t absent_count;
	bool has_more_absent;
};

#define KEY_REASON_SIZE 512

/* Longer than every invitation. */
#define INVITATION_SIZE 2048

/* On an error `reason` gets a sentence that says what to do. */
struct key_host {
	void *context;
	bool has_new_key; /* the daemon has generated its key at this start */

	/* Returns the number of keys, the best one first; 0 if nothing is sealed. */
	size_t (*list)(void *context, struct key_view views[KEY_VIEW_COUNT_MAX]);

	/* Returns the name of the best key that a start of a member was heard with, or
	 * 0 if it was not heard. */
	uint64_t (*heard_with)(void *context, uint64_t start);

	/* Stops keeping old keys for the absent member with this name or id, and
	 * returns whether one was kept. May be NULL. */
	bool (*forget)(void *context, struct bytes member);

	/* Starts to write a change to disk. Returns ERR_BUSY if another one is being
	 * written, ERR_NOT_FOUND, ERR_DUPLICATE or ERR_INVALID. */
	enum err (*change)(void *context, enum key_change change, const char *text,
		uint64_t *ret_number, char reason[KEY_REASON_SIZE]);

	/* Returns what has become of the change with this number: ERR_BUSY while it is
	 * being written. The daemon calls control_wake() after that. */
	enum err (*outcome)(
		void *context, uint64_t number, char reason[KEY_REASON_SIZE]);
};
