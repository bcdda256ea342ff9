/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/now.h"
#include "base/tree.h"
#include "format/kept.h"
#include "gossip/node.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "wire/record.h"

/* Clocks that are kept with the rows. The next life of the host learns from them for
 * how long no node ran. */
struct disk_clocks {
	uint64_t stamp;
	uint64_t up_ms;
	uint64_t off_ms;
	enum init_state init;
	uint64_t boot; /* 0 for a disk that was never used */
	struct now now;
	uint64_t true_us; /* time of the world, which the node never sees */
};

/*
 * The disk of a host: the rows that its node keeps, as they were last committed, what
 * has changed since, and the clocks of both moments. Changes are committed all at once
 * after an interval; a crash loses those that are not.
 */
struct disk {
	struct tree rows;
	struct tree changes;   /* rows that are not committed yet */
	uint64_t commit_at_us; /* DEADLINE_NONE when nothing has changed */
	struct identity
		identity; /* committed at once, also when nothing else is kept */
	struct remembered_peer peers[PEER_COUNT_MAX]; /* committed at once */
	size_t peer_count;
	struct disk_clocks clocks;
	struct disk_clocks clocks_committed;
};

/* How long after the first change all changes are committed. */
#define DISK_INTERVAL_US (1 * SECOND_US)

void disk_init(struct disk *disk);
void disk_fini(struct disk *disk);

/* Takes a changed row, with the clocks of that moment. */
void disk_put(struct disk *disk, const struct row *row,
	const struct disk_clocks *clocks, uint64_t now_us);

/* Commits the changes if that is due, or in any case. */
void disk_commit_due(struct disk *disk, uint64_t now_us);
void disk_commit(struct disk *disk);

/* Drops the changes that are not committed. */
void disk_crash(struct disk *disk);

/* The committed row after that one, or the first after NULL, in the order in which a
 * node takes them back; NULL at the end. `ret_row` is valid while the disk is as it is.
 */
const struct disk_row *disk_next(
	const struct disk *disk, const struct disk_row *row, struct row *ret_row);

/* What was committed under a key: a record, or of a tombstone that it is deleted, and
 * the stamp. False when there is nothing. */
bool disk_find(
	const struct disk *disk, struct bytes key, struct record_view *ret_record);

/* Becomes a copy of what the other one has committed. */
void disk_copy(struct disk *disk, const struct disk *other);

/* Asserts that the rows are the state of the node, no more and no less. */
void disk_check(const struct disk *disk, const struct node *node);

/* For how long no node ran on this disk, in ms, as the host sees it: by the monotonic
 * clock if the machine was not rebooted, else by the wall clock, which may be wrong. */
uint64_t disk_off_ms(const struct disk *disk, uint64_t boot, struct now now);
