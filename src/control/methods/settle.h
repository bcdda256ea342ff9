/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "gossip/request.h"

struct call;
struct reply;

/* What the methods with the param `wait` have in common. */

/* Fails if params of quorum operations are given without `wait`. */
enum err settle_check_unused(struct call *call);

/* Runs a quorum operation, and responds as the method does without a quorum. */
enum err settle_run(struct call *call, enum settle_kind kind);

/* Adds to the result what only a quorum operation has, if the call is one. */
void settle_describe(const struct call *call, struct reply *reply);

/* Adds the token of a lock, and how long its lease lasts after the call began. */
void settle_describe_lock(
	const struct call *call, const struct lock_view *lock, struct reply *reply);
