/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/hash.h"

/*
 * The layout of a journal, format 3. The structures have no padding, so it is the same
 * for every word size. Integers are in the byte order of the host.
 *
 *   | head | batch | batch | ... | batch | zeros | shadow | shadow |
 *   0      FIRST_BATCH                           ^ a multiple of JOURNAL_BLOCK
 */

/* A power cut can destroy the whole of each block that is being written. */
#define JOURNAL_BLOCK 4096
#define FIRST_BATCH JOURNAL_BLOCK

/* "rumord" and a line break, which changes if somebody copies the file as text. */
#define JOURNAL_MAGIC UINT64_C(0x0a0d64726f6d7572)
#define JOURNAL_VERSION 3

struct journal_head {
	uint64_t magic;
	uint32_t version;
	uint32_t unused;   /* 0 */
	uint64_t salt;     /* random, so that batches of other files are invalid */
	uint64_t complete; /* the size after the rewrite that made this file, or 0 */
	uint64_t flushed;  /* how much of the file has been flushed */
	uint64_t sum;      /* checksum of the fields above */
};

/* Comes before the rows of a batch. */
struct batch_head {
	uint64_t sum;    /* checksum of the fields below and the rows */
	uint32_t size;   /* of the rows */
	uint32_t tables; /* a bit for each table that has rows in this batch */
};

/* A batch has at most so many bytes of rows, unless it has only one or is of version
 * 0.2. */
#define BATCH_SIZE_MAX 4096

/* In `tables`: the next batch belongs to the same commit. */
#define BATCH_CONTINUES (UINT32_C(1) << 31)

#define JOURNAL_VALUE_LEN_MAX (UINT32_MAX / 2)

/* Comes before the key and the value of a row. */
struct row_head {
	uint32_t value_len;
	uint16_t key_len;
	uint8_t table;
	uint8_t removed;
};

/*
 * A commit overwrites two blocks that earlier commits depend on: the head, and the
 * partly filled last block. A shadow is a copy of both. Each flush writes one of two
 * shadows in turn, so the other one is intact whatever a power cut destroys.
 */
struct shadow {
	uint64_t sum; /* checksum of the fields below, up to the end of the copy */
	struct journal_head head;
	uint64_t pair_at; /* the offset of the first of the two shadows */
	uint64_t end;     /* the copy ends at this offset, and begins with its block */
	uint8_t copy[JOURNAL_BLOCK];
};

#define SHADOW_ROOM ((size_t)2 * JOURNAL_BLOCK)
#define SHADOW_PAIR_ROOM (2 * SHADOW_ROOM)

static inline uint64_t
block_start(uint64_t at)
{
	return at - at % JOURNAL_BLOCK;
}

static inline uint64_t
block_round_up(uint64_t at)
{
	return block_start(at + JOURNAL_BLOCK - 1);
}

static inline uint64_t
head_sum(const struct journal_head *head)
{
	return hash_bytes(bytes_of(head, offsetof(struct journal_head, sum)), 0);
}

/* The checksum of a batch or a shadow, which begin with it. It depends on the offset,
 * so a block that was written to the wrong place is invalid. */
static inline uint64_t
placed_sum(uint64_t salt, uint64_t at, const void *data, size_t size)
{
	const uint8_t *bytes = data;

	return hash_bytes(
		bytes_of(bytes + sizeof(uint64_t), size - sizeof(uint64_t)), salt + at);
}

static inline size_t
shadow_size(const struct shadow *shadow)
{
	return offsetof(struct shadow, copy) + (size_t)(shadow->end % JOURNAL_BLOCK);
}

static inline uint64_t
row_size(const struct row_head *head)
{
	return (uint64_t)sizeof(*head) + head->key_len + head->value_len;
}
