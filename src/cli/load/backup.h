/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "cli/args/invocation.h"
#include "cli/load/load_entries.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_rules.h"
#include "client/rumor.h"

/*
 * The file that `dump -o` is about to replace. A key that differs from it has either
 * been changed since, or been lost with a state, and then the file may be the only
 * copy. Clusters have no ID, so this compares the keys and the members to tell which.
 */
struct backup {
	const char *path; /* set by the caller; NULL if there is nothing to replace */

	/* Private. */
	const char *prefix; /* which the names in the file lack */
	struct load_rules rules;
	struct load_entries entries; /* those that `load` could restore on this node */
	uint64_t written_ms;         /* of the file */
	char *state_id;              /* NULL unless the file is a dump; "" before 0.3 */
	size_t found_count;          /* of the entries whose key this node has */
	size_t found_fact_count;     /* of those, the facts */
	size_t same_count;           /* with the same value */
	bool is_damaged;             /* the dump may have further keys */
	bool shares_write;           /* this node has a version that the file has */
	bool is_behind;              /* it has an older one */
};

/* Reads the file as a dump, or else as an export of `prefix` in `format`. Borrows from
 * `status`, the result of cluster.status. Reports a failure. */
enum rumor_result backup_read(struct backup *backup, enum load_format format,
	const char *prefix, const json_t *status);

/* Takes each item of kv.list that the new file has. */
void backup_compare(struct backup *backup, const json_t *item);

/* Reports and returns RUMOR_CONFLICT unless the node's state succeeds the file's. */
enum rumor_result backup_check(const struct backup *backup,
	struct invocation *invocation, const json_t *status);

void backup_fini(struct backup *backup);
