/* SPDX-License-Identifier: MIT */
#include "cli/apply/transaction.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "os/clock.h"
#include "os/file.h"

#define LOG_NAME "log"
#define DIRECTORY_FLAGS (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

/* Above this many steps, one syncfs(2) is faster than an fsync(2) for each. */
#define FSYNC_COUNT_MAX 32

/* More than any value. */
#define CREATED_SIZE_MAX ((size_t)64 << 20)

/* The places that a step uses. */
struct places {
	struct parent parent;
	char temporary[64]; /* in the parent */
	char backup[24];    /* in the undo directory */
};

typedef bool (*step_action)(struct transaction *transaction, struct step *step,
	const struct places *places);

void
transaction_init(struct transaction *transaction, int directory, struct ledger *ledger)
{
	*transaction = (struct transaction){
		.directory = directory,
		.ledger = ledger,
		.id = clock_us(CLOCK_REALTIME),
		.undo = -1,
	};
}

void
transaction_fini(struct transaction *transaction)
{
	int error = errno;

	for (size_t i = 0; i < transaction->count; i++) {
		if (transaction->steps[i].fd >= 0)
			close(transaction->steps[i].fd);
		free(transaction->steps[i].name);
		file_access_free(transaction->steps[i].access);
	}
	free(transaction->steps);
	if (transaction->undo >= 0)
		close(transaction->undo);
	errno = error;
}

struct step *
transaction_add(struct transaction *transaction, enum step_kind kind, const char *name)
{
	transaction->steps = mem_grow(transaction->steps, transaction->count,
		&transaction->size, sizeof(struct step));
	transaction->steps[transaction->count] = (struct step){
		.kind = kind,
		.name = mem_copy_string(name),
		.was_owned = ledger_owns(transaction->ledger, name),
		.choice = ACCESS_NOT_CHOSEN,
		.fd = -1,
	};
	return &transaction->steps[transaction->count++];
}

static bool
close_keeping_errno(int fd, bool is_done)
{
	int error = errno;

	if (fd >= 0 && close(fd) != 0 && is_done)
		return false;
	errno = error;
	return is_done;
}

/* Whether errno says that there is nothing of the expected type under a name. */
static bool
is_absent(void)
{
	return errno == ENOENT || errno == ENOTDIR || errno == EISDIR ||
	       errno == ELOOP || errno == ENAMETOOLONG;
}

static int
state_directory_of(const struct transaction *transaction)
{
	return transaction->ledger->file.directory;
}

/* --- passes over the steps --- */

enum pass {
	PASS_STRICT,
	PASS_EXISTING, /* skips steps whose parent does not exist */
	PASS_BACKWARD, /* likewise */
};

static bool
each_step(struct transaction *transaction, enum pass pass, step_action action)
{
	struct places places;
	bool is_done = true;

	parent_init(&places.parent, transaction->directory);
	for (size_t i = 0; is_done && i < transaction->count; i++) {
		size_t index = pass == PASS_BACKWARD ? transaction->count - 1 - i : i;
		struct step *step = &transaction->steps[index];

		snprintf(places.backup, sizeof(places.backup), "%zu", index);
		snprintf(places.temporary, sizeof(places.temporary),
			FILE_NAME_RESERVED ".%" PRIx64 ".%zu", transaction->id, index);
		is_done = parent_open(&places.parent, step->name)
				  ? action(transaction, step, &places)
				  : pass != PASS_STRICT && is_absent();
		if (!is_done)
			transaction->failed_name = step->name;
	}
	parent_close(&places.parent);
	return is_done;
}

static bool
flush_parent(
	struct transaction *transaction, struct step *step, const struct places *places)
{
	(void)step;
	return places->parent.fd == transaction->directory ||
	       directory_flush(places->parent.fd);
}

/* Makes all that has been done so far durable. */
static bool
flush(struct transaction *transaction)
{
	if (transaction->count > FSYNC_COUNT_MAX)
		return syncfs(transaction->directory) == 0;
	return each_step(transaction, PASS_EXISTING, flush_parent) &&
	       directory_flush(transaction->undo) &&
	       directory_flush(transaction->directory);
}

/* --- the log: the id, then "KIND WAS_OWNED ACCESS|HASH NAME" for each step --- */

