/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/settings.h"

/*
 * What the parts of a node and those who use it both speak of. gossip/node.h and
 * gossip/request.h say what it is for.
 */

/* --- what a node wants done --- */

enum output_kind {
	OUTPUT_DATAGRAM,     /* send `bytes` to `address` */
	OUTPUT_STREAM_OPEN,  /* open `stream` to `address` */
	OUTPUT_STREAM_WAKE,  /* `stream` has bytes to fill again */
	OUTPUT_STREAM_CLOSE, /* send what is left of `stream`, then close it */
	OUTPUT_RESOLVE,      /* look up all seeds again and tell each by node_seed() */
	OUTPUT_IDENTITY, /* keep `bytes` on disk: the node has this id from now on, and
			    no former one */
	OUTPUT_NOTICE,   /* something an operator wants to know */
	OUTPUT_LOST,     /* the lock `bytes` is given up, see node_settle() */
	OUTPUT_FLUSH,    /* flush all changed rows at once, then call node_flushed() */
};

enum notice_kind {
	NOTICE_MEMBER_JOINED,   /* `member` is alive, was unknown, dead or left */
	NOTICE_MEMBER_SUSPECT,  /* `member` may be down */
	NOTICE_MEMBER_REFUTED,  /* `member` was suspected and is alive */
	NOTICE_MEMBER_DEAD,     /* `member` is down */
	NOTICE_NO_PACKETS,      /* `member` answers over streams only */
	NOTICE_NO_STREAMS,      /* `member` answers by packets only */
	NOTICE_MEMBER_LEFT,     /* `member` said goodbye */
	NOTICE_MEMBER_MOVED,    /* `member` is reached at another address now */
	NOTICE_MEMBER_INDIRECT, /* `member` is reached only through a relay */
	NOTICE_MEMBER_DIRECT,   /* it is reached directly again */
	NOTICE_SELF_MOVED,      /* others see this node at another address now */
	NOTICE_MEMBERS_FULL,    /* `member` is not taken: there are too many */
	NOTICE_FLOODED,         /* records are refused, the last from `address` */
	NOTICE_SELF_ACCUSED,    /* others took this node for dead; it refuted */
	NOTICE_NAME_CONFLICT,   /* live `member` has the name of another live member */
	NOTICE_ID_CHANGED,      /* a process at `address` had this node's id as well, as
				   after a copy: this node has drawn a new one */
	NOTICE_UNANSWERED,      /* no seed has answered for a while: alone, trying on */
	NOTICE_SEED_BUSY,       /* the same, but `address` has accepted a connection */
	NOTICE_UNASKED,         /* others answer, but none has pinged for long */
	NOTICE_FOREIGN_CLUSTER, /* packets of another cluster arrive from `address` */
	NOTICE_OTHER_VERSION, /* packets of another version of the protocol arrive from
				 it */
	NOTICE_CLOCK_OFF,     /* this host's clock is `count` ms from most others' */
	NOTICE_CLOCK_WELL,    /* it is near them again */
	NOTICE_SYNCED,        /* this node holds what the cluster held at its start */
	NOTICE_STALE,         /* it counts as synced, although no other node answers */
	NOTICE_BOOTSTRAPPED,  /* it has started a new cluster */
	NOTICE_LEAVE_DONE,    /* enough members know that this node leaves; stop now */
};

struct notice {
	enum notice_kind kind;
	const char *member; /* name, "" when there is none */
	struct address address;
	uint64_t count;
};

struct output {
	enum output_kind kind;
	struct address address;
	struct bytes bytes;
	uint32_t stream;
	struct notice notice;
};

/* --- the state as rows for a disk --- */

struct changes {
	uint64_t noted; /* changes since the start */
	uint64_t told;  /* up to this one all rows were taken */
	bool lost;      /* but there were too many: node_tell_all() has to follow */
};

/* --- members --- */

enum member_state {
	MEMBER_ALIVE,
	MEMBER_SUSPECT,
	MEMBER_DEAD,
	MEMBER_LEFT,
	MEMBER_STATE_COUNT, /* not a state */
};

/* Members that said goodbye are forgotten sooner than those that may come back. */
#define LEFT_LIFE_MS (3600 * SECOND_MS)

/* --- remembered peers, see membership/remembered.h --- */

#define PEER_COUNT_MAX 32

enum peer_state {
	PEER_LIVE,
	PEER_MISSING, /* it has died, and still counts as a member */
	PEER_DEAD,    /* it no longer counts */
	PEER_LEFT,
	PEER_STATE_COUNT, /* not a state */
};

