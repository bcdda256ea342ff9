/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "gossip/request.h"

struct reply;

/*
 * The deprecated parts of the control protocol, which clients of version 0.1 rely on.
 * The section DEPRECATED of rumor-control(7) lists them with their replacements.
 */

/* --- fields; each function adds to the object that is open in `reply` --- */

/* Changes with each restart and is the same on all nodes, but is not ordered. */
static inline uint64_t
compat_generation(uint64_t start)
{
	return start & UINT32_MAX;
}

/* `generation` and `incarnation` of the node or member with this instance id. */
void compat_write_instance(uint64_t start, struct reply *reply);

void compat_write_member(const struct member_view *view, struct reply *reply);

/* For an item of member.join whose address was refused. */
void compat_write_join_error(enum err err, struct reply *reply);

/* For a cluster.diff.item that is about a member. */
void compat_write_diff_member(struct bytes id, struct reply *reply);

/* --- ephemeral facts --- */

/*
 * The wire format has no ephemeral facts, so such a fact is a lease: an ordinary fact
 * with a TTL, which the daemon renews while the connection lasts. Whatever happens to
 * the daemon, the fact expires on all nodes. No other fact is written with exactly this
 * TTL, so that it also identifies ephemeral facts on other nodes and after a restart.
 */
#define COMPAT_LEASE_MS 29999

static inline bool
compat_is_ephemeral_fact(const struct item *item)
{
	return item->life_ms == COMPAT_LEASE_MS && item->key.data[0] == '@';
}

#define COMPAT_SELF "@self/"

/* Returns the fact "@NODE/NAME" as "@self/NAME", in `space`. */
struct bytes compat_self_key(struct bytes key, uint8_t space[FULL_KEY_SIZE]);
