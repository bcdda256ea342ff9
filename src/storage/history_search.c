/* SPDX-License-Identifier: MIT */
#include "storage/history_search.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "format/history_query.h"
#include "format/revision.h"
#include "storage/file_window.h"
#include "storage/history_file.h"
#include "storage/history_gaps.h"
#include "storage/history_index.h"
#include "storage/journal_reader.h"

/* A page ends with the key that reaches one of these. */
#define PAGE_COUNT ((size_t)4096)
#define PAGE_SIZE_MAX ((size_t)1 << 20)

/* A revision whose value is still in the file. */
struct hit {
	struct revision revision;
	uint64_t end; /* the offset at which the value ends */
};

struct search {
	const struct history_file *file;
	const struct history_request *request;
	struct history_page *page;
	struct file_window window;
	struct hit *hits; /* of one key */
	uint8_t *origins; /* two for each hit */
};

/* --- the revisions of one key --- */

static struct bytes
copy_origin(struct search *search, size_t slot, struct bytes origin)
{
	uint8_t *copy = search->origins + slot * REVISION_ORIGIN_LEN_MAX;

	memcpy(copy, origin.data, origin.len);
	return bytes_of(copy, origin.len);
}

/* Whether the hits of one key hold more versions. */
static bool
exceeds(const struct hit *hits, size_t count, size_t limit)
{
	return count > limit ||
	       (count == limit && hits->revision.op != REVISION_CREATE);
}

/* Reads as many of the latest entries of a key as a compaction would keep. Returns
 * their number, or 0 if the file cannot be read. */
static size_t
read_hits(struct search *search, const struct history_entry *entries, size_t count)
{
	size_t limit = history_kept_count(search->file->settings);
	size_t kept = count < limit ? count : limit;

	for (size_t i = 0; i < kept; i++) {
		const struct history_entry *entry = &entries[count - kept + i];
		struct revision *revision = &search->hits[i].revision;
		const uint8_t *data =
			file_window_read(&search->window, entry->at, entry->len);

		if (data == NULL ||
			!revision_read(bytes_of(data, entry->len), revision))
			return 0;
		revision->key = bytes_of(entry->key, entry->key_len);
		revision->after.origin =
			copy_origin(search, 2 * i, revision->after.origin);
		revision->before.origin =
			copy_origin(search, 2 * i + 1, revision->before.origin);
		revision->value.data = NULL;
		search->hits[i].end = entry->at + entry->len;
	}
	if (exceeds(search->hits, count, limit))
		revision_cut(&search->hits->revision);
	return kept;
}

static bool
is_same(const struct revision_version *a, const struct revision_version *b)
{
	return a->stamp == b->stamp && a->hash == b->hash;
}

/* A node whose state has lost writes in a crash receives and records them again.
 * Returns how many hits are left. */
static size_t
drop_repeats(struct hit *hits, size_t count)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++) {
		size_t first = 0;

		while (first < kept &&
			!is_same(&hits[first].revision.after, &hits[i].revision.after))
			first++;
		if (first == kept)
			hits[kept++] = hits[i];
	}
	return kept;
}

/* Returns the one revision that the request asks for, or NULL. */
static const struct hit *
choose(const struct history_request *request, const struct hit *hits, size_t count)
{
	size_t at = count;

	if (request->action == HISTORY_UNDO)
		return &hits[count - 1];
	if (request->action == HISTORY_GET) {
		while (at > 0 &&
			!is_same(&hits[at - 1].revision.before, &request->version))
			at--;
		return at > 0 ? &hits[at - 1] : NULL;
	}
	while (at > 0 && hits[at - 1].revision.time_ms > request->time_ms)
		at--;
	return at < count ? &hits[at] : NULL;
}

/* Applies the limit of versions to the hits of one key. Returns how many to skip. */
static size_t
hide_spare(const struct search *search, struct hit *hits, size_t count)
{
	size_t limit = search->file->settings->version_count_max;

	if (!exceeds(hits, count, limit))
		return 0;
	if (search->request->action != HISTORY_SINCE) {
		revision_cut(&hits[count - limit].revision);
		return count - limit;
	}
	for (size_t i = 0; i <= count - limit; i++)
		hits[i].revision.is_spare = true;
	return 0;
}

