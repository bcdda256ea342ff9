/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/bytes.h"
#include "base/heap.h"
#include "base/table.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/poll.h"
#include "gossip/types.h"

/*
 * The locks of this node, from the write of their key to the end of their lease.
 *
 * A lock is renewed every second. Its lease counts from when the last successful
 * request was *sent*, and voters count from when they got it, so theirs ends later.
 * When only the holder's grace time is left the lock is lost: the holder is told, and
 * the key is deleted when the lease ends.
 *
 * A write to the key evicts the holder, but the next one has to wait for the lease.
 *
 * Before a release, a majority of the voters fetches the state of this node. So the
 * next holder finds the plain writes that were made under the lock.
 */
struct locks {
	struct polls *polls;
	struct leases *leases;
	LIST_HEAD(, lock) all;
	struct table by_key; /* those that are not released yet, by lease_key_of() */
	struct heap timers;
};

struct lock_task {
	struct bytes key; /* is copied */
	struct version version;
	uint64_t token;
	bool asks_all;
	uint64_t lease_ms; /* the same for all versions of a token */
	uint64_t grace_ms;
	uint64_t asked_us; /* when the request was sent that a quorum has granted */
};

void locks_init(struct locks *locks, struct polls *polls, struct leases *leases);
void locks_fini(struct locks *locks);

/* Starts to renew a lock whose key was written. `poll` has asked for it, and stops. */
void locks_hold(struct locks *locks, const struct lock_task *task, struct poll *poll);

/* Lets the lease of a written key run out, since its holder may still be at work. */
void locks_let_expire(struct locks *locks, const struct lock_task *task);

/* To be called for each ephemeral key of this node that has survived a reload. If it is
 * a lock, it ends with its lease unless it is resumed. */
void locks_restore(struct locks *locks, struct bytes key, struct version version);

/* Whether the lock with this token is known to have a longer lease. Its holder may
 * still count on that while it resumes the lock. */
bool locks_would_shorten(
	const struct locks *locks, struct bytes key, uint64_t token, uint64_t lease_ms);

/* Deletes the key if it has that version, and ends the lease, without a handover. For
 * an attempt that has written nothing, the stamp is its ballot and the hash 0. */
void locks_abandon(struct locks *locks, const struct lock_task *task);

/* Releases the lock with that version. Returns false if the key is not a lock. */
bool locks_release(struct locks *locks, struct bytes key, struct version version);

struct lock_view locks_look(const struct locks *locks, struct bytes key);

void locks_tick(struct locks *locks);
uint64_t locks_deadline(const struct locks *locks);
