/* SPDX-License-Identifier: MIT */
#include "gossip/sync/stream_sync.h"

#include <assert.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/pack.h"
#include "gossip/state/sketch.h"
#include "gossip/state/store.h"
#include "gossip/state/tombstones.h"
#include "wire/limits.h"
#include "wire/record.h"

/* Up to this size records are sent instead of offered: the first after a sketch, the
 * second after a list. */
#define GIVE_SIZE_MAX 256
#define LISTED_GIVE_SIZE_MAX (64 * 1024)

/* A teller with at most this many records sends them before its list. */
#define FEW_COUNT 16

/* The most hashes in a message other than LIST. */
#define HASH_BATCH_COUNT 512

#define TOMBSTONE_BATCH_COUNT 512

/* How many records are looked at before others get their turn. */
#define SCAN_BATCH_COUNT 4096

/* Row, flag, number of items, no levels, and the symbols. */
#define SKETCH_BODY_LEN_MAX (16 + WIRE_SYMBOL_COUNT_MAX * (8 + 4))

/* --- going through all records --- */

/* Members are sent first. So a node that joins can contact them while the rest arrives,
 * and knows to whom the facts belong. */
void
stream_sync_begin_scan(struct stream_sync *stream_sync)
{
	store_scan_init(&stream_sync->scan, stream_sync->store, SPACE_MEMBERS,
		bytes_of(NULL, 0));
}

/* Returns the next record that is part of comparisons and not in a list of the peer.
 * Returns NULL at the end, where `*ret_end` is true, and after looking at many. */
static const struct record *
next_unlisted(struct stream_sync *stream_sync, bool *ret_end)
{
	*ret_end = false;
	for (int i = 0; i < SCAN_BATCH_COUNT; i++) {
		const struct record *record = store_scan_next(&stream_sync->scan);

		*ret_end = record == NULL;
		if (record == NULL ||
			(record->compared &&
				table_find(&stream_sync->listed, record->hash) == NULL))
			return record;
	}
	return NULL;
}

void
stream_sync_begin_list(struct stream_sync *stream_sync)
{
	assert(stream_sync->is_teller && !stream_sync->lists);
	stream_sync->lists = true;
	stream_sync->is_listed = false;
	stream_sync->added_count = stream_sync->store->added_count;
	stream_sync_begin_scan(stream_sync);
}

/* --- sending what this node has --- */

static void
say_sketch(struct stream_sync *stream_sync, struct symbol_row row)
{
	struct sketch_ranges *ranges = &stream_sync->ranges;
	const struct symbol *own = sketch_ranges_own(ranges, row.range);
	struct message message = {.type = MESSAGE_SKETCH};

	assert(row.first + row.count <= SKETCH_LENGTH);
	message.sketch.last =
		ranges->ranges[row.range].said == ranges->ranges[row.range].end;
	message.sketch.item_count = ranges->store->sketch.item_count;
	message.sketch.row = row;
	memcpy(message.sketch.symbols, own + row.first, row.count * sizeof(*own));
	peer_say(stream_sync->peer, &message, SKETCH_BODY_LEN_MAX);
}

/* Sends symbols, or asks for them. */
static bool
say_row(struct stream_sync *stream_sync)
{
	bool is_teller = stream_sync->is_teller;
	bool diffs = stream_sync->diff != NULL;
	struct message message = {.type = diffs ? MESSAGE_LOOK : MESSAGE_MORE};

	if (!sketch_ranges_next(&stream_sync->ranges,
		    is_teller ? WIRE_SYMBOL_COUNT_MAX : SKETCH_LENGTH, &message.more))
		return false;
	/* A diff ends instead. */
	assert(!diffs || message.more.range != WIRE_RANGE_ITEMS);
	if (is_teller)
		say_sketch(stream_sync, message.more);
	else
		peer_say(stream_sync->peer, &message, 1 + 2 + 2);
	return true;
}

