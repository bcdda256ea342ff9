/* SPDX-License-Identifier: MIT */
#include "storage/history_compaction.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/table.h"
#include "format/history_query.h"
#include "format/revision.h"
#include "os/file.h"
#include "storage/history.h"
#include "storage/history_file.h"
#include "storage/history_gaps.h"
#include "storage/journal.h"

/* The first two groups have no name. */
#define GROUP_BARE 0
#define GROUP_POOL 1
#define GROUP_NAMED 2
#define GROUP_COUNT_MAX (GROUP_NAMED + 1024)
#define GROUP_NAMES_SIZE ((size_t)64 << 10)

#define COMMIT_SIZE ((size_t)256 << 10)

/* As a rank. */
#define DISCARDED UINT16_MAX

/* What is remembered of each revision between the two scans. */
struct slot {
	uint64_t key_hash;
	uint32_t size;
	uint16_t group;
	/* The number of later revisions of its key. The oldest one that stays has the
	 * limit instead, if older ones are discarded. */
	uint16_t rank;
};

struct group {
	uint64_t size;     /* of its revisions that are not written or evicted yet */
	uint64_t allowed;  /* it loses its oldest ones until `size` is down to this */
	uint64_t until_ms; /* of its gap */
};

struct work {
	struct history_file *file;
	struct compaction *compaction;
	uint64_t seed;
	struct slot *slots;
	size_t count;
	size_t size;

	struct group groups[GROUP_COUNT_MAX];
	struct bytes names[GROUP_COUNT_MAX];
	size_t group_count;
	struct table by_name;
	uint8_t *name_space; /* of GROUP_NAMES_SIZE bytes, mostly untouched */
	size_t name_len;

	uint64_t expired_ms; /* the gap for the age limit */
	uint64_t purged_ms;
	uint64_t oldest_ms;
	uint64_t kept_count;
	uint64_t evicted_count;
};

static void
extend_gap(uint64_t *until_ms, const struct revision *revision)
{
	if (*until_ms < revision->time_ms)
		*until_ms = revision->time_ms;
}

/* --- choosing what stays --- */

static uint16_t
find_group(struct work *work, struct bytes key)
{
	struct bytes name = history_top_prefix(key);
	uint64_t hash = hash_bytes(name, work->seed);
	struct bytes *found = table_find(&work->by_name, hash);

	if (name.len == 0)
		return GROUP_BARE;
	if (found != NULL)
		return bytes_equal(*found, name) ? (uint16_t)(found - work->names)
						 : GROUP_POOL;
	if (work->group_count == GROUP_COUNT_MAX ||
		work->name_len + name.len > GROUP_NAMES_SIZE)
		return GROUP_POOL;
	memcpy(work->name_space + work->name_len, name.data, name.len);
	found = &work->names[work->group_count];
	*found = bytes_of(work->name_space + work->name_len, name.len);
	work->name_len += name.len;
	table_put(&work->by_name, hash, found);
	return (uint16_t)work->group_count++;
}

static struct slot
slot_of(struct work *work, const struct revision *revision)
{
	const struct history_settings *settings = work->file->settings;
	struct compaction *compaction = work->compaction;

	if (compaction->purge != NULL &&
		history_matches(compaction->purge, revision->key)) {
		compaction->purged_count++;
		extend_gap(&work->purged_ms, revision);
	} else if (history_is_expired(work->file, revision, compaction->now_ms)) {
		extend_gap(&work->expired_ms, revision);
	} else if (!history_is_excluded(settings, revision->key)) {
		return (struct slot){
			.key_hash = hash_bytes(revision->key, work->seed),
			.size = (uint32_t)revision_size(revision),
			.group = find_group(work, revision->key),
		};
	}
	return (struct slot){.rank = DISCARDED};
}

