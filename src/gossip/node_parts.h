/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/now.h"
#include "base/prng.h"
#include "gossip/broadcast/merge.h"
#include "gossip/broadcast/mongering.h"
#include "gossip/broadcast/plumtree.h"
#include "gossip/broadcast/reach.h"
#include "gossip/drop_counters.h"
#include "gossip/membership/clock_skew.h"
#include "gossip/membership/crossings.h"
#include "gossip/membership/facts.h"
#include "gossip/membership/loss.h"
#include "gossip/membership/members.h"
#include "gossip/membership/overlay.h"
#include "gossip/membership/own_address.h"
#include "gossip/membership/probe.h"
#include "gossip/membership/relays.h"
#include "gossip/membership/roster.h"
#include "gossip/membership/self.h"
#include "gossip/membership/suspicion.h"
#include "gossip/membership/zones.h"
#include "gossip/outbox.h"
#include "gossip/outputs.h"
#include "gossip/settings.h"
#include "gossip/settle/quorum.h"
#include "gossip/state/dirty.h"
#include "gossip/state/disk_rows.h"
#include "gossip/state/hlc.h"
#include "gossip/state/news.h"
#include "gossip/state/own_writes.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "gossip/sync/anti_entropy.h"
#include "gossip/sync/datagram_sync.h"
#include "gossip/sync/exchanges.h"
#include "gossip/sync/fetches.h"
#include "gossip/sync/first_sync.h"
#include "gossip/sync/join.h"
#include "gossip/sync/uploads.h"
#include "gossip/types.h"
#include "wire/header.h"

/* Texts in the settings. */
#define NODE_TEXT_COUNT 4

/*
 * What a node is made of, for node.c, which routes, receive.c, which reads datagrams,
 * and request_*.c, which answer. Each part does one thing and knows only the parts it
 * is given at its start.
 */
struct node {
	struct settings settings;
	char *texts[NODE_TEXT_COUNT]; /* what the settings point to */
	struct now now;               /* of the turn */
	struct prng prng;
	struct header header;

	struct hlc hlc;
	struct clock_skew clock_skew;
	struct store store;
	struct readiness readiness;
	struct news_list news;
	struct disk_rows disk_rows;
	struct dirty shown; /* what programs may see otherwise, see node_watch() */
	struct members members;
	struct crossings crossings;
	struct overlay overlay;
	struct suspicions suspicions;
	struct outbox outbox;
	struct outputs outputs;
	struct drop_counters drops;
	struct probes probes;
	struct relays relays;
	struct loss loss;
	struct own_address own_address;
	struct mongering mongering;
	struct plumtree plumtree;
	struct reach reach;
	struct own_writes own_writes;
	struct self self;
	struct roster roster;
	struct zones zones;
	struct facts facts;
	struct merge merge;
	struct exchanges exchanges;
	struct fetches fetches;
	struct uploads uploads;
	struct datagram_sync datagram_sync;
	struct anti_entropy anti_entropy;
	struct first_sync first_sync;
	struct join join;
	struct quorum quorum;

	struct bytes old_writers; /* see compat.h */
	size_t inflated_cursor;   /* see members_find_inflated() */
	uint64_t asked_us; /* when a member last pinged this node, or there was none */
	bool is_unasked;   /* for long, though others answer */
	struct output output; /* the last datagram handed out */
};

/* Begins a turn: takes the time and what happened by itself since. */
void node_turn(struct node *node, struct now now);
