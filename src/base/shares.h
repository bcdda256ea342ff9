/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/table.h"

/*
 * How much each of many takes of something that is limited for all together, so that
 * the one with the most gives way to others. Each has a number, and hosts that of
 * address_host(). Begins zeroed.
 */
struct shares {
	struct table by_owner;
	struct shared_thing *things;
	size_t thing_count;
	size_t thing_size;
};

/* Frees the memory and leaves the table empty, ready for reuse. */
void shares_fini(struct shares *shares);

void shares_add(struct shares *shares, uint64_t owner, size_t amount);

/* Not more than was added. */
void shares_remove(struct shares *shares, uint64_t owner, size_t amount);

size_t shares_of(const struct shares *shares, uint64_t owner);

/* Returns the largest amount of any owner, or 0. Takes time linear in the owners. */
size_t shares_max(const struct shares *shares);

/* Adds one thing that an owner has, and may lose: of several that could be chosen, the
 * one with the highest rank. Without a thing the amount only counts. */
void shares_add_thing(struct shares *shares, uint64_t owner, size_t amount,
	uint64_t rank, void *thing);

/* Returns what has to go to make room for `owner`: a thing of the one with the most, if
 * this leaves that one at least as much as the other; NULL if there is none. */
void *shares_find_last(const struct shares *shares, uint64_t owner);
