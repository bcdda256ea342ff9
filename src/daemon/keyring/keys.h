/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/err.h"
#include "base/now.h"
#include "conf/conf.h"
#include "daemon/disk/file_writer.h"
#include "daemon/keyring/key_history.h"
#include "daemon/keyring/key_retirement.h"
#include "storage/storage.h"

struct driver;
struct event_base;
struct key_comments;
struct keyring;

/*
 * The keys of the cluster, as this host keeps them: in the file that security.key_file
 * names, as a credential of systemd, or beside the state.
 *
 * Changed keys only count when they are on disk. So a node that crashes during a change
 * still has all keys that others have heard it with.
 */
struct keys {
	struct keyring *keyring; /* NULL if nothing is sealed */
	const struct conf *conf;
	const char *folder; /* of the state; NULL if nothing is kept */
	char *path;         /* of the key file; NULL if they are in memory only */
	bool is_given;      /* by systemd, so it cannot be changed here */
	bool is_new;        /* the key was generated at this start */
	struct key_comments *comments; /* of the file at the start, or NULL */

	struct driver *driver; /* NULL before the start */
	struct file_writer *writer;
	struct keyring *next; /* being written, then it replaces the keyring */
	bool is_changed;      /* by other members, and that is not on disk yet */
	bool is_refused;      /* the first key is not on disk yet */
	bool has_warned;      /* that the file cannot be written, which is retried */
	bool is_replaced;     /* by those of an invitation, from the next start on */
	uint64_t write_us;    /* when the key file may be written again */
	uint64_t look_us;     /* when to look for keys to remove */
	struct key_history history;
	struct retirement retirement;

	/* The last change that a program has asked for. */
	uint64_t change_number;
	bool change_is_open; /* it is being written */
	enum err change_result;
	char change_reason[STORAGE_REASON_SIZE];
};

/* Reads the keys. If there is no file the first key is made. `folder` is that of the
 * state, or NULL. Returns ERR_INVALID if the file is wrong, or another error if it
 * cannot be read, with a message in the log. `fallback` is NULL, or the text of a key
 * file to use in these cases and for a missing file. */
MUST_CHECK enum err keys_open(struct keys *keys, const struct conf *conf,
	const char *folder, const char *fallback);

/* The steps that those two share. The first sets `path` and `is_given`; the second is
 * key_file_read() for a daemon that runs as `uid`. */
void keys_find_file(struct keys *keys);
MUST_CHECK enum err keys_read_file(
	struct keys *keys, uid_t uid, char reason[STORAGE_REASON_SIZE]);

/* From now on keys can change. The driver has started. */
void keys_start(struct keys *keys, struct driver *driver);

void keys_close(struct keys *keys);

/* Writes keys that other members have given, and removes those that nobody needs any
 * more. To be called in each turn of the event loop. */
void keys_turn(struct keys *keys, struct now now);

/* Writes the keys of `next`, which is taken over, and then uses them. Keys in a
 * grace period are left out if a better key came by hand. Must not be called while the
 * writer is busy. */
void keys_write(struct keys *keys, struct keyring *next);
