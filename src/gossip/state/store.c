/* SPDX-License-Identifier: MIT */
#include "gossip/state/store.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "base/size.h"
#include "format/kept.h"
#include "gossip/state/dirty.h"
#include "gossip/state/key.h"
#include "wire/message.h"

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

/* The part of that limit which ephemeral keys may take even in a full state. */
#define EPHEMERAL_SHARE 16

#define SWEEP_INTERVAL_MS (1 * SECOND_MS)

/* For how long at least the hash of a record that has gone is remembered, since others
 * may still announce it. */
#define PASSED_MS (5 * SECOND_MS)

/* A smaller tree is searched fast enough without `found`. The limit is what fits in a
 * table of 512 KiB. */
#define FOUND_KEYS_MIN 256
#define FOUND_COUNT_MAX 24576

/* What others may write, see store_can_take(): so many times the limit for programs,
 * which counts as this much at least, since other hosts may have a higher one. Each
 * record counts this much more than its key and value. */
#define OTHERS_FACTOR 4
#define OTHERS_SIZE_MIN ((size_t)64 * 1024 * 1024)
#define RECORD_SIZE 32

/* --- records --- */

struct bytes
record_key(const struct record *record)
{
	return bytes_of(record->bytes, record->key_len);
}

struct bytes
record_value(const struct record *record)
{
	return bytes_of(record->bytes + record->key_len, record->value_len);
}

static uint64_t
left_until(const struct store *store, uint64_t end_ms)
{
	return end_ms > store->now_ms ? end_ms - store->now_ms : 0;
}

struct record_view
record_view(const struct store *store, const struct record *record)
{
	const struct terms *terms = record->terms;
	struct record_view view = {
		.kind = record->kind,
		.deleted = record->deleted,
		.stamp = record->stamp,
		.writer = record->writer,
		.key = record_key(record),
		.value = record_value(record),
	};

	if (terms == NULL)
		return view;
	view.life_ms = terms->life_ms;
	view.tomb_ms = tombstone_left_ms(terms->tomb_until_ms, store->now_ms);
	if (terms->life_ms != 0)
		view.left_ms = left_until(store, terms->end_ms);
	return view;
}

bool
record_is_shown(const struct store *store, const struct record *record)
{
	const struct terms *terms = record->terms;

	return terms == NULL ||
	       ((terms->end_ms == 0 || terms->end_ms > store->now_ms) &&
		       (terms->owner == NULL || terms->owner->is_live));
}

/* Facts have owned keys, shared and ephemeral records have others. The record of a
 * member that is gone has an end, that of a living one has none. */
bool
record_is_sound(const struct record_view *view, struct member_info *ret_info)
{
	if (view->kind != RECORD_MEMBER)
		return key_check(view->key) == ERR_OK &&
		       key_is_owned(view->key) == (view->kind == RECORD_FACT);
	return view->deleted ||
	       (member_info_read(view->value, ret_info) == ERR_OK &&
		       (ret_info->claim == CLAIM_ALIVE) == (view->life_ms == 0));
}

/* Whether records of that kind have an owner, and end with it. */
static bool
record_has_owner(enum record_kind kind)
{
	return kind == RECORD_FACT || kind == RECORD_EPHEMERAL;
}

static enum store_space
space_of(enum record_kind kind)
{
	return kind == RECORD_MEMBER ? SPACE_MEMBERS : SPACE_KEYS;
}

/* What tells a key from others: the key itself, or the short id of a member. So nobody
 * can put a second record beside that of a member, which others would take for it. */
static struct bytes
store_place(enum store_space space, struct bytes key)
{
	if (space == SPACE_MEMBERS && key.len > WIRE_SHORT_ID_SIZE)
		key.len = WIRE_SHORT_ID_SIZE;
	return key;
}

struct digest
store_digest(enum store_space space, struct bytes key)
{
	uint8_t id[1 + WIRE_ID_SIZE] = {0};

	if (space == SPACE_KEYS)
		return digest_of(key);
	assert(key.len == WIRE_ID_SIZE);
	memcpy(id + 1, key.data, WIRE_ID_SIZE);
	return digest_of(bytes_of(id, sizeof(id)));
}

static struct record *
record_of(struct tree_node *node)
{
	return tree_element(node, struct record, node);
}