static bool
write_log(struct transaction *transaction)
{
	char *text = NULL;
	size_t len = 0;
	FILE *stream = mem_open_stream(&text, &len);

	fprintf(stream, "%" PRIx64 "\n", transaction->id);
	for (size_t i = 0; i < transaction->count; i++) {
		const struct step *step = &transaction->steps[i];
		char *detail = step->kind == STEP_RMDIR || step->kind == STEP_CHMOD
				       ? file_access_format(step->access)
				       : mem_format("%" PRIx64,
						 step->kind == STEP_CREATE
							 ? hash_bytes(step->content, 0)
							 : 0);

		fprintf(stream, "%c %d %s %s\n", step->kind, step->was_owned, detail,
			step->name);
		free(detail);
	}
	(void)fclose(stream);

	int fd = openat(transaction->undo, LOG_NAME,
		O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	bool is_done = close_keeping_errno(fd,
		fd >= 0 && file_write_all(fd, bytes_of(text, len)) && fsync(fd) == 0);

	free(text);
	return is_done && directory_flush(transaction->undo) &&
	       directory_flush(state_directory_of(transaction));
}

static bool
read_step(struct transaction *transaction, char *line)
{
	char *name = strlen(line) > 4 ? strchr(line + 4, ' ') : NULL;
	struct step *step;

	if (name == NULL || strchr("crdmxa", line[0]) == NULL ||
		!file_name_is_valid_entry(name + 1))
		return false;
	*name++ = '\0';
	step = transaction_add(transaction, (enum step_kind)line[0], name);
	step->was_owned = line[2] == '1';
	step->access = file_access_parse(line + 4);
	step->hash = strtoull(line + 4, NULL, 16);
	return true;
}

/* No step begins before the log is complete, so a damaged end means nothing. */
static bool
read_log(struct transaction *transaction)
{
	struct buffer text;
	bool is_read;

	buffer_init(&text, SIZE_MAX / 2);
	is_read = file_read_at(transaction->undo, LOG_NAME, &text) &&
		  buffer_append(&text, bytes_of("", 1)) == ERR_OK;
	if (is_read) {
		char *line;
		char *end;

		transaction->id = strtoull((char *)text.data, &line, 16);
		for (line += *line == '\n'; (end = strchr(line, '\n')) != NULL;
			line = end + 1) {
			*end = '\0';
			if (!read_step(transaction, line))
				break;
		}
	}
	buffer_fini(&text);
	return is_read;
}

/* Removes the log, and only then the backups. */
static bool
remove_log(struct transaction *transaction)
{
	if ((unlinkat(transaction->undo, LOG_NAME, 0) != 0 && errno != ENOENT) ||
		!directory_flush(transaction->undo))
		return false;

	DIR *stream = fdopendir(transaction->undo);

	if (stream == NULL)
		return false;
	for (const struct dirent *entry; (entry = readdir(stream)) != NULL;)
		unlinkat(transaction->undo, entry->d_name, 0);
	closedir(stream);
	transaction->undo = -1;
	unlinkat(state_directory_of(transaction), TRANSACTION_UNDO_NAME, AT_REMOVEDIR);
	return true;
}

/* --- forward --- */

/* Completes a new file or directory, and records its name as owned. */
static bool
claim(struct transaction *transaction, const struct step *step, int fd)
{
	struct stat status;

	if (!file_access_apply(fd, step->access, step->choice) ||
		fstat(fd, &status) != 0)
		return false;
	ledger_set_inode(transaction->ledger, step->name, status.st_ino);
	return true;
}

static bool
make_directory(struct transaction *transaction, const struct step *step,
	const struct parent *parent)
{
	mode_t mode = step->mode != 0 ? step->mode : 0777 & ~transaction->withheld;

	if (mkdirat(parent->fd, parent->leaf, step->access != NULL ? 0700 : mode) != 0)
		return false;

	int fd = openat(parent->fd, parent->leaf, DIRECTORY_FLAGS);

	return close_keeping_errno(fd, fd >= 0 && claim(transaction, step, fd));
}

/* Keeps the set-group-ID and sticky bits. */
static bool
change_mode(const struct parent *parent, mode_t mode)
{
	int fd = openat(parent->fd, parent->leaf, DIRECTORY_FLAGS);
	struct stat status;

	return close_keeping_errno(
		fd, fd >= 0 && fstat(fd, &status) == 0 &&
			    fchmod(fd, (status.st_mode & 07000) | (mode & 0777)) == 0 &&
			    directory_flush(fd));
}

static bool
make_temporary_link(struct transaction *transaction, const struct step *step,
	const struct places *places)
{
	int directory = places->parent.fd;
	struct stat status;

	if (symlinkat((const char *)step->content.data, directory, places->temporary) !=
			0 ||
		fchownat(directory, places->temporary, step->choice.uid,
			step->choice.gid, AT_SYMLINK_NOFOLLOW) != 0 ||
		fstatat(directory, places->temporary, &status, AT_SYMLINK_NOFOLLOW) !=
			0)
		return false;
	ledger_set_inode(transaction->ledger, step->name, status.st_ino);
	return true;
}

static bool
write_temporary(
	struct transaction *transaction, struct step *step, const struct places *places)
{
	bool is_default = step->access == NULL && step->choice.mode < 0;
	int fd = openat(places->parent.fd, places->temporary,
		O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
		is_default ? 0666 & ~transaction->withheld : 0600);
	bool is_written = fd >= 0 && claim(transaction, step, fd) &&
			  file_write_all(fd, step->content);

	if (!is_written || transaction->count > FSYNC_COUNT_MAX)
		return close_keeping_errno(fd, is_written);
	/* If all files are under way before the first fsync(2), they share a journal
	 * commit. */
	sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE);
	step->fd = fd;
	return true;
}

