/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "gossip/sync/patience.h"
#include "gossip/sync/peer.h"
#include "gossip/sync/stream_sync.h"
#include "gossip/sync/transfer.h"
#include "gossip/sync/tunnel.h"
#include "wire/message.h"

/* What this node opens a stream for. */
struct task {
	struct fetch *fetch;     /* to fetch this record; NULL for none */
	struct state_diff *diff; /* for `rumor diff`; NULL for none */
	size_t symbol_count;     /* otherwise for a repair; see stream_sync_new() */
	bool is_exact;           /* of a repair; see pull.h */
	bool is_whole;           /* of an exact one: sketches include tombstones */
	bool is_to_seed;         /* see exchanges_open_to_seed() */
	bool is_blind;           /* the address has not responded to a ping */
};

/*
 * What two nodes do over one stream. Both send a header. Then they either compare their
 * states and exchange the records that differ, or transfer one large record. The first
 * message of the node that opened the stream decides which.
 */
struct exchange {
	uint32_t stream;
	uint64_t opened_us;
	uint64_t heard_us;      /* when bytes last arrived; 0 for never */
	uint64_t round_trip_us; /* as seen while connecting; 0 if it was not */
	uint64_t connect_us;    /* how long the first TCP connection took, or 0 */
	uint64_t received_len;
	struct patience patience; /* with what is sent and received */
	size_t size;              /* the last exchange_size() */
	bool outgoing;
	uint64_t opened_to;   /* the start of the member; 0 if it was not known */
	bool is_refused;      /* the connection failed; see calls.h */
	uint64_t called_us;   /* when the peer was asked to connect; 0 for never */
	uint32_t call_number; /* of the CALL that this stream answers, or 0 */
	struct task task;
	struct peer peer;
	struct tunnel tunnel;
	struct buffer in;
	bool begun;
	bool header_seen;
	bool is_invitee;  /* the peer may be `rumor accept` of 0.7, and may only read */
	bool has_state;   /* the peer has sent `state` */
	bool is_exact;    /* the peer has asked for an exact exchange */
	bool is_whole;    /* and for sketches of the whole state */
	bool is_gathered; /* records can be sent; see exchanges.h */
	bool goes_on;     /* it was interrupted, so that others get their turn */
	struct state_summary state;      /* of the peer at the start */
	uint64_t rejected_before;        /* keys that this node had rejected by then */
	struct stream_sync *stream_sync; /* NULL if it is a transfer */
	struct transfer *transfer;
};

struct exchange *exchange_new(const struct exchange_host *host, uint32_t stream,
	const struct address *address, bool outgoing, bool pass_on);
void exchange_free(struct exchange *exchange);

/* Sets what the stream is for. The member `stream` of the fetch or the diff is set, and
 * is 0 again when the exchange has ended; they have to exist until then. */
void exchange_set_task(struct exchange *exchange, const struct task *task);

/* The stream is connected. Sends the header, and the first messages of an outgoing
 * exchange. */
void exchange_begin(struct exchange *exchange);

void exchange_say_header(struct exchange *exchange);

/* The stream goes through a relay, and the header of the other end comes next. That is
 * at this address, and has this short id if it is known. */
void exchange_go_inside(
	struct exchange *exchange, const struct address *address, uint64_t member);

/* Sends the first messages, which only the node that opened the stream does. */
void exchange_say_first(struct exchange *exchange);

/* Handles received bytes. After an error the exchange must be ended: ERR_MALFORMED,
 * ERR_VERSION, ERR_FOREIGN, ERR_DUPLICATE if the peer is this node itself, or
 * ERR_TOO_LARGE if there are too many differences for `rumor diff`, or bytes to relay.
 */
enum err exchange_receive(struct exchange *exchange, struct bytes bytes);

/* Writes up to `size` bytes to send to `data`. Returns 0 if there is nothing to send
 * now. */
size_t exchange_fill(struct exchange *exchange, uint8_t *data, size_t size);

/* Returns the peer; NULL until its header has arrived, and if it is not a member. */
struct member *exchange_peer(const struct exchange *exchange);

/* Returns the member that the TCP connection goes to, which may be a relay; NULL if
 * that is unknown. */
struct member *exchange_next_hop(const struct exchange *exchange);

/* Returns whether the peer has sent everything. */
bool exchange_peer_is_done(const struct exchange *exchange);

/* Returns whether the exchange repairs differences. */
bool exchange_repairs(const struct exchange *exchange);

/* Returns whether the peer has not finished, so that the stream must not end yet. */
bool exchange_is_cut(const struct exchange *exchange);

/* Returns whether both sides have sent everything. */
bool exchange_is_done(const struct exchange *exchange);

/* Returns how long a round trip to the peer may take; 0 if that is unknown. */
uint64_t exchange_round_trip_us(const struct exchange *exchange);

/* Returns when the exchange counts as stalled, unless more bytes move until then. */
uint64_t exchange_stalls_at_us(const struct exchange *exchange);

/* Returns whether the stream is connected and has not stalled. */
bool exchange_is_moving(const struct exchange *exchange);

/* Returns for how long an exchange is overdue, so that it can be ended to make room for
 * another one; 0 if it is not. */
uint64_t exchange_overdue_us(const struct exchange *exchange, uint64_t now_us);

/* Returns how many bytes of memory it takes that the peer can make grow. */
size_t exchange_size(const struct exchange *exchange);

/* Asserts the invariants. */
void exchange_check(const struct exchange *exchange);
