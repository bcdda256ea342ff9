/* SPDX-License-Identifier: MIT */
#pragma once

#include "gossip/broadcast/recent.h"
#include "gossip/membership/overlay.h"
#include "gossip/outbox.h"
#include "gossip/state/news.h"
#include "gossip/state/store.h"

/*
 * Lazy push (Plumtree §3): announces records to neighbours by their hashes (IHAVE), so
 * that those who have missed one can ask for it. That is an insurance, and costs as
 * much as there is loss.
 *
 * While nothing is lost, each node tells the next one on the first ring after a short
 * time. If a node dies that has got a record and not passed it on, several others lack
 * it. On the ring one of them stands next to somebody who has it: after it or before
 * it. So a node also tells the one before it, unless that has told this node. What was
 * written before a silence is announced again, on the other rings. A node with only its
 * own writes to announce uses all lazy links in the first round.
 *
 * While datagrams are being lost, records are announced soon over lazy links, and again
 * over all links. A record that had to be requested somewhere on its way is announced
 * like that too, but does not affect later ones. All waits grow with the round trip.
 *
 * What came by stripes or during a congestion is announced later, to the next member on
 * the first ring and to one more neighbour in turn. Nobody is told of a record that it
 * has sent or is known to have.
 */

/* How often a record is announced. */
#define ANNOUNCE_ROUND_COUNT 3

/* Behind the rounds stands what came by stripes, which is announced once. */
#define ANNOUNCEMENT_STRIPED ANNOUNCE_ROUND_COUNT
#define ANNOUNCEMENT_COUNT (ANNOUNCE_ROUND_COUNT + 1)

/* Records that are announced at the same time. */
struct announcement {
	struct news_list news;
	uint64_t at_us; /* DEADLINE_NONE when nothing waits */
	bool is_urgent; /* they are announced as during loss */
};

struct lazy_push {
	const struct settings *settings;
	const struct store *store;
	struct overlay *overlay;
	struct outbox *outbox;
	const struct recent *recent;
	struct announcement announcements[ANNOUNCEMENT_COUNT];
	size_t next_link;
	uint64_t lossy_until_us; /* datagrams were lost lately, or may have been */
	uint64_t lossy_us;       /* how long that lasts this time */
};

void lazy_push_init(struct lazy_push *lazy_push, const struct settings *settings,
	const struct store *store, struct overlay *overlay, struct outbox *outbox,
	const struct recent *recent);
void lazy_push_fini(struct lazy_push *lazy_push);

/* Has a record announced: one that was pushed over eager links to the other neighbours,
 * or one that goes by a stripe or is not pushed at all. `sent_us` is when all copies
 * will have left this node. */
void lazy_push_add(struct lazy_push *lazy_push, const struct news *news, bool striped,
	uint64_t sent_us, uint64_t now_us);

/* A datagram was lost: for a while everything is announced
 * over all links, and what waits is announced soon. */
void lazy_push_insure(struct lazy_push *lazy_push, uint64_t now_us);

/* A record had to be requested: the same, but only for the records that wait now. */
void lazy_push_hurry(struct lazy_push *lazy_push, uint64_t now_us);

bool lazy_push_is_lossy(const struct lazy_push *lazy_push, uint64_t now_us);

/* Announces what is due. */
void lazy_push_tick(struct lazy_push *lazy_push, uint64_t now_us);

uint64_t lazy_push_deadline(const struct lazy_push *lazy_push);

void lazy_push_check(const struct lazy_push *lazy_push);
