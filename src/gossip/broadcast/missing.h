/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/heap.h"
#include "base/table.h"
#include "gossip/broadcast/congestion.h"
#include "gossip/membership/members.h"

/*
 * Records that were announced and have not come: who has announced them, and when to
 * ask whom (GRAFT, Plumtree §3.3). All who have announced a record are asked in turn,
 * and less and less often, since questions and answers may be lost. What does not come
 * even so is left to anti-entropy.
 *
 * While this node is busy, records come late by themselves. How late they came before
 * says how long to wait before asking.
 *
 * Outstanding requests have a cap (congestion.h), and records beyond it are queued, the
 * newest first. While the answers fill the link, a comparison of states would only
 * compete with them. Otherwise it is faster, so the queued records are soon left to it.
 */

/* How many members are remembered that have announced a record. */
#define ANNOUNCER_COUNT_MAX 4

enum missing_state {
	MISSING_EXPECTED,  /* it may still come by itself */
	MISSING_QUEUED,    /* it is due, but the cap is reached */
	MISSING_REQUESTED, /* the answer is outstanding */
};

struct missing {
	enum missing_state state;
	struct timer timer;         /* unless it is queued */
	TAILQ_ENTRY(missing) entry; /* if it is */
	uint64_t hash;
	uint64_t since_us; /* when it was announced first */
	uint64_t asked;    /* short id of who was asked last, 0 for nobody */
	uint64_t announcers[ANNOUNCER_COUNT_MAX]; /* short ids */
	size_t announcer_count;
	size_t asked_count;
	uint64_t asked_us; /* when it was last requested; 0 for never */
};

TAILQ_HEAD(missing_queue, missing);

struct missing_records {
	const struct settings *settings;
	const struct members *members;
	struct table by_hash;
	struct heap timers;
	uint64_t late_us; /* how late a record comes by itself, smoothed */
	uint64_t late_deviation_us;
	struct missing_queue queue;
	size_t queued_count;
	uint64_t unqueued_us; /* when the queue was last seen empty */
	size_t requested_count;
	bool is_refilling; /* queued records are requested until the cap is reached */
	struct congestion congestion;
};

void missing_init(struct missing_records *records, const struct settings *settings,
	const struct members *members);
void missing_fini(struct missing_records *records);

/* A member has announced a record. It is asked for if it has not come after
 * `patience_us`. Does nothing when too many are missing already. */
void missing_add(struct missing_records *records, uint64_t hash, uint64_t member,
	uint64_t now_us, uint64_t patience_us);

/* Another announcement shows that the record is overdue. Unless it has been asked for,
 * that is done no later than `at_us`. */
void missing_hurry(struct missing_records *records, uint64_t hash, uint64_t at_us);

/* What is known of a missing record; NULL when it was not announced, or has come. */
const struct missing *missing_find(
	const struct missing_records *records, uint64_t hash);

/* The record has come from that member. Unless that one was asked for it, the delay
 * counts for missing_patience_us(). */
void missing_come(
	struct missing_records *records, uint64_t hash, uint64_t from, uint64_t now_us);

/* How long to wait for a record that comes late by itself (as in RFC 6298 §2). */
uint64_t missing_patience_us(const struct missing_records *records);

/* The record has come. Does nothing when it was not missing. */
void missing_end(struct missing_records *records, uint64_t hash);

/* The next record that is due, `asked` being the member to ask for it now; NULL when
 * there is none. A record that was asked for too often is given up. While this node is
 * busy, answers have missing_patience_us() more time. */
const struct missing *missing_next_due(
	struct missing_records *records, uint64_t now_us, bool busy);

/* Returns whether queued requests keep the link busy. */
bool missing_fills_link(const struct missing_records *records, uint64_t now_us);

void missing_check(const struct missing_records *records);
