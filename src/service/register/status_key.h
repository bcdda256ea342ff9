/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "client/rumor.h"
#include "service/register/registration.h"

/*
 * The status key of a registration: an expiring key that keeps the instance known while
 * it has no entry; see service/format/registry.h. Its ID is the same after a restart,
 * so that an instance replaces what it left behind. Registrars of one instance share
 * the key, and rewrite it only after a change of their own.
 *
 * Starts as zero. Times are those of loop_now().
 */
struct status_key {
	char *key;       /* where it may be; NULL if nowhere */
	char *text;      /* as last written or attempted */
	uint64_t due_ms; /* of the next write of the same text */
};

void status_key_fini(struct status_key *status);

/* Returns the key for a registration whose node is known; free() it. */
char *status_key_name(const struct registration *registration);

/* Writes the key if it has changed or is due. `reason` is "" for a healthy instance. A
 * failure is not reported, and the write is retried. */
void status_key_update(struct status_key *status,
	const struct registration *registration, const char *reason);

/* Makes a write due soon, because the key may be gone. */
void status_key_hurry(struct status_key *status);

/* Can be repeated after a failure, which it does not report. */
enum rumor_result status_key_delete(struct status_key *status, struct rumor *rumor);

/* Deletes the status and maintenance keys of nodes, as far as it may. Their names are
 * the keys of the object. Warns of any other failure. */
void status_keys_delete_of(struct rumor *rumor, const json_t *nodes);
