/* SPDX-License-Identifier: MIT */
#include "client/view_map.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "client/epoch.h"

/* Each level of the skip list has a quarter of the entries of the one below. */
#define HEIGHT_MAX 12
#define SLOT_COUNT_MIN 16

#define CACHE_LINE_SIZE 64

/* Cache misses dominate a lookup, so all that it reads is adjacent, from `hash` on. */
struct entry {
	struct epoch_block block;
	struct entry *_Atomic *next; /* one link for each level */
	unsigned height;
	uint32_t hash;
	uint32_t key_len;
	uint32_t value_len;
	char key[]; /* followed by the value, the version and the links */
};

/* Linear probing. At most half of the slots are in use, and none becomes NULL again. */
struct index {
	struct epoch_block block;
	size_t mask;
	struct entry *_Atomic slots[];
};

struct view_map {
	uint64_t seed;
	struct index *_Atomic index;
	struct entry *_Atomic first[HEIGHT_MAX];
	size_t entry_count;
	size_t used_count; /* slots with an entry or a tombstone */
	struct epoch epoch;
};

static struct entry tombstone;

/* --- searching --- */

static const char *
value_of(const struct entry *entry)
{
	return entry->key + entry->key_len + 1;
}

static bool
has_key(const struct entry *entry, struct bytes key, uint32_t hash)
{
	/* Fetches the rest of a small entry in parallel with its start. */
	__builtin_prefetch(entry->key + CACHE_LINE_SIZE / 2);
	__builtin_prefetch(entry->key + CACHE_LINE_SIZE * 5 / 4);
	return entry->hash == hash && entry->key_len == key.len &&
	       memcmp(entry->key, key.data, key.len) == 0;
}

/* `*ret_slot` is that of the entry, or a free one if the result is NULL. */
static struct entry *
find(struct index *index, struct bytes key, uint32_t hash, size_t *ret_slot)
{
	for (size_t i = hash & index->mask;; i = (i + 1) & index->mask) {
		struct entry *entry = atomic_load(&index->slots[i]);

		if (entry == NULL ||
			(entry != &tombstone && has_key(entry, key, hash))) {
			*ret_slot = i;
			return entry;
		}
	}
}

/* The links of each level that lead to a position in the skip list. */
struct path {
	struct entry *_Atomic *links[HEIGHT_MAX];
};

/* Returns the first entry from `key` on, or after it. */
static struct entry *
seek(struct view_map *map, const char *key, bool is_after, struct path *ret_path)
{
	struct entry *_Atomic *links = map->first;
	struct entry *entry = NULL;

	for (unsigned level = HEIGHT_MAX; level-- > 0;) {
		while ((entry = atomic_load(&links[level])) != NULL &&
			strcmp(entry->key, key) < (is_after ? 1 : 0))
			links = entry->next;
		ret_path->links[level] = &links[level];
	}
	return entry;
}

/* --- reading --- */

enum rumor_result
view_map_get(struct view_map *map, const char *key, void *buffer, size_t size,
	size_t *ret_len)
{
	struct bytes name = bytes_of_string(key);
	uint32_t hash = (uint32_t)hash_bytes(name, map->seed);
	atomic_uint *section = epoch_enter(&map->epoch);
	size_t slot;
	const struct entry *entry = find(atomic_load(&map->index), name, hash, &slot);
	enum rumor_result result = RUMOR_NEGATIVE;

	if (entry != NULL) {
		result = entry->value_len < size ? RUMOR_OK : RUMOR_REFUSED;
		if (ret_len != NULL)
			*ret_len = entry->value_len;
		if (result == RUMOR_OK)
			memcpy(buffer, value_of(entry), entry->value_len + 1);
	}
	epoch_leave(section);
	return result;
}

/* Searches from the start: the links of an entry that was replaced may dangle. */
static struct entry *
pin_next(struct view_map *map, const char *prefix, const struct entry *previous)
{
	atomic_uint *section = epoch_enter(&map->epoch);
	struct path path;
	struct entry *entry = seek(map, previous != NULL ? previous->key : prefix,
		previous != NULL, &path);

	if (entry != NULL && strncmp(entry->key, prefix, strlen(prefix)) == 0)
		epoch_pin(&entry->block);
	else
		entry = NULL;
	epoch_leave(section);
	return entry;
}

void
view_map_list(struct view_map *map, const char *prefix, rumor_item_handler handler,
	void *context)
{
	struct entry *entry = pin_next(map, prefix, NULL);

	while (entry != NULL) {
		struct entry *next = NULL;

		if (handler(context, entry->key, value_of(entry), entry->value_len,
			    value_of(entry) + entry->value_len + 1))
			next = pin_next(map, prefix, entry);
		epoch_unpin(&entry->block);
		entry = next;
	}
}

