/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/now.h"
#include "gossip/drop_counters.h"
#include "gossip/membership/roster.h"
#include "gossip/state/store.h"
#include "wire/message.h"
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
};

/* Where a record comes from. */
struct source {
	uint64_t member; /* short id, 0 for a stranger */
	uint64_t start;  /* the sender in its header */
	struct address address;
	uint8_t hops;
	enum course course;
	bool streamed; /* it came past the overlay: by an exchange, or as an
			  introduction */
	bool pass_on;  /* the neighbours may not have it yet */
};

/* Takes in a record. `hash` is its store_hash(). STORE_REFUSED also when it breaks a
 * rule or contradicts what this node says of itself. */
enum store_result merge_record(struct merge *merge, const struct record_view *view,
	uint64_t hash, const struct source *source, struct now now);
