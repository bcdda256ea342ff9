/* SPDX-License-Identifier: MIT */
#include "storage/journals.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "storage/import.h"
#include "storage/import_receipt.h"
#include "storage/journal_format.h"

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
		journals->has_damage = true;
		return ERR_OK;
	}
	return explain_journal(reason, err, reader, true);
}

static bool
exists(const struct journals *journals, const char *name)
{
	return faccessat(journals->folder.fd, name, F_OK, 0) == 0;
}

enum err
journals_load(struct journals *journals, bool may_be_running,
	char reason[STORAGE_REASON_SIZE])
{
	struct journal_reader *readers = journals->readers;
	enum err err;

	if (!exists(journals, JOURNAL_FILE) && errno == ENOENT) {
		if (exists(journals, JOURNAL_NEW_FILE))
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

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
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
	       !exists(journals, JOURNAL_NEW_FILE);
}

/* The first rewrite would replace a second journal that was not read. */
static void
tidy_up(const struct journals *journals)
{
	int fd = journals->folder.fd;

	(void)unlinkat(fd, JOURNAL_TEMPORARY_FILE, 0);
	if (!exists(journals, JOURNAL_FILE))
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
	restrict_modes(journals);
	err = journals_load(journals, false, reason);
	if (err == ERR_OK || err == ERR_NOT_FOUND)
		tidy_up(journals);
	if (err != ERR_OK || journals->is_importing)
		return err == ERR_NOT_FOUND ? ERR_OK : err;
	import_receipt_commit(folder);
	if (can_append(journals))
		journals->stage = JOURNALS_APPENDING;
	return ERR_OK;
}