struct remembered_peer {
	uint8_t id[NODE_ID_SIZE];
	char name[NODE_NAME_LEN_MAX + 1];
	struct address address;
	enum peer_state state;
	uint64_t lost_ms; /* for how long nodes have run on this host without it */
};

/* --- why a node is not synced --- */

enum sync_state {
	SYNC_DONE,
	SYNC_FETCHING,   /* a member answers from which it can sync */
	SYNC_REJECTING,  /* the keys of that member exceed the limits of this node */
	SYNC_COLLECTING, /* it is initialized, and no synced member answers */
	/* The rest is for a node that is uninitialized. */
	SYNC_NO_CLUSTER, /* it knows of none, and has no seeds or only empty ones */
	SYNC_NO_SEED,    /* its seeds do not answer */
	SYNC_SEEKING,    /* it knows of a cluster that does not answer */
};

/* --- what came in and was not taken --- */

/* Why something that came in was not taken. */
enum drop {
	DROP_MALFORMED,    /* datagram that breaks the format */
	DROP_VERSION,      /* of another wire version, or below WIRE_FEATURES_MIN */
	DROP_FOREIGN,      /* datagram or stream of another cluster */
	DROP_REFLECTED,    /* our own datagram came back */
	DROP_STREAM,       /* stream that breaks the format, ended */
	DROP_STREAM_LIMIT, /* stream refused: too many */
	DROP_STREAM_CUT,   /* stream that its peer ended before all was said */
	DROP_SKETCH,       /* sketch that gave no difference: all is compared */
	DROP_RECORD,       /* record with a key or value against the rules */
	DROP_FLOOD,        /* record beyond all that members may write together */
	/* The rest is not counted by the node. */
	DROP_OVERSIZED,   /* datagram longer than any valid one */
	DROP_UNSENT,      /* datagram that the system did not send */
	DROP_OPEN,        /* datagram or stream that is not sealed; all as above */
	DROP_FOREIGN_KEY, /* sealed with a key that this node does not have */
	DROP_DAMAGED,     /* changed on its way, or nothing that is sealed */
	DROP_REPEATED,    /* datagram that had come before, or is very late */
	DROP_UNPROVED,    /* sender that did not prove to be alive */
	DROP_LEGACY,      /* encrypted as by 0.2 and 0.3, which is not allowed */
	DROP_COUNT,       /* not a reason */
};

/* The last thing that came in and was not for this node. */
struct stray {
	uint64_t at_us;   /* monotonic; 0 = never */
	uint64_t told_us; /* when an operator was told of such last */
	struct address from;
};

/* --- versions of keys --- */

/* Names one write among all writes to a key; the higher (stamp, hash) counts. */
struct version {
	uint64_t stamp; /* hybrid logical clock: 48 bits of wall ms, 16 of counter; 0 =
			   none */
	uint64_t hash;  /* of the record */
};

/* The local user on whose behalf a key is written. */
struct user {
	bool is_known;
	uint32_t id;
};

/* --- settled writes --- */

/* How far a settled write is, see node_settle(). */
struct settled {
	bool is_done;           /* enough members have it */
	enum err failure;       /* ERR_OK unless it has failed */
	struct version version; /* of the write; stamp 0 if nothing is written */
	size_t count;           /* members that have agreed, this node too */
	size_t enough;          /* how many of them it takes */
	bool counts_voters;     /* these two are numbers of voters */
	bool is_queued;         /* it waits for this node's earlier writes of the key */
	bool is_syncing; /* a lock was granted, and waits for its predecessor's writes
			  */
	uint64_t holder_id; /* short id of who holds the key as a lock, 0 for nobody */
	const char *holder; /* its name, "" when unknown or nobody */
};

enum lock_state {
	LOCK_NONE,
	LOCK_HELD,
	LOCK_RELEASING,
	LOCK_LOST, /* its lease has yet to expire */
};

/* A lock of this node, see node_lock(). */
struct lock_view {
	enum lock_state state;
	struct version version;
	uint64_t token;
	uint64_t until_us; /* monotonic; nobody else gets the lock before */
};

/* --- voters --- */

#define VOTER_COUNT_MAX 5

enum voter_state {
	VOTER_PRESENT,
	VOTER_ABSENT, /* it is dead, has left, or is unknown */
	VOTER_VOID,   /* it is live, but has lost the state that it voted with */
};

/* What is wrong with a voter that is present. With the first two it gives no votes.
 * With the others it does, but locks and voter changes cannot rely on it. */
