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
#include "storage/journal_reader.h"

/* A page ends with the key that reaches one of these. */
#define PAGE_COUNT ((size_t)4096)
#define PAGE_NAMES_SIZE ((size_t)256 << 10)
#define PAGE_SIZE_MAX ((size_t)1 << 20)

/* Both exceed a page by more than the revisions of one key can take. */
#define HIT_COUNT_MAX (3 * PAGE_COUNT)
#define NAMES_SIZE ((size_t)2 << 20)
#define HIT_NAMES_SIZE_MAX (REVISION_KEY_LEN_MAX + 2 * REVISION_ORIGIN_LEN_MAX)

/* A revision whose value is still in the file. */
struct hit {
	struct revision revision;
	uint64_t end; /* the offset at which the value ends */
};

/* Collects the revisions of the lowest keys. */
struct search {
	const struct history_file *file;
	const struct history_request *request;
	struct history_page *page; /* `next` is the highest key that may be collected */
	struct hit *hits;
	size_t count;
	uint8_t *names; /* the keys and origins of the hits */
	size_t names_len;
	uint64_t expired_ms;
};

static struct bytes
copy_name(struct search *search, struct bytes name)
{
	uint8_t *copy = search->names + search->names_len;

	if (name.len > 0)
		memcpy(copy, name.data, name.len);
	search->names_len += name.len;
	return bytes_of(copy, name.len);
}

static void
add_hit(struct search *search, struct hit hit)
{
	struct revision *revision = &hit.revision;

	revision->key = copy_name(search, revision->key);
	revision->after.origin = copy_name(search, revision->after.origin);
	revision->before.origin = copy_name(search, revision->before.origin);
	revision->value.data = NULL;
	search->hits[search->count++] = hit;
}

static int
compare_hits(const void *a, const void *b)
{
	const struct hit *first = a;
	const struct hit *second = b;
	int order = bytes_compare(first->revision.key, second->revision.key);

	if (order != 0)
		return order;
	return first->end < second->end ? -1 : first->end > second->end;
}

/* The number of sorted hits from `at` on that have its key. */
static size_t
run_len(const struct hit *hits, size_t at, size_t count)
{
	size_t len = 1;

	while (at + len < count &&
		bytes_equal(hits[at].revision.key, hits[at + len].revision.key))
		len++;
	return len;
}

static void
end_page(struct history_page *page, struct bytes key)
{
	memcpy(page->next, key.data, key.len);
	page->next_len = key.len;
}

/* Whether the hits of one key hold more versions. */
static bool
exceeds(const struct hit *hits, size_t count, size_t limit)
{
	return count > limit ||
	       (count == limit && hits->revision.op != REVISION_CREATE);
}

/* Sorts the hits, and keeps the latest versions of as many keys as a page takes. */
static void
prune(struct search *search)
{
	size_t limit = history_kept_count(search->file->settings);
	struct hit *hits = search->hits;
	uint8_t *names = search->names;
	size_t count = search->count;

	qsort(hits, count, sizeof(*hits), compare_hits);
	search->names = mem_resize(NULL, NAMES_SIZE, 1);
	search->names_len = search->count = 0;
	for (size_t at = 0; at < count;) {
		size_t len = run_len(hits, at, count);
		size_t end = at + len;

		if (search->count >= PAGE_COUNT ||
			search->names_len >= PAGE_NAMES_SIZE) {
			end_page(search->page, hits[search->count - 1].revision.key);
			break;
		}
		if (exceeds(&hits[at], len, limit)) {
			at = end - limit;
			revision_cut(&hits[at].revision);
		}
		while (at < end)
			add_hit(search, hits[at++]);
	}
	free(names);
}

static bool
is_wanted(const struct search *search, struct bytes key)
{
	const struct history_page *page = search->page;

	return history_matches(search->request, key) &&
	       bytes_compare(key, search->request->after) > 0 &&
	       (page->next_len == 0 ||
		       bytes_compare(key, bytes_of(page->next, page->next_len)) <= 0) &&
	       !history_is_excluded(search->file->settings, key);
}

