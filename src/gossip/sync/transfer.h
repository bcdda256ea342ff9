/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "gossip/sync/fetch.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/uploads.h"
#include "wire/message.h"
#include "wire/record.h"

/*
 * Transfers one large record over a stream, in parts. The taker names the record and
 * the number of bytes that it has already; the giver sends the rest. The hash is that
 * of all the bytes, so another giver can continue where the first one stopped.
 *
 * A record of several parts waits in the giver's queue (uploads.h), and the taker
 * acknowledges the parts. The giver closes the stream, so that TCP's TIME_WAIT does not
 * use up the taker's ports.
 */

struct transfer {
	struct peer *peer;
	bool is_taker;
	bool asked;

	/* The taker. */
	struct fetch
		*fetch; /* what it has so far; NULL once it only awaits the close */
	bool answered;  /* a part or BUSY has arrived */
	size_t receipt; /* the offset to acknowledge; 0 for none */

	/* The giver. */
	uint64_t hash;
	struct upload upload;
	bool is_queued;          /* the upload is in the queue */
	bool is_over;            /* nothing more is sent, although parts are left */
	uint8_t *data;           /* the record, from the first part on */
	struct record_view view; /* its ages */
	uint64_t asked_ms;       /* when they were read, on a monotonic clock */
};

/* Creates a taker, or a giver if `fetch` is NULL. */
struct transfer *transfer_new(struct peer *peer, uint32_t stream, struct fetch *fetch);
void transfer_free(struct transfer *transfer);

/* Adds the next message. Returns false if there is nothing to send now. */
bool transfer_say(struct transfer *transfer);

/* Handles a message of the peer. Returns ERR_MALFORMED if it is not allowed here, or if
 * the parts do not have the hash of the record. */
enum err transfer_take(struct transfer *transfer, const struct message *message);

/* Returns whether this side closes the stream now. */
bool transfer_is_done(const struct transfer *transfer);
