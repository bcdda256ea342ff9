/* SPDX-License-Identifier: MIT */
#include "base/table.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define SLOT_COUNT_MIN 8

/* A table of this size is moved at once, which takes much less than a millisecond. */
#define SLOT_COUNT_MOVED_AT_ONCE 4096

/* A run is the values between two free slots. Each change moves this many, so that all
 * have moved long before the table has to be resized again. */
#define RUNS_PER_CHANGE 16

/* A table with fewer values than one in this many slots is reduced to a quarter. */
#define SPARSE_SHARE 16

struct table_slot {
	uint64_t key;
	void *value; /* NULL if the slot is free */
};

/* 2^64 divided by the golden ratio. Its multiples are evenly spread. */
#define GOLDEN UINT64_C(0x9e3779b97f4a7c15)

static size_t
upper_bits(uint64_t number, size_t slot_count)
{
	return (size_t)(number >> (__builtin_clzll(slot_count) + 1));
}

/* Returns a number whose upper bits are the slot where the search for a key starts. It
 * is the finalizer of MurmurHash3 (Appleby 2011) over the key and the seed. Without the
 * seed, a peer that chooses the keys could put them all into one slot. */
static uint64_t
spread(const struct table *table, uint64_t key)
{
	uint64_t mixed = key ^ table->seed;

	mixed = (mixed ^ mixed >> 33) * UINT64_C(0xff51afd7ed558ccd);
	mixed = (mixed ^ mixed >> 33) * UINT64_C(0xc4ceb9fe1a85ec53);
	return mixed ^ mixed >> 33;
}

/* --- one part --- */

/* Returns the slot that has the key, or the free one where it belongs. */
static size_t
slot_for(const struct table_part *part, uint64_t key, uint64_t spread_key)
{
	const struct table_slot *slots = part->slots;
	size_t mask = part->slot_count - 1;
	size_t i = upper_bits(spread_key, part->slot_count);

	while (slots[i].value != NULL && slots[i].key != key)
		i = (i + 1) & mask;
	return i;
}

static void *
part_find(const struct table_part *part, uint64_t key, uint64_t spread_key)
{
	if (part->count == 0)
		return NULL;
	return part->slots[slot_for(part, key, spread_key)].value;
}

static void *
part_put(struct table_part *part, uint64_t key, uint64_t spread_key, void *value)
{
	struct table_slot *slot = &part->slots[slot_for(part, key, spread_key)];
	void *replaced = slot->value;

	part->count += replaced == NULL;
	*slot = (struct table_slot){key, value};
	return replaced;
}

/* Frees a slot. The values after it are moved into the hole, except for those whose
 * search starts after it, because they would not be found there. */
static void
close_hole(const struct table *table, struct table_part *part, size_t hole)
{
	struct table_slot *slots = part->slots;
	size_t mask = part->slot_count - 1;

	for (size_t i = (hole + 1) & mask; slots[i].value != NULL; i = (i + 1) & mask) {
		size_t home = upper_bits(spread(table, slots[i].key), part->slot_count);

		if (((i - home) & mask) >= ((i - hole) & mask)) {
			slots[hole] = slots[i];
			hole = i;
		}
	}
	slots[hole].value = NULL;
	part->count--;
}

static void *
part_remove(const struct table *table, struct table_part *part, uint64_t key,
	uint64_t spread_key)
{
	if (part->count == 0)
		return NULL;

	size_t slot = slot_for(part, key, spread_key);
	void *removed = part->slots[slot].value;

	if (removed != NULL)
		close_hole(table, part, slot);
	return removed;
}

/* --- growing and shrinking --- */

/* Moves all values up to the next free slot. If a part of them stayed, the search for
 * it would end at the slot that has become free. */
static void
move_run(struct table *table)
{
	struct table_part *old = &table->old;
	size_t mask = old->slot_count - 1;

	for (;;) {
		struct table_slot *slot = &old->slots[table->next_to_move];

		table->next_to_move = (table->next_to_move + 1) & mask;
		if (slot->value == NULL)
			return;
		part_put(&table->now, slot->key, spread(table, slot->key), slot->value);
		slot->value = NULL;
		old->count--;
	}
}

static void
end_move(struct table *table)
{
	if (table->old.count == 0) {
		free(table->old.slots);
		table->old = (struct table_part){0};
	}
}

/* Moves some runs from the old part to the new one. */
static inline void
move_some(struct table *table, size_t run_count)
{
	if (table->old.slots == NULL)
		return;
	for (size_t i = 0; i < run_count && table->old.count > 0; i++)
		move_run(table);
	end_move(table);
}

