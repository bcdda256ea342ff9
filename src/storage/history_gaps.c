/* SPDX-License-Identifier: MIT */
#include "storage/history_gaps.h"

#include <stdlib.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/mem.h"
#include "format/revision.h"

/* Each has room for the spared prefixes of a compaction and the excluded ones. */
#define GAP_COUNT_MAX 2048
#define NAME_SIZE_MAX ((size_t)256 << 10)

static void
remove_at(struct gaps *gaps, size_t index)
{
	struct gap *gap = &gaps->items[index];

	gaps->name_size -= gap->name.len;
	// NOLINTNEXTLINE(performance-no-int-to-ptr): drops the const of an owned name
	free((void *)(uintptr_t)gap->name.data);
	*gap = gaps->items[--gaps->count];
}

void
gaps_fini(struct gaps *gaps)
{
	while (gaps->count > 0)
		remove_at(gaps, gaps->count - 1);
	free(gaps->items);
	*gaps = (struct gaps){0};
}

static bool
can_merge(const struct gap *a, const struct gap *b)
{
	return a->scope == b->scope && a->reason == b->reason &&
	       a->bucket == b->bucket && a->from_ms <= b->until_ms &&
	       b->from_ms <= a->until_ms && bytes_equal(a->name, b->name);
}

static void
merge(struct gaps *gaps, const struct gap *gap)
{
	struct gap *item;

	for (size_t i = 0; i < gaps->count; i++) {
		item = &gaps->items[i];
		if (!can_merge(item, gap))
			continue;
		if (gap->from_ms < item->from_ms)
			item->from_ms = gap->from_ms;
		if (gap->until_ms > item->until_ms)
			item->until_ms = gap->until_ms;
		return;
	}
	gaps->items = mem_grow(gaps->items, gaps->count, &gaps->size, sizeof(*item));
	item = &gaps->items[gaps->count++];
	*item = *gap;
	item->name.data =
		gap->name.len > 0 ? mem_copy(gap->name.data, gap->name.len) : NULL;
	gaps->name_size += gap->name.len;
}

static bool
is_total(const struct gap *gap)
{
	return gap->scope == GAP_PREFIX && gap->name.len == 0 && gap->from_ms == 0;
}

/* Without its entry, a spared prefix falls back to the gap of the pool. */
static bool
widen_oldest(struct gaps *gaps)
{
	size_t oldest = gaps->count;
	struct gap gap;

	for (size_t i = 0; i < gaps->count; i++) {
		const struct gap *item = &gaps->items[i];

		if (!is_total(item) && item->until_ms != GAP_OPEN &&
			(oldest == gaps->count ||
				item->until_ms < gaps->items[oldest].until_ms))
			oldest = i;
	}
	if (oldest == gaps->count)
		return false;
	gap = gaps->items[oldest];
	remove_at(gaps, oldest);
	if (gap.scope != GAP_SPARED)
		merge(gaps,
			&(struct gap){.reason = gap.reason, .until_ms = gap.until_ms});
	return true;
}

void
gaps_add(struct gaps *gaps, const struct gap *gap)
{
	merge(gaps, gap);
	while ((gaps->count > GAP_COUNT_MAX || gaps->name_size > NAME_SIZE_MAX) &&
		widen_oldest(gaps)) {
	}
}

void
gaps_add_prefix(struct gaps *gaps, struct bytes prefix, enum gap_reason reason,
	uint64_t until_ms)
{
	gaps_add(gaps,
		&(struct gap){.reason = reason, .name = prefix, .until_ms = until_ms});
}

void
gaps_add_buckets(struct gaps *gaps, const uint64_t until_ms[HISTORY_BUCKET_COUNT],
	enum gap_reason reason)
{
	for (size_t i = 0; i < HISTORY_BUCKET_COUNT; i++)
		if (until_ms[i] != 0)
			gaps_add(gaps, &(struct gap){.scope = GAP_BUCKET,
					       .reason = reason,
					       .bucket = (uint8_t)i,
					       .until_ms = until_ms[i]});
}

