/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/broadcast/arrivals.h"
#include "gossip/broadcast/demand.h"
#include "gossip/broadcast/lazy_push.h"
#include "gossip/broadcast/missing.h"
#include "gossip/broadcast/pacing.h"
#include "gossip/broadcast/recent.h"
#include "gossip/membership/overlay.h"
#include "gossip/outbox.h"
#include "wire/message.h"

struct source;

/*
 * Spreads new records over the overlay along a tree (Plumtree: Leitão, Pereira,
 * Rodrigues 2007, §3). Records are pushed over the branches of the computed tree
 * (overlay.h) and over eager links at the end of the turn, and announced by their
 * hashes over lazy links a little later. A node that hears of a record and does not get
 * it in time asks for it (GRAFT), which makes that link eager for a few seconds. A node
 * that gets a record twice asks the second sender to stop (PRUNE), which makes that
 * link lazy; branches are never pruned.
 *
 * While all members are neighbours the origin pushes to everybody, and nobody forwards.
 *
 * That is so within a zone. From the zone in which a record was written it goes over
 * one link to each other zone (borders.h), and spreads there as if it were written at
 * the end of that link. Only the sender decides on such a link: it is neither grafted
 * nor pruned.
 *
 * A node that has to ask announces more for a while (lazy_push.h). Nothing is pushed or
 * announced to a neighbour that is known to have it.
 *
 * The first few records are sent in the turn in which they came. When there are more,
 * they are collected for up to the forward interval, so that packets fill. Member
 * records go first. A record too large for a packet is never pushed: the neighbours are
 * told to fetch it.
 *
 * With a byte budget copies may have to wait, and while the budget is short new writes
 * go by stripes (pacing.h, stripes.h). Meanwhile links stay as they are, nothing is
 * taken for lost, and missing records are asked for later.
 *
 * Without a budget, a node learns of an overload from its requests (congestion.h).
 * While it is congested, it still pushes its own writes, but only announces those of
 * others, and does so in batches. Links stay as they are.
 *
 * Records that wait are named by hash and looked up when they are sent. So two versions
 * of one key never leave in the same turn: only the newer one is still held.
 */

struct plumtree {
	const struct settings *settings;
	const struct store *store;
	struct members *members;
	struct overlay *overlay;
	struct outbox *outbox;
	struct news_list *news; /* to push at the end of the turn */

	uint64_t forward_at_us;    /* when the next turn of pushing may begin */
	uint64_t crowded_until_us; /* records had to wait lately */
	struct arrivals arrivals;
	struct lazy_push lazy_push;
	struct pacing pacing;
	struct demand demand;
	uint64_t change_count; /* of the overlay, when `recent` was last renumbered */

	struct recent recent;

	struct missing_records missing;
};

void plumtree_init(struct plumtree *plumtree, const struct settings *settings,
	const struct store *store, struct members *members, struct overlay *overlay,
	struct outbox *outbox, struct news_list *news);
void plumtree_fini(struct plumtree *plumtree);

/* A RECORD message came, with a record that was new here or not. */
void plumtree_on_record(struct plumtree *plumtree, const struct source *source,
	uint64_t hash, bool is_new, uint64_t now_us);

/* A record came past the overlay, so another copy of it is no reason for a PRUNE. */
void plumtree_on_streamed(struct plumtree *plumtree, uint64_t hash);

/* A record came by a stripe, so another copy of it is no reason for a PRUNE. */
void plumtree_on_striped(
	struct plumtree *plumtree, uint64_t from, uint64_t hash, uint64_t now_us);

void plumtree_on_ihave(struct plumtree *plumtree, uint64_t from,
	const struct message *message, uint64_t now_us);

/* A member has told of a record that is to be fetched, so it is not asked for with a
 * GRAFT. */
void plumtree_on_large(struct plumtree *plumtree, uint64_t from, uint64_t hash);

void plumtree_on_graft(struct plumtree *plumtree, const struct member *member,
	const struct message *message, uint64_t now_us);
void plumtree_on_prune(struct plumtree *plumtree, uint64_t from);

/* Something shows that a datagram was lost, so records are announced to more
 * neighbours for a while. */
void plumtree_on_loss(struct plumtree *plumtree, uint64_t now_us);

/* Ends the turn: pushes new records. */
void plumtree_flush(struct plumtree *plumtree, uint64_t now_us);

/* Announces records, and asks for missing ones, when that is due. */
void plumtree_tick(struct plumtree *plumtree, uint64_t now_us);

uint64_t plumtree_deadline(const struct plumtree *plumtree);

void plumtree_check(const struct plumtree *plumtree);
