/* SPDX-License-Identifier: MIT */
#include "gossip/state/store.h"

#include <assert.h>

#include "base/err.h"
#include "base/now.h"
#include "gossip/state/key.h"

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
		.kind = (enum record_kind)record->kind,
		.deleted = record->deleted,
		.stamp = record->stamp,
		.writer = record->writer,
		.key = record_key(record),
		.value = record_value(record),
	};

	if (terms == NULL)
		return view;
	view.life_ms = terms->life_ms;
	view.tomb_ms = left_until(store, terms->tomb_until_ms);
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

enum store_space
space_of(enum record_kind kind)
{
	return kind == RECORD_MEMBER ? SPACE_MEMBERS : SPACE_KEYS;
}

struct bytes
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

/* --- looking --- */

struct record *
store_find(const struct store *store, enum store_space space, struct bytes key)
{
	return record_of(tree_find(&store->spaces[space], store_place(space, key)));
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

struct lookup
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

enum store_result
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
		.tomb_ms = left_until(store, tomb->until_s * SECOND_MS),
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
	enum record_kind kind = (enum record_kind)record->kind;
	struct digest digest = store_digest(space_of(kind), record_key(record));
	struct tomb tomb;

	if (!tombstones_find(&store->tombstones, &digest, &tomb) ||
		tomb.stamp <= record->stamp)
		return false;
	*ret_delete = delete_of(store, kind, record_key(record), &tomb);
	return true;
}

/* The bytes of what is held under a key. */
static size_t
size_under(const struct store *store, enum store_space space, struct bytes key)
{
	const struct record *current = store_find(store, space, key);

	return current == NULL ? 0 : (size_t)current->key_len + current->value_len;
}

bool
store_has_room(const struct store *store, struct bytes key, size_t value_len)
{
	size_t freed = size_under(store, SPACE_KEYS, key);
	size_t size = key.len + value_len;

	assert(freed <= store->size);
	/* What does not make the state larger is always allowed, or a full state could
	 * not be made smaller. */
	return size <= freed || store->size - freed + size <= store->size_max;
}

bool
store_can_take(const struct store *store, const struct record_view *view)
{
	uint64_t limit =
		store->size_max > OTHERS_SIZE_MIN ? store->size_max : OTHERS_SIZE_MIN;
	size_t freed = size_under(store, space_of(view->kind), view->key);
	uint64_t size =
		store->size + (uint64_t)RECORD_SIZE * table_count(&store->by_hash);

	return view->deleted || view->key.len + view->value.len <= freed ||
	       size <= OTHERS_FACTOR * limit;
}

uint64_t
store_stamp(const struct store *store, const struct record_view *view)
{
	struct lookup place = store_look_up(store, view);

	if (place.current != NULL)
		return place.current->stamp;
	return place.is_buried ? place.tomb.stamp : 0;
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
		sums->live_count[space]++;
		if (record->compared)
			sums->fingerprint += record->hash;
	}
}

static void
check_sketch(const struct store *store)
{
	const struct sketch *kept = &store->sketch;
	struct sketch anew;

	sketch_init(&anew, store->seed);
	sketch_reset(&anew, kept->length, kept->range_count);
	store_fill_sketch(store, &anew);
	assert(anew.item_count == kept->item_count);
	for (size_t i = 0; i < kept->length * kept->range_count; i++) {
		assert(anew.symbols[i].sum == kept->symbols[i].sum);
		assert(anew.symbols[i].check == kept->symbols[i].check);
	}
	sketch_fini(&anew);
}

void
store_check(const struct store *store)
{
	struct store sums = {0};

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
	assert(sums.size == store->size);
	assert(table_count(&store->by_hash) ==
		store->live_count[SPACE_KEYS] + store->live_count[SPACE_MEMBERS] +
			store->delete_count);
}
