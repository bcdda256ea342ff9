/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "cli/apply/file_name.h"
#include "cli/apply/ledger.h"
#include "cli/io/file_access.h"

/*
 * A set of changes to a directory that can be undone, also after a crash.
 *
 * The steps are first written to .rumor-mirror.undo/log. New files are then written
 * under temporary names beside their targets, where they inherit group and ACL, and
 * each old file gets a hard link in .rumor-mirror.undo/. When all that is on disk, the
 * files are renamed in one pass. Removing the log commits the transaction. The undo
 * directory is beside the ledger.
 */

#define TRANSACTION_UNDO_NAME FILE_NAME_RESERVED ".undo"

/* The values are the letters in the log. */
enum step_kind {
	STEP_CREATE = 'c',
	STEP_REPLACE = 'r',
	STEP_REMOVE = 'd',
	STEP_MKDIR = 'm',
	STEP_RMDIR = 'x',
	STEP_CHMOD = 'a', /* of a directory, from that of `access` to `mode` */
};

struct step {
	enum step_kind kind;
	char *name;
	bool is_early;  /* it makes way for new files, so it precedes their writing */
	bool was_owned; /* before the transaction */

	/* For what is created, and for a directory that may have to be restored. */
	struct file_access *access; /* NULL for the default */
	struct access_choice choice;
	struct bytes content; /* borrowed */
	bool is_link;         /* so the content is a string */

	/* For a directory that is narrowed; otherwise 0. See ledger_set_modes(). */
	mode_t full_mode;
	mode_t mode;

	int fd;          /* of the new file until it is flushed; otherwise -1 */
	uint64_t hash;   /* of a created file, if the step was read from the log */
	bool lacks_link; /* the old file has to be moved away instead */
};

struct transaction {
	int directory;
	struct ledger *ledger;
	struct step *steps;
	size_t count;
	size_t size;
	mode_t withheld; /* may be set: permissions that nothing new gets by default */

	uint64_t id;             /* part of the temporary names */
	int undo;                /* the directory of the log; -1 before it exists */
	const char *failed_name; /* of the step that has failed; NULL for none */
};

void transaction_init(
	struct transaction *transaction, int directory, struct ledger *ledger);
void transaction_fini(struct transaction *transaction);

/* Returns a new step, which is valid until the next call. It owns its `access`. */
struct step *transaction_add(
	struct transaction *transaction, enum step_kind kind, const char *name);

/* The other functions return false with errno set if they fail. */

/* Carries out the early steps and then the others, each in their order. Follow it with
 * transaction_undo() or, after success only, transaction_commit(). */
bool transaction_perform(struct transaction *transaction);
bool transaction_commit(struct transaction *transaction);

/* If this fails the log stays, for transaction_recover(). */
bool transaction_undo(struct transaction *transaction);

/* Whether a transaction has left something behind in the ledger's directory. */
bool transaction_is_pending(int state_directory);

/* Undoes it, unless it was committed. */
bool transaction_recover(int directory, struct ledger *ledger, bool *ret_was_undone);
