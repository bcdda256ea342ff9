/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"

/*
 * The names of the members that were forgotten most recently. No old cluster key is
 * kept for them. The list outlives the keys, so a host that missed `rumor forget` can
 * learn of it from any member.
 *
 * A name that is a member again stays in the list, marked as returned. Of two entries
 * for a name the one with the higher stamp counts, so lists merge in any order. A stamp
 * is the wall clock, or one more than the highest stamp in the list if that is higher.
 */

#define FORGOTTEN_COUNT_MAX 32

/* The longest result of forgotten_write(). */
#define FORGOTTEN_ENTRY_SIZE 17
#define FORGOTTEN_SIZE_MAX (1 + FORGOTTEN_COUNT_MAX * FORGOTTEN_ENTRY_SIZE)

struct forgotten {
	struct forgotten_entry {
		uint64_t hash; /* of the name */
		uint64_t stamp;
		bool has_returned;
		uint64_t noted_us;      /* when this node got the entry; not merged */
	} entries[FORGOTTEN_COUNT_MAX]; /* the highest stamp first */
	size_t count;
	uint64_t version; /* grows with each change */
};

/* Returns whether the member with this name is forgotten and has not returned. */
bool forgotten_has(const struct forgotten *list, const char *name);

/* If the list is full, the oldest entry is dropped. */
void forgotten_add(struct forgotten *list, const char *name, struct now now);

/* Notes that a live member was heard at `heard_us`. Returns true if it counted as
 * forgotten before that time, and marks it as returned. */
bool forgotten_hear(
	struct forgotten *list, const char *name, uint64_t heard_us, struct now now);

void forgotten_merge(
	struct forgotten *list, const struct forgotten *other, struct now now);

/* Writes the newest entries, as many as fit into `size` bytes, which is at least 1. */
void forgotten_write(const struct forgotten *list, size_t size, struct writer *writer);

/* Returns ERR_MALFORMED unless the reader is at a result of forgotten_write(). */
enum err forgotten_read(
	struct reader *reader, struct now now, struct forgotten *ret_list);
