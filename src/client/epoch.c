/* SPDX-License-Identifier: MIT */
#include "client/epoch.h"

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>

/* 2^64 divided by the golden ratio. */
#define HASH_FACTOR UINT64_C(0x9e3779b97f4a7c15)

atomic_uint *
epoch_enter(struct epoch *epoch)
{
	/* A thread-local variable would allocate if the library is loaded late. */
	uint64_t hash = (uintptr_t)pthread_self() * HASH_FACTOR;
	struct epoch_stripe *stripe = &epoch->stripes[hash >> (64 - EPOCH_STRIPE_BITS)];
	atomic_uint *section = &stripe->reader_counts[atomic_load(&epoch->phase)];

	atomic_fetch_add(section, 1);
	return section;
}

void
epoch_leave(atomic_uint *section)
{
	atomic_fetch_sub(section, 1);
}

void
epoch_pin(struct epoch_block *block)
{
	atomic_fetch_add(&block->pin_count, 1);
}

void
epoch_unpin(struct epoch_block *block)
{
	atomic_fetch_sub(&block->pin_count, 1);
}

void *
epoch_allocate(size_t size)
{
	struct epoch_block *block = calloc(1, size);

	if (block != NULL)
		block->size = size;
	return block;
}

void
epoch_retire(struct epoch *epoch, struct epoch_block *block)
{
	block->next = epoch->young;
	epoch->young = block;
	epoch->retired_size += block->size;
}

static bool
has_readers(struct epoch *epoch, unsigned phase)
{
	for (size_t i = 0; i < 1 << EPOCH_STRIPE_BITS; i++)
		if (atomic_load(&epoch->stripes[i].reader_counts[phase]) > 0)
			return true;
	return false;
}

static void
advance(struct epoch *epoch)
{
	unsigned other = atomic_load(&epoch->phase) ^ 1;

	if (has_readers(epoch, other))
		return;
	while (epoch->old != NULL) {
		struct epoch_block *block = epoch->old;

		epoch->old = block->next;
		epoch->retired_size -= block->size;
		block->size = 0;
		if (atomic_load(&block->pin_count) > 0)
			epoch_retire(epoch, block);
		else
			free(block);
	}
	epoch->old = epoch->young;
	epoch->young = NULL;
	atomic_store(&epoch->phase, other);
}

size_t
epoch_collect(struct epoch *epoch)
{
	for (int i = 0; i < 2 && (epoch->young != NULL || epoch->old != NULL); i++)
		advance(epoch);
	return epoch->retired_size;
}
