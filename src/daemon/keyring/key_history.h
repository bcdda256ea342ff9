/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/now.h"
#include "daemon/keyring/key_forgotten.h"
#include "daemon/keyring/key_grace.h"
#include "seal/keyring.h"

struct event_base;
struct file_writer;

/*
 * What this host knows about cluster keys apart from the keys themselves: their grace
 * periods, the forgotten members, and which keys it has had. It holds no secrets, and
 * is saved in the state directory, because the key file may be read-only or managed by
 * another tool.
 *
 * Losing the file is harmless: the other members send the grace periods again.
 */

#define KEY_HISTORY_FILE "key-history"
#define KEY_HISTORY_COUNT_MAX 64

struct key_history {
	struct graces graces;
	struct forgotten forgotten;

	/* For how long the daemon was stopped according to the wall clock, which may be
	 * wrong. This has not been subtracted from the grace periods. */
	uint64_t downtime_ms;

	/* The names of the present keys and the latest former ones, oldest first. */
	uint64_t names[KEY_HISTORY_COUNT_MAX];
	size_t name_count;

	char *path;                 /* NULL if nothing is saved */
	struct file_writer *writer; /* NULL before the start */
	bool is_dirty;
	bool has_failed;        /* the last write */
	uint64_t saved_version; /* see key_history_version() */
	uint64_t saved_us;
};

/* Reads the file in the state directory, which may be NULL. A file that cannot be used
 * is logged and ignored. */
void key_history_open(struct key_history *history, const char *folder, struct now now);

void key_history_start(struct key_history *history, struct event_base *base);

/* Saves what has changed, and waits for the disk. */
void key_history_close(struct key_history *history, struct now now);

/* Notes the present keys, and ends the grace periods of all others. */
void key_history_note(struct key_history *history, const struct keyring *keyring);

/* Returns whether this host has had a key with this id, see key_id(). */
bool key_history_has(const struct key_history *history, uint16_t id);

/* Grows with each change of the grace periods or the forgotten members. */
uint64_t key_history_version(const struct key_history *history);

/* Starts to save in the background if that is due. */
void key_history_save(struct key_history *history, struct now now);
