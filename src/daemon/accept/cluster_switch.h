/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "base/err.h"
#include "daemon/accept/accept_rule.h"
#include "storage/storage.h"

struct keyring;
struct keys;

/*
 * Replaces the key file, cluster.conf and the state as one transaction. Its record is a
 * JSON file in the state directory, whose name tells how far the transaction is:
 *
 *	accept.prepare  new files are being staged; the next start discards them
 *	accept.commit   all are on disk; they are installed before the state is opened
 *	accept.join     they are installed; the first sync and the import are pending
 *
 * All functions wait for the disk, so they are for a daemon that starts or stops.
 */
#define SWITCH_JOIN_FILE "accept.join"

/* An invitation whose target has not been reached; see accept_pending.h. */
#define SWITCH_PENDING_FILE "accept.pending"

struct cluster_switch {
	const struct keys *keys;        /* of this host */
	const struct keyring *new_keys; /* NULL to keep the key file */
	const char *cluster;
	const char *seeds;
	enum accept_action action; /* not ACCEPT_NONE */
	json_t *join; /* for switch_read_join(); an import adds to its "dumps" */
};

/* Saves a dump and the old keys, stages and commits. This takes one iteration of the
 * event loop, so that no write can miss the dump; the daemon has to restart after a
 * success. Adds the paths of the saved files to `result`. After an error, which has a
 * reason, nothing has changed. */
enum err switch_commit(const struct cluster_switch *change, json_t *result,
	char reason[STORAGE_REASON_SIZE]);

/* Installs a committed switch, or discards one that is not. The state must be closed.
 * Returns ERR_NOT_FOUND if there was nothing to install. After any other error, which
 * is logged, the state must not be opened. */
enum err switch_finish(const char *directory);

/* Predicts switch_finish() without changing anything. If that would replace the key
 * file, `ret_key_path` gets the path of the replacement; free() it. */
enum err switch_check(
	const char *directory, char **ret_key_path, char reason[STORAGE_REASON_SIZE]);

/* Returns `join` of the last installed switch as a new reference, or NULL. */
json_t *switch_read_join(const char *directory);

/* For a file in the state directory. */
bool switch_has_file(const char *directory, const char *name);
void switch_remove_file(const char *directory, const char *name);
