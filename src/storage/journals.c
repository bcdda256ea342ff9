/* SPDX-License-Identifier: MIT */
#include "storage/journals.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "os/file.h"
#include "storage/import.h"
#include "storage/import_receipt.h"
#include "storage/journal_format.h"
#include "storage/provenance.h"

void
journals_init(struct journals *journals, const char *folder)
{
	*journals = (struct journals){
		.folder = {.path = mem_copy_string(folder), .fd = -1},
	};
	journals->path = folder_file(&journals->folder, JOURNAL_FILE);
	journals->new_path = folder_file(&journals->folder, JOURNAL_NEW_FILE);
	journals->temporary_path =
		folder_file(&journals->folder, JOURNAL_TEMPORARY_FILE);
}

void
journals_fini(struct journals *journals)
{
	journals_end_reading(journals);
	journal_close(&journals->journal);
	folder_close(&journals->folder);
	free(journals->path);
	free(journals->new_path);
	free(journals->temporary_path);
}

__attribute__((format(printf, 2, 3))) static void
warn(struct journals *journals, const char *format, ...)
{
	va_list arguments;

	if (journals->warning_count == JOURNALS_WARNING_MAX)
		return;
	va_start(arguments, format);
	(void)vsnprintf(journals->warnings[journals->warning_count++],
		STORAGE_REASON_SIZE, format, arguments);
	va_end(arguments);
}

/* --- the database of version 0.1 --- */

/* There is no journal. */
static enum err
load_database(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	const struct folder *folder = &journals->folder;
	enum err err;

	if (import_status(folder, false, &journals->import_fingerprint) ==
		IMPORT_DONE) {
		warn(journals,
			"%s/" IMPORT_FILE " is not imported a second time, because its "
			"keys may be outdated; to import it anyway, "
			"stop rumord and remove " JOURNAL_FILE
			" and " IMPORT_RECEIPT_FILE,
			folder->path);
		return explain_load(reason, ERR_NOT_FOUND, journals->path);
	}
	err = import_load(&journals->readers[0], folder, reason);
	journals->is_importing = err == ERR_OK;
	return err;
}

/* There is a journal, which takes precedence. */
static void
check_database(struct journals *journals)
{
	uint64_t fingerprint;

	if (import_status(&journals->folder, true, &fingerprint) == IMPORT_PENDING)
		warn(journals,
			"%s/" IMPORT_FILE
			" has changes by rumord 0.1 that are not in " JOURNAL_FILE
			", and is ignored; to import it, stop rumord and "
			"move " JOURNAL_FILE " aside; otherwise remove " IMPORT_FILE,
			journals->folder.path);
}

/* --- the journals --- */

static enum err
explain_journal(char reason[STORAGE_REASON_SIZE], enum err err,
	const struct journal_reader *reader, bool is_new)
{
	if (err != ERR_MALFORMED)
		return explain_load(reason, err, reader->journal.path);
	explain(reason,
		"%s is damaged or unreadable at offset %" PRIu64
		"; run `rumord --salvage` to recover the intact data, or move %s aside "
		"to start as a new node that gets all keys from the other nodes",
		reader->journal.path, reader->journal.end,
		is_new ? "it and " JOURNAL_FILE : "it");
	return err;
}

static void
warn_of_faults(struct journals *journals, const struct journal_reader *reader,
	bool may_be_running)
{
	journals->has_damage |= reader->is_repaired;
	if (reader->is_repaired)
		warn(journals,
			"%s has a damaged block with an intact copy; rumord repairs "
			"the file at startup",
			reader->journal.path);
	if (reader->dropped > 0 && !may_be_running)
		warn(journals,
			"%s: ignoring an incomplete commit of %" PRIu64
			" bytes at offset %" PRIu64
			" that is not known to have been flushed",
			reader->journal.path, reader->dropped, reader->journal.end);
}

static enum err
load_new_journal(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	struct journal_reader *reader = &journals->readers[1];
	enum err err = journal_load(reader, journals->new_path);
	struct stat status;

	if (err == ERR_OK || err == ERR_NOT_FOUND)
		return ERR_OK;
	/* A crash of version 0.2 can leave the file before it has a head. */
	if (err == ERR_MALFORMED && !reader->has_head &&
		stat(journals->new_path, &status) == 0 &&
		status.st_size <= (off_t)sizeof(struct journal_head)) {
		warn(journals,
			"ignoring the empty file %s; unless a crash left it empty, "
			"recent writes are missing",
			journals->new_path);
		journals->has_damage = journals->has_empty_new_file = true;
		return ERR_OK;
	}
	return explain_journal(reason, err, reader, true);
}

static bool
has_entry(const struct journals *journals, const char *name)
{
	return faccessat(journals->folder.fd, name, F_OK, 0) == 0;
}

enum err
journals_load(struct journals *journals, bool may_be_running,
	char reason[STORAGE_REASON_SIZE])
{
	struct journal_reader *readers = journals->readers;
	enum err err;

	if (!has_entry(journals, JOURNAL_FILE) && errno == ENOENT) {
		if (has_entry(journals, JOURNAL_NEW_FILE))
			warn(journals,
				"ignoring %s because there is no " JOURNAL_FILE
				"; at startup it is renamed to " JOURNAL_IGNORED_FILE,
				journals->new_path);
		return load_database(journals, reason);
	}
	err = load_new_journal(journals, reason);
	if (err == ERR_OK && (!readers[1].journal.is_open ||
				     readers[1].journal.head.complete == 0)) {
		err = journal_load(&readers[0], journals->path);
		err = explain_journal(reason, err, &readers[0], false);
	}
	if (err != ERR_OK)
		return err;
	check_database(journals);
	warn_of_faults(journals, &readers[0], may_be_running);
	warn_of_faults(journals, &readers[1], may_be_running);
	return ERR_OK;
}