static struct bytes
node_key(const struct tree_node *node)
{
	const struct record *record = tree_element(node, struct record, node);

	return store_place(space_of(record->kind), record_key(record));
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
	store->found = mem_new(sizeof(*store->found));
	owners_init(&store->owners);
	heap_init(&store->ends);
	tombstones_init(
		&store->tombstones, size_clamp(size_max / TOMBSTONE_SHARE), seed);
	TAILQ_INIT(&store->deletes);
	sketch_init(&store->sketch, seed);
	sketch_init(&store->uncompared, seed);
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
	table_fini(store->found);
	free(store->found);
	owners_fini(&store->owners);
	sketch_fini(&store->sketch);
	sketch_fini(&store->uncompared);
	heap_fini(&store->ends);
	tombstones_fini(&store->tombstones);
}

void
store_set_dirty(struct store *store, struct dirty *dirty)
{
	store->dirty = dirty;
	store->tombstones.dirty = dirty;
}

void
store_tap(struct store *store, struct store_tap *tap)
{
	LIST_INSERT_HEAD(&store->taps, tap, entry);
}

void
store_untap(struct store_tap *tap)
{
	LIST_REMOVE(tap, entry);
}

uint64_t
store_hash(const struct store *store, const struct record_view *view)
{
	return record_hash(view, store->seed);
}

/* --- looking --- */

/* The seed is secret, so nobody can choose keys that collide. */
static uint64_t
found_hash(const struct store *store, struct bytes key)
{
	return hash_bytes(key, store->by_hash.seed);
}

struct record *
store_find(const struct store *store, enum store_space space, struct bytes key)
{
	const struct tree *tree = &store->spaces[space];
	struct record *record;
	uint64_t hash;

	if (space != SPACE_KEYS || tree->count < FOUND_KEYS_MIN)
		return record_of(tree_find(tree, store_place(space, key)));
	hash = found_hash(store, key);
	record = table_find(store->found, hash);
	if (record != NULL && bytes_equal(record_key(record), key))
		return record;
	record = record_of(tree_find(tree, key));
	if (record == NULL)
		return NULL;
	if (table_count(store->found) == FOUND_COUNT_MAX)
		table_clear(store->found);
	table_put(store->found, hash, record);
	return record;
}

struct record *
store_find_in_order(struct store *store, enum store_space space, struct bytes key)
{
	struct record *record = NULL;

	if (space != SPACE_KEYS)
		return store_find(store, space, key);
	if (store->previous != NULL)
		record = store_following(store->previous);
	if (record == NULL || !bytes_equal(record_key(record), key))
		record = store_find(store, space, key);
	store->previous = record;
	return record;
}

/* To be called before a record leaves the tree. `next` replaces it, or is NULL. */
static void
update_found(struct store *store, const struct record *record, struct record *next)
{
	uint64_t hash;

	if (store->previous == record)
		store->previous = next;
	if (table_count(store->found) == 0)
		return;
	hash = found_hash(store, record_key(record));
	if (table_find(store->found, hash) != record)
		return;
	if (next != NULL)
		table_put(store->found, hash, next);
	else
		table_remove(store->found, hash);
}

struct record *
store_find_hash(const struct store *store, uint64_t hash)
{
	return table_find(&store->by_hash, hash);
}

bool
store_knows(const struct store *store, uint64_t hash)
{
	size_t place = (size_t)(hash % PASSED_COUNT);

	return store->passed[0][place] == hash || store->passed[1][place] == hash ||
	       store_find_hash(store, hash) != NULL;
}

/* Facts of a dead node are taken, since it may return; its ephemeral keys are not. */
static bool
is_unowned(const struct store *store, const struct record_view *view)
{
	const struct owner *owner;

	if (view->deleted || !record_has_owner(view->kind))
		return false;
	owner = owners_find(&store->owners, view->writer);
	return owner == NULL || owner->is_over ||
	       (view->kind == RECORD_EPHEMERAL && !owner->is_live);
}

/* --- what counts --- */

bool
store_prefers(const struct record_view *view, uint64_t hash,
	const struct record_view *other, uint64_t other_hash)
{
	if (view->stamp != other->stamp)
		return view->stamp > other->stamp;
	return view->deleted != other->deleted ? other->deleted : hash > other_hash;
}