/* Returns false if the file is damaged. */
static bool
read_slots(struct work *work)
{
	struct history_scan scan;
	struct revision revision;
	struct bytes data;

	work->count = 0;
	work->compaction->purged_count = 0;
	history_scan_init(&scan, work->file);
	while (history_scan_next(&scan, &revision, &data)) {
		work->slots = mem_grow(
			work->slots, work->count, &work->size, sizeof(*work->slots));
		work->slots[work->count++] = slot_of(work, &revision);
	}
	history_scan_fini(&scan);
	return !scan.is_damaged;
}

/* Ranks the revisions of each key, from the newest on. A struct table would take four
 * times the memory of this one, which holds 1 + the index of a slot. */
static void
rank_slots(struct work *work)
{
	size_t limit = history_kept_count(work->file->settings);
	size_t place_count = 2 * work->count + 1;
	uint32_t *places = mem_new_array(place_count, sizeof(*places));

	for (size_t i = work->count; i-- > 0;) {
		struct slot *slot = &work->slots[i];
		size_t at = (size_t)(slot->key_hash % place_count);

		if (slot->rank == DISCARDED)
			continue;
		while (places[at] != 0 &&
			work->slots[places[at] - 1].key_hash != slot->key_hash)
			at = at + 1 < place_count ? at + 1 : 0;
		if (places[at] != 0)
			slot->rank = (uint16_t)(work->slots[places[at] - 1].rank + 1);
		if (slot->rank >= limit) {
			work->slots[places[at] - 1].rank = (uint16_t)limit;
			slot->rank = DISCARDED;
			continue;
		}
		places[at] = (uint32_t)(i + 1);
		work->groups[slot->group].size += slot->size;
	}
	free(places);
}

static void
share_space(struct work *work)
{
	uint64_t total = 0;

	for (size_t i = 0; i < work->group_count; i++) {
		work->groups[i].allowed = work->groups[i].size;
		total += work->groups[i].size;
	}
	while (total > history_file_capacity(work->file) / 4 * 3) {
		struct group *largest = &work->groups[0];

		for (size_t i = 1; i < work->group_count; i++)
			if (work->groups[i].allowed > largest->allowed)
				largest = &work->groups[i];
		total -= largest->allowed - largest->allowed / 2;
		largest->allowed /= 2;
	}
}

/* --- writing it --- */

/* The oldest version of a key is the one that its oldest revision has written. */
static void
put_oldest(struct batches *batches, struct revision *revision)
{
	struct buffer queue;

	revision_cut(revision);
	buffer_init(&queue, SIZE_MAX / 2);
	revision_put(&queue, revision);
	history_put_queue(batches, buffer_bytes(&queue));
	buffer_fini(&queue);
}

static void
copy_revision(struct work *work, const struct slot *slot, struct revision *revision,
	struct bytes data, struct batches *batches)
{
	struct group *group = &work->groups[slot->group];

	if (group->size > group->allowed) {
		group->size -= slot->size;
		extend_gap(&group->until_ms, revision);
		work->evicted_count++;
		return;
	}
	if (slot->rank + (revision->op != REVISION_CREATE ? 1U : 0) >=
		history_kept_count(work->file->settings))
		put_oldest(batches, revision);
	else
		history_put(batches, HISTORY_REVISION, data);
	work->kept_count++;
	if (revision->seen_ms < work->oldest_ms)
		work->oldest_ms = revision->seen_ms;
}

static enum err
copy_revisions(struct work *work, struct journal *journal, struct batches *batches)
{
	struct history_scan scan;
	struct revision revision;
	enum err err = ERR_OK;
	struct bytes data;
	size_t i = 0;

	history_scan_init(&scan, work->file);
	for (; err == ERR_OK && i < work->count &&
		history_scan_next(&scan, &revision, &data);
		i++) {
		if (work->slots[i].rank != DISCARDED)
			copy_revision(work, &work->slots[i], &revision, data, batches);
		if (buffer_len(&batches->bytes) < COMMIT_SIZE)
			continue;
		err = journal_append(journal, batches, false);
		buffer_clear(&batches->bytes);
	}
	history_scan_fini(&scan);
	if (err == ERR_OK && i < work->count) {
		errno = EIO;
		return ERR_IO;
	}
	return err;
}

