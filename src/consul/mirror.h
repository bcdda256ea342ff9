/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/tree.h"
#include "consul/index.h"

/*
 * A copy of the keys under the root, without that prefix, and with their indexes.
 *
 * A deleted key leaves a tombstone, so that the index of its prefixes changes. When
 * there are too many, all are dropped, and the floor rises instead: the least index of
 * any prefix or absent key.
 */
struct mirror {
	struct tree entries;
	size_t tombstone_count;
	uint64_t index; /* of the last change */
	uint64_t floor;
};

#define MIRROR_TOMBSTONE_COUNT_MAX 4096

/* rumord's versions have a fixed length, and sort as text. */
#define MIRROR_VERSION_SIZE 34

/*
 * A write of this process that repeats a key's value, on the condition of its version.
 * Its success proves that nothing came between the two, so the key keeps its index. An
 * equal value alone proves nothing, since a watch omits intermediate ones.
 *
 * The change can arrive before the response, so it is held back until the renewal ends.
 */
struct mirror_renewal {
	char held_version[MIRROR_VERSION_SIZE]; /* empty until a change has arrived */
};

/* Valid until the next change of the mirror. */
struct mirror_entry {
	struct tree_node node;
	uint64_t create_index;
	uint64_t modify_index;
	struct mirror_renewal *renewal; /* or NULL */
	uint32_t key_len;
	uint32_t value_len;
	char version[MIRROR_VERSION_SIZE]; /* of a tombstone: the last one seen */
	bool is_deleted;
	bool is_ephemeral;
	char key[]; /* a string, followed by the value */
};

/* `index` is the first one. */
void mirror_init(struct mirror *mirror, uint64_t index);
void mirror_fini(struct mirror *mirror);

void mirror_set(struct mirror *mirror, const char *key, struct bytes value,
	const char *version);
void mirror_set_ephemeral(struct mirror *mirror, const char *key, bool is_ephemeral);
void mirror_delete(struct mirror *mirror, const char *key);

/* Returns false unless the key has this value and version, and no other renewal. The
 * renewal must stay in place until it has ended. */
bool mirror_begin_renewal(struct mirror *mirror, const char *key, struct bytes value,
	const char *version, struct mirror_renewal *renewal);

/* Applies the change that was held back, with a new index unless it is `written`: the
 * version of the successful write, or "". Returns whether there was such a change. Does
 * nothing if the renewal has not begun, has ended, or was overtaken by another change.
 */
bool mirror_end_renewal(struct mirror *mirror, const char *key,
	const struct mirror_renewal *renewal, const char *written);

/* These return no tombstones, and NULL if there is no such key. `after` is a key with
 * the prefix, or NULL. */
const struct mirror_entry *mirror_find(const struct mirror *mirror, const char *key);
const struct mirror_entry *mirror_first(
	const struct mirror *mirror, const char *prefix, const char *after);
const struct mirror_entry *mirror_next(
	const struct mirror_entry *entry, const char *prefix);

struct bytes mirror_value(const struct mirror_entry *entry);

/* The index of a key that exists is its `modify_index`, which clients pass to cas. */
struct summary mirror_summarize(
	const struct mirror *mirror, const char *name, bool is_prefix);

/* Whether the write with this version, or a later one, has arrived. */
bool mirror_has_seen(const struct mirror *mirror, const char *key, const char *version);
