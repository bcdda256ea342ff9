/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/buffer.h"
#include "base/err.h"
#include "base/table.h"
#include "gossip/state/store.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/sketch_ranges.h"
#include "gossip/sync/tombstone_sync.h"
#include "wire/message.h"

/*
 * Compares the states of two nodes over a stream, and sends each what it lacks. One
 * node, the teller, describes what it has. It sends a sketch or, if one side has far
 * fewer records or the sketch cannot be solved, the hashes of all its records. The
 * other node, the solver, computes the difference:
 *
 *	teller                          solver
 *	SKETCH ..., or LIST ...    ->
 *	                           <-   MORE ...
 *	SKETCH ...                 ->
 *	                           <-   WANT, RECORD, OFFER ..., READY
 *	RECORD, WANT ..., READY    ->
 *	                           <-   RECORD ..., DONE
 *	RECORD ..., DONE           ->
 *
 * Small records are sent at once. Of larger ones the hash is offered first, because the
 * peer may have received them in the meantime. While other takers wait (uploads.h), a
 * WANT for a large record is answered with LARGE, and the peer fetches it. A record
 * that loses is answered with the one that wins. A teller that sends a LIST also gets
 * the tombstones: it may have been away for long, and would otherwise bring back what
 * was deleted. Keys that it has got elsewhere since the start are checked against them
 * before it sends READY.
 *
 * The symbols describe the states at the start. Later writes reach both nodes by the
 * broadcast.
 *
 * An exact exchange does not rely on that. The node that answers it also sends the
 * current record of each key that has changed since the start, so that its peer ends up
 * with nothing older than what this node had then. If its sketches are those of the
 * whole state, the teller also gets the tombstones that differ.
 *
 * `rumor diff` uses the same steps but changes nothing. The solver begins with LOOK,
 * and both send HEAD instead of RECORD.
 */
struct stream_sync {
	struct peer *peer;
	struct store *store;
	bool is_teller;
	bool heads_only;         /* for `rumor diff`: no values are sent */
	struct state_diff *diff; /* the solver's result; NULL for a repair */
	struct sketch_ranges ranges;
	struct buffer wants; /* hashes to ask for */
	struct buffer gives; /* hashes of records to send or offer */
	struct buffer sends; /* hashes of records to send */
	size_t wanted_count; /* how many records the peer has asked for */

	bool lists;          /* teller: it sends a list */
	bool by_list;        /* solver: it gets a list */
	bool is_listed;      /* the list was sent, or has arrived */
	bool is_held;        /* no records are sent yet; see exchanges.h */
	bool sent_all;       /* solver: what was not in the list has been sent */
	struct table listed; /* solver: those in the list that are here, too */
	struct store_scan scan;
	struct tombstone_sync tombstones;

	bool is_exact;   /* it has opened an exact exchange */
	bool is_tapping; /* it answers one, and `tap` collects changes */
	struct store_tap tap;
	struct table resent; /* the hashes of the changed records that were sent */

	bool ready_said;
	bool done_said;
	bool peer_ready;
	bool peer_done;
	uint64_t gained_len; /* the size of the records that were new to this node */
	uint64_t known_len;  /* and of those that it had already */
};

/* In place of a number of symbols: the node that opens the stream sends the hashes of
 * all its records, or asks the peer for theirs. */
#define EXCHANGE_TELL 0
#define EXCHANGE_ASK SIZE_MAX

/* Creates the side that begins: a repair with a sketch of `symbol_count` symbols,
 * EXCHANGE_TELL or EXCHANGE_ASK, or `rumor diff` if `diff` is not NULL. */
struct stream_sync *stream_sync_new(
	struct peer *peer, size_t symbol_count, struct state_diff *diff);

/* Creates the side that answers a peer which begins with a message of this type. */
struct stream_sync *stream_sync_new_answer(struct peer *peer, enum message_type first);

/* Makes a side that answers keep track of changes, for an exact exchange. */
void stream_sync_tap(struct stream_sync *stream_sync);

void stream_sync_free(struct stream_sync *stream_sync);

/* Adds the next message. Returns false if there is nothing to send now. */
bool stream_sync_say(struct stream_sync *stream_sync);

/* Handles a message of the peer. Returns ERR_MALFORMED if it is not allowed at this
 * point, and ERR_TOO_LARGE if there are too many differences for `rumor diff`. */
enum err stream_sync_take(
	struct stream_sync *stream_sync, const struct message *message);

/* Returns how many bytes of memory it takes. */
size_t stream_sync_size(const struct stream_sync *stream_sync);

/* Asserts the invariants. */
void stream_sync_check(const struct stream_sync *stream_sync);