static bool
is_small(const struct record *record, size_t size_max)
{
	return (size_t)record->key_len + record->value_len <= size_max;
}

void
stream_sync_say_record(
	struct stream_sync *stream_sync, const struct record_view *view, uint64_t hash)
{
	struct message message = {
		.type = stream_sync->heads_only ? MESSAGE_HEAD : MESSAGE_RECORD,
		.record = {.hash = hash, .view = *view},
	};

	assert(!stream_sync->done_said);
	if (stream_sync->heads_only && view->kind != RECORD_MEMBER)
		message.record.view.value.len = 0;
	/* The hash, a byte for the hops, the record and its ages. */
	peer_say(stream_sync->peer, &message,
		sizeof(hash) + 1 + record_len(&message.record.view) +
			RECORD_AGES_LEN_MAX);
}

static void
say_record(struct stream_sync *stream_sync, const struct record *record)
{
	struct record_view view = record_view(stream_sync->store, record);

	stream_sync_say_record(stream_sync, &view, record->hash);
}

/* Sends the next hashes of the list. A message that is not full is the last one. */
static bool
say_list(struct stream_sync *stream_sync)
{
	uint8_t bytes[WIRE_HASH_COUNT_MAX * sizeof(uint64_t)];
	struct message message = {
		.type = MESSAGE_LIST,
		.hashes = hash_list_of(bytes),
	};
	const struct store *store = stream_sync->store;
	bool few = store->sketch.item_count <= FEW_COUNT;
	bool end = false;

	if (!stream_sync->lists || stream_sync->is_listed)
		return false;
	assert(stream_sync->is_teller);
	while (message.hashes.count < WIRE_HASH_COUNT_MAX && !end) {
		const struct record *record = next_unlisted(stream_sync, &end);

		if (record == NULL)
			continue;
		hash_list_add(&message.hashes, record->hash);
		if (few && is_small(record, GIVE_SIZE_MAX))
			say_record(stream_sync, record);
	}
	stream_sync->is_listed = end && message.hashes.count < WIRE_HASH_COUNT_MAX;
	peer_say(stream_sync->peer, &message, sizeof(bytes));
	return true;
}

/* --- sending what the peer lacks --- */

static bool
say_hashes(struct stream_sync *stream_sync, struct buffer *list, enum message_type type)
{
	uint8_t bytes[HASH_BATCH_COUNT * sizeof(uint64_t)];
	struct message message = {.type = type, .hashes = hash_list_of(bytes)};
	uint64_t hash;

	while (message.hashes.count < HASH_BATCH_COUNT && buffer_pop(list, &hash))
		hash_list_add(&message.hashes, hash);
	if (message.hashes.count == 0)
		return false;
	peer_say(stream_sync->peer, &message, sizeof(bytes));
	return true;
}

static bool
say_gives(struct stream_sync *stream_sync)
{
	const struct store *store = stream_sync->store;
	uint8_t bytes[HASH_BATCH_COUNT * sizeof(uint64_t)];
	struct message offer = {.type = MESSAGE_OFFER, .hashes = hash_list_of(bytes)};
	uint64_t hash;

	if (buffer_len(&stream_sync->gives) == 0)
		return false;
	while (offer.hashes.count < HASH_BATCH_COUNT &&
		buffer_pop(&stream_sync->gives, &hash)) {
		const struct record *record = store_find_hash(store, hash);

		if (record == NULL)
			continue;
		stream_sync->given_count++;
		if (is_small(record, GIVE_SIZE_MAX) || stream_sync->heads_only) {
			say_record(stream_sync, record);
			break;
		}
		hash_list_add(&offer.hashes, hash);
	}
	if (offer.hashes.count != 0)
		peer_say(stream_sync->peer, &offer, sizeof(bytes));
	return true;
}

