/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "client/rumor.h"
#include "service/register/registration.h"
#include "service/register/status_key.h"

/*
 * A registrar's watch of the keys that disable its instance; see
 * service/format/registry.h. To save a connection slot, the same watch notices the loss
 * of the status key.
 */
struct maintenance {
	/* The caller sets these, and leaves the rest zero. */
	const struct registration *registration;
	struct status_key *status;

	unsigned watch_id;
	json_t *items; /* by key; see registry_decode() */
	bool has_warned;
};

void maintenance_fini(struct maintenance *maintenance);

/* Replaces the watch, and reads the keys. Call it once the node is known and synced,
 * and after each reconnection, since the node's name and the access rules may have
 * changed. Warns and succeeds if the access rules deny it. After a failure, the former
 * keys stay in effect. */
enum rumor_result maintenance_watch(struct maintenance *maintenance);

/* Returns why the instance is disabled, or NULL if it is not. */
const char *maintenance_reason(const struct maintenance *maintenance);
