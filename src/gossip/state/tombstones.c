/* SPDX-License-Identifier: MIT */
#include "gossip/state/tombstones.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/min_max.h"
#include "base/now.h"
#include "format/kept.h"
#include "wire/limits.h"
#include "wire/message.h"

#define PART_SIZE_MIN 8

/* A table is filled to six sevenths and then grows by an eighth. */
#define LOAD_MAX(size) ((size) * 6 / 7)
#define GROWN(size) ((size) + (size) / 8 + PART_SIZE_MIN)

/* A full part evicts one of the entries in so many places. */
#define SAMPLE_COUNT 64

/* Beyond its limit, a part has room for this share of it in entries that expire. */
#define RESERVE_SHARE 8

/* The `until_s` of a permanent entry. */
#define PERMANENT_S UINT32_MAX

/* So many bytes of a digest decide where its entry belongs, and are part of its item.
 */
#define PREFIX_SIZE 3

/* tombstones_sweep_all() begins no further part after removing so many entries. */
#define SWEPT_COUNT_MAX 131072

/* So many entries can be added to the sketch within a turn. */
#define SKETCH_BATCH_COUNT 16384

void
tombstones_init(struct tombstones *tombstones, size_t size_max, uint64_t seed)
{
	size_t count_max = size_max / sizeof(struct tomb) / TOMBSTONE_PART_COUNT;

	*tombstones = (struct tombstones){
		.part_count_max = count_max < PART_SIZE_MIN ? PART_SIZE_MIN : count_max,
	};
	sketch_init(&tombstones->sketch, seed);
}

void
tombstones_fini(struct tombstones *tombstones)
{
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++)
		free(tombstones->parts[i].places);
	sketch_fini(&tombstones->sketch);
}

/* --- lifetimes --- */

static bool
is_permanent(const struct tomb *tomb)
{
	return tomb->until_s == PERMANENT_S;
}

uint64_t
tomb_end_ms(const struct tomb *tomb)
{
	return is_permanent(tomb) ? TOMBSTONE_PERMANENT : tomb->until_s * SECOND_MS;
}

uint64_t
tombstone_left_ms(uint64_t until_ms, uint64_t now_ms)
{
	return until_ms > now_ms ? min(until_ms - now_ms, WIRE_LIFE_MAX_MS) : 0;
}

/* A transfer deducts its duration from every lifetime. */
uint64_t
tombstone_end_ms(uint64_t left_ms, uint64_t now_ms)
{
	return left_ms > WIRE_LIFE_MAX_MS / 2 ? TOMBSTONE_PERMANENT : now_ms + left_ms;
}

/* --- places --- */

/* Where an entry belongs. Each size has an order of its own: entries that are copied
 * from a larger table in its order would otherwise all collide at the front. */
static size_t
home_of(const struct digest *key, size_t size)
{
	uint64_t hash = hash_bytes(bytes_of(key->bytes, PREFIX_SIZE), size);

	return (size_t)((hash >> 32) * size >> 32);
}

static bool
is_free(const struct tomb *place)
{
	return place->stamp == 0;
}

/* The same on hosts of any byte order. */
static uint64_t
hash_of(const struct tomb *tomb)
{
	return hash_bytes(bytes_of(tomb->key.bytes, DIGEST_SIZE), tomb->stamp);
}

static uint64_t
item_of(const struct tomb *tomb)
{
	uint64_t item = hash_of(tomb);

	for (size_t i = PREFIX_SIZE; i-- > 0;)
		item = item >> 8 | (uint64_t)tomb->key.bytes[i] << 56;
	return item;
}

static bool
is_sketched(const struct tombstones *tombstones, const struct tomb *tomb)
{
	return tomb->key.bytes[0] < tombstones->sketched_count;
}

static void
count_in(struct tombstones *tombstones, const struct tomb *tomb)
{
	tombstones->checksum += hash_of(tomb);
	if (is_sketched(tombstones, tomb))
		sketch_add(&tombstones->sketch, item_of(tomb));
}

static void
count_out(struct tombstones *tombstones, const struct tomb *tomb)
{
	tombstones->checksum -= hash_of(tomb);
	if (is_sketched(tombstones, tomb))
		sketch_remove(&tombstones->sketch, item_of(tomb));
}

