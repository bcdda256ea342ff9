/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/call/call.h"

/*
 * Delays a request until the node is ready for it. A node that is not synced has
 * outdated keys and lacks others. Its writes can lose to earlier ones, whose timestamps
 * it has not seen. `wait: "local"` passes the gate.
 */
enum gate {
	GATE_NONE,
	GATE_SYNCED,
};

/* The default timeouts. An uninitialized node may wait for its operator, so the reason
 * must reach clients that give up after 5 s. An initialized one syncs by itself, at the
 * latest when it has looked for its peers for 5 s. */
#define GATE_UNINITIALIZED_TIMEOUT_MS 4000
#define GATE_UNSYNCED_TIMEOUT_MS 10000

/* Returns whether the node is ready. That never reverts. */
bool gate_is_open(const struct call *call, enum gate gate);

/* Runs `step` once the node is ready, or fails with ERR_TIMEOUT and the reason. */
enum err gate_pass(struct call *call, enum gate gate, call_step step);

/* Returns the gate for reading the key of the request. */
enum gate gate_of_read(const struct call *call);
