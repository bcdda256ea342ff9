/* SPDX-License-Identifier: MIT */
#include "base/shares.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"

struct shared_thing {
	uint64_t owner;
	uint64_t rank;
	void *thing;
};

void
shares_fini(struct shares *shares)
{
	table_fini(&shares->by_owner);
	free(shares->things);
	*shares = (struct shares){0};
}

/* The table holds the number itself in place of a pointer, and no 0. */
static void
set(struct shares *shares, uint64_t owner, size_t amount)
{
	if (amount == 0)
		table_remove(&shares->by_owner, owner);
	else
		table_put(&shares->by_owner, owner, (void *)(uintptr_t)amount);
}

void
shares_add(struct shares *shares, uint64_t owner, size_t amount)
{
	set(shares, owner, shares_of(shares, owner) + amount);
}

void
shares_remove(struct shares *shares, uint64_t owner, size_t amount)
{
	assert(shares_of(shares, owner) >= amount);
	set(shares, owner, shares_of(shares, owner) - amount);
}

size_t
shares_of(const struct shares *shares, uint64_t owner)
{
	return (size_t)(uintptr_t)table_find(&shares->by_owner, owner);
}

size_t
shares_max(const struct shares *shares)
{
	size_t most = 0;
	size_t cursor = 0;
	size_t amount;

	while ((amount = (uintptr_t)table_next(&shares->by_owner, &cursor)) != 0)
		if (amount > most)
			most = amount;
	return most;
}

void
shares_add_thing(struct shares *shares, uint64_t owner, size_t amount, uint64_t rank,
	void *thing)
{
	shares_add(shares, owner, amount);
	if (thing == NULL)
		return;
	shares->things = mem_grow(shares->things, shares->thing_count,
		&shares->thing_size, sizeof(*shares->things));
	shares->things[shares->thing_count++] =
		(struct shared_thing){owner, rank, thing};
}

void *
shares_find_last(const struct shares *shares, uint64_t owner)
{
	size_t most = shares_of(shares, owner) + 1;
	const struct shared_thing *last = NULL;

	for (size_t i = 0; i < shares->thing_count; i++) {
		const struct shared_thing *next = &shares->things[i];
		size_t amount = shares_of(shares, next->owner);

		if (amount < most ||
			(amount == most && (last == NULL || next->rank <= last->rank)))
			continue;
		most = amount;
		last = next;
	}
	return last != NULL ? last->thing : NULL;
}
