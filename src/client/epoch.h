/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdatomic.h>
#include <stddef.h>

/*
 * Epoch-based reclamation for one writer, and readers that need not register.
 *
 * A reader counts itself in one of two phases while it follows pointers. A block that
 * the writer has unlinked is freed once each phase has been seen without readers since.
 * New readers enter the current phase, so the other drains however busy they are.
 *
 * The pointers must be loaded and stored with sequential consistency.
 */

#define EPOCH_STRIPE_BITS 7
#define EPOCH_STRIPE_SIZE 128

/* The first member of whatever is reclaimed. */
struct epoch_block {
	struct epoch_block *next;
	size_t size;
	atomic_uint pin_count;
};

/* Threads are spread over stripes, so that they rarely write to one cache line. */
struct epoch_stripe {
	char padding[EPOCH_STRIPE_SIZE - 2 * sizeof(atomic_uint)];
	atomic_uint reader_counts[2];
};

/* Initially all zero. */
struct epoch {
	atomic_uint phase;
	struct epoch_stripe stripes[1 << EPOCH_STRIPE_BITS];
	struct epoch_block *young; /* waits for both phases */
	struct epoch_block *old;   /* waits for the phase that is not current */
	size_t retired_size;
};

/* Begin and end a read section, which has to be short. Sections may nest. */
atomic_uint *epoch_enter(struct epoch *epoch);
void epoch_leave(atomic_uint *section);

/* A block that is pinned within a section stays valid after it. */
void epoch_pin(struct epoch_block *block);
void epoch_unpin(struct epoch_block *block);

/* Returns zeroed memory that begins with a block, or NULL. */
void *epoch_allocate(size_t size);

/* Takes over a block that new readers cannot reach. */
void epoch_retire(struct epoch *epoch, struct epoch_block *block);

/* Frees what it can, which is everything if there are no readers, and never waits.
 * Returns the bytes that open sections hold back. */
size_t epoch_collect(struct epoch *epoch);
