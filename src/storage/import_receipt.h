/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "storage/folder.h"
#include "storage/import.h"

/*
 * The database of version 0.1 stays in place after its import, as a backup.
 * The receipt is a file beside it that holds its fingerprint. It prevents a
 * second import of outdated keys when the journal is lost, and it shows whether 0.1 has
 * written to the database since.
 *
 * The receipt takes effect together with the journal: it is written under a temporary
 * name before the journal gets its name, and counts under that name if a journal
 * exists.
 */
#define IMPORT_RECEIPT_FILE IMPORT_FILE ".imported"

enum import_status {
	IMPORT_ABSENT,  /* there is no database that can be read */
	IMPORT_PENDING, /* it was never imported, or has changed since */
	IMPORT_DONE,
};

/* Compares the database with its receipt, and changes nothing. Sets `ret_fingerprint`
 * unless the database is absent. */
enum import_status import_status(
	const struct folder *folder, bool has_journal, uint64_t *ret_fingerprint);

/* Writes and flushes the temporary receipt. Returns ERR_IO, with errno set. */
enum err import_receipt_prepare(const struct folder *folder, uint64_t fingerprint);

/* Gives a temporary receipt its name, once the journal exists. After a failure the next
 * start tries again. */
void import_receipt_commit(const struct folder *folder);
