/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/pack.h"
#include "rotation/key_forgotten.h"
#include "rotation/key_grace.h"
#include "seal/keyring.h"

/*
 * What this host knows about cluster keys apart from the keys themselves: their grace
 * periods, the forgotten members, which keys it has had, and since when. It holds no
 * secrets, and is saved in the state directory, because the key file may be read-only
 * or managed by another tool.
 *
 * Losing the file is harmless: the other members send the grace periods again.
 */

#define KEY_HISTORY_COUNT_MAX 64

/* The encoded name and age of a key. */
#define KEY_ARRIVAL_SIZE (2 * sizeof(uint64_t))

/* The longest result of key_history_write(). */
#define KEY_HISTORY_SIZE_MAX                                                     \
	(10 + 8 * KEY_HISTORY_COUNT_MAX + GRACES_SIZE_MAX + FORGOTTEN_SIZE_MAX + \
		KEY_ARRIVAL_SIZE * KEY_COUNT_MAX)

struct key_arrival {
	uint64_t name;
	uint64_t mono_ms; /* wraps around if it precedes the boot */
};

struct key_history {
	struct graces graces;
	struct forgotten forgotten;

	/* For how long the daemon was stopped according to the wall clock, which may be
	 * wrong. This has not been subtracted from the grace periods. */
	uint64_t downtime_ms;

	/* The names of the present keys and the latest former ones, oldest first. */
	uint64_t names[KEY_HISTORY_COUNT_MAX];
	size_t name_count;

	/* When this host got each of the present keys. */
	struct key_arrival arrivals[KEY_COUNT_MAX];
	size_t arrival_count;

	bool is_saving;
	bool is_dirty;
	bool has_failed;        /* the last write */
	uint64_t saved_version; /* see key_history_version() */
	uint64_t saved_us;
};

/* Writes u8 format, u64 wall clock, u8 count and that many u64 names, the grace periods
 * and the forgotten members. The rest is a u64 name and u64 age in ms for each present
 * key; one without an entry counts as new. */
void key_history_write(
	const struct key_history *history, struct now now, struct writer *writer);

/* Reads that into a zeroed history. Returns false if it is malformed. */
bool key_history_read(struct key_history *history, struct bytes bytes, struct now now);

/* Notes the present keys, and ends the grace periods of all others. */
void key_history_note(
	struct key_history *history, const struct keyring *keyring, struct now now);

/* Returns for how long this host has had a key, or 0 if it was not noted. */
uint64_t key_history_age_ms(
	const struct key_history *history, uint64_t name, struct now now);

/* Returns whether this host has had a key with this id, see key_id(). */
bool key_history_has(const struct key_history *history, uint16_t id);

/* Grows with each change of the grace periods or the forgotten members. */
uint64_t key_history_version(const struct key_history *history);

/* Returns whether the history is to be saved now. If so, key_history_end_save() has to
 * follow. */
bool key_history_begin_save(struct key_history *history, struct now now);
void key_history_end_save(struct key_history *history, bool has_failed);

/* Returns whether a host that stops has to save the history. */
bool key_history_is_due_at_stop(const struct key_history *history);
