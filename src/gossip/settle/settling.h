/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/heap.h"
#include "base/table.h"
#include "gossip/settle/locks.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/stalls.h"
#include "gossip/types.h"
#include "wire/record.h"

/*
 * Quorum operations: the proposer of CASPaxos (see acceptor.h).
 *
 * A write issues a timestamp, and asks a quorum to promise it for the version that this
 * node has. It then writes the key with that timestamp, and asks a quorum to confirm.
 * Whoever finds the key reserved releases its promises, waits for a random time, and
 * retries. If a higher promise blocks the confirmation, the same value is proposed
 * again on top of the unconfirmed write, as long as nobody has replaced that.
 *
 * A node that cannot receive would reserve the key again and again. So it reads first
 * unless it has just heard the voters, and gives up an attempt when they fall silent.
 *
 * A read waits until this node has nothing older than a quorum. So does a write before
 * it reports that its condition does not hold.
 *
 * A lock is a write of an ephemeral key whose promises come with a lease (locks.h). It
 * is granted when this node has also got the state of a majority of the voters.
 *
 * A replication is a handover without a lock. It is done when a majority of the voters,
 * and not only this node, has flushed the keys and tombstones that this node had.
 */
struct settlings {
	struct polls *polls;
	struct locks *locks;
	LIST_HEAD(, settling) all;
	struct table queues; /* see key_queue.h */
	struct heap timers;
	struct stalls stalls;
};

/* What to write, and when. */
struct settling_task {
	struct record_view view; /* as own_write() takes it; key and value are copied */
	bool is_read;            /* nothing is written */
	bool is_replication;     /* of the whole state; with `is_read`, to this node */
	bool has_condition;      /* the key must have this version: */
	struct version version;  /* stamp 0 when there must be none */
	bool asks_all;
	uint64_t token; /* of a lock that is resumed, else 0 */
	uint64_t lease_ms;
	uint64_t grace_ms;
	struct user user;
};

void settlings_init(
	struct settlings *settlings, struct polls *polls, struct locks *locks);
void settlings_fini(struct settlings *settlings);

/* Begins an operation. It goes on until settling_end(). */
struct settling *settling_new(
	struct settlings *settlings, const struct settling_task *task);

struct settled settling_look(const struct settling *settling);

/* Frees an operation. A lock that was granted stays, and any other is given up. */
void settling_end(struct settling *settling);

void settlings_tick(struct settlings *settlings);
uint64_t settlings_deadline(const struct settlings *settlings);
