/* SPDX-License-Identifier: MIT */
#include "storage/history_index.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "format/revision.h"

static struct bytes
key_of(const struct history_entry *entry)
{
	return bytes_of(entry->key, entry->key_len);
}

static int
compare_entries(const void *a, const void *b)
{
	const struct history_entry *first = a;
	const struct history_entry *second = b;
	int order = bytes_compare(key_of(first), key_of(second));

	if (order != 0)
		return order;
	return first->at < second->at ? -1 : first->at > second->at;
}

static void
add_key(struct history_index *index, struct bytes key)
{
	if (buffer_append(&index->keys, key) != ERR_OK)
		mem_fail();
}

/* The buffer moves while it grows, so the entries get their keys at the end. */
static void
sort(struct history_index *index)
{
	const uint8_t *key;

	if (index->count == 0)
		return;
	key = buffer_bytes(&index->keys).data + index->prefix_len;
	for (size_t i = 0; i < index->count; i++) {
		index->entries[i].key = key;
		key += index->entries[i].key_len;
	}
	qsort(index->entries, index->count, sizeof(*index->entries), compare_entries);
}

bool
history_index_build(struct history_index *index, const struct history_file *file,
	const struct history_request *request, uint64_t now_ms)
{
	struct history_scan scan;
	struct revision revision;
	struct bytes data;
	size_t size = 0;

	history_index_clear(index);
	buffer_init(&index->keys, SIZE_MAX / 2);
	add_key(index, request->key);
	index->prefix_len = request->key.len;
	history_scan_init(&scan, file);
	while (history_scan_next(&scan, &revision, &data)) {
		if (!history_matches(request, revision.key))
			continue;
		if (history_is_expired(file, &revision, now_ms)) {
			if (revision.time_ms > index->expired_ms)
				index->expired_ms = revision.time_ms;
			continue;
		}
		if (bytes_compare(revision.key, request->after) <= 0 ||
			history_is_excluded(file->settings, revision.key))
			continue;
		add_key(index, revision.key);
		index->entries = mem_grow(
			index->entries, index->count, &size, sizeof(*index->entries));
		index->entries[index->count++] = (struct history_entry){
			.at = history_scan_offset(&scan) - data.len,
			.len = (uint32_t)data.len,
			.key_len = (uint32_t)revision.key.len,
		};
	}
	history_scan_fini(&scan);
	sort(index);
	return !scan.is_damaged;
}

void
history_index_clear(struct history_index *index)
{
	free(index->entries);
	buffer_fini(&index->keys);
	*index = (struct history_index){0};
}

bool
history_index_continues(
	const struct history_index *index, const struct history_request *request)
{
	return index->next > 0 && request->is_prefix &&
	       bytes_equal(request->key,
		       bytes_of(buffer_bytes(&index->keys).data, index->prefix_len)) &&
	       bytes_equal(request->after, key_of(&index->entries[index->next - 1]));
}

size_t
history_index_key_count(const struct history_index *index)
{
	const struct history_entry *first = &index->entries[index->next];
	size_t count = 1;

	while (index->next + count < index->count &&
		bytes_equal(key_of(first), key_of(first + count)))
		count++;
	return count;
}
