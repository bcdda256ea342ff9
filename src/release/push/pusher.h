/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "release/bundle/repository.h"
#include "release/bundle/signature.h"
#include "release/format/control_value.h"
#include "release/push/followers.h"
#include "release/push/progress.h"

/*
 * A command that changes a control value, and waits for followers. It keeps no state
 * that another pusher would need: if it is lost, the rollout is paused.
 */
struct pusher {
	struct signer signer;
	struct repository repository;
	struct followers followers;
	struct progress progress;
	struct loop loop;
	unsigned timeout_ms; /* for each wait */
	char *author;        /* USER@NODE */
	size_t value_size_max;
	json_t *canaries; /* the first batch, as the keys of an object; may be empty */
	json_t *skipped;  /* the hosts that are not waited for, likewise */

	struct control_value control; /* as last written, until the caller changes it */
	bool is_recovered;            /* see struct baseline */
	bool has_written;
	bool is_push;
	uint64_t serial_seen;
	bool has_control_changed; /* in the store, perhaps by this pusher */
	char *culprits;           /* the hosts that ended the last wait; may be NULL */
};

enum pusher_role {
	PUSHER_PUSH,
	PUSHER_RESUME,
	PUSHER_REVERT, /* rollback and abort */
};

/* Connects, and loads the control value of the release in the first operand. Reports a
 * failure. The pusher must stay in its place. In any case call pusher_fini(). */
enum rumor_result pusher_init(
	struct pusher *pusher, struct invocation *invocation, enum pusher_role role);
void pusher_fini(struct pusher *pusher);

/* Gives `control` a new serial, signs it and writes it. Records what that
 * withdraws. At the end of a rollout, removes unreferenced bundles. Reports a failure,
 * except for RUMOR_CONFLICT. */
enum rumor_result pusher_write(struct pusher *pusher);

/* Whom to wait for, and for how long. */
struct expectation {
	json_t *hosts;     /* as the keys of an object; NULL for all */
	uint64_t since;    /* reports on lower serials are stale */
	bool is_trial;     /* the first failure, or a follower that vanishes, ends it */
	uint64_t pause_ms; /* keep watching for so long, even if all have confirmed */
};

enum verdict {
	VERDICT_CONFIRMED, /* each live follower runs its target */
	VERDICT_FAILED,
	VERDICT_VANISHED,
	VERDICT_LATE,       /* not all have reported in time */
	VERDICT_SUPERSEDED, /* somebody else has changed the control value */
};

/* Waits for followers, and prints their progress. */
enum verdict pusher_await(struct pusher *pusher, const struct expectation *expectation);

/* The same without waiting, and without looking at the store's control value. */
enum verdict pusher_assess(
	struct pusher *pusher, const struct expectation *expectation);
