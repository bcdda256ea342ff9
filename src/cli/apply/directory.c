/* SPDX-License-Identifier: MIT */
#include "cli/apply/directory.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/apply/transaction.h"
#include "cli/args/report.h"
#include "cli/io/state_file.h"
#include "client/rumor.h"
#include "os/file.h"

void
directory_init(struct directory *directory, const char *path)
{
	*directory = (struct directory){.path = path, .fd = -1};
	ledger_init(&directory->ledger);
}

void
directory_fini(struct directory *directory)
{
	ledger_fini(&directory->ledger);
	file_access_free(directory->access);
	if (directory->fd >= 0)
		close(directory->fd);
}

static bool
is_in_place(const struct directory *directory)
{
	struct stat opened;
	struct stat named;

	return directory->fd >= 0 &&
	       directory->ledger.file.directory == directory->fd &&
	       fstat(directory->fd, &opened) == 0 &&
	       stat(directory->path, &named) == 0 && opened.st_dev == named.st_dev &&
	       opened.st_ino == named.st_ino &&
	       state_file_is_in_place(&directory->ledger.file);
}

static const char *
reopen(struct directory *directory)
{
	bool is_created =
		mkdir(directory->path, directory->access != NULL ? 0700 : 0777) == 0;

	if (is_created ? !directory_flush_parent(directory->path) : errno != EEXIST)
		return "create";

	int fd = open(directory->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return "open";
	if (directory->fd >= 0)
		close(directory->fd);
	directory->fd = fd;
	/* If this fails, the directory stays private. */
	if (is_created)
		file_access_apply(fd, directory->access, ACCESS_NOT_CHOSEN);
	return ledger_open(&directory->ledger, fd) ? NULL : "write to";
}

const char *
directory_prepare(struct directory *directory, bool *is_new)
{
	struct stat status;
	bool was_undone = false;

	if (!is_in_place(directory)) {
		const char *failure = reopen(directory);

		*is_new = true;
		if (failure != NULL)
			return failure;
	}
	if (fstat(directory->fd, &status) != 0)
		return "open";
	file_access_free(directory->access);
	directory->access = file_access_read(directory->fd, &status);
	if (!transaction_is_pending(directory->fd))
		return NULL;
	*is_new = true;
	if (!transaction_recover(directory->fd, &directory->ledger, &was_undone))
		return "undo the interrupted change in";
	if (was_undone) {
		report(RUMOR_OK, "restored the files in %s after an interrupted change",
			directory->path);
	}
	return NULL;
}
