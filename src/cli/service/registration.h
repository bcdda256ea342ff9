/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "client/rumor.h"

/*
 * The entry of one service instance: an ephemeral key whose value names its owner.
 *
 * Every write and delete is conditional, and touches only an absent key or one of this
 * owner. If the ID `PORT` is taken, the entry gets `PORT.2` and so on. So two
 * registrations never remove or fight over each other's entries, and unlike random IDs,
 * restarts do not pile up tombstones.
 */
struct registration {
	struct rumor *rumor;
	const char *name;
	json_t *value;
	bool has_fixed_address;
	char *stem;     /* the first choice of key; NULL until the node is known */
	char *key;      /* where the entry may be; NULL if nowhere */
	bool has_moved; /* `key` is under an earlier name of the node */
};

/* `address` is NULL for that of the node. `params` has "port" and perhaps "tags". Keeps
 * `name`. */
void registration_init(struct registration *registration, struct rumor *rumor,
	const char *name, const char *address, const json_t *params);
void registration_fini(struct registration *registration);

/* Takes the name and address of this node from its item of member.watch. */
void registration_set_node(struct registration *registration, const json_t *member);

/* Finds out whether this user may write the entry, without changing anything. */
enum rumor_result registration_check_access(const struct registration *registration);

/* Writes or removes the entry. Call it again after a failure, a change of the node, and
 * "kv.lost". Leaves reporting a failure to the caller. */
enum rumor_result registration_update(
	struct registration *registration, bool is_listed);
