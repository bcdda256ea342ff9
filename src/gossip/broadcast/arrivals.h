/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/membership/members.h"
#include "gossip/state/news.h"
#include "gossip/state/store.h"

/*
 * Batches the broadcast of new members during a mass join (membership/mass_join.h).
 *
 * Sent one by one, the records of N nodes cost each member N datagrams, and more for
 * their announcements. A batch leaves at intervals that grow with the cluster, and is
 * not announced: anti-entropy brings what is lost. Deaths and keys never wait.
 */

/* Begins zeroed, except for the members. */
struct arrivals {
	const struct members *members;
	struct news_list batch;
	uint64_t due_us; /* when the next batch may leave */
};

void arrivals_fini(struct arrivals *arrivals);

/* Adds the record to the batch if it has to wait, and returns whether it has. */
bool arrivals_hold(struct arrivals *arrivals, const struct record *record,
	const struct news *news, uint64_t now_us);

/* Moves the batch to `news` if it is due. */
void arrivals_release(
	struct arrivals *arrivals, struct news_list *news, uint64_t now_us);

uint64_t arrivals_deadline(const struct arrivals *arrivals);
