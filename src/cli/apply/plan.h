/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <time.h>

#include "cli/apply/file_set.h"
#include "cli/apply/transaction.h"
#include "cli/io/file_access.h"

/*
 * Compares a directory with the files that it should have, and adds the steps that
 * remove the difference to a transaction. It changes no file, but records the access
 * that it sees in the ledger.
 *
 * If both `a` and `a/b` are wanted, only the latter is written. A directory that the
 * applier has created is removed with its last file.
 */
struct plan_request {
	const char *path;                 /* of the directory */
	const struct file_access *access; /* of the directory */
	struct access_choice choice;
	bool overwrites;
	struct timespec last_run; /* see struct directory */

	/* Receives what the steps destroy or leave behind, and how they change access;
	 * see cli/apply/warnings.h. */
	json_t *warnings;

	const struct file_set *applied;
	const struct file_set *changes; /* which override `applied` */
	bool checks_all;                /* all applied files, not only the changes */
	json_t *directory_modes;        /* see applier_set_directory_modes(); or NULL */

	/* Called for a file that cannot exist, with the reason as an errno: EEXIST if
	 * somebody else's file has the name. `change` is how replacing that would
	 * change its access, or NULL. */
	void (*on_refusal)(
		void *context, struct file *file, int error, const char *change);
	void *context;
};

/* Files that are correct but not owned are added to `adopted`, with their inode as the
 * signature. Returns false with errno set if the directory cannot be read. */
bool plan_make(const struct plan_request *request, struct transaction *transaction,
	struct file_set *adopted);

/* Whether an errno concerns only one name, and not the disk. */
bool plan_is_refusal(int error);
