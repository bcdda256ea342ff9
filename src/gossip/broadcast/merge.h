/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/broadcast/source.h"
#include "gossip/drop_counters.h"
#include "gossip/membership/roster.h"
#include "gossip/state/store.h"
#include "wire/record.h"

/*
 * All records of other nodes come in here, from datagrams and from streams: checks
 * their form, applies them, tells the roster, and has those that are new spread. No
 * limit for programs refuses a record, or the state of this node would differ from that
 * of the others for ever. Only what no honest members write together is refused, as it
 * would take all memory.
 */
struct merge {
	struct store *store;
	struct hlc *hlc;
	const struct settings *settings;
	const struct members *members;
	struct own_writes *own_writes;
	struct roster *roster;
	struct plumtree *plumtree;
	struct news_list *news;
	struct drop_counters *drops;
	uint64_t rejected_keys; /* because the state is too large */
	uint64_t applied;
	uint64_t duplicates;
	bool is_broadcast; /* the last record came over the overlay */
};

/* Takes in a record. `hash` is its store_hash(). STORE_REFUSED also when it breaks a
 * rule, contradicts what this node says of itself, or is a doubtful death (hearsay.h).
 */
enum store_result merge_record(struct merge *merge, const struct record_view *view,
	uint64_t hash, const struct source *source, struct now now);
