/* SPDX-License-Identifier: MIT */
#include "storage/journals.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "os/file.h"
#include "storage/import.h"
#include "storage/import_receipt.h"

/* What a journal needs besides its rows. */
#define SPARE_SIZE ((uint64_t)512 << 10)

static enum err
lose(struct journals *journals, enum err err)
{
	journal_close(&journals->journal);
	unlink(journals->temporary_path);
	journals->stage = JOURNALS_LOST;
	return err;
}

/* Gives the result of a function of storage/journal.h its reason. */
static enum err
explain_write(struct journals *journals, enum err err, char reason[STORAGE_REASON_SIZE])
{
	if (err == ERR_OK)
		return ERR_OK;
	if (err == ERR_NOT_FOUND) {
		explain(reason,
			"the state in %s was removed or replaced while rumord was "
			"running",
			journals->folder.path);
		return lose(journals, err);
	}
	/* The rows in memory may become fewer, which those of a retry would not. */
	journals->lacks_room = journals->stage == JOURNALS_REBUILDING &&
			       (errno == ENOSPC || errno == EDQUOT);
	err = explain_errno(reason, "write", journals->path);
	return journals->journal.is_broken || journals->lacks_room ? lose(journals, err)
								   : err;
}

/* Like a file, a directory cannot be flushed a second time after a failure. A rebuild
 * changes its entries again. */
static enum err
flush_folder(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	if (!directory_flush(journals->folder.fd))
		return lose(journals,
			explain_errno(reason, "write", journals->folder.path));
	journals->is_directory_flushed = true;
	return ERR_OK;
}

static enum err
rename_journal(
	struct journals *journals, const char *path, char reason[STORAGE_REASON_SIZE])
{
	if (rename(journals->journal.path, path) != 0)
		return lose(journals, explain_errno(reason, "write", path));
	journals->journal.path = path;
	return flush_folder(journals, reason);
}

static bool
exists(const char *path)
{
	return access(path, F_OK) == 0 || errno != ENOENT;
}

/* --- the beginning of a rewrite --- */

/* If the disk was missing at the start there can be a state on it. It was not read, so
 * it must not be replaced. */
static enum err
reopen_folder(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	struct folder *folder = &journals->folder;
	enum err err = ERR_OK;

	if (folder->fd < 0)
		err = folder_open(folder, true, reason);
	if (err == ERR_OK && journals->was_closed &&
		(faccessat(folder->fd, JOURNAL_FILE, F_OK, 0) == 0 ||
			faccessat(folder->fd, IMPORT_FILE, F_OK, 0) == 0)) {
		explain(reason,
			"%s contains a state that was unreadable at startup; restart "
			"rumord to load it",
			folder->path);
		return ERR_BUSY;
	}
	journals->was_closed &= err != ERR_OK;
	return err == ERR_NOT_FOUND ? ERR_IO : err;
}

/* A commit of a compaction is durable only if those in the old file are. */
static enum err
flush_old_journal(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	const struct commit commit = {.flushes = true};
	struct batches none;
	enum err err;

	if (journals->stage != JOURNALS_APPENDING || journals_are_durable(journals))
		return ERR_OK;
	batches_init(&none);
	err = journals_commit(journals, &none, &commit, reason);
	batches_fini(&none);
	return err;
}

enum err
journals_begin_rewrite(
	struct journals *journals, uint64_t size, char reason[STORAGE_REASON_SIZE])
{
	struct journal journal = {0};
	enum err err;

