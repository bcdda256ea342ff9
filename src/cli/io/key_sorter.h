/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "cli/io/spool.h"

/*
 * An external merge sort of keys, each with a number. Keys are sorted in runs that fit
 * in memory, the runs go to a spool, and reading merges them. The order is that of the
 * keys' bytes, and then that of the numbers.
 *
 * After a failure `spool.error` is set.
 */

#define SORTER_KEY_LEN_MAX 1024

struct key_sorter {
	struct spool spool;

	struct buffer pending; /* the records of the next run */
	size_t pending_count;
	uint64_t *run_ends; /* offsets in the spool */
	size_t run_count;
	size_t run_ends_size;

	struct sorter_run
		*heap; /* the runs that are being merged, smallest key first */
	size_t heap_count;
	bool is_top_taken;
};

/* It takes about three times `run_size`, plus a read buffer for each run. */
void key_sorter_init(struct key_sorter *sorter, size_t run_size);
void key_sorter_fini(struct key_sorter *sorter);

/* The key has at most SORTER_KEY_LEN_MAX bytes. */
bool key_sorter_add(struct key_sorter *sorter, struct bytes key, uint64_t number);

/* Starts reading from the smallest key. It can be called again. */
bool key_sorter_rewind(struct key_sorter *sorter);

/* Returns the next key, which is valid until the next call; false at the end. */
bool key_sorter_next(
	struct key_sorter *sorter, struct bytes *ret_key, uint64_t *ret_number);
