/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/call/call.h"

/*
 * Delays a request until the node is ready for it. A node that is not synced has
 * outdated keys and lacks others. Its writes can lose to earlier ones, whose timestamps
 * it has not seen. `wait: "local"` passes the gate.
 */

/* The default timeouts. An uninitialized node may wait for its operator, so the reason
 * must reach clients that give up after 5 s. An initialized one syncs by itself, at the
 * latest when it has looked for its peers for 5 s. */
#define GATE_UNINITIALIZED_TIMEOUT_MS 4000
#define GATE_UNSYNCED_TIMEOUT_MS 10000

/* Returns whether the request need not wait. That never reverts. */
bool gate_is_open(const struct call *call);

/* The same for a request that reads only its key. */
bool gate_is_open_for_key(const struct call *call);

/* Run `step` once the gate is open, or fail with ERR_TIMEOUT and the reason. */
enum err gate_pass(struct call *call, call_step step);
enum err gate_pass_for_key(struct call *call, call_step step);
