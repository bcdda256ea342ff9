/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/buffer.h"
#include "base/err.h"
#include "gossip/state/digest.h"
#include "storage/folder.h"
#include "storage/journal_reader.h"
#include "storage/storage.h"

/*
 * Reads the state file of earlier versions of rumord, which is an LMDB database. Only
 * this module needs LMDB, and only it knows what was in the rows of version 0.1.
 */
#define IMPORT_FILE "state.mdb"

/* Copies the rows of the database in the folder into a journal in memory, and loads
 * that. The `path` of the journal is NULL. Returns ERR_NOT_FOUND if there is no
 * database, ERR_MALFORMED if it is damaged, ERR_VERSION in a build without LMDB
 * (import_omitted.c), ERR_DENIED or ERR_IO, each with a reason. */
enum err import_load(struct journal_reader *reader, const struct folder *folder,
	char reason[STORAGE_REASON_SIZE]);

/*
 * Converts the rows of version 0.1 to those of gossip/state/disk_rows.h. The new
 * records depend on nothing but the old ones, so all nodes of a cluster get the same.
 * They must stay byte for byte those that version 0.2 makes.
 * Deleted keys become tombstones that live for the full time from now on, because
 * version 0.1 saved their end by the wall clock.
 */
struct renewal {
	uint64_t wall_ms;    /* now */
	uint64_t away_ms;    /* how long ago the last commit was */
	struct digest key;   /* of the last row, if that is a tombstone */
	struct buffer value; /* of the last row */
	struct buffer
		writers; /* of all members so far, see OLD_WRITERS_KEY; unsorted */
};

/* Replaces an old row by the new one, which is valid until the next call. The rows of
 * KEPT_OWN come first. Returns ERR_MALFORMED if it is not such a row. */
enum err import_renew(struct renewal *renewal, struct row *row);