static struct tomb_part *
part_of(struct tombstones *tombstones, const struct digest *key)
{
	return &tombstones->parts[key->bytes[0]];
}

/* The place that has the key, or the free one where it belongs. */
static size_t
place_of(const struct tomb_part *part, const struct digest *key)
{
	size_t i = home_of(key, part->size);

	/* Without a free place the search would not end. */
	assert(part->count < part->size);
	while (!is_free(&part->places[i]) &&
		memcmp(&part->places[i].key, key, sizeof(*key)) != 0)
		i = i + 1 == part->size ? 0 : i + 1;
	return i;
}

static void
note(struct tombstones *tombstones, const struct digest *key)
{
	if (tombstones->dirty != NULL)
		dirty_note(tombstones->dirty, KEPT_TOMBSTONE,
			bytes_of(key->bytes, DIGEST_SIZE));
}

/* Moves the entries to a larger table. A copy fills one part after another, each about
 * as far as the one before. */
static void
grow(struct tombstones *tombstones, struct tomb_part *part)
{
	struct tomb_part before = *part;

	do
		part->size = GROWN(part->size);
	while (part != tombstones->parts && LOAD_MAX(part->size) < part[-1].count);
	part->places = mem_new_array(part->size, sizeof(*part->places));
	for (size_t i = 0; i < before.size; i++) {
		struct digest key = before.places[i].key;

		if (is_free(&before.places[i]))
			continue;
		part->places[place_of(part, &key)] = before.places[i];
		if (tombstones->is_visited)
			note(tombstones, &key);
	}
	assert(part->count < LOAD_MAX(part->size));
	free(before.places);
}

/* Frees a place. Entries behind it that stand there only because it was taken move up,
 * since a search ends at the first free place. */
static void
take_out(struct tombstones *tombstones, struct tomb_part *part, size_t place)
{
	struct digest gone = part->places[place].key;
	size_t hole = place;
	size_t i = place;

	assert(!is_free(&part->places[place]));
	assert(part->count != 0 && part->count <= tombstones->count);
	count_out(tombstones, &part->places[place]);
	part->permanent_count -= is_permanent(&part->places[place]);
	note(tombstones, &gone);
	for (;;) {
		struct digest key;
		size_t home;

		i = i + 1 == part->size ? 0 : i + 1;
		if (is_free(&part->places[i]))
			break;
		key = part->places[i].key;
		home = home_of(&key, part->size);
		/* Whether it belongs behind the hole, going round. */
		if (hole <= i ? hole < home && home <= i : hole < home || home <= i)
			continue;
		part->places[hole] = part->places[i];
		hole = i;
		if (tombstones->is_visited)
			note(tombstones, &key);
	}
	part->places[hole] = (struct tomb){0};
	part->count--;
	tombstones->count--;
}

static bool
expires_before(const struct tomb *tomb, const struct tomb *other)
{
	return tomb->until_s != other->until_s ? tomb->until_s < other->until_s
					       : tomb->stamp < other->stamp;
}

/* Evicts the entry of that kind which expires first, of those near the place of the key
 * and the one that was added before it. So a flood of short-lived entries takes a
 * single place. The key's own entry stays. */
static void
evict(struct tombstones *tombstones, struct tomb_part *part, const struct digest *key,
	bool wants_permanent)
{
	const struct tomb *first = NULL;
	size_t home = home_of(key, part->size);

	for (size_t i = 0; i <= SAMPLE_COUNT || first == NULL; i++) {
		size_t place = i == 0 ? place_of(part, &part->newest)
				      : (home + i - 1) % part->size;
		const struct tomb *tomb = &part->places[place];

		assert(i <= SAMPLE_COUNT + part->size);
		if (!is_free(tomb) && is_permanent(tomb) == wants_permanent &&
			(first == NULL || expires_before(tomb, first)) &&
			memcmp(&tomb->key, key, sizeof(*key)) != 0)
			first = tomb;
	}
	tombstones->left_out += tomb_end_ms(first) > tombstones->now_ms;
	take_out(tombstones, part, (size_t)(first - part->places));
}

