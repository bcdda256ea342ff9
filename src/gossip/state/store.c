/* SPDX-License-Identifier: MIT */
#include "gossip/state/store.h"

#include <assert.h>
#include <stdlib.h>

#include "base/err.h"
#include "base/kept.h"
#include "base/mem.h"
#include "base/size.h"
#include "base/now.h"
#include "gossip/state/dirty.h"

/* How many records may end in one turn, so that no turn takes long. */
#define BATCH_COUNT 2048

/* A record is not compared in the last thousandth of its life, nor in its last
 * second. */
#define FADE_SHARE 1000
#define FADE_MIN_MS (1 * SECOND_MS)

/* For how long, and how many, deletes are held with their keys for those who ask. */
#define DELETE_TOLD_MS (30 * SECOND_MS)
#define DELETE_COUNT_MAX 16384

/* The part of the limit for the state that tombstones may take. */
#define TOMBSTONE_SHARE 10

#define SWEEP_INTERVAL_MS (1 * SECOND_MS)

/* For how long at least the hash of a record that has gone is remembered, since others
 * may still announce it. */
#define PASSED_MS (5 * SECOND_MS)

static struct bytes
node_key(const struct tree_node *node)
{
	const struct record *record = tree_element(node, struct record, node);

	return store_place(
		space_of((enum record_kind)record->kind), record_key(record));
}

/* --- making --- */

void
store_init(struct store *store, uint64_t seed, uint64_t size_max,
	uint64_t tombstone_life_ms)
{
	*store = (struct store){
		.seed = seed,
		.size_max = size_max,
		.tombstone_life_ms = tombstone_life_ms,
	};
	for (size_t i = 0; i < SPACE_COUNT; i++)
		tree_init(&store->spaces[i], node_key);
	table_init(&store->by_hash);
	owners_init(&store->owners);
	heap_init(&store->ends);
	tombstones_init(&store->tombstones, size_clamp(size_max / TOMBSTONE_SHARE));
	TAILQ_INIT(&store->deletes);
	sketch_init(&store->sketch, seed);
}

static void
record_free(struct record *record)
{
	free(record->terms);
	free(record);
}

void
store_fini(struct store *store)
{
	size_t cursor = 0;
	struct record *record;

	while ((record = table_next(&store->by_hash, &cursor)) != NULL)
		record_free(record);
	table_fini(&store->by_hash);
	owners_fini(&store->owners);
	sketch_fini(&store->sketch);
	heap_fini(&store->ends);
	tombstones_fini(&store->tombstones);
}

void
store_set_dirty(struct store *store, struct dirty *dirty)
{
	store->dirty = dirty;
	store->tombstones.dirty = dirty;
}

uint64_t
store_hash(const struct store *store, const struct record_view *view)
{
	return record_hash(view, store->seed);
}

/* --- the sketch and the fingerprint --- */

void
store_fill_sketch(const struct store *store, struct sketch *sketch)
{
	size_t cursor = 0;
	const struct record *record;

	while ((record = table_next(&store->by_hash, &cursor)) != NULL)
		if (record->compared)
			sketch_add(sketch, record->hash);
}

void
store_prepare_sketch(struct store *store, size_t length, size_t range_count)
{
	struct sketch *sketch = &store->sketch;

	if (sketch->length >= length && sketch->range_count >= range_count)
		return;
	sketch_reset(sketch, SKETCH_LENGTH, range_count);
	store_fill_sketch(store, sketch);
}

/* When a record that ends is no longer compared. */
static uint64_t
fade_ms(const struct terms *terms)
{
	uint64_t fade = terms->life_ms / FADE_SHARE;

	if (fade < FADE_MIN_MS)
		fade = FADE_MIN_MS;
	return terms->end_ms > fade ? terms->end_ms - fade : 0;
}

static bool
is_to_be_compared(const struct store *store, const struct record *record)
{
	const struct terms *terms = record->terms;

	if (terms == NULL)
		return true;
	/* Only records of members that are gone have an end. They are not compared. */
	if (record->kind == RECORD_MEMBER)
		return false;
	return (terms->owner == NULL || terms->owner->is_live) &&
	       (terms->end_ms == 0 || store->now_ms < fade_ms(terms));
}

