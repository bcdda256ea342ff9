/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/pack.h"
#include "wire/limits.h"
#include "wire/record.h"
#include "wire/voters.h"

/*
 * The messages in datagrams and streams. Each has a type, a length and a body; by the
 * length a reader can skip types that it does not know. A datagram consists of a header
 * and any number of messages, and so does each direction of a stream.
 *
 * To add a message, add its type here, its fields to the union, a row to the table in
 * message.c, and a row to the table in gossip/receive.c or a case in gossip/sync for a
 * stream. docs/protocol.md describes each message byte by byte. The comments below are
 * written from the sender's view.
 */
enum message_type {
	/* Failure detection (SWIM §3.1 and §4.2, Lifeguard §IV). */
	MESSAGE_PING = 1,
	MESSAGE_ACK = 2,
	MESSAGE_PING_REQ = 3, /* ping the target for me */
	MESSAGE_NACK = 4,     /* the target did not answer me in time */
	MESSAGE_RELAYED_ACK = 5,
	MESSAGE_SUSPECT = 6,

	/* Broadcast (Plumtree §3). */
	MESSAGE_RECORD = 7,
	MESSAGE_IHAVE = 8, /* I hold these */
	MESSAGE_GRAFT = 9, /* send me these, and all that follow */
	MESSAGE_PRUNE = 10,
	MESSAGE_PULL = 11,    /* announce to me what is new (Demers et al. §1.4) */
	MESSAGE_RELIEVE = 12, /* forward for me in the stripes; I am overloaded */

	/* Records that are too large for a datagram. */
	MESSAGE_LARGE = 13, /* I hold these; fetch them */
	MESSAGE_FETCH = 14, /* stream: send this one from this offset on */
	MESSAGE_PART = 15,  /* stream: some of its bytes */

	/* Anti-entropy: what each side lacks (see gossip/state/sketch.h). */
	MESSAGE_SKETCH = 16, /* a sketch of what I hold */
	MESSAGE_MORE = 17,   /* stream: send more symbols, or the hashes themselves */
	MESSAGE_LIST = 18,   /* stream: the hashes of all I hold */
	MESSAGE_WANT = 19,   /* send me these, which I lack */
	MESSAGE_OFFER = 20,  /* I hold these, which you lack */
	MESSAGE_GIVE = 21,   /* a record that you want, or that wins over yours */
	MESSAGE_TOMBSTONES = 22, /* stream: what was deleted */
	MESSAGE_STATE = 23,      /* stream: a summary of my state at the start */
	MESSAGE_READY = 24,      /* stream: I have asked for all that I lack */
	MESSAGE_DONE = 25,       /* stream: I have sent all that you lack */

	/* `rumor diff`, which compares states without changing them. */
	MESSAGE_LOOK = 26, /* stream: as MORE, but send records without values */
	MESSAGE_HEAD = 27, /* stream: a record without its value */

	MESSAGE_CALL = 28, /* open a stream to me; on that stream: here it is */

	/* 29 and 30 are retired; see message_type_is_known(). */

	/* How a write spreads (gossip/broadcast/reach.h). */
	MESSAGE_REACH = 31,   /* for how long have you had this record? */
	MESSAGE_REACHED = 32, /* what I say to that */

	/* Voters (gossip/settle/quorum.h). */
	MESSAGE_PROPOSE = 33, /* promise me this key, or confirm that you have it */
	MESSAGE_VOTE = 34,    /* the response to it */
	MESSAGE_VOTERS = 35,  /* my voter list, and whether I can vote */
	MESSAGE_CHANGE = 36,  /* a step towards the next voter list */
	MESSAGE_CHANGED = 37, /* the response to it */
	MESSAGE_EXACT = 38,   /* stream: also send the keys that change meanwhile */

	/* Slow links (gossip/membership/distance.h). */
	MESSAGE_FARTHEST = 39, /* the longest round trip in the cluster */

	/* Partial meshes (gossip/membership/relays.h). */
	MESSAGE_RELAY = 40, /* pass these messages, or this stream, on to that member */

	/* Queues for large records (gossip/sync/uploads.h). */
	MESSAGE_BUSY = 41,     /* stream: your FETCH waits behind others */
	MESSAGE_RECEIPT = 42,  /* stream: I have the record up to this offset */
	MESSAGE_INTEREST = 43, /* announce these again if you could send them now */

	MESSAGE_WHOLE = 44, /* stream: the sketches include all keys and tombstones */
	MESSAGE_TYPE_COUNT,
};

/* Whether a number is an enum message_type. Readers skip all other messages. */
bool message_type_is_known(unsigned type);

/* A summary of a node's state, which is part of each PING and ACK. */
struct state_summary {
	uint64_t fingerprint;
	uint64_t record_count;
	uint64_t stamp;        /* the largest one seen, rounded up to a millisecond */
	bool synced;           /* it has all that the cluster held when it started */
	bool is_uninitialized; /* which is sent in place of the stamp */
};

/* A symbol of a sketch. It covers some hashes of the set. */
struct symbol {
	uint64_t sum;   /* the exclusive or of these hashes */
	uint32_t check; /* the exclusive or of their checksums */
};