static bool
outdoes(const struct store *store, const struct record_view *view, uint64_t hash,
	const struct record *current)
{
	struct record_view held = record_view(store, current);

	return store_prefers(view, hash, &held, current->hash);
}

/* What the store holds under the key of a record. */
struct lookup {
	struct record *current; /* NULL when none is held */
	bool is_buried;         /* `tomb` is the tombstone, and `digest` its key */
	struct digest digest;
	struct tomb tomb;
};

static struct lookup
store_look_up(const struct store *store, const struct record_view *view)
{
	enum store_space space = space_of(view->kind);
	struct lookup place = {.current = store_find(store, space, view->key)};

	if (place.current != NULL || store->tombstones.count == 0)
		return place;
	place.digest = store_digest(space, view->key);
	place.is_buried =
		tombstones_find(&store->tombstones, &place.digest, &place.tomb);
	return place;
}

/* What store_apply() would do with the record, given what store_look_up() found under
 * its key. */
static enum store_result
lookup_judge(const struct store *store, const struct record_view *view, uint64_t hash,
	const struct lookup *place)
{
	const struct record *held = store_find_hash(store, hash);

	/* Whoever wants to can make a record with any hash. There is no room for two
	 * records with the same one, nor for one with 0, which stands for no record. */
	if (hash == 0 || (held != NULL && !(held->deleted && view->deleted)))
		return STORE_KNOWN;
	if (place->current != NULL && !outdoes(store, view, hash, place->current))
		return STORE_OBSOLETE;
	/* A delete whose time has passed leaves no tombstone. */
	if (place->current == NULL && view->deleted &&
		(held != NULL ||
			(place->is_buried && view->stamp == place->tomb.stamp)))
		return STORE_KNOWN;
	if (place->is_buried && view->stamp < place->tomb.stamp)
		return STORE_OBSOLETE;
	return is_unowned(store, view) ? STORE_REFUSED : STORE_APPLIED;
}

static struct record_view
delete_of(const struct store *store, enum record_kind kind, struct bytes key,
	const struct tomb *tomb)
{
	return (struct record_view){
		.kind = kind == RECORD_EPHEMERAL ? RECORD_SHARED : kind,
		.deleted = true,
		.stamp = tomb->stamp,
		.key = key,
		.tomb_ms = tombstone_left_ms(tomb_end_ms(tomb), store->now_ms),
	};
}

bool
store_find_winner(const struct store *store, const struct record_view *loser,
	struct record_view *ret_winner)
{
	struct lookup place = store_look_up(store, loser);

	if (place.current != NULL) {
		*ret_winner = record_view(store, place.current);
		return true;
	}
	if (!place.is_buried)
		return false;
	*ret_winner = delete_of(store, loser->kind, loser->key, &place.tomb);
	return true;
}

bool
store_find_late_delete(const struct store *store, const struct record *record,
	struct record_view *ret_delete)
{
	enum record_kind kind = record->kind;
	struct digest digest = store_digest(space_of(kind), record_key(record));
	struct tomb tomb;

	if (!tombstones_find(&store->tombstones, &digest, &tomb) ||
		tomb.stamp <= record->stamp)
		return false;
	*ret_delete = delete_of(store, kind, record_key(record), &tomb);
	return true;
}

static size_t
record_size(const struct record *record)
{
	return record == NULL ? 0 : (size_t)record->key_len + record->value_len;
}

static size_t
ephemeral_size_of(const struct record *record)
{
	return record != NULL && record->kind == RECORD_EPHEMERAL ? record_size(record)
								  : 0;
}

/* Whether the record may replace `current`, which may be NULL, in a state that exceeds
 * `limit`. What does not make the state larger is allowed, or a full state could not be
 * made smaller. But an ephemeral key must not become persistent: that would free the
 * reserve for the next one, without end. */
static bool
is_exempt(const struct store *store, const struct record_view *view,
	const struct record *current, uint64_t limit)
{
	size_t size = view->key.len + view->value.len;

	if (view->kind != RECORD_EPHEMERAL)
		return size <= record_size(current) && ephemeral_size_of(current) == 0;
	return size <= record_size(current) ||
	       store->ephemeral_size - ephemeral_size_of(current) + size <=
		       limit / EPHEMERAL_SHARE;
}

