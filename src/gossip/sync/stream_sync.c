/* SPDX-License-Identifier: MIT */
#include "gossip/sync/stream_sync.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "format/kept.h"
#include "gossip/broadcast/merge.h"
#include "gossip/state/dirty.h"
#include "gossip/state/key.h"
#include "gossip/state/sketch.h"
#include "gossip/state/store.h"
#include "gossip/sync/fetches.h"
#include "gossip/sync/state_diff.h"
#include "gossip/sync/tombstone_sync.h"
#include "gossip/sync/uploads.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/record.h"

/* The most hashes in a queue. The queues of records to ask for, or that the peer has
 * asked for, can have more. */
#define LIST_COUNT_MAX (SKETCH_RANGE_COUNT * SKETCH_LENGTH)
#define WANT_COUNT_MAX (64 * LIST_COUNT_MAX)

/* The size of the first sketch for `rumor diff`. */
#define DIFF_SYMBOL_COUNT 512

/* Up to this size records are sent instead of offered: the first after a sketch, the
 * second after a list. */
#define GIVE_SIZE_MAX 256
#define LISTED_GIVE_SIZE_MAX (64 * 1024)

/* A teller with at most this many records sends them before its list. */
#define FEW_COUNT 16

/* The most hashes in a message other than LIST. */
#define HASH_BATCH_COUNT 512

/* For the keys that change during an exact exchange, which fails beyond this. */
#define TAP_SIZE_MAX ((size_t)32 << 20)

/* How many records are looked at before others get their turn. */
#define SCAN_BATCH_COUNT 4096

/* Row, flag, number of items, no levels, and the symbols. */
#define SKETCH_BODY_LEN_MAX (16 + WIRE_SYMBOL_COUNT_MAX * (8 + 4))

/* --- going through all records --- */

/* Members are sent first. So a node that joins can contact them while the rest arrives,
 * and knows to whom the facts belong. */
static void
begin_scan(struct stream_sync *stream_sync)
{
	store_scan_init(&stream_sync->scan, stream_sync->store, SPACE_MEMBERS,
		bytes_of(NULL, 0));
}

/* An exact exchange also has the keys that are about to expire, or are hidden. */
static bool
is_in_scope(const struct stream_sync *stream_sync, const struct record *record)
{
	return record->compared ||
	       (stream_sync->is_tapping && record->kind != RECORD_MEMBER);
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
			(is_in_scope(stream_sync, record) &&
				table_find(&stream_sync->listed, record->hash) == NULL))
			return record;
	}
	return NULL;
}

/* Starts a scan of all records for the list, which stream_sync_say() sends in steps. */
static void
begin_list(struct stream_sync *stream_sync)
{
	assert(stream_sync->is_teller && !stream_sync->lists);
	stream_sync->lists = true;
	stream_sync->is_listed = false;
	begin_scan(stream_sync);
}

/* --- creation --- */

static struct stream_sync *
new_side(struct peer *peer, bool is_teller, bool heads_only)
{
	struct stream_sync *stream_sync = mem_new(sizeof(*stream_sync));

	stream_sync->peer = peer;
	stream_sync->store = peer->host->store;
	stream_sync->is_teller = is_teller;
	stream_sync->heads_only = heads_only;
	stream_sync->ranges.store = stream_sync->store;
	tombstone_sync_init(&stream_sync->tombstones, peer);
	tombstone_sync_collect(&stream_sync->tombstones, is_teller && !heads_only);
	buffer_init(&stream_sync->wants, WANT_COUNT_MAX * sizeof(uint64_t));
	buffer_init(&stream_sync->gives, LIST_COUNT_MAX * sizeof(uint64_t));
	buffer_init(&stream_sync->sends, WANT_COUNT_MAX * sizeof(uint64_t));
	dirty_init(&stream_sync->tap.keys, TAP_SIZE_MAX);
	table_init(&stream_sync->resent);
	table_init(&stream_sync->listed);
	table_set_seed(&stream_sync->listed, stream_sync->store->by_hash.seed);
	return stream_sync;
}