static void
set_compared(struct store *store, struct record *record, bool compared)
{
	if (record->compared == compared)
		return;
	record->compared = compared;
	if (!compared) {
		store->fingerprint -= record->hash;
		sketch_remove(&store->sketch, record->hash);
		return;
	}
	store->fingerprint += record->hash;
	sketch_add(&store->sketch, record->hash);
	if (sketch_is_crowded(&store->sketch))
		store_prepare_sketch(store, SKETCH_LENGTH,
			store->sketch.length < SKETCH_LENGTH ? 1 : SKETCH_RANGE_COUNT);
}

/* --- owners --- */

static struct owner_claim
read_member(const struct record *record)
{
	struct member_info info;

	if (record == NULL || record->kind != RECORD_MEMBER || record->deleted ||
		member_info_read(record_value(record), &info) != ERR_OK)
		return (struct owner_claim){0};
	assert(record->key_len == WIRE_ID_SIZE);
	return (struct owner_claim){
		.node = short_id_of(record->bytes),
		.start = info.start,
		.is_live = info.claim == CLAIM_ALIVE,
	};
}

/* --- taking in and out --- */

/* Whether `by_hash` has all records and all of `deletes`. */
static bool
is_counted(const struct store *store)
{
	return table_count(&store->by_hash) ==
	       store->live_count[SPACE_KEYS] + store->live_count[SPACE_MEMBERS] +
		       store->delete_count;
}

static size_t
record_size(const struct record *record)
{
	return (size_t)record->key_len + record->value_len;
}

static struct record *
record_new(const struct record_view *view, uint64_t hash)
{
	size_t value_len = view->deleted ? 0 : view->value.len;
	struct record *record = mem_new(sizeof(*record) + view->key.len + value_len);

	assert(hash != 0 && view->stamp != 0);
	assert(view->key.len != 0 && view->key.len <= WIRE_KEY_LEN_MAX);
	assert(value_len <= WIRE_VALUE_LEN_MAX);
	record->hash = hash;
	record->stamp = view->stamp;
	record->writer = view->writer;
	record->key_len = (uint16_t)view->key.len;
	record->value_len = (uint32_t)value_len;
	record->kind = (uint8_t)view->kind;
	record->deleted = view->deleted;
	memcpy(record->bytes, view->key.data, view->key.len);
	if (value_len != 0)
		memcpy(record->bytes + view->key.len, view->value.data, value_len);
	return record;
}

/* Until when a tombstone has to outdo the records that this one replaces, in monotonic
 * ms. */
static uint64_t
tomb_until(const struct store *store, const struct record_view *view,
	const struct lookup *place)
{
	const struct terms *terms =
		place->current == NULL ? NULL : place->current->terms;
	uint64_t latest_ms = store->now_ms + store->tombstone_life_ms;
	uint64_t until_ms = store->now_ms + view->tomb_ms;

	if (place->current != NULL && (terms == NULL || terms->end_ms == 0))
		return latest_ms;
	if (place->is_buried && place->tomb.until_s * SECOND_MS > until_ms)
		until_ms = place->tomb.until_s * SECOND_MS;
	if (terms != NULL && terms->end_ms > until_ms)
		until_ms = terms->end_ms;
	if (terms != NULL && terms->tomb_until_ms > until_ms)
		until_ms = terms->tomb_until_ms;
	return until_ms < latest_ms ? until_ms : latest_ms;
}

static void
set_terms(struct store *store, struct record *record, const struct record_view *view,
	uint64_t tomb_until_ms)
{
	struct terms *terms;

	if (view->life_ms == 0 && !record_has_owner(view->kind))
		return;
	assert(record->terms == NULL);
	terms = mem_new(sizeof(*terms));
	record->terms = terms;
	terms->record = record;
	terms->life_ms = view->life_ms;
	terms->tomb_until_ms =
		view->kind == RECORD_FACT && view->life_ms == 0 ? 0 : tomb_until_ms;
	if (record_has_owner(view->kind))
		owner_add(owners_find(&store->owners, view->writer), terms);
	if (view->life_ms == 0)
		return;
	assert(view->left_ms <= view->life_ms);
	terms->end_ms = store->now_ms + view->left_ms;
	heap_set(&store->ends, &terms->timer, fade_ms(terms));
}