static bool
say_sends(struct stream_sync *stream_sync)
{
	const struct record *record;
	uint64_t hash;

	if (!buffer_pop(&stream_sync->sends, &hash))
		return false;
	record = store_find_hash(stream_sync->store, hash);
	if (record != NULL)
		say_record(stream_sync, record);
	return true;
}

static bool
say_tombstones(struct stream_sync *stream_sync)
{
	const struct store *store = stream_sync->store;
	uint8_t bytes[TOMBSTONE_BATCH_COUNT * TOMBSTONE_LEN_MAX];
	struct writer writer = writer_of(bytes, sizeof(bytes));
	struct message message = {.type = MESSAGE_TOMBSTONES};
	struct tomb tomb;

	for (int i = 0; i < TOMBSTONE_BATCH_COUNT &&
			tombstones_next(&store->tombstones, &stream_sync->tombs, &tomb);
		i++) {
		struct tombstone told = {.stamp = tomb.stamp};
		uint64_t until_ms = tomb.until_s * SECOND_MS;

		memcpy(told.key, tomb.key.bytes, sizeof(told.key));
		told.left_ms = until_ms > store->now_ms ? until_ms - store->now_ms : 0;
		tombstone_write(&writer, &told);
	}
	assert(!writer.failed);
	if (writer.len == 0)
		return false;
	message.tombstones = writer_bytes(&writer);
	peer_say(stream_sync->peer, &message, sizeof(bytes));
	return true;
}

/* Sends what is not in the peer's list, and then the tombstones. If the peer had a
 * state before, large records are only offered, because they may be on their way to it.
 */
static bool
say_unlisted(struct stream_sync *stream_sync)
{
	bool has_state = table_count(&stream_sync->listed) > 1;
	const struct record *record;
	bool end;

	if (!stream_sync->by_list || !stream_sync->is_listed || stream_sync->is_held ||
		stream_sync->sent_all)
		return false;
	assert(!stream_sync->is_teller);
	record = next_unlisted(stream_sync, &end);
	if (record == NULL) {
		stream_sync->sent_all = end && !say_tombstones(stream_sync);
	} else if (!has_state || is_small(record, LISTED_GIVE_SIZE_MAX) ||
		   !buffer_push(&stream_sync->gives, record->hash)) {
		stream_sync->given_count++;
		say_record(stream_sync, record);
	}
	return true;
}

/* --- the end --- */

static bool
is_solved(const struct stream_sync *stream_sync)
{
	return stream_sync->by_list ? stream_sync->sent_all
				    : sketch_ranges_are_solved(&stream_sync->ranges);
}

/* Sends READY after everything that this side lacks was asked for, and DONE after
 * everything that the peer lacks was sent. */
static bool
say_step(struct stream_sync *stream_sync)
{
	bool teller = stream_sync->is_teller;

	if (!stream_sync->ready_said) {
		if (teller ? !stream_sync->peer_ready : !is_solved(stream_sync))
			return false;
		stream_sync->ready_said = true;
		peer_say(
			stream_sync->peer, &(struct message){.type = MESSAGE_READY}, 0);
		return true;
	}
	if (stream_sync->done_said ||
		(teller ? !stream_sync->peer_done : !stream_sync->peer_ready))
		return false;
	assert(stream_sync->peer_ready);
	stream_sync->done_said = true;
	peer_say(stream_sync->peer, &(struct message){.type = MESSAGE_DONE}, 0);
	return true;
}

bool
stream_sync_say(struct stream_sync *stream_sync)
{
	/* Nothing can be sent after DONE. What is found later is repaired by the next
	 * comparison. */
	if (stream_sync->done_said)
		return false;
	return say_row(stream_sync) || say_list(stream_sync) ||
	       say_hashes(stream_sync, &stream_sync->wants, MESSAGE_WANT) ||
	       say_gives(stream_sync) || say_sends(stream_sync) ||
	       say_unlisted(stream_sync) || stream_sync_apply_tombstones(stream_sync) ||
	       say_step(stream_sync);
}
