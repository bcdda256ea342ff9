/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/call/call.h"
#include "gossip/request.h"

struct reply;

/* What the methods with the param `wait` have in common. */

/* Runs a quorum write or a replication, and responds as the method does without a
 * quorum. */
enum err settle_run(struct call *call, enum settle_kind kind);

/* Runs `step` once this node has nothing older than a quorum: of the key, or with
 * SETTLE_KIND_FETCH of any key. */
enum err settle_read(struct call *call, enum settle_kind kind, call_step step);

/* Adds to the result what only a quorum operation has, if the call is one. */
void settle_describe(const struct call *call, struct reply *reply);

/* Adds the token of a lock, and how long its lease lasts after the call began. */
void settle_describe_lock(
	const struct call *call, const struct lock_view *lock, struct reply *reply);
