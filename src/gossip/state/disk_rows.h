/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/buffer.h"
#include "base/err.h"
#include "base/now.h"
#include "format/kept.h"
#include "gossip/settings.h"
#include "gossip/state/digest.h"
#include "gossip/state/dirty.h"
#include "gossip/state/store.h"
#include "gossip/state/tombstones.h"

/*
 * Turns the state into rows for the disk, and the rows back into the state at the next
 * start.
 *
 * table           row key             row value
 * KEPT_MEMBER     id                  record, ages
 * KEPT_KEY        key                 record, ages
 * KEPT_TOMBSTONE  digest of the key   stamp (u64), end (varint)
 *
 * The record has the format of the network. Its ages follow as varints, where the
 * network has them too: when the record ends, and when its tombstone does. They are
 * times in ms on two clocks that start with the state. The clock for records always
 * runs. The clock for tombstones runs only while a node uses the state. So neither a
 * wrong wall clock nor a long absence makes the node forget what was deleted.
 *
 * The end of a tombstone counts only if its bit 48 is set. Any other is permanent. That
 * includes all that releases up to 0.7 have written, since these do not show which ones
 * stand for permanent keys.
 *
 * A record that changes several times before the disk is ready for it is written once.
 */
struct disk_rows {
	struct store *store;
	struct dirty dirty;
	uint64_t start_ms;    /* when this node started, by the monotonic clock */
	uint64_t up_ms;       /* for how long nodes had used the state by then, */
	uint64_t off_ms;      /* and for how long none had */
	struct digest digest; /* the key of the last row, if that was a tombstone */
	struct buffer value;  /* of the last row */

	bool tells_all; /* all rows are being returned, and these are the positions: */
	struct tomb_cursor tombs;
	struct store_scan scan;
};

/* Records the changes of the store if `settings->keeps` is set. */
void disk_rows_init(struct disk_rows *disk_rows, struct store *store,
	const struct settings *settings, struct now now);
void disk_rows_fini(struct disk_rows *disk_rows);

/* See node_next_row() and node_tell_all(). A row of KEPT_OWN comes as removed, and the
 * module that noted it provides the value. */
bool disk_rows_next(struct disk_rows *disk_rows, struct row *ret_row);
void disk_rows_tell_all(struct disk_rows *disk_rows);

/* Puts a saved row back into the store. Returns ERR_MALFORMED if it is not such a row.
 * The caller has to show the stamp to the hybrid logical clock, and to call
 * tombstones_end_restoring() after the last row. */
enum err disk_rows_restore(
	struct disk_rows *disk_rows, const struct row *row, uint64_t *ret_stamp);

/* See node_rows_size(). */
uint64_t disk_rows_size(const struct disk_rows *disk_rows);

/* For how long nodes have used this state until now. */
uint64_t disk_rows_up_ms(const struct disk_rows *disk_rows);
