/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "storage/folder.h"
#include "storage/journal.h"
#include "storage/journal_reader.h"
#include "storage/provenance.h"
#include "storage/storage.h"

/*
 * The journal files of a state directory, and the order of writes and renames that
 * replaces them safely.
 *
 * Every rewrite begins in JOURNAL_TEMPORARY_FILE, which a start never reads.
 *
 * A compaction renames that to JOURNAL_NEW_FILE after its first commit. Until it ends,
 * the rows of both JOURNAL_FILE and JOURNAL_NEW_FILE count, so commits stay durable.
 *
 * A rebuild does not rely on the existing files, and nothing in it is durable before
 * its end. It replaces JOURNAL_NEW_FILE first, if there is one: a complete file of that
 * name supersedes JOURNAL_FILE.
 */
#define JOURNAL_FILE "state.journal"
#define JOURNAL_NEW_FILE JOURNAL_FILE ".new"
#define JOURNAL_TEMPORARY_FILE JOURNAL_FILE ".tmp"

#define JOURNAL_IGNORED_FILE JOURNAL_NEW_FILE ".ignored"

#define JOURNALS_WARNING_MAX 4

enum journals_stage {
	JOURNALS_LOST, /* only a rebuild can follow */
	JOURNALS_REBUILDING,
	JOURNALS_APPENDING,
	JOURNALS_BEGINNING_COMPACTION,
	JOURNALS_COMPACTING,
};

struct journals {
	struct folder folder;
	char *path;
	char *new_path;
	char *temporary_path;

	/* Until journals_end_reading(). */
	struct journal_reader readers[2];
	char warnings[JOURNALS_WARNING_MAX][STORAGE_REASON_SIZE];
	size_t warning_count;
	bool has_damage; /* that does not prevent a start */
	bool has_empty_new_file;
	enum provenance provenances[2]; /* of the readers, from journals_take_row() */

	enum journals_stage stage;
	struct journal journal;    /* that gets the next commit */
	bool was_closed;           /* the directory could not be opened at the start */
	bool lacks_room;           /* the last rebuild has filled the disk */
	bool is_directory_flushed; /* since the start */
	bool is_importing; /* the rows are from the database, which has no receipt yet
			    */
	uint64_t import_fingerprint;
};

void journals_init(struct journals *journals, const char *folder);
void journals_fini(struct journals *journals);

/* Loads the readers, and changes nothing. The directory must be open. Warnings about a
 * commit that is not complete are left out if a daemon `may_be_running`. Returns the
 * errors of journal_load() and import_load(), with a reason. */
enum err journals_load(struct journals *journals, bool may_be_running,
	char reason[STORAGE_REASON_SIZE]);

/* See storage_check_access(). */
enum err journals_check_access(
	const struct journals *journals, char reason[STORAGE_REASON_SIZE]);

/* Locks the directory, loads the readers and sets the stage; see storage_open(). */
enum err journals_open(struct journals *journals, char reason[STORAGE_REASON_SIZE]);

/* Returns ERR_MALFORMED, with a reason, if rows could not be read after the check. */
enum err journals_check_reading(
	const struct journals *journals, char reason[STORAGE_REASON_SIZE]);

/* To be called with each row that is read. Returns true if it describes a file, and is
 * not for the user of the storage. */
bool journals_take_row(struct journals *journals, const struct row *row);

/* See storage_lost_writes(). */
const char *journals_lost_writes(const struct journals *journals);

void journals_end_reading(struct journals *journals);

/*
 * The functions below return ERR_NOT_FOUND if somebody has removed or replaced the
 * file, and other errors if the disk fails; each with a reason. The call can be
 * repeated, unless the stage has become JOURNALS_LOST.
 */

/* Begins a rebuild or a compaction, unless one is under way. Once a rebuild has filled
 * the disk, this returns ERR_QUOTA until there is room for `size` bytes of rows. */
enum err journals_begin_rewrite(
	struct journals *journals, uint64_t size, char reason[STORAGE_REASON_SIZE]);

enum err journals_commit(struct journals *journals, struct batches *batches,
	const struct commit *commit, char reason[STORAGE_REASON_SIZE]);

/* Flushes the journal and verifies its checksums, between rewrites. Returns
 * ERR_MALFORMED, and the stage becomes JOURNALS_LOST, if it is damaged. */
enum err journals_scrub(struct journals *journals, char reason[STORAGE_REASON_SIZE]);

/* Whether all commits so far would survive a power cut. */
bool journals_are_durable(const struct journals *journals);