/* Consecutive symbols of the sketch of the whole set, or of one range. */
struct symbol_row {
	uint8_t range; /* 0 for the whole set; WIRE_RANGE_ITEMS in MORE and LOOK */
	uint16_t first;
	uint16_t count;
};

/* A list of record hashes. The bytes are borrowed; read them with hash_at(). */
struct hash_list {
	size_t count;
	struct bytes bytes;
};

/* What a PROPOSE is for, in this order. */
enum settle_step {
	SETTLE_ASK,     /* promise me the key if you have it at this version */
	SETTLE_LOCK,    /* the same, for a lock */
	SETTLE_CONFIRM, /* do you have my write, and was the promise kept until then? */
	SETTLE_HOLD,    /* go on to keep the key for me: it is a lock */
	SETTLE_RELEASE, /* I no longer need the promise; not answered */
	SETTLE_READ,    /* do you have a newer version? */
	SETTLE_COMPARE, /* is this your fingerprint? */
	SETTLE_HAND_OVER, /* fetch and flush my state, before I release the lock */
	PROPOSE_STEP_COUNT,
};

enum promise_answer {
	PROMISE_GIVEN,
	PROMISE_BUSY,   /* the key is promised to another member for a moment */
	PROMISE_LOCKED, /* another member holds it as a lock */
	PROMISE_NEWER,  /* I have a newer version, which I send you */
	PROMISE_OLDER,  /* I do not have that version yet */
	/* 5 is retired. */
	PROMISE_REFUSED = 6, /* I cannot promise anything yet */
	PROMISE_LOW,         /* I know a higher ballot */
	VOTE_ANSWER_COUNT,
};

struct settle_request {
	uint64_t ballot; /* random, names the attempt to write */
	uint32_t round;  /* of its questions; the answer repeats it */
	enum settle_step step;
	uint64_t life_ms; /* the promise ends so long after this */
	uint64_t stamp;   /* of the version; 0 for none */
	uint64_t hash;    /* 0 when the key is not there */
	struct bytes key;
	struct list_id list;
	bool ignores_list;    /* from --members of 0.7; it is refused */
	bool is_blind;        /* any version may be replaced */
	uint64_t proposal;    /* the Paxos ballot, which becomes the write's stamp */
	uint64_t token;       /* of a lock that is resumed or renewed */
	uint64_t fingerprint; /* COMPARE and HAND_OVER */
	uint64_t ticket;      /* HAND_OVER: from the last VOTE of this round */
	uint64_t lease_ms;    /* LOCK and HOLD: its length; 0 for the default */
};

/* The most bytes of a PROPOSE besides its key. */
#define PROPOSE_OVERHEAD_MAX 96

/* The steps of a voter change, in this order. */
enum change_step {
	CHANGE_FREEZE, /* to the old voters: stop voting */
	CHANGE_FETCH,  /* to the new ones: fetch and flush my records */
	CHANGE_READ,   /* old: stop renewing leases, and send them */
	CHANGE_WRITE,  /* new: store these leases */
	CHANGE_ACCEPT, /* old: accept the next list */
	CHANGE_DECIDE, /* both: it is in force */
	CHANGE_THAW,   /* old: I have given up; no response */
	CHANGE_STEP_COUNT,
};

enum change_result {
	CHANGE_DONE,
	CHANGE_WAITING, /* for a stream */
	CHANGE_WORKING, /* the stream is open */
	CHANGE_REJECTED,
	CHANGE_RESULT_COUNT,
};

/* Whether a node can be given a vote. */
enum candidacy {
	CANDIDACY_NEVER, /* it has no storage */
	CANDIDACY_LATER, /* it is not synced, is leaving, or its disk fails */
	CANDIDACY_READY,
	CANDIDACY_COUNT,
};

/* How far a record is to be forwarded. */
enum course {
	COURSE_WIDE,   /* within the zone of the receiver, and from there to others */
	COURSE_ACROSS, /* it comes from another zone: within that of the receiver */
	COURSE_WITHIN, /* it has come to this zone from another one, and stays in it */
	COURSE_STRIPE, /* in a stripe, whatever the zones */
};