/* If the rewrite then fails, the gaps claim more than is lost, which is safe. */
static void
add_gaps(struct work *work)
{
	const struct history_request *purge = work->compaction->purge;
	struct gaps *gaps = &work->file->gaps;

	if (work->expired_ms != 0)
		gaps_add_prefix(gaps, (struct bytes){0}, GAP_AGE, work->expired_ms);
	if (purge != NULL && work->purged_ms != 0)
		gaps_add(gaps,
			&(struct gap){.scope = purge->is_prefix ? GAP_PREFIX : GAP_KEY,
				.reason = GAP_PURGED,
				.name = purge->key,
				.until_ms = work->purged_ms});
	for (size_t i = 0; i < work->group_count; i++) {
		const struct gap gap = {
			.scope = i == GROUP_BARE ? GAP_BARE : GAP_PREFIX,
			.reason = GAP_SIZE,
			.name = work->names[i],
			.until_ms = work->groups[i].until_ms,
		};

		if (gap.until_ms != 0 && i == GROUP_POOL)
			gaps_evict_pool(gaps, gap.until_ms, work->names + GROUP_NAMED,
				work->group_count - GROUP_NAMED);
		else if (gap.until_ms != 0)
			gaps_add(gaps, &gap);
	}
}

/* The session comes first too, so that damage at the end does not hide whose file this
 * is. */
static enum err
write_file(struct work *work, struct journal *journal)
{
	struct history_file *file = work->file;
	enum err err = journal_create(journal, file->new_path);
	struct batches batches;

	batches_init(&batches);
	history_put(&batches, HISTORY_SESSION,
		bytes_of(&file->session, sizeof(file->session)));
	if (err == ERR_OK)
		err = copy_revisions(work, journal, &batches);
	if (err == ERR_OK) {
		add_gaps(work);
		history_put_summary(file, &batches);
		err = journal_append(journal, &batches, false);
		buffer_clear(&batches.bytes);
	}
	/* Flushing a large commit would allocate room for another one. */
	if (err == ERR_OK)
		err = journal_append(journal, &batches, true);
	if (err == ERR_OK)
		err = journal_complete(journal);
	if (err == ERR_OK && rename(file->new_path, file->path) != 0)
		err = ERR_IO;
	if (err != ERR_OK)
		err = history_file_fail(file, "write", file->new_path);
	batches_fini(&batches);
	return err;
}

static enum err
rewrite(struct work *work)
{
	struct history_file *file = work->file;
	struct journal journal = {0};

	if (write_file(work, &journal) != ERR_OK) {
		journal_close(&journal);
		unlink(file->new_path);
		return ERR_IO;
	}
	history_file_adopt(file, &journal);
	file->oldest_ms = work->oldest_ms;
	file->stats.revision_count = work->kept_count;
	file->stats.evicted_count += work->evicted_count;
	return directory_flush_parent(file->path)
		       ? ERR_OK
		       : history_file_fail(file, "flush", file->settings->directory);
}

enum err
history_compact(struct history_file *file, struct compaction *compaction)
{
	struct work *work = mem_new(sizeof(*work));
	enum err err;

	work->file = file;
	work->compaction = compaction;
	work->seed = file->reader.journal.head.salt;
	work->group_count = GROUP_NAMED;
	work->oldest_ms = UINT64_MAX;
	work->name_space = mem_resize(NULL, GROUP_NAMES_SIZE, 1);
	table_init(&work->by_name);
	/* Whatever is unreadable even after a salvage lies in its gap. */
	if (!read_slots(work)) {
		history_file_salvage(file, compaction->now_ms);
		read_slots(work);
	}
	rank_slots(work);
	share_space(work);
	err = rewrite(work);
	table_fini(&work->by_name);
	free(work->slots);
	free(work->name_space);
	free(work);
	return err;
}
