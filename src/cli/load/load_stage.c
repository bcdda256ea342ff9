/* SPDX-License-Identifier: MIT */
#include "cli/load/load_stage.h"

#include <stddef.h>
#include <string.h>

#include "cli/args/report.h"

/* An input of up to about this size needs no temporary file. */
#define ITEMS_MEMORY_SIZE ((size_t)4 << 20)
#define RUN_SIZE ((size_t)2 << 20)

/* Precedes the key, value and version of each item in the spool. */
struct head {
	uint64_t line;
	uint64_t expires_ms;
	uint64_t ttl_ms;
	uint32_t key_len;
	uint32_t value_len;
	uint32_t version_len;
	uint32_t is_replaced;
};

void
load_stage_init(struct load_stage *stage)
{
	*stage = (struct load_stage){0};
	spool_init(&stage->items, ITEMS_MEMORY_SIZE);
	key_sorter_init(&stage->keys, RUN_SIZE);
	spool_reader_init(&stage->reader, &stage->items, 0, 0);
}

void
load_stage_fini(struct load_stage *stage)
{
	spool_reader_fini(&stage->reader);
	key_sorter_fini(&stage->keys);
	spool_fini(&stage->items);
}

enum rumor_result
load_stage_result(const struct load_stage *stage)
{
	const struct spool *spool =
		stage->items.error != 0 ? &stage->items : &stage->keys.spool;

	if (spool->error == 0)
		return RUMOR_OK;
	return report(RUMOR_INVALID,
		"cannot use a temporary file in %s: %s; set TMPDIR to a directory with "
		"room for the input",
		spool->directory, strerror(spool->error));
}

/* --- filling --- */

bool
load_stage_add(
	struct load_stage *stage, const struct load_item *item, struct bytes full_key)
{
	struct spool *items = &stage->items;
	struct head head = {
		.line = item->line,
		.expires_ms = item->expires_ms,
		.ttl_ms = item->ttl_ms,
		.key_len = (uint32_t)item->key.len,
		.value_len = (uint32_t)item->value.len,
		.version_len = (uint32_t)item->version.len,
	};

	/* A longer key is refused later, however often it occurs. */
	if (full_key.len <= SORTER_KEY_LEN_MAX &&
		!key_sorter_add(&stage->keys, full_key, spool_size(items)))
		return false;
	return spool_append(items, bytes_of(&head, sizeof(head))) &&
	       spool_append(items, item->key) && spool_append(items, item->value) &&
	       spool_append(items, item->version);
}

void
load_stage_finish(struct load_stage *stage)
{
	uint8_t previous[SORTER_KEY_LEN_MAX];
	size_t previous_len = SIZE_MAX;
	uint64_t previous_offset = 0;
	struct bytes key;
	uint64_t offset;

	key_sorter_rewind(&stage->keys);
	while (key_sorter_next(&stage->keys, &key, &offset)) {
		if (key.len == previous_len &&
			bytes_equal(key, bytes_of(previous, key.len))) {
			spool_patch(&stage->items,
				previous_offset + offsetof(struct head, is_replaced),
				1);
			stage->replaced_count++;
		}
		if (key.len > 0)
			memcpy(previous, key.data, key.len);
		previous_len = key.len;
		previous_offset = offset;
	}
}

/* --- reading --- */

void
load_stage_rewind(struct load_stage *stage)
{
	spool_reader_fini(&stage->reader);
	spool_reader_init(&stage->reader, &stage->items, 0, spool_size(&stage->items));
}

bool
load_stage_next(struct load_stage *stage, struct load_item *ret_item)
{
	struct head head;
	struct bytes bytes;

	do {
		if (!spool_read(&stage->reader, sizeof(head), &bytes))
			return false;
		memcpy(&head, bytes.data, sizeof(head));
		if (!spool_read(&stage->reader,
			    (size_t)head.key_len + head.value_len + head.version_len,
			    &bytes))
			return false;
	} while (head.is_replaced != 0);
	if (bytes.len == 0)
		bytes = bytes_of_string("");
	*ret_item = (struct load_item){
		.key = bytes_of(bytes.data, head.key_len),
		.value = bytes_of(bytes.data + head.key_len, head.value_len),
		.version = bytes_of(
			bytes.data + head.key_len + head.value_len, head.version_len),
		.line = head.line,
		.expires_ms = head.expires_ms,
		.ttl_ms = head.ttl_ms,
	};
	return true;
}

bool
load_stage_has(struct load_stage *stage, struct bytes full_key)
{
	struct key_sorter *keys = &stage->keys;
	uint64_t offset;

	if (full_key.len > SORTER_KEY_LEN_MAX)
		return true;
	if (!stage->is_searching ||
		bytes_compare(full_key, bytes_of(stage->asked, stage->asked_len)) < 0) {
		stage->is_searching = true;
		stage->has_found_key =
			key_sorter_rewind(keys) &&
			key_sorter_next(keys, &stage->found_key, &offset);
	}
	if (full_key.len > 0)
		memcpy(stage->asked, full_key.data, full_key.len);
	stage->asked_len = full_key.len;
	while (stage->has_found_key && bytes_compare(stage->found_key, full_key) < 0)
		stage->has_found_key =
			key_sorter_next(keys, &stage->found_key, &offset);
	return keys->spool.error != 0 ||
	       (stage->has_found_key && bytes_equal(stage->found_key, full_key));
}
