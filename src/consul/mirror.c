/* SPDX-License-Identifier: MIT */
#include "consul/mirror.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

/* The field names and indexes of a key in a response. */
#define ENTRY_OVERHEAD 120

static struct mirror_entry *
entry_of(const struct tree_node *node)
{
	return tree_element(node, struct mirror_entry, node);
}

static struct bytes
key_of(const struct tree_node *node)
{
	const struct mirror_entry *entry = entry_of(node);

	return bytes_of(entry->key, entry->key_len);
}

/* Also returns tombstones. */
static struct mirror_entry *
find_any(const struct mirror *mirror, const char *key)
{
	return entry_of(tree_find(&mirror->entries, bytes_of_string(key)));
}

static bool
is_under(const struct tree_node *node, const char *prefix)
{
	return node != NULL && bytes_has_prefix(key_of(node), bytes_of_string(prefix));
}

/* --- changes --- */

void
mirror_init(struct mirror *mirror, uint64_t index)
{
	*mirror = (struct mirror){.index = index, .floor = index};
	tree_init(&mirror->entries, key_of);
}

static void
drop_entries(struct mirror *mirror, bool keeps_live)
{
	struct tree_node *next;

	for (struct tree_node *it = tree_first(&mirror->entries); it != NULL;
		it = next) {
		next = tree_next(it);
		if (keeps_live && !entry_of(it)->is_deleted)
			continue;
		tree_remove(&mirror->entries, it);
		free(entry_of(it));
	}
	mirror->tombstone_count = 0;
	mirror->floor = mirror->index;
}

void
mirror_fini(struct mirror *mirror)
{
	drop_entries(mirror, false);
}

static struct mirror_entry *
put(struct mirror *mirror, const char *key, struct bytes value, const char *version)
{
	struct mirror_entry *old = find_any(mirror, key);
	size_t key_size = strlen(key) + 1;
	struct mirror_entry *entry = mem_new(sizeof(*entry) + key_size + value.len);

	mirror->index++;
	entry->modify_index = mirror->index;
	entry->create_index =
		old != NULL && !old->is_deleted ? old->create_index : mirror->index;
	entry->key_len = (uint32_t)(key_size - 1);
	entry->value_len = (uint32_t)value.len;
	snprintf(entry->version, sizeof(entry->version), "%s", version);
	memcpy(entry->key, key, key_size);
	if (value.len > 0)
		memcpy(entry->key + key_size, value.data, value.len);
	if (old == NULL) {
		tree_insert(&mirror->entries, &entry->node);
		return entry;
	}
	if (old->is_deleted)
		mirror->tombstone_count--;
	tree_replace(&mirror->entries, &old->node, &entry->node);
	free(old);
	return entry;
}

void
mirror_set(
	struct mirror *mirror, const char *key, struct bytes value, const char *version)
{
	const struct mirror_entry *old = find_any(mirror, key);

	if (old != NULL && old->renewal != NULL &&
		old->renewal->held_version[0] == '\0' &&
		bytes_equal(mirror_value(old), value))
		snprintf(
			old->renewal->held_version, MIRROR_VERSION_SIZE, "%s", version);
	else
		put(mirror, key, value, version);
}

void
mirror_set_ephemeral(struct mirror *mirror, const char *key, bool is_ephemeral)
{
	struct mirror_entry *entry = find_any(mirror, key);

	if (entry != NULL)
		entry->is_ephemeral = is_ephemeral;
}

bool
mirror_begin_renewal(struct mirror *mirror, const char *key, struct bytes value,
	const char *version, struct mirror_renewal *renewal)
{
	struct mirror_entry *entry = find_any(mirror, key);

	if (entry == NULL || entry->is_deleted || entry->renewal != NULL ||
		strcmp(entry->version, version) != 0 ||
		!bytes_equal(mirror_value(entry), value))
		return false;
	renewal->held_version[0] = '\0';
	entry->renewal = renewal;
	return true;
}

bool
mirror_end_renewal(struct mirror *mirror, const char *key,
	const struct mirror_renewal *renewal, const char *written)
{
	struct mirror_entry *entry = find_any(mirror, key);

	if (entry == NULL || entry->renewal != renewal)
		return false;
	entry->renewal = NULL;
	if (renewal->held_version[0] == '\0')
		return false;
	memcpy(entry->version, renewal->held_version, sizeof(entry->version));
	if (strcmp(entry->version, written) != 0)
		entry->modify_index = ++mirror->index;
	return true;
}

void
mirror_delete(struct mirror *mirror, const char *key)
{
	const struct mirror_entry *old = mirror_find(mirror, key);

	if (old == NULL)
		return;
	put(mirror, key, bytes_of(NULL, 0), old->version)->is_deleted = true;
	if (++mirror->tombstone_count > MIRROR_TOMBSTONE_COUNT_MAX)
		drop_entries(mirror, true);
}

/* --- reading --- */

const struct mirror_entry *
mirror_find(const struct mirror *mirror, const char *key)
{
	const struct mirror_entry *entry = find_any(mirror, key);

	return entry != NULL && !entry->is_deleted ? entry : NULL;
}

static const struct mirror_entry *
skip_tombstones(const struct tree_node *node, const char *prefix)
{
	for (; is_under(node, prefix); node = tree_next(node))
		if (!entry_of(node)->is_deleted)
			return entry_of(node);
	return NULL;
}

const struct mirror_entry *
mirror_first(const struct mirror *mirror, const char *prefix, const char *after)
{
	const struct tree *entries = &mirror->entries;

	return skip_tombstones(
		after != NULL ? tree_find_after(entries, bytes_of_string(after))
			      : tree_find_from(entries, bytes_of_string(prefix)),
		prefix);
}

const struct mirror_entry *
mirror_next(const struct mirror_entry *entry, const char *prefix)
{
	return skip_tombstones(tree_next(&entry->node), prefix);
}

struct bytes
mirror_value(const struct mirror_entry *entry)
{
	return bytes_of(entry->key + entry->key_len + 1, entry->value_len);
}

static void
add_entry(struct summary *summary, const struct mirror_entry *entry)
{
	if (entry->modify_index > summary->index)
		summary->index = entry->modify_index;
	if (entry->is_deleted)
		return;
	summary->size += (size_t)ENTRY_OVERHEAD + entry->key_len + entry->value_len;
	summary->value_size += entry->value_len;
}

struct summary
mirror_summarize(const struct mirror *mirror, const char *name, bool is_prefix)
{
	const struct tree_node *it =
		tree_find_from(&mirror->entries, bytes_of_string(name));
	struct summary summary = {.index = mirror->floor};

	if (is_prefix) {
		for (; is_under(it, name); it = tree_next(it))
			add_entry(&summary, entry_of(it));
	} else if (it != NULL && strcmp(entry_of(it)->key, name) == 0) {
		summary.index = 0;
		add_entry(&summary, entry_of(it));
	}
	return summary;
}

bool
mirror_has_seen(const struct mirror *mirror, const char *key, const char *version)
{
	const struct mirror_entry *entry = find_any(mirror, key);

	return entry != NULL && strcmp(entry->version, version) >= 0;
}