/* Returns false if the file is damaged. */
static bool
collect(struct search *search, uint64_t now_ms)
{
	struct history_scan scan;
	struct revision revision;
	struct bytes data;

	search->count = search->names_len = search->page->next_len = 0;
	history_scan_init(&scan, search->file);
	while (history_scan_next(&scan, &revision, &data)) {
		if (history_is_expired(search->file->settings, &revision, now_ms)) {
			if (history_matches(search->request, revision.key) &&
				revision.time_ms > search->expired_ms)
				search->expired_ms = revision.time_ms;
			continue;
		}
		if (!is_wanted(search, revision.key))
			continue;
		add_hit(search, (struct hit){revision, history_scan_offset(&scan)});
		if (search->count == HIT_COUNT_MAX ||
			search->names_len + HIT_NAMES_SIZE_MAX > NAMES_SIZE)
			prune(search);
	}
	history_scan_fini(&scan);
	prune(search);
	return !scan.is_damaged;
}

/* --- the revisions of one key --- */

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

/* Returns false if a value cannot be read. */
static bool
put_key(struct search *search, struct file_window *window, struct hit *hits,
	size_t count)
{
	size_t skipped = hide_spare(search, hits, count);
	const struct hit *hit;
	struct revision revision;

	hits += skipped;
	count -= skipped;
	if (search->request->action == HISTORY_LIST) {
		for (size_t i = 0; i < count; i++) {
			hits[i].revision.value.len = 0;
			revision_put(&search->page->revisions, &hits[i].revision);
		}
		return true;
	}
	hit = choose(search->request, hits, count);
	if (hit == NULL)
		return true;
	revision = hit->revision;
	/* Its gap lasts until the oldest version within the limit. */
	if (hit + 1 < hits + count && hit[1].revision.is_spare)
		revision.time_ms = hit[1].revision.time_ms;
	if (revision.behind_ms != 0)
		revision.behind_ms = gaps_extend_outage(&search->file->gaps,
			revision.behind_ms, search->request->dead_sum);
	revision.after = hits[count - 1].revision.after;
	if (revision.value.len > 0) {
		revision.value.data = file_window_read(
			window, hit->end - revision.value.len, revision.value.len);
		if (revision.value.data == NULL)
			return false;
	}
	revision_put(&search->page->revisions, &revision);
	return true;
}

static bool
fill_page(struct search *search)
{
	struct history_page *page = search->page;
	struct file_window window;
	bool is_read = true;

	journal_window(&search->file->reader, &window, 0);
	for (size_t at = 0; at < search->count && is_read;) {
		struct hit *hits = &search->hits[at];
		size_t len = run_len(search->hits, at, search->count);

		is_read = put_key(search, &window, hits, drop_repeats(hits, len));
		at += len;
		if (at < search->count &&
			buffer_len(&page->revisions) >= PAGE_SIZE_MAX) {
			end_page(page, hits->revision.key);
			break;
		}
	}
	file_window_fini(&window);
	return is_read;
}

void
history_search(struct history_file *file, const struct history_request *request,
	uint64_t now_ms, struct history_page *page)
{
	struct search search = {
		.file = file,
		.request = request,
		.page = page,
		.hits = mem_resize(NULL, HIT_COUNT_MAX, sizeof(struct hit)),
		.names = mem_resize(NULL, NAMES_SIZE, 1),
	};

	if (!collect(&search, now_ms)) {
		history_file_salvage(file, now_ms);
		collect(&search, now_ms);
	}
	if (!fill_page(&search)) {
		page->err = ERR_IO;
		snprintf(page->message, sizeof(page->message), "cannot read %s",
			file->path);
	}
	gaps_select(&file->gaps, request->key, request->is_prefix, &page->gaps);
	if (search.expired_ms != 0)
		gap_put(&page->gaps, &(struct gap){.reason = GAP_AGE,
					     .until_ms = search.expired_ms});
	free(search.hits);
	free(search.names);
}