/* Returns false if the value cannot be read. */
static bool
put_hit(struct search *search, struct hit hit)
{
	struct bytes *value = &hit.revision.value;

	if (value->len > 0) {
		value->data = file_window_read(
			&search->window, hit.end - value->len, value->len);
		if (value->data == NULL)
			return false;
	}
	revision_put(&search->page->revisions, &hit.revision);
	return true;
}

/* Returns false if a value cannot be read. */
static bool
put_key(struct search *search, struct hit *hits, size_t count)
{
	const struct history_request *request = search->request;
	size_t skipped = hide_spare(search, hits, count);
	const struct hit *chosen;
	struct hit hit;

	hits += skipped;
	count -= skipped;
	if (request->action == HISTORY_LIST) {
		for (size_t i = 0; i < count; i++) {
			if (!request->has_values)
				hits[i].revision.value.len = 0;
			if (!put_hit(search, hits[i]))
				return false;
		}
		return true;
	}
	chosen = choose(request, hits, count);
	if (chosen == NULL)
		return true;
	hit = *chosen;
	/* Its gap lasts until the oldest version within the limit. */
	if (chosen + 1 < hits + count && chosen[1].revision.is_spare)
		hit.revision.time_ms = chosen[1].revision.time_ms;
	if (hit.revision.behind_ms != 0)
		hit.revision.behind_ms = gaps_extend_outage(
			&search->file->gaps, hit.revision.behind_ms, request->dead_sum);
	hit.revision.after = hits[count - 1].revision.after;
	return put_hit(search, hit);
}

/* --- pages --- */

/* Returns false if the file cannot be read. */
static bool
put_keys(struct search *search, struct history_index *index)
{
	struct history_page *page = search->page;
	size_t read_count = 0;

	while (index->next < index->count) {
		const struct history_entry *entries = &index->entries[index->next];
		size_t count = history_index_key_count(index);
		size_t kept = read_hits(search, entries, count);

		if (kept == 0 || !put_key(search, search->hits,
					 drop_repeats(search->hits, kept)))
			return false;
		index->next += count;
		read_count += kept;
		if (index->next < index->count &&
			(read_count >= PAGE_COUNT ||
				buffer_len(&page->revisions) >= PAGE_SIZE_MAX)) {
			memcpy(page->next, entries->key, entries->key_len);
			page->next_len = entries->key_len;
			break;
		}
	}
	return true;
}

static void
fill_page(const struct history_file *file, struct history_index *index,
	const struct history_request *request, struct history_page *page)
{
	size_t limit = history_kept_count(file->settings);
	struct search search = {
		.file = file,
		.request = request,
		.page = page,
		.hits = mem_new_array(limit, sizeof(struct hit)),
		.origins = mem_new_array(2 * limit, REVISION_ORIGIN_LEN_MAX),
	};

	journal_window(&file->reader, &search.window, 0);
	if (!put_keys(&search, index)) {
		page->err = ERR_IO;
		snprintf(page->message, sizeof(page->message), "cannot read %s",
			file->path);
	}
	gaps_select(&file->gaps, request->key, request->is_prefix, &page->gaps);
	if (index->expired_ms != 0)
		gap_put(&page->gaps, &(struct gap){.reason = GAP_AGE,
					     .until_ms = index->expired_ms});
	file_window_fini(&search.window);
	free(search.hits);
	free(search.origins);
}

void
history_search(struct history_file *file, struct history_index *saved,
	const struct history_request *request, uint64_t now_ms,
	struct history_page *page)
{
	struct history_index index = {0};

	if (history_index_continues(saved, request)) {
		index = *saved;
		*saved = (struct history_index){0};
	} else if (!history_index_build(&index, file, request, now_ms)) {
		history_index_clear(saved);
		history_file_salvage(file, now_ms);
		history_index_build(&index, file, request, now_ms);
	}
	fill_page(file, &index, request, page);
	/* A query with a single page leaves the index of another one alone. */
	if (page->next_len == 0) {
		history_index_clear(&index);
		return;
	}
	history_index_clear(saved);
	*saved = index;
}
