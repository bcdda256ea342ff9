/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "gossip/state/store.h"
#include "gossip/state/tombstones.h"
#include "gossip/sync/peer.h"

/*
 * Copies tombstones from the solver of an exchange to its teller; see stream_sync.h.
 *
 * A tombstone names its key only by a digest, so storing it deletes nothing. The solver
 * answers the keys that it was told of with deletes. The teller itself has to check
 * those that have reached it from elsewhere since.
 */
struct tombstone_sync {
	struct peer *peer;
	struct tomb_cursor cursor; /* solver: of the next tombstone to send */

	bool is_collecting;        /* teller: `arrivals` is attached to the store */
	struct store_tap arrivals; /* the keys to check */
	bool is_checking;
	bool checks_all; /* with `scan`, instead of only the arrivals */
	struct store_scan scan;
};

void tombstone_sync_init(struct tombstone_sync *sync, struct peer *peer);
void tombstone_sync_fini(struct tombstone_sync *sync);

/* Sends the tombstones that an item of the whole state may stand for. Returns false if
 * there are none. */
bool tombstone_sync_send_item(struct tombstone_sync *sync, uint64_t item);

/* Sends the next of all tombstones. Returns false at the end. With `is_exact`, none is
 * skipped when the table changes between calls. */
bool tombstone_sync_send_more(struct tombstone_sync *sync, bool is_exact);

/* Stores the entries of a TOMBSTONES message. */
void tombstone_sync_take(struct tombstone_sync *sync, struct bytes entries);

/* Sets whether the keys that are written from now on have to be checked. Returns the
 * previous setting. */
bool tombstone_sync_collect(struct tombstone_sync *sync, bool is_collecting);

/* Called when all tombstones have arrived. All keys are also checked if too many were
 * collected. */
void tombstone_sync_begin_check(struct tombstone_sync *sync, bool checks_all);

/* Deletes some of the keys that lose to tombstones. Returns false if none is left to
 * check. */
bool tombstone_sync_check_more(struct tombstone_sync *sync);