struct stream_sync *
stream_sync_new(struct peer *peer, size_t symbol_count, struct state_diff *diff)
{
	bool is_teller = diff == NULL && symbol_count != EXCHANGE_ASK;
	struct stream_sync *stream_sync = new_side(peer, is_teller, diff != NULL);

	assert(diff == NULL || diff->state == DIFF_RUNNING);
	stream_sync->diff = diff;
	if (diff != NULL)
		sketch_ranges_begin(&stream_sync->ranges, DIFF_SYMBOL_COUNT);
	else if (symbol_count == EXCHANGE_ASK)
		sketch_ranges_ask_for_items(&stream_sync->ranges);
	else if (symbol_count == EXCHANGE_TELL)
		begin_list(stream_sync);
	else
		sketch_ranges_begin(&stream_sync->ranges, symbol_count);
	return stream_sync;
}

struct stream_sync *
stream_sync_new_answer(struct peer *peer, enum message_type first)
{
	bool is_diff = first == MESSAGE_LOOK;

	return new_side(peer, is_diff || first == MESSAGE_MORE, is_diff);
}

void
stream_sync_tap(struct stream_sync *stream_sync)
{
	stream_sync->is_tapping = true;
	table_set_seed(&stream_sync->resent, stream_sync->store->by_hash.seed);
	store_tap(stream_sync->store, &stream_sync->tap);
}

static void
untap(struct stream_sync *stream_sync)
{
	if (stream_sync->is_tapping)
		store_untap(&stream_sync->tap);
	stream_sync->is_tapping = false;
}

void
stream_sync_free(struct stream_sync *stream_sync)
{
	if (stream_sync == NULL)
		return;
	untap(stream_sync);
	dirty_fini(&stream_sync->tap.keys);
	table_fini(&stream_sync->resent);
	tombstone_sync_fini(&stream_sync->tombstones);
	sketch_ranges_fini(&stream_sync->ranges);
	buffer_fini(&stream_sync->wants);
	buffer_fini(&stream_sync->gives);
	buffer_fini(&stream_sync->sends);
	table_fini(&stream_sync->listed);
	free(stream_sync);
}

size_t
stream_sync_size(const struct stream_sync *stream_sync)
{
	return sizeof(*stream_sync) + stream_sync->wants.size +
	       stream_sync->gives.size + stream_sync->sends.size +
	       table_size(&stream_sync->listed) + table_size(&stream_sync->resent) +
	       stream_sync->tap.keys.names.size +
	       stream_sync->tombstones.arrivals.keys.names.size +
	       sketch_ranges_size(&stream_sync->ranges);
}

