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
	bool is_on_loopback;
	bool has_remote_member; /* one with an address other than loopback was seen */
	char *node;             /* NULL until it is known */
	char *stem;     /* the first choice of key; NULL until the node is known */
	char *key;      /* where the entry may be; NULL if nowhere */
	bool has_moved; /* `key` is under an earlier name of the node */
};

/* `address` is NULL for that of the node. `params` has "port", and perhaps "tags" and
 * "labels". Keeps `name`. */
void registration_init(struct registration *registration, struct rumor *rumor,
	const char *name, const char *address, const json_t *params);
void registration_fini(struct registration *registration);

/* Takes an item of member.watch. That of this node gives its name and address. A node
 * without a network falls back to loopback, where other hosts would find their own
 * servers, so the instance then keeps its former address. */
void registration_note_member(struct registration *registration, const json_t *member);

/* Whether the node is known, and the address means the same on all hosts. */
bool registration_has_address(const struct registration *registration);

/* Finds out whether this user may write the entry, without changing anything. */
enum rumor_result registration_check_access(const struct registration *registration);

/* Writes or removes the entry. Call it again after a failure, a change of the node, and
 * "kv.lost". Without `may_create`, an absent entry stays absent. Leaves reporting a
 * failure to the caller. */
enum rumor_result registration_update(
	struct registration *registration, bool is_listed, bool may_create);
