/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/err.h"
#include "base/now.h"
#include "conf/conf.h"
#include "daemon/disk/file_writer.h"
#include "daemon/keyring/rejoin_files.h"
#include "rotation/rotation.h"
#include "storage/storage.h"

struct driver;
struct event_base;
struct key_comments;
struct keyring;

/*
 * The keys of the cluster, as this host keeps them: in the file that security.key_file
 * names, as a credential of systemd, or beside the state. Connects their rotation to
 * the files, the socket and the log.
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
	bool is_refused;  /* the first key is not on disk yet */
	bool is_replaced; /* by those of an invitation, from the next start on */
	struct rotation rotation;
	char *history_path; /* NULL if the history is not saved */
	struct file_writer *history_writer;
	struct rejoin_files rejoin;

	/* The last change that a program has asked for. */
	uint64_t change_number;
	enum err change_result;
	char change_reason[STORAGE_REASON_SIZE];
};

/* Reads the keys. If there is no file the first key is made. `folder` is that of the
 * state, or NULL. Returns ERR_INVALID if the file is wrong, or another error if it
 * cannot be read, with a message in the log. `fallback` is NULL, or the text of a key
 * file to use in these cases and for a missing file. */
enum err keys_open(struct keys *keys, const struct conf *conf, const char *folder,
	const char *fallback);

/* The steps that those two share. The first sets `path` and `is_given`; the second is
 * key_file_read() for a daemon that runs as `uid`. */
void keys_find_file(struct keys *keys);
enum err keys_read_file(struct keys *keys, uid_t uid, char reason[STORAGE_REASON_SIZE]);

/* From now on keys can change. The driver has started. */
void keys_start(struct keys *keys, struct driver *driver);

/* Also restores the files of rejoin_files.h. */
void keys_close(struct keys *keys);

/* Writes keys that other members have given, and removes those that nobody needs any
 * more. To be called in each turn of the event loop. */
void keys_turn(struct keys *keys, struct now now);

/* Carries out the outputs of the rotation: call it after an input. */
void keys_flush(struct keys *keys);