struct message {
	enum message_type type;
	union {
		struct {
			uint32_t probe;
			struct state_summary state;
			/* The rest is in an ACK only. */
			uint64_t wall_ms;
			struct address seen; /* the sender of the PING */
			bool agrees; /* the state is that in the PING, and the PING
				      * came from the address that its sender tells
				      * others: both are left out */
		} ping;              /* PING and ACK */
		struct {
			uint32_t probe;
			uint64_t target; /* short id */
		} ping_req;
		struct {
			uint32_t probe;
		} answer; /* NACK and RELAYED_ACK; in CALL a number for the stream */
		struct {
			uint64_t member; /* short id */
			uint64_t stamp;  /* of its member record */
		} suspect;
		struct {
			uint8_t hops; /* from the writer, or from the border of the
				       * zone; up to WIRE_HOPS_MAX */
			enum course course; /* RECORD only */
			uint64_t hash;      /* HEAD only, which has no value to hash */
			struct record_view view;
		} record;                   /* RECORD, GIVE and HEAD */
		struct hash_list hashes;    /* IHAVE, GRAFT, LARGE, LIST, WANT, OFFER */
		struct bytes tombstones;    /* read them with tombstone_next() */
		struct state_summary state; /* STATE */
		struct {
			struct symbol_row row;
			bool last;           /* more symbols are only sent on request */
			uint64_t item_count; /* of the whole set */
			struct bytes levels; /* see sketch_levels(); may be empty */
			struct symbol symbols[WIRE_SYMBOL_COUNT_MAX];
		} sketch;
		struct symbol_row more; /* MORE and LOOK */
		struct {
			uint64_t hash;
			uint64_t offset; /* into what record_write() writes */
		} fetch;
		struct {
			uint64_t size; /* of the record */
			uint64_t offset;
			uint64_t left_ms; /* as in struct record_view */
			uint64_t tomb_ms;
			struct bytes bytes;
		} part;
		uint64_t receipt;             /* an offset, as in a FETCH */
		struct settle_request settle; /* PROPOSE */
		struct {
			uint64_t ballot;
			uint32_t round;
			enum promise_answer answer;
			uint64_t stamp;  /* the highest known for the key */
			uint64_t holder; /* LOCKED: short id of who has it; else 0 */
			bool is_vote;    /* I am a voter of the list that you named */
			uint64_t hash;   /* of my version */
			uint64_t
				ticket; /* when I first got this request, by my clock */
		} promise;              /* VOTE */
		struct {
			bool wants_reply;
			bool has_quorum; /* I vote, and a majority of voters is live */
			enum candidacy candidacy;
			uint64_t vote;
			struct voter_list list;
			size_t retired_count;
			struct list_id retired[WIRE_RETIRED_COUNT_MAX];
		} voters;
		struct {
			enum change_step step;
			uint64_t ballot;
			struct list_id list; /* to be replaced; CHANGE only */
			/* In a CHANGE the proposal, otherwise what I have accepted. */
			struct voter_list next;
			/* FREEZE response: the ballot of `next`, or after a rejection
			 * the ballot to exceed. READ response and WRITE: the highest
			 * promise for any key. FETCH: the checksum of my keys. */
			uint64_t stamp;
			uint64_t ticket;        /* FETCH; as in a VOTE */
			struct lease_id cursor; /* the page begins after this lease */
			struct lease_page page;
			/* The rest is in a CHANGED only. */
			enum change_result result;
			bool is_vote;
			uint64_t fingerprint;
		} change; /* CHANGE and CHANGED */
		struct {
			uint64_t hash;
		} reach;
		struct {
			uint64_t hash;
			bool has;
			uint64_t age_us; /* for how long; 0 when that is not known */
		} reached;
		struct {
			uint64_t rtt_ms;
			uint64_t age_ms; /* of the measurement */
		} farthest;
		struct {
			uint8_t hops;          /* how many members have forwarded it */
			bool is_trial;         /* the origin has not chosen this path */
			uint64_t target;       /* short id */
			uint64_t origin;       /* instance ID */
			struct bytes messages; /* empty on a stream */
		} relay;
	};
};

/* Writes a message. If it does not fit, marks the writer as failed; its contents are
 * then of no use. */
void message_write(struct writer *writer, const struct message *message);

enum message_result {
	MESSAGE_TAKEN,   /* one message was read */
	MESSAGE_SKIPPED, /* a message of an unknown type was skipped */
	MESSAGE_PARTIAL, /* the end, or an incomplete message; nothing was read */
	MESSAGE_BAD,     /* the message is not valid */
};

/* Reads the next message, which borrows the bytes of the reader. A body that is longer
 * than `body_len_max` is not valid. */
enum message_result message_read(
	struct reader *reader, size_t body_len_max, struct message *ret_message);

/* --- lists of hashes --- */

/* Starts a list in memory of the caller, which needs 8 bytes for each hash. A list has
 * at most WIRE_HASH_COUNT_MAX hashes. */
struct hash_list hash_list_of(void *data);
void hash_list_add(struct hash_list *list, uint64_t hash);

uint64_t hash_at(const struct hash_list *list, size_t index);

/* --- tombstones --- */

/* Remembers that a key was deleted or has expired, so that an older record does not
 * bring it back. The key is given as a digest, of a kind for which nobody can find two
 * keys that have the same one (gossip/state/tombstones.h). */
struct tombstone {
	uint8_t key[WIRE_KEY_HASH_SIZE];
	uint64_t stamp;
	uint64_t left_ms; /* how much longer it has to be kept */
};

/* The most bytes that tombstone_write() writes. */
#define TOMBSTONE_LEN_MAX (WIRE_KEY_HASH_SIZE + 8 + 10)

void tombstone_write(struct writer *writer, const struct tombstone *tombstone);

/* Reads the next tombstone. Returns false at the end, or after marking the reader as
 * failed if the tombstone is not valid. */
bool tombstone_next(struct reader *tombstones, struct tombstone *ret_tombstone);
