/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/members.h"

/*
 * Keeps the requests for missing records (missing.h) from adding to an overload.
 *
 * - Outstanding requests have a cap. Prompt answers raise it; slow ones lower it, and
 * so do requests without an answer.
 * - A late answer that is a duplicate doubles the member's backoff, which is added to
 *   each wait for that member. Random loss causes few of those, so it is still repaired
 *   at once.
 *
 * A node is congested for a few seconds after several members had a long backoff, or
 * after requests had to wait for the cap while answers were late or rare. plumtree.h
 * says what it does then.
 */
struct congestion {
	const struct members *members;
	size_t cap;
	size_t unanswered_count; /* of first requests */
	uint64_t late_until_us;  /* an answer has recently waited in a queue */
	uint64_t slow_member;    /* the last one with a long backoff, */
	uint64_t slow_until_us;  /* and until when that counts */
	uint64_t until_us; /* the end of the congestion; 0 if there never was one */
};

void congestion_init(struct congestion *congestion, const struct members *members);

/* A record that a member has sent on request. */
struct answer {
	uint64_t from;            /* short id */
	uint64_t delay_us;        /* since the last request */
	size_t outstanding_count; /* of all requests at that time */
	bool is_duplicate;
};

void congestion_on_answer(
	struct congestion *congestion, const struct answer *answer, uint64_t now_us);

/* The first request for a record has timed out. */
void congestion_on_unanswered(struct congestion *congestion);

/* Requests are waiting for the cap. */
void congestion_on_capped(struct congestion *congestion, uint64_t now_us);

/* Returns what is added to each wait for that member, which may be NULL. */
uint64_t congestion_backoff_us(const struct member *member, uint64_t now_us);

/* Returns what is added to the wait for an answer while other requests wait for the
 * cap.
 */
uint64_t congestion_capped_wait_us(const struct congestion *congestion);

/* Returns whether answers are waiting in the queue of a link. */
bool congestion_has_late_answers(const struct congestion *congestion, uint64_t now_us);

bool congestion_is_present(const struct congestion *congestion, uint64_t now_us);

/* Returns whether anti-entropy may still be repairing the losses of a congestion. */
bool congestion_is_recent(const struct congestion *congestion, uint64_t now_us);
