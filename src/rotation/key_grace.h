/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/now.h"
#include "base/pack.h"
#include "seal/keyring.h"
#include "wire/limits.h"

/*
 * The grace periods of old cluster keys: for which absent members each key is kept, and
 * for how much longer. This is a table without I/O; key_retirement.h fills it.
 *
 * Members merge their tables. Every change goes one way (an absentee is added, then
 * released; the remaining time shrinks), so the order of merges does not matter. Times
 * are durations, and no wall clock is involved.
 */

#define GRACE_MS (SECOND_MS * 3600 * 24 * 30)

/* For all keys together, so that the table fits into one datagram. */
#define ABSENTEE_COUNT_MAX 16

/* The longest result of graces_write(). */
#define GRACES_SIZE_MAX \
	(2 + KEY_COUNT_MAX * 13 + ABSENTEE_COUNT_MAX * (3 + WIRE_NAME_LEN_MAX))

struct grace {
	uint64_t key; /* its name */
	uint64_t left_ms;
	bool has_more; /* absentees that did not fit; then only time ends the period */

	/* This node has heard all live members with a better key, so those that leave
	 * from now on do not need this one. It is not merged. */
	bool is_closed;

	bool is_restored; /* it began before the last stop of this host; not merged */
};

struct absentee {
	uint64_t key;
	char name[WIRE_NAME_LEN_MAX + 1];
	bool is_released;         /* it has returned, or was forgotten */
	uint64_t record_until_us; /* the uptime from which its record may end, or 0 */
};

struct graces {
	struct grace items[KEY_COUNT_MAX];
	size_t count;
	struct absentee absentees[ABSENTEE_COUNT_MAX];
	size_t absentee_count;
	uint64_t version; /* grows with each change except the passing of time */
};

/* Returns the grace period of the key with this name, or NULL. It may have ended. */
const struct grace *graces_find(const struct graces *graces, uint64_t key);

/* Returns whether the key is kept for some member. */
bool graces_hold(const struct graces *graces, uint64_t key);

/* Returns whether the key is kept for the member with this name. */
bool graces_await(const struct graces *graces, uint64_t key, const char *name);

/* Keeps the key for a member, and starts its grace period if it has none. Does nothing
 * if the member was released or the period is closed. */
void graces_add(struct graces *graces, uint64_t key, const char *name);

/* Stops keeping the key for a member. Returns false if it was not kept for it. */
bool graces_release(struct graces *graces, uint64_t key, const char *name);

void graces_close(struct graces *graces, uint64_t key);
void graces_remove(struct graces *graces, uint64_t key);
void graces_age(struct graces *graces, uint64_t elapsed_ms);

/* The same for the restored periods alone. */
void graces_age_restored(struct graces *graces, uint64_t downtime_ms);

/* Takes over what another table has about one key. */
void graces_merge(struct graces *graces, const struct graces *other, uint64_t key);

void graces_write(const struct graces *graces, struct writer *writer);

/* Returns ERR_MALFORMED unless the reader is at a result of graces_write(). */
enum err graces_read(struct reader *reader, struct graces *ret_graces);
