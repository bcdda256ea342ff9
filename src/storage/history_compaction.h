/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "format/history_query.h"
#include "storage/history_file.h"

/*
 * Rewrites the history file without the revisions that exceed its limits, or that are
 * excluded or purged, and records gaps for them. The old file is intact until the new
 * one replaces it. It takes 24 bytes of temporary memory per revision.
 *
 * While the rest exceeds three quarters of the size limit, the top-level prefix that
 * uses most loses its older half. Keys without a slash count as one prefix. So do all
 * prefixes after the first 1024 of the file, the pool.
 */
struct compaction {
	uint64_t now_ms;
	const struct history_request *purge; /* or NULL */
	uint64_t purged_count;               /* result */
};

/* Returns ERR_IO, with a message in the file's statistics. */
enum err history_compact(struct history_file *file, struct compaction *compaction);