bool
store_has_room(const struct store *store, const struct record_view *view)
{
	const struct record *current = store_find(store, SPACE_KEYS, view->key);
	size_t size = view->key.len + view->value.len;

	assert(record_size(current) <= store->size);
	return store->size - record_size(current) + size <= store->size_max ||
	       is_exempt(store, view, current, store->size_max);
}

bool
store_can_take(const struct store *store, const struct record_view *view)
{
	uint64_t limit =
		store->size_max > OTHERS_SIZE_MIN ? store->size_max : OTHERS_SIZE_MIN;
	uint64_t size =
		store->size + (uint64_t)RECORD_SIZE * table_count(&store->by_hash);

	return view->deleted || size <= OTHERS_FACTOR * limit ||
	       is_exempt(store, view,
		       store_find(store, space_of(view->kind), view->key), limit);
}

uint64_t
store_stamp(const struct store *store, const struct record_view *view)
{
	struct lookup place = store_look_up(store, view);

	if (place.current != NULL)
		return place.current->stamp;
	return place.is_buried ? place.tomb.stamp : 0;
}

/* --- the sketch and the fingerprint --- */

uint64_t
store_checksum(const struct store *store)
{
	return store->key_sum + store->tombstones.checksum;
}

/* NULL for deletes, and for the records of members that are gone. */
static struct sketch *
sketch_with(struct store *store, const struct record *record)
{
	if (record->compared)
		return &store->sketch;
	return record->deleted || record->kind == RECORD_MEMBER ? NULL
								: &store->uncompared;
}

static void
prepare(struct store *store, struct sketch *sketch, size_t length, size_t range_count)
{
	const struct record *record;
	size_t cursor = 0;
	size_t count = sketch->item_count;

	if (!sketch_enlarge(sketch, length, range_count))
		return;
	while (sketch->item_count < count &&
		(record = table_next(&store->by_hash, &cursor)) != NULL)
		if (sketch_with(store, record) == sketch)
			sketch_add(sketch, record->hash);
}

void
store_prepare_sketch(struct store *store, size_t length, size_t range_count)
{
	prepare(store, &store->sketch, length, range_count);
}

void
store_read_sketch(
	struct store *store, size_t range, bool is_whole, struct symbol *ret_symbols)
{
	size_t range_count = range == SKETCH_RANGE_ALL ? 1 : SKETCH_RANGE_COUNT;