	if (journals->stage != JOURNALS_LOST && journals->stage != JOURNALS_APPENDING)
		return ERR_OK;
	err = reopen_folder(journals, reason);
	if (err == ERR_OK)
		err = flush_old_journal(journals, reason);
	if (err == ERR_OK && journals->lacks_room &&
		folder_free_size(&journals->folder) < size + SPARE_SIZE) {
		explain(reason, "cannot write %s: %s; a rewrite needs %" PRIu64 " MiB",
			journals->path, strerror(ENOSPC),
			((size + SPARE_SIZE) >> 20) + 1);
		err = ERR_QUOTA;
	}
	if (err != ERR_OK)
		return err;
	/* A new inode has none of the pages that a failed flush has left in the cache.
	 */
	if ((unlink(journals->temporary_path) != 0 && errno != ENOENT) ||
		journal_create(&journal, journals->temporary_path) != ERR_OK) {
		err = explain_errno(reason, "write", journals->temporary_path);
		journal_close(&journal);
		return err;
	}
	journal_close(&journals->journal);
	journals->journal = journal;
	journals->stage = journals->stage == JOURNALS_LOST
				  ? JOURNALS_REBUILDING
				  : JOURNALS_BEGINNING_COMPACTION;
	return ERR_OK;
}

/* --- its end --- */

static enum err
end_rewrite(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	const struct folder *folder = &journals->folder;
	enum err err = journal_complete(&journals->journal);

	if (err == ERR_OK && journals->is_importing)
		err = import_receipt_prepare(folder, journals->import_fingerprint);
	if (err != ERR_OK)
		return lose(journals, explain_errno(reason, "write", journals->path));
	if (journals->stage != JOURNALS_COMPACTING && exists(journals->new_path))
		err = rename_journal(journals, journals->new_path, reason);
	if (err == ERR_OK)
		err = rename_journal(journals, journals->path, reason);
	if (err != ERR_OK)
		return err;
	if (journals->is_importing)
		import_receipt_commit(folder);
	journals->is_importing = journals->lacks_room = false;
	journals->stage = JOURNALS_APPENDING;
	return ERR_OK;
}

/* --- commits --- */

enum err
journals_commit(struct journals *journals, struct batches *batches,
	const struct commit *commit, char reason[STORAGE_REASON_SIZE])
{
	bool ends = commit->ends_rewrite && journals->stage != JOURNALS_APPENDING;
	bool begins = journals->stage == JOURNALS_BEGINNING_COMPACTION;
	enum err err = ERR_OK;

	assert(journals->stage != JOURNALS_LOST);
	/* The process before may have ended between a rename and its flush. */
	if (journals->stage == JOURNALS_APPENDING && !journals->is_directory_flushed)
		err = flush_folder(journals, reason);
	if (err == ERR_OK) {
		err = journal_append(
			&journals->journal, batches, commit->flushes || begins || ends);
		err = explain_write(journals, err, reason);
	}
	if (err != ERR_OK || (!begins && !ends))
		return err;
	if (ends)
		return end_rewrite(journals, reason);
	journals->stage = JOURNALS_COMPACTING;
	return rename_journal(journals, journals->new_path, reason);
}

bool
journals_are_durable(const struct journals *journals)
{
	return (journals->stage == JOURNALS_APPENDING ||
		       journals->stage == JOURNALS_COMPACTING) &&
	       journals->journal.head.flushed == journals->journal.end;
}

enum err
journals_scrub(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	const struct journal *journal = &journals->journal;
	struct journal_reader reader;
	enum err err;

	assert(journals->stage == JOURNALS_APPENDING);
	err = explain_write(journals, journal_flush(&journals->journal), reason);
	if (err != ERR_OK)
		return err;
	journal_uncache(journals->path);
	err = journal_load(&reader, journals->path);
	journal_unload(&reader);
	if (err == ERR_IO)
		return explain_errno(reason, "read", journals->path);
	if (err == ERR_NOT_FOUND ||
		(err == ERR_OK && reader.journal.head.salt != journal->head.salt))
		return explain_write(journals, ERR_NOT_FOUND, reason);
	if (err == ERR_OK && !reader.is_repaired &&
		reader.journal.end == journal->end && reader.dropped == 0 &&
		!exists(journals->new_path))
		return ERR_OK;
	explain(reason, "%s is damaged", journals->path);
	return lose(journals, ERR_MALFORMED);
}
