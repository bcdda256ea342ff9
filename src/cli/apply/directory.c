/* SPDX-License-Identifier: MIT */
#include "cli/apply/directory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "cli/apply/state_directory.h"
#include "cli/apply/transaction.h"
#include "cli/apply/warnings.h"
#include "cli/args/report.h"
#include "cli/io/state_file.h"
#include "os/file.h"

void
directory_init(struct directory *directory, const char *path, const char *state_path,
	const char *file)
{
	*directory = (struct directory){
		.path = path,
		.state_path = state_path,
		.file = file,
		.mode = 0777,
		.fd = -1,
		.state_fd = -1,
	};
	ledger_init(&directory->ledger);
}

void
directory_fini(struct directory *directory)
{
	ledger_fini(&directory->ledger);
	file_access_free(directory->access);
	if (directory->state_fd >= 0 &&
		(directory->state_path != NULL || directory->file != NULL))
		close(directory->state_fd);
	if (directory->fd >= 0)
		close(directory->fd);
}

/* Returns the path of the state of a single file; free() it. */
static char *
file_state_path(const char *path, const char *file)
{
	return mem_format("%s/" FILE_NAME_RESERVED ".%s.state", path, file);
}

bool
directory_has_undo_log(const char *path, const char *file)
{
	char *state_path =
		file != NULL ? file_state_path(path, file) : mem_copy_string(path);
	int fd = open(state_path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	bool is_pending = fd >= 0 && transaction_is_pending(fd);

	if (fd >= 0)
		close(fd);
	free(state_path);
	return is_pending;
}

/* Reports errno, and returns false. */
static bool
fail(struct failure *failure, const char *action, const char *path)
{
	if (errno == EAGAIN)
		failure_report(failure, errno,
			"another rumor mirror or release follower is using %s", path);
	else
		failure_report(failure, errno, "cannot %s %s: %s%s", action, path,
			strerror(errno),
			errno == ENOENT || errno == ENOTDIR
				? "; give a directory whose parent exists"
				: "");
	return false;
}

static bool
is_in_place(const struct directory *directory)
{
	struct stat opened;
	struct stat named;

	return directory->fd >= 0 && fstat(directory->fd, &opened) == 0 &&
	       stat(directory->path, &named) == 0 && opened.st_dev == named.st_dev &&
	       opened.st_ino == named.st_ino &&
	       state_file_is_in_place(&directory->ledger.file);
}

/* Excludes a process whose ledger is elsewhere. A directory can only have read locks,
 * so each process takes one and looks for others. Unlike flock(2), this lock is not
 * inherited by the guards of programs, which outlive a killed process.
 *
 * Byte 0 stands for the whole directory, and a later byte for each single file. */
static bool
lock(const struct directory *directory, struct failure *failure)
{
	struct flock own = {.l_type = F_RDLCK, .l_whence = SEEK_SET, .l_len = 1};

	if (directory->file != NULL)
		own.l_start =
			1 + (off_t)(hash_bytes(bytes_of_string(directory->file), 0) %
				    INT32_MAX);

	struct flock other = own;

	other.l_type = F_WRLCK;
	if (fcntl(directory->fd, F_SETLK, &own) != 0 ||
		fcntl(directory->fd, F_GETLK, &other) != 0 || other.l_type == F_UNLCK)
		return true;
	errno = EAGAIN;
	if (directory->file == NULL)
		return fail(failure, "lock", directory->path);
	failure_report(failure, errno, "another rumor render is using %s/%s",
		directory->path, directory->file);
	return false;
}

/* Replaces `*fd`. A directory that it creates gets `access`, or else `mode`. */
static bool
open_or_create(const char *path, mode_t mode, const struct file_access *access, int *fd,
	struct failure *failure)
{
	bool is_created = mkdir(path, access != NULL ? 0700 : mode) == 0;

	if (is_created ? !directory_flush_parent(path) : errno != EEXIST)
		return fail(failure, "create", path);

	int opened = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (opened < 0)
		return fail(failure, "open", path);
	if (*fd >= 0)
		close(*fd);
	*fd = opened;
	/* If this fails, the directory stays private. */
	if (is_created)
		file_access_apply(opened, access, ACCESS_NOT_CHOSEN);
	return true;
}

static bool
open_state(struct directory *directory, struct failure *failure)
{
	bool is_first = directory->state_fd < 0;
	bool is_created = access(directory->state_path, F_OK) != 0;

	if (!open_or_create(
		    directory->state_path, 0700, NULL, &directory->state_fd, failure))
		return false;
	if (!state_directory_check(directory, failure)) {
		if (is_created)
			rmdir(directory->state_path);
		return false;
	}
	return !is_first || directory->file != NULL ||
	       state_directory_move(directory, failure);
}

/* With a `state_path`, existing state is moved there. */
static bool
open_file_state(struct directory *directory, struct failure *failure)
{
	char *beside = file_state_path(directory->path, directory->file);
	char *path = file_state_path(
		directory->state_path != NULL ? directory->state_path : directory->path,
		directory->file);
	bool is_open = false;

	if (directory->state_path == NULL || rename(beside, path) == 0 ||
		errno == ENOENT)
		is_open =
			open_or_create(path, 0700, NULL, &directory->state_fd, failure);
	else if (errno == ENOTEMPTY || errno == EEXIST)
		failure_report(failure, errno,
			"both %s and %s exist; remove the obsolete one", beside, path);
	else
		fail(failure, "move", beside);
	free(beside);
	free(path);
	return is_open;
}

static bool
reopen(struct directory *directory, struct failure *failure)
{
	bool is_separate = directory->state_path != NULL;
	bool is_first = directory->fd < 0;
	struct stat status;

	state_file_close(&directory->ledger.file);
	if (!open_or_create(directory->path, directory->mode, directory->access,
		    &directory->fd, failure))
		return false;
	if (!is_separate && directory->file == NULL)
		directory->state_fd = directory->fd;
	if (!lock(directory, failure) ||
		(is_separate && !open_state(directory, failure)) ||
		(directory->file != NULL && !open_file_state(directory, failure)))
		return false;
	/* Those steps may close a descriptor of the directory, and so unlock it. */
	if (!lock(directory, failure))
		return false;
	if (is_first && fstatat(directory->state_fd, LEDGER_NAME, &status, 0) == 0)
		directory->last_run = status.st_mtim;
	if (!ledger_open(&directory->ledger, directory->state_fd))
		return fail(failure, "write to",
			is_separate ? directory->state_path : directory->path);
	return !is_separate || state_directory_claim(directory, failure);
}

bool
directory_prepare(struct directory *directory, bool *is_new, struct failure *failure)
{
	struct stat status;
	bool was_undone = false;

	if (!is_in_place(directory)) {
		*is_new = true;
		if (!reopen(directory, failure))
			return false;
	}
	if (fstat(directory->fd, &status) != 0)
		return fail(failure, "open", directory->path);
	file_access_free(directory->access);
	directory->access = file_access_read(directory->fd, &status);
	if (!transaction_is_pending(directory->state_fd))
		return true;
	*is_new = true;
	if (!transaction_recover(directory->fd, &directory->ledger, &was_undone))
		return fail(failure, "undo the interrupted change in", directory->path);
	if (was_undone) {
		report_note("restored the files in %s after an interrupted change",
			directory->path);
	}
	return true;
}

static void
warn_if_closed(const struct directory *directory, const char *name, json_t *warnings)
{
	struct stat status;

	if (fstatat(directory->fd, name, &status, 0) == 0 &&
		(status.st_mode & S_IXOTH) == 0 && status.st_uid == geteuid() &&
		status.st_gid == getegid())
		warnings_add(warnings, WARNING_ACCESS,
			"%s: the readers of the files cannot enter this directory; "
			"open it with chmod o+rx",
			name);
}

void
directory_warn_of_closed(const struct directory *directory, json_t *warnings)
{
	warn_if_closed(directory, ".", warnings);
	for (const struct ledger_entry *entry = ledger_first(&directory->ledger);
		entry != nullptr; entry = ledger_next(entry))
		if (file_name_is_directory(entry->name))
			warn_if_closed(directory, entry->name, warnings);
}