enum err
journals_check_reading(
	const struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	if (journals->readers[0].is_unreadable)
		return explain_load(reason, ERR_MALFORMED, journals->path);
	if (journals->readers[1].is_unreadable)
		return explain_load(reason, ERR_MALFORMED, journals->new_path);
	return ERR_OK;
}

bool
journals_take_row(struct journals *journals, const struct row *row)
{
	if (!provenance_is_row(row))
		return false;
	for (size_t i = 0; i < 2; i++)
		if (journals->provenances[i] == PROVENANCE_UNRECORDED)
			journals->provenances[i] =
				provenance_of(&journals->readers[i].journal, row);
	return true;
}

const char *
journals_lost_writes(const struct journals *journals)
{
	for (size_t i = 0; i < 2; i++) {
		if (journals->provenances[i] == PROVENANCE_SALVAGED)
			return "was salvaged";
		if (journals->provenances[i] == PROVENANCE_COPIED)
			return "is a copy or a restored backup";
		if (provenance_is_truncated(&journals->readers[i].journal))
			return "was truncated or overwritten with an older copy";
	}
	/* Only a crash of version 0.2 leaves that file empty. */
	if (journals->has_empty_new_file &&
		journals->provenances[0] != PROVENANCE_UNRECORDED)
		return "has an empty " JOURNAL_NEW_FILE;
	return NULL;
}

void
journals_end_reading(struct journals *journals)
{
	if (journals->stage == JOURNALS_APPENDING && !journals->journal.is_open) {
		journals->journal = journals->readers[0].journal;
		journals->readers[0].journal.is_open = false;
	}
	journal_unload(&journals->readers[0]);
	journal_unload(&journals->readers[1]);
}

/* --- opening for a daemon --- */

enum err
journals_check_access(const struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	const struct folder *folder = &journals->folder;
	enum err err;
	int fd;

	if (faccessat(folder->fd, ".", W_OK, AT_EACCESS) != 0 && errno != EROFS)
		return explain_errno(reason, "write to", folder->path);
	fd = open(journals->path, O_RDWR | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	if (fd < 0)
		return errno == EACCES || errno == EPERM
			       ? explain_errno(reason, "write", journals->path)
			       : ERR_OK;
	err = folder_check_owner(fd, journals->path, reason);
	close(fd);
	return err;
}

/* Releases 0.1 and 0.2 let the group read these files. */
static void
restrict_modes(struct journals *journals)
{
	static const char *const names[] = {JOURNAL_FILE, JOURNAL_NEW_FILE, IMPORT_FILE,
		IMPORT_FILE ".before-accept"};
	const struct folder *folder = &journals->folder;
	struct stat status;

	for (size_t i = 0; i < countof(names); i++)
		if (fstatat(folder->fd, names[i], &status, 0) == 0 &&
			S_ISREG(status.st_mode) && (status.st_mode & 077) != 0 &&
			fchmodat(folder->fd, names[i], JOURNAL_MODE, 0) != 0 &&
			errno != EROFS)
			warn(journals, "cannot set the mode of %s/%s to 0600: %s",
				folder->path, names[i], strerror(errno));
}

/* The cache may hold what a failed flush has not written, so a commit or a rewrite that
 * was interrupted is not continued. */
static bool
can_append(const struct journals *journals)
{
	return journal_is_clean(&journals->readers[0]) &&
	       !has_entry(journals, JOURNAL_NEW_FILE);
}

/* The first rewrite would replace a second journal that was not read. */
static void
tidy_up(const struct journals *journals)
{
	int fd = journals->folder.fd;

	(void)unlinkat(fd, JOURNAL_TEMPORARY_FILE, 0);
	if (!has_entry(journals, JOURNAL_FILE))
		(void)renameat(fd, JOURNAL_NEW_FILE, fd, JOURNAL_IGNORED_FILE);
}

/* If the disk is full or read-only, the first rewrite creates the directory. */
enum err
journals_open(struct journals *journals, char reason[STORAGE_REASON_SIZE])
{
	struct folder *folder = &journals->folder;
	enum err err = folder_open(folder, true, reason);

	journals->was_closed = err == ERR_IO;
	if (err != ERR_OK)
		return err == ERR_IO ? ERR_OK : err;
	err = journals_check_access(journals, reason);
	if (err != ERR_OK)
		return err;
	err = journals_load(journals, false, reason);
	/* A state that only another build can read stays untouched. */
	if (err != ERR_VERSION)
		restrict_modes(journals);
	if (err == ERR_OK || err == ERR_NOT_FOUND)
		tidy_up(journals);
	if (err != ERR_OK || journals->is_importing)
		return err == ERR_NOT_FOUND ? ERR_OK : err;
	import_receipt_commit(folder);
	if (can_append(journals))
		journals->stage = JOURNALS_APPENDING;
	return ERR_OK;
}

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