static struct tree *
space_with(struct store *store, const struct record *record)
{
	return &store->spaces[space_of((enum record_kind)record->kind)];
}

/* Notes for programs that they may see this key otherwise. */
static void
note_shown(struct store *store, const struct record *record)
{
	if (store->shown != NULL && record->kind != RECORD_MEMBER)
		dirty_note(store->shown, KEPT_KEY, record_key(record));
}

/* Notes that the record of this key has changed, for the disk unless that is noted. */
static void
note_key(struct store *store, struct record *record)
{
	note_shown(store, record);
	if (store->dirty == NULL || record->noted)
		return;
	record->noted = true;
	dirty_note(store->dirty, record->kind == RECORD_MEMBER ? KEPT_MEMBER : KEPT_KEY,
		record_key(record));
}

static void
note_passed(struct store *store, uint64_t hash)
{
	store->passed[0][hash % PASSED_COUNT] = hash;
}

/* Frees a record that was taken out of the tree, and all that refers to it. */
static void
leave(struct store *store, struct record *record)
{
	assert(!record->deleted);
	assert(store->size >= record_size(record));
	set_compared(store, record, false);
	table_remove(&store->by_hash, record->hash);
	store->size -= record_size(record);
	store->key_size -= record->key_len;
	store->live_count[space_of((enum record_kind)record->kind)]--;
	assert(is_counted(store));
	if (record->terms != NULL) {
		heap_cancel(&store->ends, &record->terms->timer);
		owner_remove(record->terms);
	}
	note_passed(store, record->hash);
	store->freed_count++;
	record_free(record);
}

static void
drop(struct store *store, struct record *record)
{
	struct owner_claim before = read_member(record);

	note_key(store, record);
	tree_remove(space_with(store, record), &record->node);
	leave(store, record);
	owners_update(&store->owners, before, (struct owner_claim){0});
}

/* `current` is what the key holds, or NULL. */
static void
put_in_place(struct store *store, struct record *record, struct record *current)
{
	struct tree *tree = space_with(store, record);
	struct owner_claim before = read_member(current);

	assert(current == NULL || current->hash != record->hash);
	if (current != NULL && !bytes_equal(record_key(current), record_key(record))) {
		drop(store, current);
		before = (struct owner_claim){0};
		tree_insert(tree, &record->node);
	} else if (current != NULL) {
		tree_replace(tree, &current->node, &record->node);
		record->noted = current->noted;
		leave(store, current);
	} else {
		tree_insert(tree, &record->node);
	}
	table_put(&store->by_hash, record->hash, record);
	store->size += record_size(record);
	store->key_size += record->key_len;
	store->live_count[space_of((enum record_kind)record->kind)]++;
	store->added_count += record->kind != RECORD_MEMBER;
	assert(is_counted(store));
	set_compared(store, record, is_to_be_compared(store, record));
	note_key(store, record);
	if (record->kind == RECORD_MEMBER)
		owners_update(&store->owners, before, read_member(record));
}

/* --- deletes --- */

static void
forget_delete(struct store *store, struct record *record)
{
	assert(record->deleted);
	assert(store->delete_count > 0);
	TAILQ_REMOVE(&store->deletes, record, deleted_entry);
	store->delete_count--;
	table_remove(&store->by_hash, record->hash);
	note_passed(store, record->hash);
	record_free(record);
}

/* Holds the delete with its key, which a tombstone does not have, for those who ask. */
static void
keep_delete(struct store *store, const struct record_view *view, uint64_t hash,
	uint64_t tomb_until_ms)
{
	struct record *record = store_find_hash(store, hash);

	if (record != NULL)
		forget_delete(store, record);
	record = record_new(view, hash);
	record->terms = mem_new(sizeof(*record->terms));
	record->terms->record = record;
	record->terms->end_ms = store->now_ms + DELETE_TOLD_MS;
	record->terms->tomb_until_ms = tomb_until_ms;
	if (store->delete_count == DELETE_COUNT_MAX)
		forget_delete(store, TAILQ_FIRST(&store->deletes));
	TAILQ_INSERT_TAIL(&store->deletes, record, deleted_entry);
	store->delete_count++;
	table_put(&store->by_hash, hash, record);
	assert(store->delete_count <= DELETE_COUNT_MAX);
	assert(is_counted(store));
}

