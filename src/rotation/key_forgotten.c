/* SPDX-License-Identifier: MIT */
#include "rotation/key_forgotten.h"

#include <assert.h>
#include <string.h>

#include <sodium.h>

#include "base/bytes.h"

static uint64_t
hash_of(const char *name)
{
	static const uint8_t key[crypto_shorthash_KEYBYTES] = {0};
	uint8_t hash[crypto_shorthash_BYTES];
	struct reader reader;

	(void)crypto_shorthash(hash, (const uint8_t *)name, strlen(name), key);
	reader = reader_of(bytes_of(hash, sizeof(hash)));
	return read_u64(&reader);
}

/* Returns `count` if there is none. */
static size_t
index_of(const struct forgotten *list, uint64_t hash)
{
	size_t i = 0;

	while (i < list->count && list->entries[i].hash != hash)
		i++;
	return i;
}

/* A total order, so that all nodes keep the same entries. */
static bool
is_newer(const struct forgotten_entry *entry, const struct forgotten_entry *other)
{
	if (entry->stamp != other->stamp)
		return entry->stamp > other->stamp;
	if (entry->hash != other->hash)
		return entry->hash > other->hash;
	return other->has_returned && !entry->has_returned;
}

/* Replaces the entry for the same name, or in a full list the oldest, if it is older.
 */
static void
put(struct forgotten *list, struct forgotten_entry entry, struct now now)
{
	size_t i = index_of(list, entry.hash);

	if (i == FORGOTTEN_COUNT_MAX)
		i--;
	if (i == list->count)
		list->count++;
	else if (!is_newer(&entry, &list->entries[i]))
		return;
	for (; i > 0 && is_newer(&entry, &list->entries[i - 1]); i--)
		list->entries[i] = list->entries[i - 1];
	entry.noted_us = now.mono_us;
	list->entries[i] = entry;
	list->version++;
}

/* The entry becomes the newest, whatever the clock says. */
static void
change(struct forgotten *list, uint64_t hash, bool has_returned, struct now now)
{
	struct forgotten_entry entry = {
		.hash = hash,
		.stamp = now.wall_ms,
		.has_returned = has_returned,
	};

	if (list->count > 0 && list->entries[0].stamp >= entry.stamp)
		entry.stamp = list->entries[0].stamp + 1;
	put(list, entry, now);
}

bool
forgotten_has(const struct forgotten *list, const char *name)
{
	size_t i = index_of(list, hash_of(name));

	return i < list->count && !list->entries[i].has_returned;
}

void
forgotten_add(struct forgotten *list, const char *name, struct now now)
{
	change(list, hash_of(name), false, now);
}

bool
forgotten_hear(
	struct forgotten *list, const char *name, uint64_t heard_us, struct now now)
{
	size_t i = index_of(list, hash_of(name));

	if (i == list->count || list->entries[i].has_returned ||
		heard_us <= list->entries[i].noted_us)
		return false;
	change(list, list->entries[i].hash, true, now);
	return true;
}

void
forgotten_merge(struct forgotten *list, const struct forgotten *other, struct now now)
{
	for (size_t i = 0; i < other->count; i++)
		put(list, other->entries[i], now);
}

void
forgotten_write(const struct forgotten *list, size_t size, struct writer *writer)
{
	size_t count = (size - 1) / FORGOTTEN_ENTRY_SIZE;

	assert(size > 0);
	if (count > list->count)
		count = list->count;
	write_u8(writer, (uint8_t)count);
	for (size_t i = 0; i < count; i++) {
		write_u64(writer, list->entries[i].hash);
		write_u64(writer, list->entries[i].stamp);
		write_u8(writer, list->entries[i].has_returned);
	}
}

enum err
forgotten_read(struct reader *reader, struct now now, struct forgotten *ret_list)
{
	struct forgotten list = {0};

	for (size_t count = read_u8(reader); count > 0; count--) {
		struct forgotten_entry entry = {.hash = read_u64(reader)};

		entry.stamp = read_u64(reader);
		entry.has_returned = read_u8(reader) != 0;
		put(&list, entry, now);
	}
	if (reader->failed)
		return ERR_MALFORMED;
	list.version = 0;
	*ret_list = list;
	return ERR_OK;
}
