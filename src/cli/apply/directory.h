/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/apply/ledger.h"
#include "cli/io/file_access.h"

/* The applier's directory. It follows the path if somebody removes or replaces it. */
struct directory {
	const char *path;
	int fd; /* -1 until it has been opened */
	struct file_access
		*access; /* as last seen, for when it has to be created again */
	struct ledger ledger;
};

void directory_init(struct directory *directory, const char *path);
void directory_fini(struct directory *directory);

/* Makes sure that the directory at the path exists, is open and locked, and has no
 * interrupted transaction. Sets `*is_new` if any of that took work, after which its
 * files are unknown.
 *
 * Returns NULL, or what has failed, such as "create", with errno set. EAGAIN means that
 * another process has the lock. */
const char *directory_prepare(struct directory *directory, bool *is_new);