/* Evicts an entry near that key if the part exceeds a limit, and returns whether it
 * did.
 */
static bool
evict_excess(
	struct tombstones *tombstones, struct tomb_part *part, const struct digest *key)
{
	size_t count_max = tombstones->part_count_max;
	size_t expiring_count = part->count - part->permanent_count;
	bool has_excess_permanent = part->permanent_count > count_max;

	if (!has_excess_permanent &&
		(part->count <= count_max ||
			expiring_count <= count_max / RESERVE_SHARE))
		return false;
	evict(tombstones, part, key, has_excess_permanent);
	return true;
}

/* --- entries --- */

bool
tombstones_find(const struct tombstones *tombstones, const struct digest *key,
	struct tomb *ret_tomb)
{
	const struct tomb_part *part = &tombstones->parts[key->bytes[0]];
	size_t place;

	if (part->count == 0)
		return false;
	place = place_of(part, key);
	if (is_free(&part->places[place]))
		return false;
	*ret_tomb = part->places[place];
	return true;
}

void
tombstones_put(struct tombstones *tombstones, const struct digest *key, uint64_t stamp,
	uint64_t until_ms)
{
	struct tomb_part *part = part_of(tombstones, key);
	uint32_t until_s =
		(uint32_t)min(until_ms / SECOND_MS + 1, (uint64_t)PERMANENT_S);
	struct tomb *tomb;

	assert(stamp != 0);
	if (part->count >= LOAD_MAX(part->size))
		grow(tombstones, part);
	tomb = &part->places[place_of(part, key)];
	if (is_free(tomb)) {
		part->count++;
		tombstones->count++;
	}
	assert(part->count <= tombstones->count);
	if (stamp > tomb->stamp) {
		if (!is_free(tomb))
			count_out(tombstones, tomb);
		tomb->key = *key;
		tomb->stamp = stamp;
		count_in(tombstones, tomb);
	}
	if (until_s > tomb->until_s) {
		tomb->until_s = until_s;
		part->permanent_count += is_permanent(tomb);
	}
	note(tombstones, key);
	if (!tombstones->is_restoring)
		(void)evict_excess(tombstones, part, key);
	part->newest = *key;
}

void
tombstones_remove(struct tombstones *tombstones, const struct digest *key)
{
	struct tomb_part *part = part_of(tombstones, key);
	size_t place;

	if (part->count == 0)
		return;
	place = place_of(part, key);
	if (is_free(&part->places[place]))
		return;
	take_out(tombstones, part, place);
}

void
tombstones_end_restoring(struct tombstones *tombstones)
{
	tombstones->is_restoring = false;
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++) {
		struct tomb_part *part = &tombstones->parts[i];
		struct digest anywhere = {0};

		do {
			anywhere.bytes[1] = (uint8_t)part->count;
			anywhere.bytes[2] = (uint8_t)(part->count >> 8);
		} while (evict_excess(tombstones, part, &anywhere));
	}
}

void
tombstones_sweep(struct tombstones *tombstones, uint64_t now_ms)
{
	struct tomb_part *part = &tombstones->parts[tombstones->sweep_next];
	size_t i = 0;

	tombstones->now_ms = now_ms;
	tombstones->sweep_next = (tombstones->sweep_next + 1) % TOMBSTONE_PART_COUNT;
	while (part->count != 0 && i < part->size)
		if (is_free(&part->places[i]) || tomb_end_ms(&part->places[i]) > now_ms)
			i++;
		else
			take_out(tombstones, part, i);
	if (part->count == 0 && part->size != 0) {
		free(part->places);
		*part = (struct tomb_part){0};
	}
}

void
tombstones_sweep_all(struct tombstones *tombstones, uint64_t now_ms)
{
	size_t count = tombstones->count;

	if (tombstones->swept_all_s == now_ms / SECOND_MS)
		return;
	tombstones->swept_all_s = now_ms / SECOND_MS;
	for (size_t i = 0;
		i < TOMBSTONE_PART_COUNT && count - tombstones->count < SWEPT_COUNT_MAX;
		i++)
		tombstones_sweep(tombstones, now_ms);
}