void
stream_sync_check(const struct stream_sync *stream_sync)
{
	bool is_teller = stream_sync->is_teller;

	assert(is_teller ? !stream_sync->by_list : !stream_sync->lists);
	assert(!stream_sync->heads_only || is_teller == (stream_sync->diff == NULL));
	assert(stream_sync->peer_ready || !stream_sync->peer_done);
	assert(stream_sync->ready_said || !stream_sync->done_said);
	assert(stream_sync->peer_ready || !stream_sync->done_said);
	assert(stream_sync->by_list || !stream_sync->sent_all);
	assert(stream_sync->by_list || stream_sync->lists || !stream_sync->is_listed);
	table_check(&stream_sync->listed);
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

/* Adds a record, without its value if it is for `rumor diff`; only members keep theirs.
 */
static void
say_view(struct stream_sync *stream_sync, const struct record_view *view, uint64_t hash)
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

	say_view(stream_sync, &view, record->hash);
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

		if (record == NULL && stream_sync->ranges.is_whole &&
			tombstone_sync_send_item(&stream_sync->tombstones, hash))
			break;
		if (record == NULL)
			continue;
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

/* A record on this stream would bypass the takers that wait, and share their link. An
 * exact exchange cannot do without it. */
static bool
has_to_queue(const struct stream_sync *stream_sync, const struct record *record)
{
	return stream_sync->peer->host->uploads->is_full &&
	       !is_small(record, WIRE_UNQUEUED_SIZE_MAX) && !stream_sync->heads_only &&
	       !stream_sync->is_exact && !stream_sync->is_tapping;
}

static void
say_large(struct stream_sync *stream_sync, uint64_t hash)
{
	uint64_t room;
	struct message message = {.type = MESSAGE_LARGE, .hashes = hash_list_of(&room)};

	hash_list_add(&message.hashes, hash);
	peer_say(stream_sync->peer, &message, sizeof(room));
}

static bool
say_sends(struct stream_sync *stream_sync)
{
	const struct record *record;
	uint64_t hash;

	if (!buffer_pop(&stream_sync->sends, &hash))
		return false;
	record = store_find_hash(stream_sync->store, hash);
	if (record != NULL && has_to_queue(stream_sync, record))
		say_large(stream_sync, hash);
	else if (record != NULL)
		say_record(stream_sync, record);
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
		stream_sync->sent_all =
			end && !tombstone_sync_send_more(&stream_sync->tombstones,
				       stream_sync->is_tapping);
	} else if (!has_state ||
		   (is_small(record, LISTED_GIVE_SIZE_MAX) &&
			   !has_to_queue(stream_sync, record)) ||
		   !buffer_push(&stream_sync->gives, record->hash)) {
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

/* Sends the next key that has changed during an exact exchange. Everything that was
 * asked for has been sent, so later changes do not matter. */
static bool
say_changed(struct stream_sync *stream_sync)
{
	static const char present;
	struct record_view view = {0};
	struct record_view winner;
	enum kept table;
	uint64_t hash;

	untap(stream_sync);
	if (!dirty_next(&stream_sync->tap.keys, &table, &view.key))
		return false;
	view.kind = key_kind(view.key);
	if (!store_find_winner(stream_sync->store, &view, &winner))
		return true;
	hash = store_hash(stream_sync->store, &winner);
	if (table_put(&stream_sync->resent, hash, (void *)(uintptr_t)&present) == NULL)
		say_view(stream_sync, &winner, hash);
	return true;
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
	if (stream_sync->done_said || stream_sync->tap.keys.changes.lost ||
		(teller ? !stream_sync->peer_done : !stream_sync->peer_ready))
		return false;
	if (say_changed(stream_sync))
		return true;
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
	       say_unlisted(stream_sync) ||
	       tombstone_sync_check_more(&stream_sync->tombstones) ||
	       say_step(stream_sync);
}

/* --- taking --- */

/* Asks for a record, unless it is already being fetched over another stream. */
static void
ask_for(struct stream_sync *stream_sync, uint64_t hash)
{
	struct peer *peer = stream_sync->peer;

	if (!stream_sync->is_exact && !stream_sync->is_tapping &&
		table_find(&peer->host->fetches->by_hash, hash) != NULL)
		peer->awaits = true;
	else
		(void)buffer_push(&stream_sync->wants, hash);
}

/* Handles the hashes that only one node has: this one, or else the peer. */
static bool
use_solution(struct stream_sync *stream_sync, const uint64_t *items, size_t count)
{
	const struct store *store = stream_sync->store;

	for (size_t i = 0; i < count; i++) {
		const struct record *record = store_find_hash(store, items[i]);
		struct record_view view;

		if (record == NULL || !record->compared) {
			ask_for(stream_sync, items[i]);
			continue;
		}
		view = record_view(store, record);
		if (!buffer_push(&stream_sync->gives, items[i]) ||
			(stream_sync->diff != NULL && !state_diff_add(stream_sync->diff,
							      &view, items[i], true)))
			return false;
	}
	return true;
}

/* The same for the whole state. An item that is no record here is a record of the peer,
 * or a tombstone of either node. */
static bool
use_whole_solution(struct stream_sync *stream_sync, const uint64_t *items, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (store_find_hash(stream_sync->store, items[i]) == NULL)
			ask_for(stream_sync, items[i]);
		if (!buffer_push(&stream_sync->gives, items[i]))
			return false;
	}
	return true;
}

static enum err
on_sketch(struct stream_sync *stream_sync, const struct message *message)
{
	struct sketch_ranges *ranges = &stream_sync->ranges;
	bool failed = ranges->failed;
	const uint64_t *items;
	size_t count;
	enum err err;

	if (stream_sync->is_teller)
		return ERR_MALFORMED;
	err = sketch_ranges_take(ranges, message, &items, &count);
	if (ranges->failed && !failed) {
		stream_sync->peer->host->drops->counts[DROP_SKETCH]++;
		if (stream_sync->diff != NULL)
			return ERR_TOO_LARGE;
	}
	if (err != ERR_OK || count == 0)
		return err;
	if (ranges->is_whole ? !use_whole_solution(stream_sync, items, count)
			     : !use_solution(stream_sync, items, count))
		return ERR_MALFORMED;
	sketch_ranges_release(ranges, message->sketch.row.range);
	return ERR_OK;
}

static enum err
on_more(struct stream_sync *stream_sync, const struct message *message)
{
	if (!stream_sync->is_teller || stream_sync->peer_ready)
		return ERR_MALFORMED;
	if (message->more.range != WIRE_RANGE_ITEMS)
		return sketch_ranges_ask(&stream_sync->ranges, &message->more);
	if (stream_sync->lists || stream_sync->heads_only)
		return ERR_MALFORMED;
	begin_list(stream_sync);
	return ERR_OK;
}

/* Returns whether this node has a record of the peer, and notes in that case that it
 * need not be sent. */
static bool
note_held(struct stream_sync *stream_sync, uint64_t hash)
{
	static const char present;

	if (store_find_hash(stream_sync->store, hash) == NULL)
		return false;
	if (stream_sync->by_list)
		table_put(&stream_sync->listed, hash, (void *)(uintptr_t)&present);
	return true;
}

/* Handles hashes of records that the peer has: asks for those that are missing here. */
static bool
on_offer(struct stream_sync *stream_sync, const struct message *message)
{
	if (stream_sync->heads_only)
		return false;
	for (size_t i = 0; i < message->hashes.count; i++) {
		uint64_t hash = hash_at(&message->hashes, i);

		if (!note_held(stream_sync, hash))
			ask_for(stream_sync, hash);
	}
	return true;
}

/* Handles hashes that the peer sends in place of records, which have to be fetched. */
static bool
on_large(struct stream_sync *stream_sync, const struct message *message)
{
	struct peer *peer = stream_sync->peer;

	if (stream_sync->heads_only || stream_sync->is_exact || stream_sync->is_tapping)
		return false;
	for (size_t i = 0; i < message->hashes.count; i++)
		fetches_add(peer->host->fetches, hash_at(&message->hashes, i),
			peer->source.member, peer->host->now->mono_us);
	peer->awaits = true;
	return true;
}

static bool
on_list(struct stream_sync *stream_sync, const struct message *message)
{
	if (stream_sync->is_teller || stream_sync->is_listed || stream_sync->heads_only)
		return false;
	if (!stream_sync->by_list)
		begin_scan(stream_sync);
	stream_sync->by_list = true;
	stream_sync->is_listed = message->hashes.count < WIRE_HASH_COUNT_MAX;
	return on_offer(stream_sync, message);
}

/* Handles a request for records. A peer cannot lack more than this node has. */
static bool
on_want(struct stream_sync *stream_sync, const struct message *message)
{
	const struct store *store = stream_sync->store;
	bool room = true;

	stream_sync->wanted_count += message->hashes.count;
	if (stream_sync->wanted_count > store->sketch.item_count + LIST_COUNT_MAX)
		return false;
	for (size_t i = 0; i < message->hashes.count && room; i++)
		room = buffer_push(&stream_sync->sends, hash_at(&message->hashes, i));
	return room;
}

/* Sends what this node knows of a deleted key. If too much waits to be sent, the next
 * comparison finds the key again. */
static void
answer_deleted(struct stream_sync *stream_sync, const struct record_view *tombstone)
{
	assert(tombstone->deleted);
	if (!stream_sync->done_said &&
		buffer_len(&stream_sync->peer->buffer) < PEER_BACKLOG_MAX)
		say_view(stream_sync, tombstone, 0);
	else if (stream_sync->is_tapping && tombstone->kind != RECORD_MEMBER)
		dirty_note(&stream_sync->tap.keys, KEPT_KEY, tombstone->key);
}

/* Answers a record that lost. If the one that won is compared, the comparison has found
 * it as well, and it will be sent. */
static void
answer_loser(struct stream_sync *stream_sync, const struct record_view *loser)
{
	const struct store *store = stream_sync->store;
	struct record_view winner;
	const struct record *record;
	bool found = store_find_winner(store, loser, &winner);

	assert(found && winner.stamp >= loser->stamp);
	if (winner.deleted) {
		answer_deleted(stream_sync, &winner);
		return;
	}
	record = store_find_hash(store, store_hash(store, &winner));
	if (record != NULL && !record->compared)
		(void)buffer_push(&stream_sync->sends, record->hash);
}

static bool
on_record(struct stream_sync *stream_sync, const struct message *message)
{
	const struct record_view *view = &message->record.view;
	const struct peer *peer = stream_sync->peer;
	uint64_t hash = store_hash(stream_sync->store, view);
	bool was_collecting;
	enum store_result result;

	if (stream_sync->heads_only)
		return false;
	/* The peer's records do not lose to its tombstones. */
	was_collecting = tombstone_sync_collect(&stream_sync->tombstones, false);
	result = merge_record(
		peer->host->merge, view, hash, &peer->source, *peer->host->now);
	tombstone_sync_collect(&stream_sync->tombstones, was_collecting);
	if (result == STORE_OBSOLETE)
		answer_loser(stream_sync, view);
	if (result == STORE_APPLIED)
		stream_sync->gained_len += view->key.len + view->value.len;
	if (result == STORE_KNOWN)
		stream_sync->known_len += view->key.len + view->value.len;
	if (stream_sync->by_list && !stream_sync->sent_all)
		(void)note_held(stream_sync, hash);
	return true;
}

/* The solver adds the record to the result. The teller answers if the key is deleted
 * here, because deletes are not part of the comparison. */
static bool
on_head(struct stream_sync *stream_sync, const struct message *message)
{
	const struct store *store = stream_sync->store;
	const struct record_view *view = &message->record.view;
	uint64_t hash = message->record.hash;
	struct record_view winner;
	bool is_deleted;

	if (!stream_sync->heads_only ||
		(view->kind != RECORD_MEMBER && key_check(view->key) != ERR_OK))
		return false;
	is_deleted = store_find_winner(store, view, &winner) && winner.deleted;
	if (stream_sync->is_teller) {
		if (is_deleted)
			answer_deleted(stream_sync, &winner);
		return true;
	}
	return state_diff_add(stream_sync->diff, view, hash, false) &&
	       (!is_deleted || state_diff_add(stream_sync->diff, &winner, 0, true));
}

static bool
on_tombstones(struct stream_sync *stream_sync, const struct message *message)
{
	if (!stream_sync->is_teller || stream_sync->heads_only)
		return false;
	tombstone_sync_take(&stream_sync->tombstones, message->tombstones);
	return true;
}

static bool
on_ready(struct stream_sync *stream_sync)
{
	bool first = !stream_sync->peer_ready;

	stream_sync->peer_ready = true;
	/* A list omits the keys that are not compared, but a pull has to cover them. */
	if (stream_sync->lists ? stream_sync->is_listed : stream_sync->ranges.is_whole)
		tombstone_sync_begin_check(&stream_sync->tombstones,
			stream_sync->lists && stream_sync->is_exact);
	return first && (stream_sync->is_teller || stream_sync->ready_said);
}

static bool
on_done(struct stream_sync *stream_sync)
{
	if (!stream_sync->peer_ready)
		return false;
	stream_sync->peer_done = true;
	if (stream_sync->diff != NULL)
		state_diff_end(stream_sync->diff, ERR_OK);
	return true;
}

enum err
stream_sync_take(struct stream_sync *stream_sync, const struct message *message)
{
	bool taken = false;

	assert(!stream_sync->peer_done);
	if (message->type == MESSAGE_SKETCH)
		return on_sketch(stream_sync, message);
	if (message->type == (stream_sync->heads_only ? MESSAGE_LOOK : MESSAGE_MORE))
		return on_more(stream_sync, message);
	if (message->type == MESSAGE_LIST)
		taken = on_list(stream_sync, message);
	else if (message->type == MESSAGE_WANT)
		taken = on_want(stream_sync, message);
	else if (message->type == MESSAGE_OFFER)
		taken = on_offer(stream_sync, message);
	else if (message->type == MESSAGE_LARGE)
		taken = on_large(stream_sync, message);
	else if (message->type == MESSAGE_RECORD)
		taken = on_record(stream_sync, message);
	else if (message->type == MESSAGE_HEAD)
		taken = on_head(stream_sync, message);
	else if (message->type == MESSAGE_TOMBSTONES)
		taken = on_tombstones(stream_sync, message);
	else if (message->type == MESSAGE_READY)
		taken = on_ready(stream_sync);
	else if (message->type == MESSAGE_DONE)
		taken = on_done(stream_sync);
	return taken ? ERR_OK : ERR_MALFORMED;
}
