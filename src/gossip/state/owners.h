/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/heap.h"
#include "base/table.h"

/*
 * Owners of records: a node owns its facts, and one start of a node owns the ephemeral
 * keys that were written by it. When an owner goes, its records end.
 *
 * Which owners are alive follows from the member records alone, so nodes that hold the
 * same records agree on it. After a change the store visits the records of the owner, a
 * limited number in each turn.
 */
struct record;

/* When a record ends, and with which owner. Allocated apart from the record, since most
 * records have neither end nor owner. */
struct terms {
	struct timer timer; /* no longer compared, then ended */
	struct record *record;
	uint64_t life_ms;        /* 0 = for ever */
	uint64_t end_ms;         /* monotonic; 0 = never */
	uint64_t tomb_until_ms;  /* monotonic; see store_bury() */
	uint64_t defended_below; /* of a fact of this node; see own_writes.h */
	struct owner *owner;     /* NULL when it has none */
	LIST_ENTRY(terms) entry;
	bool is_end_certain; /* all of its life runs on this node's monotonic clock */
};

struct owner {
	uint64_t id; /* short id of a node, or a start */
	/* The member records that name it, and those of them that say that it is alive.
	 * After a disk was copied, an instance may have records under two IDs. */
	unsigned claim_count;
	unsigned live_claim_count;
	bool is_live;
	bool is_over; /* it will not return: its records end, then it is freed */
	bool has_changed;
	TAILQ_ENTRY(owner) changed_entry;
	LIST_HEAD(, terms) records;
	struct terms *next; /* record to visit next, while `has_changed` */
};

struct owners {
	struct table by_id;
	TAILQ_HEAD(, owner) changed;
	/* The short id of this node once it leaves, else 0. If it is paused then, its
	 * member record may expire, but it needs its facts for the next start. */
	uint64_t leaver;
};

void owners_init(struct owners *owners);
void owners_fini(struct owners *owners);

/* NULL when nobody who is known has that id. */
struct owner *owners_find(const struct owners *owners, uint64_t id);

/* What a member record says of the two owners that it is about, the node and its start.
 * All 0 when there is no record. */
struct owner_claim {
	uint64_t node;
	uint64_t start;
	bool is_live;
};

/* A member record that said `before` was replaced by one that says `now`. */
void owners_update(
	struct owners *owners, struct owner_claim before, struct owner_claim now);

void owner_add(struct owner *owner, struct terms *terms);

/* The terms may have no owner. */
void owner_remove(struct terms *terms);

/* Visits the records of owners that have changed, one with each call; NULL when all
 * were visited. The caller ends those whose owner `is_over`, since that owner is freed
 * next. */
struct terms *owners_next_changed(struct owners *owners);