bool
gaps_close(struct gaps *gaps, uint64_t now_ms)
{
	bool was_disabled = false;

	for (size_t i = 0; i < gaps->count; i++) {
		if (gaps->items[i].until_ms != GAP_OPEN)
			continue;
		gaps->items[i].until_ms = now_ms;
		was_disabled |= gaps->items[i].reason == GAP_DISABLED;
	}
	return was_disabled;
}

static const struct gap *
find(const struct gaps *gaps, enum gap_scope scope, struct bytes name)
{
	for (size_t i = 0; i < gaps->count; i++)
		if (gaps->items[i].scope == scope &&
			bytes_equal(gaps->items[i].name, name))
			return &gaps->items[i];
	return NULL;
}

static bool
is_among(struct bytes name, const struct bytes *names, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (bytes_equal(names[i], name))
			return true;
	return false;
}

void
gaps_evict_pool(struct gaps *gaps, uint64_t until_ms, const struct bytes *spared,
	size_t spared_count)
{
	const struct gap *pool = find(gaps, GAP_POOL, (struct bytes){0});
	struct gap gap = {
		.scope = GAP_SPARED,
		.reason = GAP_SIZE,
		.until_ms = pool != NULL ? pool->until_ms : 0,
	};

	for (size_t i = gaps->count; i-- > 0;)
		if (gaps->items[i].scope == GAP_SPARED &&
			!is_among(gaps->items[i].name, spared, spared_count))
			remove_at(gaps, i);
	/* A prefix that is spared for the first time may have been in the pool. */
	for (size_t i = 0; i < spared_count; i++) {
		gap.name = spared[i];
		if (find(gaps, GAP_SPARED, gap.name) == NULL)
			gaps_add(gaps, &gap);
	}
	gaps_add(gaps,
		&(struct gap){
			.scope = GAP_POOL, .reason = GAP_SIZE, .until_ms = until_ms});
}

/* One that was widened concerns all keys. */
static bool
is_outage(const struct gap *gap)
{
	return gap->reason == GAP_APART && gap->from_ms != 0;
}

uint64_t
gaps_extend_outage(const struct gaps *gaps, uint64_t from_ms, uint64_t dead_sum)
{
	for (size_t i = 0; i < gaps->count;) {
		const struct gap *gap = &gaps->items[i++];

		if (is_outage(gap) && gap->from_ms < from_ms &&
			from_ms <= gap->until_ms &&
			!bytes_equal(
				gap->name, bytes_of(&dead_sum, sizeof(dead_sum)))) {
			from_ms = gap->from_ms;
			i = 0;
		}
	}
	return from_ms;
}

static bool
concerns(const struct gaps *gaps, const struct gap *gap, struct bytes key,
	bool is_prefix)
{
	struct bytes top = history_top_prefix(key);
	/* A prefix without a slash matches keys of many top-level prefixes. */
	bool is_wide = is_prefix && top.len == 0;

	switch (gap->scope) {
	case GAP_PREFIX:
	case GAP_SPARED:
		return bytes_has_prefix(key, gap->name) ||
		       (is_prefix && bytes_has_prefix(gap->name, key));
	case GAP_KEY:
		return is_prefix ? bytes_has_prefix(gap->name, key)
				 : bytes_equal(gap->name, key);
	case GAP_BUCKET:
		return is_wide || history_bucket(key) == gap->bucket;
	case GAP_BARE:
		return top.len == 0;
	case GAP_POOL:
		return is_wide || (top.len > 0 && find(gaps, GAP_SPARED, top) == NULL);
	case GAP_SCOPE_COUNT:
		break;
	}
	return false;
}

void
gaps_select(
	const struct gaps *gaps, struct bytes key, bool is_prefix, struct buffer *queue)
{
	for (size_t i = 0; i < gaps->count; i++) {
		const struct gap *gap = &gaps->items[i];

		if (gap->until_ms > gap->from_ms && !is_outage(gap) &&
			concerns(gaps, gap, key, is_prefix))
			gap_put(queue, gap);
	}
}
