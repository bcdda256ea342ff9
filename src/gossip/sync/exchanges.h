/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/budget.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/membership/members.h"
#include "gossip/sync/busy_seed.h"
#include "gossip/sync/completion.h"
#include "gossip/sync/peer.h"

struct exchange;
struct task;

/*
 * All exchanges in progress, by the number of their stream. There is a limit for how
 * many there are, and for their memory. At either limit, the host that uses the most
 * loses an exchange, which is repeated later. So no peer can lock out the others,
 * however many streams it opens or makes this node open, and whatever it sends on them.
 *
 * Nodes often join at the same time. Records are only sent to them when all of them
 * have sent theirs, so that each gets the member records of the others in the same
 * exchange. Otherwise every newcomer would have to be announced to each of the others.
 */
struct exchanges {
	struct exchange_host host;
	struct self *self;
	struct roster *roster;
	struct outputs *outputs;
	struct table by_stream;
	size_t count_max;
	size_t size;     /* bytes of memory that they take */
	size_t size_max; /* without what is added for each record */
	uint32_t stream_next;
	struct budget told;      /* see exchanges_start() */
	uint64_t gather_from_us; /* when the first newcomer of a group arrived */
	uint64_t gathered_at_us; /* when the group is complete, or DEADLINE_NONE */
	struct completion completion;
	uint64_t busy_us; /* when a stream that takes long last made progress */
	struct busy_seeds busy_seeds;
	uint64_t opened;
	uint64_t done;
	uint64_t fetched; /* the part of `done` that this node had opened */
	uint64_t bytes_in;
	uint64_t bytes_out;
};

void exchanges_init(struct exchanges *exchanges, const struct exchange_host *host,
	struct self *self, struct roster *roster, struct outputs *outputs,
	const struct settings *settings);
void exchanges_fini(struct exchanges *exchanges);

/* Opens a stream to compare states, unless there is already one to this address or
 * there are too many. `symbol_count` is the size of the first sketch, EXCHANGE_TELL or
 * EXCHANGE_ASK. */
bool exchanges_open(struct exchanges *exchanges, const struct address *address,
	size_t symbol_count);

/* The same after a ping. A connection that was attempted while the seed was silent is
 * replaced when a later ping gets a response: TCP would take seconds to try again. */
void exchanges_open_to_seed(struct exchanges *exchanges, const struct address *address,
	size_t symbol_count, uint64_t pinged_us, bool has_responded);

/* Returns whether such a connection is queued at the seed; see busy_seed.h. */
bool exchanges_are_queued(
	const struct exchanges *exchanges, const struct address *address);

/* Opens a stream for this task; returns NULL if there are too many. To addresses that
 * members have told, and that have not answered yet, there are only a few in a second:
 * somebody else may be there. A member without a direct path is reached through its
 * relay. */
struct exchange *exchanges_start(struct exchanges *exchanges,
	const struct address *address, const struct task *task);

/* Like exchanges_start(), for a member that need not be live. The stream goes through
 * `relay`, or directly if that is NULL. */
struct exchange *exchanges_start_through(struct exchanges *exchanges,
	const struct member *member, const struct member *relay,
	const struct task *task);

/* Ends an exchange that this node has opened. */
void exchanges_abort(struct exchanges *exchanges, uint32_t stream);

/* Returns whether a repair with this member is in progress, whoever opened the stream.
 * The member has already sent its header. */
bool exchanges_are_open_with(
	const struct exchanges *exchanges, const struct member *member);

/* Returns whether a long repair is making progress with a peer that has at most so many
 * records. A node that has so many would probably send the same ones again. */
bool exchanges_are_catching_up(
	const struct exchanges *exchanges, uint64_t record_count);

/* Returns until when the repairs that this node has opened count as making progress; 0
 * if none is connected. */
uint64_t exchanges_moving_until_us(const struct exchanges *exchanges);

/* Returns whether there is an exchange that this node has opened. */
bool exchanges_are_opening(const struct exchanges *exchanges);

/* Accepts a stream that a peer has opened. Returns ERR_BUSY if there are too many. */
enum err exchanges_accept(
	struct exchanges *exchanges, const struct address *from, uint32_t *ret_stream);

void exchanges_connected(struct exchanges *exchanges, uint32_t stream);

/* Like node_stream_receive(). Errors are counted as drops. Empty bytes report progress
 * that only the transport can see: TCP has connected and the handshake follows, or a
 * segment has been acknowledged or has arrived as part of an encrypted chunk. */
enum err exchanges_receive(
	struct exchanges *exchanges, uint32_t stream, struct bytes bytes);

size_t exchanges_fill(
	struct exchanges *exchanges, uint32_t stream, uint8_t *data, size_t size);

void exchanges_closed(struct exchanges *exchanges, uint32_t stream);

/* Continues exchanges that were interrupted, and sends records to a complete group of
 * newcomers. */
void exchanges_tick(struct exchanges *exchanges, struct now now);
uint64_t exchanges_deadline(const struct exchanges *exchanges);

/* Asserts the invariants. */
void exchanges_check(const struct exchanges *exchanges);
