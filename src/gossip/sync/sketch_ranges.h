/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "gossip/state/sketch.h"
#include "gossip/state/sketch_decoder.h"
#include "gossip/state/store.h"
#include "wire/message.h"

/*
 * The sketches of one comparison. At first one sketch of all hashes is used. If it
 * would need more symbols than a sketch can have, the hashes are divided into ranges
 * with a sketch each. This module keeps the symbols of this node as they were at the
 * start, decodes those of the peer, and knows which ones still have to be sent or asked
 * for.
 */
struct range {
	struct symbol *own; /* SKETCH_LENGTH symbols, read when the first was needed */
	struct sketch_decoder decoder;
	size_t said; /* how many symbols were sent or asked for */
	size_t end;  /* how many will be */
	bool decoding;
	bool solved;
};

struct sketch_ranges {
	struct store *store;
	bool is_whole; /* see store_read_sketch() */
	bool begun;    /* symbols have arrived */
	bool by_range; /* each range is solved by itself */
	bool failed; /* the ranges cannot be solved either; all hashes are asked for */
	bool asks_for_items; /* and that has to be said */
	struct range ranges[1 + SKETCH_RANGE_COUNT];
};

/* Ranges begin zeroed, with their store. */
void sketch_ranges_fini(struct sketch_ranges *ranges);

/* Adds this many symbols to those to be sent or asked for: of the whole set or, if a
 * sketch does not have as many, of all ranges together. */
void sketch_ranges_begin(struct sketch_ranges *ranges, size_t symbol_count);

/* Asks for the hashes themselves instead of symbols. */
void sketch_ranges_ask_for_items(struct sketch_ranges *ranges);

/* Handles a request of the peer for symbols. They have to follow those that were sent;
 * otherwise returns ERR_MALFORMED. */
enum err sketch_ranges_ask(struct sketch_ranges *ranges, const struct symbol_row *row);

/* Returns the next symbols to send or ask for, at most `count`, or WIRE_RANGE_ITEMS.
 * Returns false if there are none. */
bool sketch_ranges_next(
	struct sketch_ranges *ranges, size_t count, struct symbol_row *ret_row);

/* Returns the symbols of this node for a range. */
const struct symbol *sketch_ranges_own(struct sketch_ranges *ranges, size_t number);

/* Handles symbols of the peer. If their range is solved with them, returns the hashes
 * that only one side has in `*ret_items`, which are valid until the range is released.
 * If it is not and the peer sends no more by itself, asks for more. Returns
 * ERR_MALFORMED if the symbols do not follow the previous ones. */
enum err sketch_ranges_take(struct sketch_ranges *ranges, const struct message *sketch,
	const uint64_t **ret_items, size_t *ret_count);

/* Frees the symbols of a range that is solved. */
void sketch_ranges_release(struct sketch_ranges *ranges, size_t number);

/* Returns how many bytes the symbols take. */
size_t sketch_ranges_size(const struct sketch_ranges *ranges);

bool sketch_ranges_are_solved(const struct sketch_ranges *ranges);