static void
resize(struct table *table, size_t slot_count_new)
{
	size_t slot_count = table->now.slot_count;

	move_some(table, SIZE_MAX);
	table->old = table->now;
	table->now = (struct table_part){.slot_count = slot_count_new};
	table->now.slots =
		mem_new_array(table->now.slot_count, sizeof(*table->now.slots));
	/* The run at slot 0 may have begun at the end of the table, so start after a
	 * free slot. */
	table->next_to_move = 0;
	while (slot_count > 0 && table->old.slots[table->next_to_move].value != NULL)
		table->next_to_move++;
	if (slot_count <= SLOT_COUNT_MOVED_AT_ONCE)
		move_some(table, SIZE_MAX);
}

/* --- the whole --- */

void
table_init(struct table *table)
{
	*table = (struct table){0};
}

void
table_set_seed(struct table *table, uint64_t seed)
{
	assert(table_count(table) == 0);
	table->seed = seed;
}

void
table_fini(struct table *table)
{
	free(table->now.slots);
	free(table->old.slots);
	table_init(table);
}

void
table_fini_values(struct table *table)
{
	size_t cursor = 0;
	void *value;

	while ((value = table_next(table, &cursor)) != NULL)
		free(value);
	table_fini(table);
}

void
table_clear(struct table *table)
{
	free(table->old.slots);
	table->old = (struct table_part){0};
	if (table->now.count > 0) {
		memset(table->now.slots, 0,
			table->now.slot_count * sizeof(*table->now.slots));
		table->now.count = 0;
	}
}

size_t
table_count(const struct table *table)
{
	return table->now.count + table->old.count;
}

size_t
table_size(const struct table *table)
{
	return (table->now.slot_count + table->old.slot_count) *
	       sizeof(struct table_slot);
}

void *
table_find(const struct table *table, uint64_t key)
{
	uint64_t spread_key = spread(table, key);
	void *found = part_find(&table->now, key, spread_key);

	return found != NULL ? found : part_find(&table->old, key, spread_key);
}

void
table_prefetch(const struct table *table, uint64_t key)
{
	const struct table_part *part = &table->now;

	if (part->slots != NULL)
		__builtin_prefetch(
			&part->slots[upper_bits(spread(table, key), part->slot_count)]);
}

void *
table_put(struct table *table, uint64_t key, void *value)
{
	uint64_t spread_key = spread(table, key);
	void *moved = NULL;
	void *replaced;

	assert(value != NULL);
	if (table_count(table) >= table->now.slot_count / 4 * 3)
		resize(table, table->now.slot_count == 0 ? SLOT_COUNT_MIN
							 : 2 * table->now.slot_count);
	if (table->old.slots != NULL) {
		move_some(table, RUNS_PER_CHANGE);
		moved = part_remove(table, &table->old, key, spread_key);
		end_move(table);
	}
	replaced = part_put(&table->now, key, spread_key, value);
	return moved != NULL ? moved : replaced;
}

void *
table_remove(struct table *table, uint64_t key)
{
	uint64_t spread_key = spread(table, key);
	void *removed = part_remove(table, &table->now, key, spread_key);

	if (removed == NULL)
		removed = part_remove(table, &table->old, key, spread_key);
	if (table->old.slots == NULL &&
		table->now.slot_count > SLOT_COUNT_MOVED_AT_ONCE &&
		table->now.count < table->now.slot_count / SPARSE_SHARE)
		resize(table, table->now.slot_count / 4);
	move_some(table, RUNS_PER_CHANGE);
	return removed;
}

/* Visits the slots in large steps. If a caller put the values into a smaller table in
 * the order of the slots, it would fill that one from the start, and each search there
 * would pass over all of them. */
void *
table_next(const struct table *table, size_t *cursor)
{
	if (table_count(table) == 0)
		return NULL;
	while (*cursor < table->now.slot_count + table->old.slot_count) {
		bool is_old = *cursor >= table->now.slot_count;
		const struct table_part *part = is_old ? &table->old : &table->now;
		size_t step = *cursor - (is_old ? table->now.slot_count : 0);
		size_t leap = upper_bits(GOLDEN, part->slot_count) | 1;
		void *value = part->slots[step * leap & (part->slot_count - 1)].value;

		++*cursor;
		if (value != NULL)
			return value;
	}
	return NULL;
}

static void
check_part(const struct table *table, const struct table_part *part)
{
	size_t count = 0;

	assert((part->slots == NULL) == (part->slot_count == 0));
	assert((part->slot_count & (part->slot_count - 1)) == 0);
	assert(part->count <= part->slot_count / 4 * 3);
	for (size_t i = 0; i < part->slot_count; i++) {
		const struct table_slot *slot = &part->slots[i];

		if (slot->value != NULL) {
			assert(slot_for(part, slot->key, spread(table, slot->key)) ==
				i);
			count++;
		}
	}
	assert(count == part->count);
}

void
table_check(const struct table *table)
{
	check_part(table, &table->now);
	check_part(table, &table->old);
	assert(table->old.slots == NULL || table->old.count > 0);
	assert(table_count(table) <= table->now.slot_count / 4 * 3);
}
