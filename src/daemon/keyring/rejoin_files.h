/* SPDX-License-Identifier: MIT */
#pragma once

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

#include "daemon/disk/file_writer.h"
#include "storage/storage.h"

struct keys;

/*
 * Restores the files without which a restart would not rejoin the cluster, if they are
 * deleted while the daemon runs: the key file, and the cluster.conf of `rumor accept`.
 * A file that exists is never changed, and no directory is created.
 *
 * A thread checks them every few seconds, since even that may wait for a disk. Keys
 * from a systemd credential are left out: systemd provides that file at each start.
 */
enum rejoin_kind {
	REJOIN_KEYS,
	REJOIN_CONF,
	REJOIN_KIND_COUNT,
};

struct rejoin_file {
	/* Its path is NULL if there is none. It has a text only while it is written. */
	struct file file;
	bool is_missing;
	char reason[STORAGE_REASON_SIZE]; /* why the last write has failed, or "" */
};

/* Begins zeroed. */
struct rejoin_files {
	struct rejoin_file files[REJOIN_KIND_COUNT]; /* of the thread while it runs */
	pthread_t thread;
	bool has_thread;
	uint64_t check_at_us;
	char *saved_conf; /* as it was at the start */
	char *problem;    /* a sentence about a file that cannot be restored, or NULL */
};

void rejoin_files_start(struct keys *keys);

/* Call rejoin_files_restore() first. */
void rejoin_files_fini(struct rejoin_files *rejoin);

/* Takes the result of a check, and begins the next when it is due. Never waits. */
void rejoin_files_turn(struct keys *keys, uint64_t now_us);

/* Waits for the thread, so that the key file can be written otherwise. */
void rejoin_files_wait(struct keys *keys);

/* Restores what is missing, and waits for the disk: before a stop or a reload. */
void rejoin_files_restore(struct keys *keys);
