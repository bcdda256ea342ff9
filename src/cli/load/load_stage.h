/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "cli/io/key_sorter.h"
#include "cli/io/spool.h"
#include "cli/load/load_parser.h"
#include "client/rumor.h"

/*
 * Holds the items of `load` between reading and writing, in bounded memory. They can be
 * read back any number of times, in the order of the input, and of several items with
 * one key only the last.
 */
struct load_stage {
	struct spool items;
	struct key_sorter keys; /* each with the offset of its item */
	struct spool_reader reader;

	uint64_t replaced_count; /* items for which a later one has the same key */

	/* The position of load_stage_has(). */
	bool is_searching;
	bool has_found_key;
	struct bytes found_key; /* the smallest that is not below `asked` */
	uint8_t asked[SORTER_KEY_LEN_MAX];
	size_t asked_len;
};

void load_stage_init(struct load_stage *stage);
void load_stage_fini(struct load_stage *stage);

/* Copies an item. `full_key` identifies it, since a key can have two spellings. */
bool load_stage_add(
	struct load_stage *stage, const struct load_item *item, struct bytes full_key);

/* Call this once, after the last item. */
void load_stage_finish(struct load_stage *stage);

/* Starts reading at the first item. */
void load_stage_rewind(struct load_stage *stage);

/* Returns the next item, which is valid until the next call; false at the end. */
bool load_stage_next(struct load_stage *stage, struct load_item *ret_item);

/* Whether an item has this key. It is fast if the keys are asked for in their order.
 * After a failure the result is true, so that nothing is taken for missing. */
bool load_stage_has(struct load_stage *stage, struct bytes full_key);

/* If a temporary file has failed in any call, reports it and returns RUMOR_INVALID. */
enum rumor_result load_stage_result(const struct load_stage *stage);
