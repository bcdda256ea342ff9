/* SPDX-License-Identifier: MIT */
#include "gossip/compat.h"

#include "base/bytes.h"
#include "base/pack.h"
#include "format/kept.h"
#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "gossip/state/store.h"
#include "gossip/types.h"

void
node_set_old_writers(struct node *node, struct bytes old_writers)
{
	node->old_writers = old_writers;
}

uint64_t
compat_find_writer(const struct node *node, uint64_t writer)
{
	size_t low = 0;
	size_t high = node->old_writers.len / OLD_WRITER_SIZE;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		struct reader entry = reader_of(
			bytes_of(node->old_writers.data + middle * OLD_WRITER_SIZE,
				OLD_WRITER_SIZE));
		uint64_t found = read_u64(&entry);

		if (found == writer)
			return read_u64(&entry);
		if (found < writer)
			low = middle + 1;
		else
			high = middle;
	}
	return 0;
}

struct version
node_resolve_version(const struct node *node, struct bytes key, struct version version)
{
	const struct record *record =
		version.stamp == 0 ? NULL : store_find(&node->store, SPACE_KEYS, key);

	/* A version of 0.1 ends in the writer id. An imported fact has the id of its
	 * owner in that place. */
	if (record != NULL && record->stamp == version.stamp &&
		(record->writer == version.hash ||
			record->writer == compat_find_writer(node, version.hash)))
		version.hash = record->hash;
	return version;
}
