/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buffer.h"
#include "format/history_query.h"
#include "storage/history_file.h"

/* Where a revision is in the history file. */
struct history_entry {
	const uint8_t *key;
	uint64_t at;
	uint32_t len;
	uint32_t key_len;
};

/*
 * The revisions that a query is about, ordered by key and then from old to new. It is
 * kept from one page to the next, so that a query scans the file once. A rewrite or a
 * salvage of the file makes it invalid. All zeros is an empty index.
 */
struct history_index {
	struct history_entry *entries;
	size_t count;
	size_t next;        /* the first entry of the next page */
	struct buffer keys; /* the prefix of the query, then the keys of the entries */
	size_t prefix_len;
	uint64_t expired_ms; /* the time of the latest revision that is too old; or 0 */
};

/* Scans the file. Returns false if it is damaged; the index then has what precedes the
 * damage. */
bool history_index_build(struct history_index *index, const struct history_file *file,
	const struct history_request *request, uint64_t now_ms);

/* Makes the index empty. */
void history_index_clear(struct history_index *index);

/* Whether the request asks for the next page. */
bool history_index_continues(
	const struct history_index *index, const struct history_request *request);

/* Returns the number of entries from `next` on that have its key. */
size_t history_index_key_count(const struct history_index *index);