void
store_bury(struct store *store, enum record_kind kind, struct bytes key, uint64_t stamp,
	uint64_t until_ms)
{
	struct digest digest;

	if (until_ms <= store->now_ms)
		return;
	digest = store_digest(space_of(kind), key);
	tombstones_put(&store->tombstones, &digest, stamp, until_ms);
}

/* The record has ended by itself, or with its owner. */
static void
end_record(struct store *store, struct record *record)
{
	store_bury(store, (enum record_kind)record->kind, record_key(record),
		record->stamp, record->terms->tomb_until_ms);
	drop(store, record);
}

/* Puts a record in the place of what its key holds, or only ends that. */
static void
take(struct store *store, const struct record_view *view, uint64_t hash,
	const struct lookup *place, bool is_held)
{
	uint64_t until_ms = tomb_until(store, view, place);
	struct record *record;

	assert(place->current == NULL || !place->is_buried);
	if (!is_held) {
		if (place->current != NULL)
			drop(store, place->current);
		store_bury(store, view->kind, view->key, view->stamp, until_ms);
		if (view->deleted)
			keep_delete(store, view, hash, until_ms);
		return;
	}
	record = record_new(view, hash);
	set_terms(store, record, view, until_ms);
	put_in_place(store, record, place->current);
	if (place->is_buried)
		tombstones_remove(&store->tombstones, &place->digest);
}

enum store_result
store_apply(struct store *store, const struct record_view *view, uint64_t hash)
{
	struct lookup place = store_look_up(store, view);
	enum store_result result = lookup_judge(store, view, hash, &place);
	bool has_gone = view->deleted || (view->life_ms != 0 && view->left_ms == 0);

	if (result == STORE_APPLIED)
		take(store, view, hash, &place, !has_gone);
	else if (result != STORE_KNOWN)
		note_passed(store, hash);
	/* It is not held, but ends the one that it outdoes. Else this node would differ
	 * for ever from those that know the owner. */
	if (result == STORE_REFUSED && place.current != NULL)
		take(store, view, hash, &place, false);
	return result;
}

/* --- time --- */

static void
end_due(struct store *store)
{
	for (int i = 0; i < BATCH_COUNT; i++) {
		struct terms *terms = timer_element(
			heap_pop_due(&store->ends, store->now_ms), struct terms, timer);

		if (terms == NULL)
			return;
		assert(terms->end_ms != 0);
		if (terms->end_ms <= store->now_ms) {
			end_record(store, terms->record);
			continue;
		}
		set_compared(store, terms->record, false);
		heap_set(&store->ends, &terms->timer, terms->end_ms);
	}
}

static void
settle_owned(struct store *store)
{
	struct terms *terms;

	for (int i = 0; i < BATCH_COUNT; i++) {
		terms = owners_next_changed(&store->owners);
		if (terms == NULL)
			return;
		assert(terms->record->terms == terms);
		if (terms->owner->is_over) {
			end_record(store, terms->record);
			continue;
		}
		set_compared(
			store, terms->record, is_to_be_compared(store, terms->record));
		note_shown(store, terms->record);
	}
}

static void
forget_passed(struct store *store)
{
	if (store->now_ms < store->passed_at_ms)
		return;
	store->passed_at_ms = store->now_ms + PASSED_MS;
	memcpy(store->passed[1], store->passed[0], sizeof(store->passed[0]));
	memset(store->passed[0], 0, sizeof(store->passed[0]));
}

void
store_tick(struct store *store, uint64_t now_ms)
{
	struct record *record;

	store->now_ms = now_ms;
	end_due(store);
	settle_owned(store);
	forget_passed(store);
	while ((record = TAILQ_FIRST(&store->deletes)) != NULL &&
		record->terms->end_ms <= now_ms)
		forget_delete(store, record);
	if (now_ms < store->sweep_at_ms)
		return;
	store->sweep_at_ms = now_ms + SWEEP_INTERVAL_MS;
	tombstones_sweep(&store->tombstones, now_ms);
}

uint64_t
store_deadline_ms(const struct store *store)
{
	return TAILQ_EMPTY(&store->owners.changed) ? heap_deadline(&store->ends)
						   : store->now_ms;
}
