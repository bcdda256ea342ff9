/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct call;
struct control;
struct evbuffer;
struct figures;
struct reply;

/*
 * The deprecated parts of the control protocol, which clients of version 0.1 rely on.
 * The section DEPRECATED of rumor-control(7) lists them with their replacements.
 */

/* --- fields; each function adds to the object that is open in `reply` --- */

/* `generation` and `incarnation` of the node or member with this instance id. */
void compat_write_instance(uint64_t start, struct reply *reply);

void compat_write_member(const struct member_view *view, struct reply *reply);

/* For an item of member.join whose address was refused. */
void compat_write_join_error(enum err err, struct reply *reply);

/* For a cluster.diff.item that is about a member. */
void compat_write_diff_member(struct bytes id, struct reply *reply);

/* `part` is as for figures_write_part(). */
void compat_write_part(
	const struct figures *figures, const char *part, struct reply *reply);

/* --- metrics --- */

/* Samples of the drop counter `metric`; they must directly follow its other samples. */
void compat_write_drop_samples(const char *metric, struct evbuffer *text);

void compat_write_metrics(const struct figures *figures, struct evbuffer *text);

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

/* Returns the TTL to write for a request whose key is a fact. */
uint64_t compat_fact_ttl_ms(const struct call *call);

/* Binds a fact that the request has written to its connection, or unbinds it, depending
 * on the parameter `ephemeral`. */
void compat_bind_fact(struct call *call, struct version version);

/* Whether the request's connection can hold the fact within its limit. */
bool compat_has_room_for_fact(const struct call *call);

/* Returns the fact "@NODE/NAME" as "@self/NAME", in `space`. */
struct bytes compat_self_key(struct bytes key, uint8_t space[FULL_KEY_SIZE]);

/* Handles the ephemeral facts of an earlier process. After a reload they join
 * `control->returning`; otherwise they are deleted. */
void compat_init(struct control *control);
void compat_fini(struct control *control);