static bool
flush_temporary(
	struct transaction *transaction, struct step *step, const struct places *places)
{
	int fd = step->fd;

	(void)transaction;
	(void)places;
	step->fd = -1;
	return fd < 0 || close_keeping_errno(fd, fsync(fd) == 0);
}

static bool
move_to_backup(const struct transaction *transaction, const struct places *places)
{
	return renameat(places->parent.fd, places->parent.leaf, transaction->undo,
		       places->backup) == 0;
}

/* Does what the programs that read the directory do not notice, and the early steps. */
static bool
prepare(struct transaction *transaction, struct step *step, const struct places *places)
{
	if (step->kind == STEP_MKDIR)
		return make_directory(transaction, step, &places->parent);
	if (step->kind == STEP_CHMOD && step->is_early)
		return change_mode(&places->parent, step->mode);
	if (step->kind == STEP_REMOVE && step->is_early)
		return move_to_backup(transaction, places);
	if (step->kind == STEP_REPLACE &&
		linkat(places->parent.fd, places->parent.leaf, transaction->undo,
			places->backup, 0) != 0) {
		/* Not all file systems have hard links. */
		if (errno != EPERM && errno != EOPNOTSUPP && errno != EMLINK)
			return false;
		step->lacks_link = true;
	}
	if (step->is_link)
		return make_temporary_link(transaction, step, places);
	return (step->kind != STEP_CREATE && step->kind != STEP_REPLACE) ||
	       write_temporary(transaction, step, places);
}

static bool
publish(struct transaction *transaction, struct step *step, const struct places *places)
{
	const struct parent *parent = &places->parent;

	if (step->is_early)
		return true;
	if (step->kind == STEP_REMOVE)
		return move_to_backup(transaction, places);
	if (step->kind == STEP_CHMOD)
		return change_mode(parent, step->mode);
	if (step->kind == STEP_RMDIR)
		return unlinkat(parent->fd, parent->leaf, AT_REMOVEDIR) == 0;
	return (!step->lacks_link || move_to_backup(transaction, places)) &&
	       renameat(parent->fd, places->temporary, parent->fd, parent->leaf) == 0;
}

static void
move_early_steps_first(struct transaction *transaction)
{
	struct step *sorted = mem_new_array(transaction->count, sizeof(*sorted));
	size_t count = 0;

	for (int is_early = 1; is_early >= 0; is_early--)
		for (size_t i = 0; i < transaction->count; i++)
			if (transaction->steps[i].is_early == is_early)
				sorted[count++] = transaction->steps[i];
	free(transaction->steps);
	transaction->steps = sorted;
	transaction->size = count;
}

bool
transaction_perform(struct transaction *transaction)
{
	if (transaction->count == 0)
		return true;
	move_early_steps_first(transaction);
	if (mkdirat(state_directory_of(transaction), TRANSACTION_UNDO_NAME, 0700) != 0)
		return false;
	transaction->undo = openat(state_directory_of(transaction),
		TRANSACTION_UNDO_NAME, DIRECTORY_FLAGS);
	return transaction->undo >= 0 && write_log(transaction) &&
	       each_step(transaction, PASS_STRICT, prepare) &&
	       each_step(transaction, PASS_STRICT, flush_temporary) &&
	       ledger_flush(transaction->ledger) && flush(transaction) &&
	       each_step(transaction, PASS_STRICT, publish);
}

