/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/types.h"

struct call;
struct control;

/* The ephemeral facts of version 0.1, as leases; see control/rpc/compat.h. */

/* Returns the TTL to write for a request whose key is a fact. */
uint64_t compat_fact_ttl_ms(const struct call *call);

/* Binds a fact that the request has written to its connection, or unbinds it, depending
 * on the parameter `ephemeral`. */
void compat_bind_fact(struct call *call, struct version version);

/* Whether the request's connection can hold the fact within its limit. */
bool compat_has_room_for_fact(const struct call *call);

/* Handles the ephemeral facts of an earlier process. After a reload they join
 * `control->returning`; otherwise they are deleted. */
void compat_init(struct control *control);
void compat_fini(struct control *control);