enum voter_impairment {
	IMPAIRMENT_NONE,
	IMPAIRMENT_DISK,         /* it cannot write to its disk */
	IMPAIRMENT_UNRESPONSIVE, /* it responds to no datagrams, and is not declared
				    dead */
	IMPAIRMENT_LOSS,         /* it loses many packets */
	IMPAIRMENT_NO_TCP,       /* no stream can be opened to it or from it */
};

static inline bool
impairment_is_total(enum voter_impairment impairment)
{
	return impairment == IMPAIRMENT_DISK || impairment == IMPAIRMENT_UNRESPONSIVE;
}

/* What quorum operations that stall have waited for. */
enum voter_delay {
	VOTER_NOT_LATE,
	VOTER_LATE_RESPONSE,
	VOTER_LATE_TRANSFER, /* of data, to the voter or from it */
};

enum operation_kind {
	OPERATION_READ,
	OPERATION_WRITE,
	OPERATION_LOCK,
	OPERATION_KIND_COUNT, /* not a kind */
};

struct voter_view {
	uint8_t id[NODE_ID_SIZE / 2];     /* the first half of the node's id */
	char name[NODE_NAME_LEN_MAX + 1]; /* "" if this node has never known it */
	enum voter_state state;
	enum voter_impairment impairment;
	enum voter_delay delay;
	uint64_t absent_ms; /* for how long it has not been present */
	bool is_forgotten;  /* it is absent, and an override does not count it */
	bool is_replaced;   /* it is absent, and a live member has its name */
};

/* See node_quorum(). */
struct quorum_view {
	bool has_quorum;      /* `usable_count` is enough */
	size_t present_count; /* of the voters */
	size_t usable_count;  /* of those, how many give votes */
	size_t needed_count;
	size_t tolerated_count; /* further failures that leave a quorum without any
				   impaired voter */
	uint64_t lost_ms;       /* for how long the voters have lacked a majority */

	/* Which operations of this node do not get through; see settle/stalls.h. */
	bool is_stalled[OPERATION_KIND_COUNT];

	struct voter_view voters[VOTER_COUNT_MAX];
	size_t voter_count; /* 0 without a list */
	uint64_t epoch;     /* counts the lists since the first one, or an override */
	bool has_changed;   /* the list is not the one of the bootstrap */
	bool is_voter;      /* this node */
	bool is_changing;   /* this node takes part in a change of the list */
	bool is_growing;    /* members that have just joined are about to vote */
	bool is_stranded;   /* `voters` is a next list that cannot take over */
	bool is_merging;    /* another list has a quorum too; nothing is granted */
	bool is_overriding; /* this node replaces the list after node_forget() */
	uint64_t lock_wait_ms; /* until this node agrees to new locks again */
	bool has_leases;       /* this node holds a lock, or has granted one */

	/* Whom the operator has to forget to override the voters. */
	struct voter_view to_forget[VOTER_COUNT_MAX];
	size_t to_forget_count;
};

/* --- how a write spreads --- */

/* So many members are named. */
#define REACH_NAMED_MAX 8

/* Which members have a key as this node has it, see node_reach(). */
struct reached {
	size_t member_count;                  /* that are live, this node too */
	size_t missing_count;                 /* of them, that do not have it yet */
	const char *missing[REACH_NAMED_MAX]; /* the first of these */

	bool is_timed;    /* all others know since when they have it: */
	uint64_t took_us; /* from the first member to the last */
	const char *last; /* which is this one; "" when unknown */
};

/* --- what two members hold otherwise --- */

/* A key, or a member, that this node and another one hold otherwise. */
struct discrepancy {
	struct bytes member; /* name of the member it is about; no data for a key */
	struct bytes key;    /* of a member its id */
	struct version ours; /* stamp 0: nothing is held */
	struct version theirs;
	bool ours_is_newer; /* also when theirs is known here to be superseded */
};

enum diff_state {
	DIFF_RUNNING,
	DIFF_COMPLETE,
	DIFF_FAILED,
};

/* What `rumor diff` finds out, see node_diff(). */
struct state_diff {
	enum diff_state state;
	enum err failure; /* ERR_OK unless it has failed */

	/* When it is complete: the keys in order, then the members. The texts live as
	 * long as the diff. */
	struct discrepancy *items;
	size_t count;

	/* For gossip/sync/state_diff.c only. */
	uint32_t stream;                /* 0 if there is none any more */
	struct state_diff_head **heads; /* what only one of the two nodes has */
	size_t head_count;
	size_t head_size;
};
