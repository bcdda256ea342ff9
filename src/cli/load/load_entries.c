/* SPDX-License-Identifier: MIT */
#include "cli/load/load_entries.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/run/daemon.h"

static struct entry *
entry_of(const struct tree_node *node)
{
	return tree_element(node, struct entry, node);
}

static struct bytes
key_of(const struct tree_node *node)
{
	assert(node != NULL);
	return entry_of(node)->full_key;
}

static void
entry_free(struct entry *entry)
{
	free(entry->reason);
	free(entry);
}

void
load_entries_init(struct load_entries *entries)
{
	*entries = (struct load_entries){0};
	TAILQ_INIT(&entries->list);
	tree_init(&entries->tree, key_of);
}

void
load_entries_fini(struct load_entries *entries)
{
	struct entry *next;

	for (struct entry *entry = TAILQ_FIRST(&entries->list); entry != NULL;
		entry = next) {
		next = TAILQ_NEXT(entry, link);
		entry_free(entry);
	}
}

/* Copies bytes to `*at` and leaves a NUL behind them. */
static struct bytes
place(char **at, struct bytes bytes)
{
	struct bytes copy = bytes_of(*at, bytes.len);

	if (bytes.len > 0)
		memcpy(*at, bytes.data, bytes.len);
	*at += bytes.len + 1;
	return copy;
}

struct entry *
load_entries_add(struct load_entries *entries, const struct load_item *item,
	struct bytes full_key)
{
	bool is_alias = !bytes_equal(item->key, full_key);
	struct entry *old = load_entries_find(entries, full_key);
	struct entry *entry =
		mem_new(sizeof(*entry) + item->key.len + item->value.len +
			item->version.len + (is_alias ? full_key.len : 0) + 4);
	char *at = entry->key;

	entry->fate = FATE_NONE;
	entry->item = *item;
	entry->item.key = place(&at, item->key);
	entry->item.value = place(&at, item->value);
	entry->item.version = place(&at, item->version);
	entry->full_key = is_alias ? place(&at, full_key) : entry->item.key;
	TAILQ_INSERT_TAIL(&entries->list, entry, link);
	if (old == NULL) {
		tree_insert(&entries->tree, &entry->node);
		return entry;
	}
	tree_replace(&entries->tree, &old->node, &entry->node);
	TAILQ_REMOVE(&entries->list, old, link);
	entry_free(old);
	entries->replaced_count++;
	entries->last_duplicate = entry;
	return entry;
}

struct entry *
load_entries_find(const struct load_entries *entries, struct bytes full_key)
{
	return entry_of(tree_find(&entries->tree, full_key));
}

bool
entry_has_value(struct entry *entry, const json_t *there)
{
	void *value = NULL;
	size_t value_len = 0;
	bool is_same = item_value(there, &value, &value_len) &&
		       bytes_equal(bytes_of(value, value_len), entry->item.value);

	entry->replaced_size = (uint32_t)(entry->item.key.len + value_len);
	free(value);
	return is_same;
}

bool
entry_has_expired(const struct entry *entry, uint64_t now_ms)
{
	return entry->item.expires_ms != 0 && entry->item.expires_ms <= now_ms;
}

void
entry_refuse(struct entry *entry, const char *reason)
{
	entry->fate = FATE_REFUSED;
	entry->reason = mem_copy_string(reason);
}
