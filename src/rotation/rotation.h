/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "rotation/key_history.h"
#include "rotation/key_outputs.h"
#include "rotation/key_request.h"
#include "rotation/key_retirement.h"

struct key;
struct keyring;
struct node;
struct sealer;

/*
 * One host's part in the rotation of cluster keys (docs/protocol.md §15), as a state
 * machine without I/O. Its owner gives it inputs with the time, and takes all `outputs`
 * after each.
 *
 * Changed keys only count when they are on disk. So a node that crashes during a change
 * still has all keys that others have heard it with.
 */
struct rotation {
	/* The owner zeroes the rotation, and may fill these two before the start. */
	struct key_history history;
	bool is_given; /* the keys are a systemd credential, and are never written */

	struct key_outputs outputs;
	struct retirement retirement;
	struct keyring *keyring;
	struct keyring *next; /* being written, then it replaces the keyring */
	bool change_is_open;  /* and an administrator has asked for it */
	bool is_changed;      /* by other members, and that is not on disk yet */
	bool has_warned;      /* that the file cannot be written, which is retried */
	uint64_t write_us;    /* when the key file may be written again */
	uint64_t look_us;     /* when to look for keys to remove */
};

/* Borrows the node, its sealer and the keyring of that. */
void rotation_start(struct rotation *rotation, struct node *node, struct sealer *sealer,
	struct keyring *keyring, struct now now);
void rotation_fini(struct rotation *rotation);

/* Writes keys that other members have given, and removes those that nobody needs any
 * more. To be called after the node has had input. */
void rotation_turn(struct rotation *rotation, struct now now);

/* What the owner's sealer_notice_handler has to call. It has no outputs. */
bool rotation_take_notice(struct rotation *rotation, const struct key *over,
	struct bytes body, struct writer *response, struct now now);

/* Begins a change, which ends with rotation_keys_written() and is not retried. Must not
 * be called while there is a `next`. On an error `reason` says what to do. */
enum err rotation_change(struct rotation *rotation, const struct key_request *request,
	char reason[KEY_REQUEST_REASON_SIZE]);

/* See retirement_forget(). It has no outputs. */
bool rotation_forget(struct rotation *rotation, struct bytes member, struct now now);

/* One of these follows each KEY_OUTPUT_KEYS and KEY_OUTPUT_HISTORY. The reason for a
 * failure goes into the log. */
void rotation_keys_written(
	struct rotation *rotation, enum err result, const char *reason, struct now now);
void rotation_history_written(
	struct rotation *rotation, enum err result, const char *reason);

/* The keyring could not be saved, so it is written again. May precede the start. */
void rotation_note_unsaved(struct rotation *rotation, const char *reason);
