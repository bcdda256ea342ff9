/* SPDX-License-Identifier: MIT */
#include "gossip/sync/tombstone_sync.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

#include "base/pack.h"
#include "format/kept.h"
#include "gossip/broadcast/merge.h"
#include "gossip/state/digest.h"
#include "gossip/state/dirty.h"
#include "wire/message.h"
#include "wire/record.h"

#define TOMBSTONE_BATCH_COUNT 512
#define EXPIRY_SLACK_SHARE 1000

/* How many keys are checked before others get their turn. */
#define CHECK_BATCH_COUNT 1024

/* For the names of about 10,000 keys. */
#define ARRIVALS_SIZE_MAX ((size_t)256 << 10)

void
tombstone_sync_init(struct tombstone_sync *sync, struct peer *peer)
{
	*sync = (struct tombstone_sync){.peer = peer, .arrivals.wants_new_keys = true};
	dirty_init(&sync->arrivals.keys, ARRIVALS_SIZE_MAX);
}

void
tombstone_sync_fini(struct tombstone_sync *sync)
{
	tombstone_sync_collect(sync, false);
	dirty_fini(&sync->arrivals.keys);
}

/* --- sending --- */

/* Returns false if there are none. */
static bool
send_batch(struct peer *peer, const struct tomb *tombs, size_t count)
{
	uint64_t now_ms = peer->host->store->now_ms;
	uint8_t bytes[TOMBSTONE_BATCH_COUNT * TOMBSTONE_LEN_MAX];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct message message = {.type = MESSAGE_TOMBSTONES};

	if (count == 0)
		return false;
	for (size_t i = 0; i < count; i++) {
		struct tombstone told = {.stamp = tombs[i].stamp};

		memcpy(told.key, tombs[i].key.bytes, sizeof(told.key));
		told.left_ms = tombstone_left_ms(tomb_end_ms(&tombs[i]), now_ms);
		tombstone_write(&writer, &told);
	}
	assert(!writer.failed);
	message.tombstones = writer_bytes(&writer);
	peer_say(peer, &message, writer.len);
	return true;
}

bool
tombstone_sync_send_item(struct tombstone_sync *sync, uint64_t item)
{
	struct tomb tombs[TOMBSTONE_BATCH_COUNT];
	size_t count = tombstones_find_item(&sync->peer->host->store->tombstones, item,
		tombs, TOMBSTONE_BATCH_COUNT);

	return send_batch(sync->peer, tombs, count);
}

static bool
send_next_batch(struct tombstone_sync *sync)
{
	const struct store *store = sync->peer->host->store;
	struct tomb tombs[TOMBSTONE_BATCH_COUNT];
	size_t count = 0;

	while (count < TOMBSTONE_BATCH_COUNT &&
		tombstones_next(&store->tombstones, &sync->cursor, &tombs[count]))
		count++;
	return send_batch(sync->peer, tombs, count);
}

/* Entries move within their part when it changes. So an exact exchange pauses only
 * between parts, and sends the first entries of the next one twice. */
bool
tombstone_sync_send_more(struct tombstone_sync *sync, bool is_exact)
{
	size_t part = sync->cursor.part;
	bool has_more = send_next_batch(sync);

	while (is_exact && has_more && sync->cursor.part == part)
		has_more = send_next_batch(sync);
	if (is_exact)
		sync->cursor.place = 0;
	return has_more;
}

/* --- receiving --- */

/* Each copy of a tombstone expires slightly later, which is not worth a disk write. */
static bool
has_tombstone(const struct store *store, const struct digest *key,
	const struct tombstone *told)
{
	uint64_t left_ms = told->left_ms - told->left_ms / EXPIRY_SLACK_SHARE;
	struct tomb held;

	return tombstones_find(&store->tombstones, key, &held) &&
	       held.stamp >= told->stamp &&
	       tomb_end_ms(&held) >= tombstone_end_ms(left_ms, store->now_ms);
}

void
tombstone_sync_take(struct tombstone_sync *sync, struct bytes entries)
{
	struct store *store = sync->peer->host->store;
	struct reader reader = reader_of(entries);
	struct tombstone told;

	while (tombstone_next(&reader, &told)) {
		struct digest key;

		memcpy(key.bytes, told.key, sizeof(key.bytes));
		if (!has_tombstone(store, &key, &told))
			tombstones_put(&store->tombstones, &key, told.stamp,
				tombstone_end_ms(told.left_ms, store->now_ms));
	}
}

/* --- checking keys against them --- */

bool
tombstone_sync_collect(struct tombstone_sync *sync, bool is_collecting)
{
	bool was_collecting = sync->is_collecting;

	if (is_collecting && !was_collecting)
		store_tap(sync->peer->host->store, &sync->arrivals);
	else if (!is_collecting && was_collecting)
		store_untap(&sync->arrivals);
	sync->is_collecting = is_collecting;
	return was_collecting;
}

void
tombstone_sync_begin_check(struct tombstone_sync *sync, bool checks_all)
{
	const struct store *store = sync->peer->host->store;

	sync->is_checking = store->tombstones.count != 0;
	sync->checks_all = checks_all;
	store_scan_init(&sync->scan, store, SPACE_KEYS, bytes_of(NULL, 0));
}

/* Returns NULL at the end. `*ret_key` is a copy, which outlives the record. */
static const struct record *
next_to_check(struct tombstone_sync *sync, struct bytes *ret_key)
{
	const struct record *record = NULL;
	enum kept table;

	if (sync->checks_all) {
		record = store_scan_next(&sync->scan);
		*ret_key = bytes_of(sync->scan.after, sync->scan.after_len);
		return record;
	}
	while (record == NULL && dirty_next(&sync->arrivals.keys, &table, ret_key))
		record = store_find(sync->peer->host->store, SPACE_KEYS, *ret_key);
	return record;
}

bool
tombstone_sync_check_more(struct tombstone_sync *sync)
{
	const struct peer *peer = sync->peer;
	const struct store *store = peer->host->store;

	if (!sync->is_checking)
		return false;
	sync->checks_all |= sync->arrivals.keys.changes.lost;
	/* Collecting the deletes would move the names that are being read. */
	tombstone_sync_collect(sync, false);
	for (int i = 0; i < CHECK_BATCH_COUNT && sync->is_checking; i++) {
		struct bytes key;
		const struct record *record = next_to_check(sync, &key);
		struct record_view view;

		if (record == NULL) {
			sync->is_checking = false;
		} else if (store_find_late_delete(store, record, &view)) {
			view.key = key;
			(void)merge_record(peer->host->merge, &view,
				store_hash(store, &view), &peer->source,
				*peer->host->now);
		}
	}
	tombstone_sync_collect(sync, sync->is_checking);
	return sync->is_checking;
}
