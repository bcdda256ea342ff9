/* SPDX-License-Identifier: MIT */
#include "storage/import.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

enum err
import_load(struct journal_reader *reader, const struct folder *folder,
	char reason[STORAGE_REASON_SIZE])
{
	char *path = folder_file(folder, IMPORT_FILE);
	enum err err = ERR_VERSION;

	(void)reader;
	if (access(path, F_OK) != 0)
		err = explain_load(
			reason, errno == ENOENT ? ERR_NOT_FOUND : ERR_IO, path);
	else
		explain(reason,
			"%s is a state of rumord 0.1, which a build --without-lmdb "
			"cannot import; start a build with LMDB on it once, or move it "
			"aside to start as a new node",
			path);
	free(path);
	return err;
}