/* --- writing --- */

/* Replaces the hash table by one without tombstones. False if memory is short. */
static bool
reindex(struct view_map *map)
{
	struct index *index;
	size_t count = SLOT_COUNT_MIN;
	size_t slot;

	while (count < 3 * map->entry_count)
		count *= 2;
	index = epoch_allocate(sizeof(*index) + count * sizeof(index->slots[0]));
	if (index == NULL)
		return false;
	index->mask = count - 1;
	for (struct entry *it = map->first[0]; it != NULL; it = it->next[0]) {
		find(index, bytes_of(it->key, it->key_len), it->hash, &slot);
		atomic_init(&index->slots[slot], it);
	}
	map->used_count = map->entry_count;
	index = atomic_exchange(&map->index, index);
	if (index != NULL)
		epoch_retire(&map->epoch, &index->block);
	return true;
}

/* The height depends only on the key, so a replacement has the same levels. */
static struct entry *
entry_new(const char *key, uint64_t hash, struct bytes value, const char *version)
{
	size_t key_size = strlen(key) + 1;
	size_t version_size = strlen(version) + 1;
	size_t link_size = sizeof(struct entry *);
	size_t size = sizeof(struct entry) + key_size + value.len + 1 + version_size;
	size_t first_link = (size + link_size - 1) / link_size;
	unsigned height = 1;

	while (height < HEIGHT_MAX && hash >> (64 - 2 * height) == 0)
		height++;

	void *memory = epoch_allocate((first_link + height) * link_size);
	struct entry *entry = memory;

	if (entry == NULL)
		return NULL;
	memcpy(entry->key, key, key_size);
	memcpy(entry->key + key_size, value.data, value.len);
	memcpy(entry->key + key_size + value.len + 1, version, version_size);
	entry->next = (struct entry * _Atomic *)memory + first_link;
	entry->key_len = (uint32_t)(key_size - 1);
	entry->value_len = (uint32_t)value.len;
	entry->hash = (uint32_t)hash;
	entry->height = height;
	return entry;
}

bool
view_map_set(
	struct view_map *map, const char *key, struct bytes value, const char *version)
{
	struct bytes name = bytes_of_string(key);
	struct path path;
	size_t slot;

	if (map->used_count > atomic_load(&map->index)->mask / 2 && !reindex(map))
		return false;

	struct entry *entry =
		entry_new(key, hash_bytes(name, map->seed), value, version);

	if (entry == NULL)
		return false;

	struct index *index = atomic_load(&map->index);
	struct entry *old = find(index, name, entry->hash, &slot);

	seek(map, key, false, &path);
	for (unsigned i = 0; i < entry->height; i++)
		atomic_init(&entry->next[i],
			atomic_load(old != NULL ? &old->next[i] : path.links[i]));
	/* The hash table comes first, so that a key that was listed can be read. */
	atomic_store(&index->slots[slot], entry);
	for (unsigned i = 0; i < entry->height; i++)
		atomic_store(path.links[i], entry);
	if (old != NULL) {
		epoch_retire(&map->epoch, &old->block);
	} else {
		map->entry_count++;
		map->used_count++;
	}
	return true;
}

void
view_map_delete(struct view_map *map, const char *key)
{
	struct index *index = atomic_load(&map->index);
	struct bytes name = bytes_of_string(key);
	struct path path;
	size_t slot;
	struct entry *entry =
		find(index, name, (uint32_t)hash_bytes(name, map->seed), &slot);

	if (entry == NULL)
		return;
	seek(map, key, false, &path);
	for (unsigned i = entry->height; i-- > 0;) {
		struct entry *next = atomic_load(&entry->next[i]);

		atomic_store(path.links[i], next);
	}
	atomic_store(&index->slots[slot], &tombstone);
	map->entry_count--;
	epoch_retire(&map->epoch, &entry->block);
}

size_t
view_map_collect(struct view_map *map)
{
	return epoch_collect(&map->epoch);
}

struct view_map *
view_map_new(uint64_t seed)
{
	struct view_map *map = calloc(1, sizeof(*map));

	if (map == NULL || !reindex(map)) {
		free(map);
		return NULL;
	}
	map->seed = seed;
	return map;
}

void
view_map_free(struct view_map *map)
{
	if (map == NULL)
		return;
	for (struct entry *it = map->first[0]; it != NULL; it = it->next[0])
		epoch_retire(&map->epoch, &it->block);
	epoch_collect(&map->epoch);
	free(map->index);
	free(map);
}
