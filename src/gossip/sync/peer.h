/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/buffer.h"
#include "base/now.h"
#include "gossip/broadcast/merge.h"
#include "gossip/broadcast/source.h"
#include "gossip/state/readiness.h"
#include "wire/header.h"
#include "wire/message.h"

/* The parts of this node that exchanges use. */
struct exchange_host {
	struct members *members;
	struct store *store;
	struct hlc *hlc;
	struct readiness *readiness;
	struct merge *merge;
	struct crossings *crossings;
	struct drop_counters *drops;
	struct probes *probes;
	struct outbox *outbox;
	struct datagram_sync *datagram_sync;
	struct fetches *fetches;
	struct uploads *uploads;
	const struct header *header;
	const struct now *now;            /* the current time */
	const struct voter_list *voters;  /* of this node, to be sent; may be NULL */
	struct voter_list *synced_voters; /* receives those of peers; may be NULL */
};

/*
 * The node at the other end of a stream, and the messages that will be sent to it. All
 * kinds of exchanges use this.
 */
struct peer {
	const struct exchange_host *host;
	struct source source; /* the peer, as the source of the records that it sends */
	struct buffer buffer;
	bool awaits; /* a large record is being fetched over another stream */
};

/* While this many bytes wait to be sent, add nothing but answers. */
#define PEER_LEN_MAX ((size_t)64 * 1024)

/* While this many bytes wait, add nothing. */
#define PEER_BACKLOG_MAX (4 * 1024 * 1024)

/* Adds a message, whose body has at most `body_len_max` bytes, to what will be sent. */
void peer_say(struct peer *peer, const struct message *message, size_t body_len_max);
