/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "format/kept.h"
#include "storage/storage.h"

/*
 * Replaces damaged journals by one with the rows of all their valid batches. The
 * damaged files stay, under other names. An interrupted salvage can be repeated.
 * storage_lost_writes() reports the new journal as salvaged.
 */

struct salvage_file {
	const char *path;
	const char *kept_path;
	uint64_t batch_count; /* valid ones */
	bool is_unverified;   /* the head is lost, so checksums could not be verified */
};

struct salvage_gap {
	uint64_t at;
	uint64_t len;
	bool was_flushed; /* otherwise it may be a commit that a crash has interrupted
			   */
};

/* Gets each file, then its gaps, each with the rows that can be made out in it. Such a
 * row has no value, and its key may be damaged. The journals are only replaced if `end`
 * returns true, as the report cannot be had again afterwards. */
struct salvage_listener {
	void (*file)(const struct salvage_file *file);
	void (*gap)(const struct salvage_gap *gap);
	void (*row)(const struct row *row);
	bool (*end)(void);
};

struct salvage_result {
	size_t rows[KEPT_COUNT];
	bool is_lossy; /* rows may be missing */
};

/* Adds the row `if_lossy` to the new journal if rows may be missing. The new journal
 * gets the owner of the old one. Returns ERR_DUPLICATE if nothing is damaged,
 * ERR_MALFORMED if no batch is valid, and the errors of storage_inspect(); each with a
 * reason, and with the state unchanged. */
enum err salvage(const char *folder, const struct row *if_lossy,
	const struct salvage_listener *listener, char reason[STORAGE_REASON_SIZE],
	struct salvage_result *ret_result);
