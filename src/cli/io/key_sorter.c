/* SPDX-License-Identifier: MIT */
#include "cli/io/key_sorter.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

/* A record is the number, the length of the key, and the key, without alignment. */
#define HEAD_SIZE (sizeof(uint64_t) + sizeof(uint16_t))

struct sorted_key {
	struct bytes key;
	uint64_t number;
};

struct sorter_run {
	struct spool_reader reader;
	struct sorted_key current;
};

static struct sorted_key
decode(const uint8_t *record)
{
	struct sorted_key sorted;
	uint16_t len;

	memcpy(&sorted.number, record, sizeof(sorted.number));
	memcpy(&len, record + sizeof(sorted.number), sizeof(len));
	sorted.key = bytes_of(record + HEAD_SIZE, len);
	return sorted;
}

static int
compare(struct sorted_key a, struct sorted_key b)
{
	int order = bytes_compare(a.key, b.key);

	return order != 0 ? order : (a.number > b.number) - (a.number < b.number);
}

void
key_sorter_init(struct key_sorter *sorter, size_t run_size)
{
	assert(run_size >= HEAD_SIZE + SORTER_KEY_LEN_MAX);
	*sorter = (struct key_sorter){0};
	spool_init(&sorter->spool, run_size);
	buffer_init(&sorter->pending, run_size);
}

static void
end_merge(struct key_sorter *sorter)
{
	while (sorter->heap_count > 0)
		spool_reader_fini(&sorter->heap[--sorter->heap_count].reader);
	free(sorter->heap);
	sorter->heap = NULL;
	sorter->is_top_taken = false;
}

void
key_sorter_fini(struct key_sorter *sorter)
{
	end_merge(sorter);
	free(sorter->run_ends);
	buffer_fini(&sorter->pending);
	spool_fini(&sorter->spool);
}

/* --- runs --- */

static int
compare_records(const void *a, const void *b)
{
	return compare(
		decode(*(const uint8_t *const *)a), decode(*(const uint8_t *const *)b));
}

static bool
write_run(struct key_sorter *sorter)
{
	size_t count = sorter->pending_count;
	const uint8_t **records = mem_new_array(count, sizeof(*records));
	const uint8_t *at = buffer_bytes(&sorter->pending).data;

	for (size_t i = 0; i < count; i++) {
		records[i] = at;
		at += HEAD_SIZE + decode(at).key.len;
	}
	qsort(records, count, sizeof(*records), compare_records);
	for (size_t i = 0; i < count; i++) {
		spool_append(&sorter->spool,
			bytes_of(records[i], HEAD_SIZE + decode(records[i]).key.len));
	}
	free(records);
	buffer_clear(&sorter->pending);
	sorter->pending_count = 0;
	sorter->run_ends = mem_grow(sorter->run_ends, sorter->run_count,
		&sorter->run_ends_size, sizeof(*sorter->run_ends));
	sorter->run_ends[sorter->run_count++] = spool_size(&sorter->spool);
	return sorter->spool.error == 0;
}

bool
key_sorter_add(struct key_sorter *sorter, struct bytes key, uint64_t number)
{
	struct buffer *pending = &sorter->pending;
	uint16_t len = (uint16_t)key.len;
	size_t size = HEAD_SIZE + key.len;

	assert(key.len <= SORTER_KEY_LEN_MAX);
	if (buffer_len(pending) + size > pending->len_max && !write_run(sorter))
		return false;

	uint8_t *record = buffer_reserve(pending, size);

	memcpy(record, &number, sizeof(number));
	memcpy(record + sizeof(number), &len, sizeof(len));
	if (key.len > 0)
		memcpy(record + HEAD_SIZE, key.data, key.len);
	buffer_commit(pending, size);
	sorter->pending_count++;
	return true;
}

/* --- merging --- */

/* Moves to the next key of the run. At its end, releases it and returns false. */
static bool
advance(struct sorter_run *run)
{
	struct bytes head;

	if (spool_read(&run->reader, HEAD_SIZE, &head)) {
		run->current = decode(head.data);
		if (spool_read(&run->reader, run->current.key.len, &run->current.key))
			return true;
	}
	spool_reader_fini(&run->reader);
	return false;
}

static void
sift_down(struct key_sorter *sorter, size_t at)
{
	struct sorter_run *heap = sorter->heap;

	for (size_t child; (child = 2 * at + 1) < sorter->heap_count; at = child) {
		if (child + 1 < sorter->heap_count &&
			compare(heap[child + 1].current, heap[child].current) < 0)
			child++;
		if (compare(heap[at].current, heap[child].current) <= 0)
			return;

		struct sorter_run parent = heap[at];

		heap[at] = heap[child];
		heap[child] = parent;
	}
}

bool
key_sorter_rewind(struct key_sorter *sorter)
{
	end_merge(sorter);
	if (sorter->pending_count > 0 && !write_run(sorter))
		return false;
	sorter->heap = mem_new_array(sorter->run_count + 1, sizeof(*sorter->heap));
	for (size_t i = 0; i < sorter->run_count; i++) {
		struct sorter_run *run = &sorter->heap[sorter->heap_count];

		spool_reader_init(&run->reader, &sorter->spool,
			i > 0 ? sorter->run_ends[i - 1] : 0, sorter->run_ends[i]);
		sorter->heap_count += advance(run);
	}
	for (size_t i = sorter->heap_count / 2; i-- > 0;)
		sift_down(sorter, i);
	return sorter->spool.error == 0;
}

bool
key_sorter_next(struct key_sorter *sorter, struct bytes *ret_key, uint64_t *ret_number)
{
	if (sorter->is_top_taken) {
		if (!advance(&sorter->heap[0]))
			sorter->heap[0] = sorter->heap[--sorter->heap_count];
		sift_down(sorter, 0);
	}
	sorter->is_top_taken = sorter->heap_count > 0 && sorter->spool.error == 0;
	if (!sorter->is_top_taken)
		return false;
	*ret_key = sorter->heap[0].current.key;
	*ret_number = sorter->heap[0].current.number;
	return true;
}
