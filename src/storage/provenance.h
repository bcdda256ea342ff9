/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "format/kept.h"
#include "storage/journal.h"

/*
 * Finds out whether a journal is the very file that was last written, with all of its
 * flushed commits. Checksums cannot: an older copy is a valid journal too.
 *
 * Each file has a row of KEPT_OWN, named after its salt, with its birth time and inode
 * number. A copy has other ones. The inode number is only compared if a birth time is
 * unknown, because some file systems assign new numbers at each mount. Files of release
 * 0.2 have no such row until the first commit of a later release.
 *
 * A file that is overwritten in place keeps both. So the flushed size is recorded in an
 * extended attribute, if the file system has them. The size is part of the attribute's
 * name, because `cp -a` would overwrite a value. The attribute is set after the flush
 * and is not flushed itself: it can be too low, but never too high.
 *
 * A snapshot of a whole file system or block device is not detected.
 */
enum provenance {
	PROVENANCE_UNRECORDED,
	PROVENANCE_ORIGINAL,
	PROVENANCE_COPIED,
	PROVENANCE_SALVAGED,
};

/* Adds the row that identifies the open journal, or that marks it as salvaged. */
void provenance_put(const struct journal *journal, struct batches *batches);
void provenance_put_salvaged(const struct journal *journal, struct batches *batches);

/* Whether this is such a row, of any file. */
bool provenance_is_row(const struct row *row);

/* Returns what such a row says about the journal: PROVENANCE_UNRECORDED if it belongs
 * to another file, or the journal is closed. */
enum provenance provenance_of(const struct journal *journal, const struct row *row);

/* Records the flushed size of the journal. Errors are ignored. */
void provenance_record_flush(struct journal *journal);

/* Whether the file was once flushed beyond its last whole commit. */
bool provenance_is_truncated(const struct journal *journal);