bool
transaction_commit(struct transaction *transaction)
{
	if (transaction->count == 0)
		return true;
	if (!flush(transaction) || !remove_log(transaction))
		return false;
	for (size_t i = 0; i < transaction->count; i++) {
		const struct step *step = &transaction->steps[i];

		if (step->kind == STEP_REMOVE || step->kind == STEP_RMDIR)
			ledger_set_inode(transaction->ledger, step->name, 0);
		if (step->mode != 0)
			ledger_set_modes(transaction->ledger, step->name,
				step->full_mode, step->mode);
	}
	return true;
}

/* --- backward: each step may have been done in part, not at all, or undone before ---
 */

static bool
restore_backup(struct transaction *transaction, const struct step *step,
	const struct places *places)
{
	const struct parent *parent = &places->parent;
	struct stat status;

	if (renameat(transaction->undo, places->backup, parent->fd, parent->leaf) !=
			0 &&
		!is_absent())
		return false;
	if (step->was_owned &&
		fstatat(parent->fd, parent->leaf, &status, AT_SYMLINK_NOFOLLOW) == 0)
		ledger_set_inode(transaction->ledger, step->name, status.st_ino);
	return true;
}

/* Whether somebody else has written a file of this name since the process was killed.
 */
static bool
is_superseded(const struct step *step, const struct parent *parent)
{
	struct buffer found;
	bool is_other;

	if (step->hash == 0)
		return false;

	char *target = link_read_at(parent->fd, parent->leaf);

	buffer_init(&found, CREATED_SIZE_MAX);
	if (target != NULL)
		is_other = hash_bytes(bytes_of_string(target), 0) != step->hash;
	else if (file_read_at(parent->fd, parent->leaf, &found))
		is_other = hash_bytes(buffer_bytes(&found), 0) != step->hash;
	else
		is_other = errno == EFBIG || errno == ESPIPE;
	free(target);
	buffer_fini(&found);
	return is_other;
}

static bool
revert(struct transaction *transaction, struct step *step, const struct places *places)
{
	const struct parent *parent = &places->parent;
	bool is_file = step->kind == STEP_CREATE || step->kind == STEP_REPLACE;
	bool was_unpublished =
		is_file && unlinkat(parent->fd, places->temporary, 0) == 0;

	switch (step->kind) {
	case STEP_CREATE:
		return was_unpublished || is_superseded(step, parent) ||
		       unlinkat(parent->fd, parent->leaf, 0) == 0 || is_absent() ||
		       errno == EINVAL || errno == EILSEQ;
	case STEP_REPLACE:
	case STEP_REMOVE:
		return restore_backup(transaction, step, places);
	case STEP_MKDIR:
		/* It stays if somebody else has put a file into it. */
		unlinkat(parent->fd, parent->leaf, AT_REMOVEDIR);
		return true;
	case STEP_RMDIR:
		return make_directory(transaction, step, parent) || errno == EEXIST ||
		       errno == ENOENT;
	case STEP_CHMOD:
		/* If it is not permitted, neither was the step. */
		return step->access == NULL ||
		       change_mode(parent, step->access->mode) || is_absent() ||
		       errno == EPERM;
	}
	return false;
}

bool
transaction_undo(struct transaction *transaction)
{
	if (transaction->undo < 0)
		return true;
	if (!each_step(transaction, PASS_BACKWARD, revert) || !flush(transaction))
		return false;
	for (size_t i = 0; i < transaction->count; i++)
		if (!transaction->steps[i].was_owned)
			ledger_set_inode(
				transaction->ledger, transaction->steps[i].name, 0);
	/* On a full disk this fails, and the next flush makes up for it. */
	ledger_flush(transaction->ledger);
	return remove_log(transaction);
}

bool
transaction_is_pending(int state_directory)
{
	struct stat status;

	return fstatat(state_directory, TRANSACTION_UNDO_NAME, &status,
		       AT_SYMLINK_NOFOLLOW) == 0;
}

bool
transaction_recover(int directory, struct ledger *ledger, bool *ret_was_undone)
{
	struct transaction transaction;
	bool is_done;

	transaction_init(&transaction, directory, ledger);
	transaction.undo = openat(state_directory_of(&transaction),
		TRANSACTION_UNDO_NAME, DIRECTORY_FLAGS);
	if (transaction.undo < 0) {
		*ret_was_undone = false;
		return errno == ENOENT;
	}
	is_done = (read_log(&transaction) || errno == ENOENT) &&
		  transaction_undo(&transaction);
	*ret_was_undone = transaction.count > 0;
	transaction_fini(&transaction);
	return is_done;
}
