/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/err.h"
#include "base/heap.h"
#include "gossip/settle/host.h"
#include "gossip/settle/poll.h"
#include "gossip/settle/promises.h"
#include "gossip/settle/settling.h"
#include "gossip/state/readiness.h"
#include "gossip/types.h"
#include "wire/message.h"
#include "wire/record.h"

/* An operation and its steps, for key_queue.h, lock_sync.h and stalls.h. */

#define GIVEN ANSWER_BIT(PROMISE_GIVEN)

enum stage {
	STAGE_PAUSED,    /* until the next attempt */
	STAGE_QUEUED,    /* behind other writes of the key; see key_queue.h */
	STAGE_LISTENING, /* a read that only shows whether the voters can be heard */
	STAGE_READING,   /* whether this node lacks a version */
	STAGE_ASKING,    /* for promises */
	STAGE_WRITTEN,   /* in this turn, so nobody else can have it */
	STAGE_CONFIRMING,
	STAGE_SYNCING,     /* a lock is held, and the state of the voters is fetched */
	STAGE_CATCHING_UP, /* the same without the lock, as it has taken too long */
	STAGE_REPLICATING, /* the voters fetch the state of this node, or the reverse */
	STAGE_OVER,
};

struct settling {
	LIST_ENTRY(settling) entry;
	struct key_queue *queue; /* NULL if it is in none */
	TAILQ_ENTRY(settling) queue_entry;
	struct timer timer;
	struct settlings *settlings;
	enum stage stage;
	struct settling_task task;
	struct poll poll;
	struct version before; /* what this node had when the attempt began */
	bool takes_back;       /* it resumes a lock whose record has ended */
	struct version after;  /* what this node had after its last write */
	struct settled result;
	uint64_t created_us;
	uint64_t started_us;   /* the same, or when it got its turn or voters */
	uint64_t explained_us; /* when the status last had a reason for its waiting */
	uint64_t contact_us;   /* it asks only voters that it has heard since */
	uint64_t began_us;     /* the attempt */
	uint64_t asked_us;     /* for the promises with which it has written */
	uint64_t paused_stamp; /* of the key here, at the last pause */
	size_t attempt_count;
	size_t retry_count; /* of the confirmations that have failed */
	size_t catch_up_count;
	uint8_t bytes[]; /* key, then value */
};

static inline const struct quorum_host *
settling_host(const struct settling *settling)
{
	return settling->settlings->polls->voters->host;
}

static inline uint64_t
settling_now_us(const struct settling *settling)
{
	return settling_host(settling)->now->mono_us;
}

/* Returns what this node has under the key. */
static inline struct version
settling_here(const struct settling *settling)
{
	return promises_look(settling_host(settling)->store, settling->task.view.key);
}

/* False while this node waits for a cluster, or for its first voter list. */
static inline bool
settling_has_voters(const struct settling *settling)
{
	return readiness_is_initialized(settling_host(settling)->readiness) &&
	       settling->settlings->polls->voters->list.count != 0;
}

static inline bool
settling_is_lock(const struct settling *settling)
{
	return settling->task.view.kind == RECORD_EPHEMERAL;
}

static inline bool
settling_has_written(const struct settling *settling)
{
	return settling->result.version.stamp != 0;
}

/* Checks the condition, and begins the first round of an attempt. */
void settling_begin_attempt(struct settling *settling);

/* Gives up the promises of an attempt that has failed, and the lease of a lock. */
void settling_withdraw(struct settling *settling);

/* Ends the operation with this result. */
void settling_finish(struct settling *settling, enum err err);