bool
tombstones_next(const struct tombstones *tombstones, struct tomb_cursor *cursor,
	struct tomb *ret_tomb)
{
	while (cursor->part < TOMBSTONE_PART_COUNT) {
		const struct tomb_part *part = &tombstones->parts[cursor->part];

		if (cursor->place >= part->size) {
			cursor->part++;
			cursor->place = 0;
			continue;
		}
		if (!is_free(&part->places[cursor->place])) {
			*ret_tomb = part->places[cursor->place++];
			return true;
		}
		cursor->place++;
	}
	return false;
}

/* --- the sketch --- */

/* Empties the sketch if it is too small. */
static void
size_sketch(struct tombstones *tombstones, size_t range_count)
{
	if (tombstones->count > SKETCH_BATCH_COUNT)
		range_count = SKETCH_RANGE_COUNT;
	if (sketch_enlarge(&tombstones->sketch, SKETCH_LENGTH, range_count))
		tombstones->sketched_count = 0;
}

/* Adds parts to the sketch until it has all, or so many items. */
static void
fill_sketch(struct tombstones *tombstones, size_t item_count)
{
	while (tombstones->sketched_count < TOMBSTONE_PART_COUNT &&
		tombstones->sketch.item_count < item_count) {
		const struct tomb_part *part =
			&tombstones->parts[tombstones->sketched_count++];

		for (size_t i = 0; i < part->size; i++)
			if (!is_free(&part->places[i]))
				sketch_add(
					&tombstones->sketch, item_of(&part->places[i]));
	}
}

void
tombstones_advance_sketch(struct tombstones *tombstones)
{
	if (tombstones->count <= SKETCH_BATCH_COUNT)
		return;
	size_sketch(tombstones, 1);
	fill_sketch(tombstones, tombstones->sketch.item_count + SKETCH_BATCH_COUNT);
}

void
tombstones_prepare_sketch(struct tombstones *tombstones, size_t range_count)
{
	size_sketch(tombstones, range_count);
	fill_sketch(tombstones, SIZE_MAX);
}

size_t
tombstones_find_item(const struct tombstones *tombstones, uint64_t item,
	struct tomb *ret_tombs, size_t count_max)
{
	const struct tomb_part *part;
	struct digest key = {0};
	size_t count = 0;

	for (size_t i = 0; i < PREFIX_SIZE; i++)
		key.bytes[i] = (uint8_t)(item >> (56 - 8 * i));
	part = &tombstones->parts[key.bytes[0]];
	if (part->count == 0)
		return 0;
	for (size_t i = home_of(&key, part->size);
		!is_free(&part->places[i]) && count < count_max;
		i = (i + 1) % part->size)
		if (memcmp(&part->places[i].key, &key, PREFIX_SIZE) == 0)
			ret_tombs[count++] = part->places[i];
	return count;
}

void
tombstones_check(const struct tombstones *tombstones)
{
	struct tomb_cursor cursor = {0};
	struct tomb tomb;
	size_t count = 0;
	size_t part_counts = 0;
	size_t permanent_count = 0;
	uint64_t checksum = 0;
	struct symbol all;

	sketch_read(&tombstones->sketch, SKETCH_RANGE_ALL, 0, 1, &all);
	for (size_t i = 0; i < TOMBSTONE_PART_COUNT; i++) {
		part_counts += tombstones->parts[i].count;
		permanent_count += tombstones->parts[i].permanent_count;
	}
	assert(part_counts == tombstones->count);
	while (tombstones_next(tombstones, &cursor, &tomb)) {
		struct digest key = tomb.key;
		struct tomb found;
		bool is_found = tombstones_find(tombstones, &key, &found);

		assert(is_found && found.stamp == tomb.stamp);
		(void)is_found;
		checksum += hash_of(&tomb);
		all.sum ^= is_sketched(tombstones, &tomb) ? item_of(&tomb) : 0;
		permanent_count -= is_permanent(&tomb);
		count++;
	}
	assert(count == tombstones->count);
	assert(permanent_count == 0);
	assert(checksum == tombstones->checksum);
	assert(all.sum == 0);
}
