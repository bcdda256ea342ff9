/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "base/err.h"
#include "daemon/accept/accept_rule.h"
#include "storage/storage.h"

struct conf;
struct contact_view;
struct joining;
struct keyring;
struct keys;

struct accept_decision {
	enum accept_action action; /* not ACCEPT_NONE */
	const struct conf *invited;
	const struct contact_view *target;
	const struct keyring *new_keys; /* NULL if the own keys work */
};

bool accept_discards_state(enum accept_action action);

/* Saves a dump and the old keys, and commits the cluster switch. This waits for the
 * disk within one iteration of the event loop, so that no write can miss the dump; the
 * daemon has to restart after a success. Adds the paths of the saved files to `result`.
 * After an error, which has a reason, nothing has changed. */
MUST_CHECK enum err accept_commit(const struct keys *keys,
	const struct joining *joining, const struct accept_decision *decision,
	json_t *result, char reason[STORAGE_REASON_SIZE]);