	store_prepare_sketch(store, SKETCH_LENGTH, range_count);
	sketch_read(&store->sketch, range, 0, SKETCH_LENGTH, ret_symbols);
	if (!is_whole)
		return;
	prepare(store, &store->uncompared, SKETCH_LENGTH, range_count);
	sketch_merge(&store->uncompared, range, 0, SKETCH_LENGTH, ret_symbols);
	tombstones_sweep_all(&store->tombstones, store->now_ms);
	tombstones_prepare_sketch(&store->tombstones, range_count);
	sketch_merge(&store->tombstones.sketch, range, 0, SKETCH_LENGTH, ret_symbols);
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

/* Adds a record that is in `by_hash` to the fingerprint and to its sketch. */
static void
count_in(struct store *store, struct record *record, bool compared)
{
	struct sketch *sketch;

	record->compared = compared;
	sketch = sketch_with(store, record);
	if (sketch == NULL)
		return;
	store->fingerprint += compared ? record->hash : 0;
	sketch_add(sketch, record->hash);
	if (sketch_is_crowded(sketch))
		prepare(store, sketch, SKETCH_LENGTH,
			sketch->length < SKETCH_LENGTH ? 1 : SKETCH_RANGE_COUNT);
}

static void
count_out(struct store *store, const struct record *record)
{
	struct sketch *sketch = sketch_with(store, record);

	store->fingerprint -= record->compared ? record->hash : 0;
	if (sketch != NULL)
		sketch_remove(sketch, record->hash);
}

static void
set_compared(struct store *store, struct record *record, bool compared)
{
	if (record->compared == compared)
		return;
	count_out(store, record);
	count_in(store, record, compared);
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

static struct record *
record_new(const struct record_view *view, uint64_t hash)
{
	size_t value_len = view->deleted ? 0 : view->value.len;
	/* Unlike calloc(), this gets the block of the record that was freed last. */
	struct record *record =
		mem_resize(NULL, sizeof(*record) + view->key.len + value_len, 1);

	assert(hash != 0 && view->stamp != 0);
	assert(view->key.len != 0 && view->key.len <= WIRE_KEY_LEN_MAX);
	assert(value_len <= WIRE_VALUE_LEN_MAX);
	*record = (struct record){
		.hash = hash,
		.stamp = view->stamp,
		.writer = view->writer,
		.key_len = (uint16_t)view->key.len,
		.value_len = (uint32_t)value_len,
		.kind = view->kind,
		.deleted = view->deleted,
	};
	memcpy(record->bytes, view->key.data, view->key.len);
	if (value_len != 0)
		memcpy(record->bytes + view->key.len, view->value.data, value_len);
	return record;
}

/* Until when a copy of the record may be left on some node, in monotonic ms. Ephemeral
 * keys and members come and go all the time, and an old copy of them ends with the
 * process that it stands for. A TTL is no sure bound: a host that is cut off may extend
 * it, and one without an RTC does not count its downtime. */
static uint64_t
copy_until(const struct store *store, const struct record *record)
{
	if (record->terms != NULL && record->terms->end_ms != 0)
		return record->terms->end_ms +
		       (record->kind == RECORD_MEMBER ? 0 : store->tombstone_life_ms);
	if (record->kind == RECORD_EPHEMERAL || record->kind == RECORD_MEMBER)
		return store->now_ms + store->tombstone_life_ms;
	return TOMBSTONE_PERMANENT;
}

/* Until when a tombstone has to outdo the records that this one replaces, in monotonic
 * ms. */
static uint64_t
tomb_until(const struct store *store, const struct record_view *view,
	const struct lookup *place)
{
	const struct record *current = place->current;
	uint64_t until_ms = tombstone_end_ms(view->tomb_ms, store->now_ms);

	if (place->is_buried)
		until_ms = max(until_ms, tomb_end_ms(&place->tomb));
	if (current != NULL)
		until_ms = max(until_ms, copy_until(store, current));
	if (current != NULL && current->terms != NULL)
		until_ms = max(until_ms, current->terms->tomb_until_ms);
	return until_ms;
}

static void
set_terms(struct store *store, struct record *record, const struct record_view *view,
	uint64_t until_ms)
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
		view->kind == RECORD_FACT && view->life_ms == 0 ? 0 : until_ms;
	if (record_has_owner(view->kind))
		owner_add(owners_find(&store->owners, view->writer), terms);
	if (view->life_ms == 0)
		return;
	assert(view->left_ms <= view->life_ms);
	terms->end_ms = store->now_ms + view->left_ms;
	terms->is_end_certain = view->life_ms - view->left_ms <= FADE_MIN_MS;
	heap_set(&store->ends, &terms->timer, fade_ms(terms));
}

static struct tree *
space_with(struct store *store, const struct record *record)
{
	return &store->spaces[space_of(record->kind)];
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
note_tapped(struct store *store, struct bytes key, bool is_new)
{
	for (struct store_tap *tap = LIST_FIRST(&store->taps); tap != NULL;
		tap = LIST_NEXT(tap, entry))
		if (!is_new || tap->wants_new_keys)
			dirty_note(&tap->keys, KEPT_KEY, key);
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
	count_out(store, record);
	table_remove(&store->by_hash, record->hash);
	store->size -= record_size(record);
	store->ephemeral_size -= ephemeral_size_of(record);
	store->key_size -= record->key_len;
	store->key_sum -= record->kind != RECORD_MEMBER ? record->hash : 0;
	store->live_count[space_of(record->kind)]--;
	assert(is_counted(store));
	if (record->terms != NULL) {
		heap_cancel(&store->ends, &record->terms->timer);
		owner_remove(record->terms);
	}
	note_passed(store, record->hash);
	store->freed_count++;
	store->freed_member_count += record->kind == RECORD_MEMBER;
	record_free(record);
}

static void
drop(struct store *store, struct record *record)
{
	struct owner_claim before = read_member(record);

	note_key(store, record);
	update_found(store, record, NULL);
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
		update_found(store, current, record);
		tree_replace(tree, &current->node, &record->node);
		record->noted = current->noted;
		leave(store, current);
	} else {
		tree_insert(tree, &record->node);
	}
	table_put(&store->by_hash, record->hash, record);
	store->size += record_size(record);
	store->ephemeral_size += ephemeral_size_of(record);
	store->key_size += record->key_len;
	store->key_sum += record->kind != RECORD_MEMBER ? record->hash : 0;
	store->live_count[space_of(record->kind)]++;
	assert(is_counted(store));
	count_in(store, record, is_to_be_compared(store, record));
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
	uint64_t until_ms)
{
	struct record *record = store_find_hash(store, hash);

	if (record != NULL)
		forget_delete(store, record);
	record = record_new(view, hash);
	record->terms = mem_new(sizeof(*record->terms));
	record->terms->record = record;
	record->terms->end_ms = store->now_ms + DELETE_TOLD_MS;
	record->terms->tomb_until_ms = until_ms;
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

/* The record has ended by itself, or with its owner. A tombstone with its own stamp
 * lets it come back, in case this node's clock has ended it early. One just above it
 * stops the copy of an absent member, and loses to any later write. */
static void
end_record(struct store *store, struct record *record)
{
	const struct terms *terms = record->terms;
	uint64_t until_ms = terms->tomb_until_ms;
	uint64_t stamp = record->stamp;

	if (record->kind != RECORD_MEMBER && terms->end_ms != 0 &&
		terms->end_ms <= store->now_ms) {
		until_ms = max(until_ms, copy_until(store, record));
		stamp += terms->is_end_certain && stamp != UINT64_MAX;
	}
	if (record->kind != RECORD_MEMBER && until_ms > store->now_ms)
		note_tapped(store, record_key(record), false);
	store_bury(store, record->kind, record_key(record), stamp, until_ms);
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
	if (view->kind != RECORD_MEMBER)
		note_tapped(
			store, view->key, place->current == NULL && !place->is_buried);
	if (store->observer != NULL)
		store->observer(store->observer_context,
			&(struct replacement){place->current, view, hash});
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

/* Replacing a record touches memory in five random places. This makes the cache misses
 * overlap. */
static void
prefetch_links(const struct store *store, const struct record *record)
{
	if (record == NULL)
		return;
	table_prefetch(&store->by_hash, record->hash);
	__builtin_prefetch(record->node.parent);
	__builtin_prefetch(record->node.left);
	__builtin_prefetch(record->node.right);
}

enum store_result
store_apply(struct store *store, const struct record_view *view, uint64_t hash)
{
	bool has_gone = view->deleted || (view->life_ms != 0 && view->left_ms == 0);
	enum store_result result;
	struct lookup place;

	table_prefetch(&store->by_hash, hash);
	place = store_look_up(store, view);
	prefetch_links(store, place.current);
	result = lookup_judge(store, view, hash, &place);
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
	table_fini(store->found);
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
	tombstones_advance_sketch(&store->tombstones);
}

uint64_t
store_deadline_ms(const struct store *store)
{
	return TAILQ_EMPTY(&store->owners.changed) ? heap_deadline(&store->ends)
						   : store->now_ms;
}

/* --- in order --- */

struct record *
store_next(const struct store *store, enum store_space space, struct bytes after)
{
	if (after.len == 0)
		return record_of(tree_first(&store->spaces[space]));
	return record_of(
		tree_find_after(&store->spaces[space], store_place(space, after)));
}

struct record *
store_next_from(const struct store *store, enum store_space space, struct bytes from)
{
	return record_of(
		tree_find_from(&store->spaces[space], store_place(space, from)));
}

struct record *
store_following(const struct record *record)
{
	return record_of(tree_next(&record->node));
}

bool
store_has_shared_keys(const struct store *store)
{
	const struct record *record = store_next(store, SPACE_KEYS, bytes_of(NULL, 0));

	while (record != NULL && record->kind != RECORD_SHARED)
		record = store_following(record);
	return record != NULL;
}

void
store_scan_init(struct store_scan *scan, const struct store *store,
	enum store_space space, struct bytes after)
{
	assert(after.len <= sizeof(scan->after));
	scan->store = store;
	scan->space = space;
	scan->at = NULL;
	scan->freed_count = store->freed_count;
	scan->after_len = after.len;
	if (after.len != 0)
		memcpy(scan->after, after.data, after.len);
}

struct record *
store_scan_next(struct store_scan *scan)
{
	const struct store *store = scan->store;
	bool is_there = scan->at != NULL && scan->freed_count == store->freed_count;
	struct record *next;

	if (is_there)
		next = store_following(scan->at);
	else
		next = store_next(
			store, scan->space, bytes_of(scan->after, scan->after_len));
	if (next == NULL && scan->space == SPACE_MEMBERS) {
		store_scan_init(scan, store, SPACE_KEYS, bytes_of(NULL, 0));
		return store_scan_next(scan);
	}
	if (next == NULL)
		return NULL;
	scan->at = next;
	scan->freed_count = store->freed_count;
	scan->after_len = next->key_len;
	memcpy(scan->after, next->bytes, next->key_len);
	return next;
}

/* --- checking --- */

static void
check_space(const struct store *store, enum store_space space, struct store *sums)
{
	const struct tree *tree = &store->spaces[space];

	tree_check(tree);
	for (struct tree_node *node = tree_first(tree); node != NULL;
		node = tree_next(node)) {
		struct record *record = record_of(node);
		struct record_view view = record_view(store, record);

		assert(!record->deleted);
		assert(record->hash == store_hash(store, &view));
		assert(store_find_hash(store, record->hash) == record);
		assert(record->terms == NULL || record->terms->record == record);
		assert(record_has_owner(view.kind) ==
			(record->terms != NULL && record->terms->owner != NULL));
		sums->size += (size_t)record->key_len + record->value_len;
		sums->ephemeral_size += ephemeral_size_of(record);
		sums->live_count[space]++;
		if (record->compared)
			sums->fingerprint += record->hash;
		else if (space == SPACE_KEYS)
			sums->uncompared.item_count++;
	}
}

/* Tests call this after each step, so it avoids a large allocation. */
static void
check_sketch(const struct store *store)
{
	const struct sketch *kept = &store->sketch;
	struct symbol anew[SKETCH_LENGTH];
	size_t size = kept->length * sizeof(*anew);
	size_t item_count = 0;

	for (size_t range = 0; range < kept->range_count; range++) {
		const struct symbol *symbols = kept->symbols + range * kept->length;
		const struct record *record;
		size_t cursor = 0;

		memset(anew, 0, size);
		while ((record = table_next(&store->by_hash, &cursor)) != NULL) {
			if (!record->compared ||
				sketch_symbols_of(kept, record->hash) != symbols)
				continue;
			sketch_change(kept, anew, 0, kept->length, record->hash);
			item_count++;
		}
		/* The padding is zero on both sides: only members are ever written. */
		assert(memcmp(anew, symbols, size) == 0);
	}
	assert(item_count == kept->item_count);
}

static void
check_found(const struct store *store)
{
	const struct record *record;
	size_t cursor = 0;

	assert(store->previous == NULL ||
		store_find_hash(store, store->previous->hash) == store->previous);
	table_check(store->found);
	assert(table_count(store->found) <= FOUND_COUNT_MAX);
	while ((record = table_next(store->found, &cursor)) != NULL)
		assert(tree_find(&store->spaces[SPACE_KEYS], record_key(record)) ==
			&record->node);
}

void
store_check(const struct store *store)
{
	struct store sums = {0};

	check_found(store);
	check_sketch(store);
	table_check(&store->by_hash);
	table_check(&store->owners.by_id);
	heap_check(&store->ends);
	tombstones_check(&store->tombstones);
	for (size_t i = 0; i < SPACE_COUNT; i++) {
		check_space(store, (enum store_space)i, &sums);
		assert(sums.live_count[i] == store->live_count[i]);
	}
	assert(sums.fingerprint == store->fingerprint);
	assert(sums.uncompared.item_count == store->uncompared.item_count);
	assert(sums.size == store->size);
	assert(sums.ephemeral_size == store->ephemeral_size);
	assert(table_count(&store->by_hash) ==
		store->live_count[SPACE_KEYS] + store->live_count[SPACE_MEMBERS] +
			store->delete_count);
}
