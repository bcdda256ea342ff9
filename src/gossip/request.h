/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "wire/member_info.h"

/*
 * What local programs may ask of a node. Answers are at once; whatever must travel is
 * taken by node_take_output() afterwards. Borrowed results are valid until the next
 * call that takes a `struct now`.
 */
struct node;

/* --- keys --- */

#define VERSION_TEXT_SIZE 34

/* Sixteen hexadecimal digits of each part with a hyphen between. */
const char *version_format(struct version version, char text[VERSION_TEXT_SIZE]);

/* ERR_INVALID for another shape, and for a stamp of 0, which stands for no version. */
enum err version_parse(const char *text, struct version *ret_version);

struct record;

struct item {
	struct bytes key; /* owned keys with the owner's name: "@web1/role" */
	struct bytes value;
	struct version version;
	const char *origin;   /* name of the node that wrote it, "" when unknown */
	uint64_t modified_ms; /* wall clock of the writer */
	uint64_t expires_ms;  /* wall clock, 0 = never */
	uint64_t life_ms;     /* the TTL that it was written with, 0 = none */
	bool is_ephemeral;
	const struct record *place; /* for node_following() */
	bool is_gap; /* this key is not shown, and neither are many before it: see
			node_next() */
};

struct touch {
	struct bytes key;
	uint64_t ttl_ms;           /* from now on, 0 = for ever */
	struct version if_version; /* the version the key must have, stamp 0 = any */
};

struct write {
	struct bytes key; /* "@self/..." stands for "@<own name>/..." */
	struct bytes value;
	uint64_t ttl_ms;           /* 0 = for ever */
	struct version if_version; /* the version the key must have, stamp 0 = any */
	struct version restores;   /* see node_set(); stamp 0 = none */
	bool if_absent;
	bool is_ephemeral; /* the key ends when this node does; not for facts */
};

/* The longest key once a name stands for "self". */
#define FULL_KEY_SIZE (KEY_LEN_MAX + NODE_NAME_LEN_MAX)

/* "@self/..." with the name of the node in place of "self", written to `space`; other
 * keys as they are. */
struct bytes node_full_key(
	const struct node *node, struct bytes key, uint8_t space[FULL_KEY_SIZE]);

/* If the version is the one that rumord 0.1 reported for the record of that full key,
 * returns the version that the record has now. Returns any other version unchanged. */
struct version node_resolve_version(
	const struct node *node, struct bytes key, struct version version);

/* ERR_NOT_FOUND when absent, expired, deleted, or a fact of a node that is not alive
 * and `all` is not set. ERR_INVALID for a key that breaks the rules. */
enum err node_get(
	const struct node *node, struct bytes key, bool all, struct item *ret_item);

/* Returns whether the node has a tombstone for the shared key. */
bool node_is_deleted(const struct node *node, struct bytes key);

/* Returns the stamp of the record or tombstone of a shared key, or 0. */
uint64_t node_key_stamp(const struct node *node, struct bytes key);

/* Returns a checksum of the records that declare members dead. A member that returns
 * changes it, since it refutes its record. */
uint64_t node_dead_sum(const struct node *node);

/* Names the user of the writes that follow, for the history. */
void node_set_user(struct node *node, struct user user);

/* ERR_INVALID, ERR_TOO_LARGE, ERR_QUOTA, ERR_NOT_OWNER, ERR_CONFLICT, ERR_LEFT,
 * ERR_DUPLICATE for a fact of a node whose name another live node has too, or ERR_RATE
 * beyond `write_rate_max`. `ret_version` may be NULL.
 *
 * An ephemeral key that `restores` a version gets a timestamp just above the delete of
 * that version, so that any later write wins. ERR_CONFLICT if one is known. */
enum err node_set(struct node *node, const struct write *write, struct now now,
	struct version *ret_version);

/* As node_set(), and ERR_NOT_FOUND when there is nothing to delete. */
enum err node_delete(struct node *node, struct bytes key, struct version if_version,
	struct now now, struct version *ret_version);

/* Writes the value that is there again, with another time to live. As node_delete();
 * ERR_QUOTA for an ephemeral key in a full state. */
enum err node_touch(struct node *node, const struct touch *touch, struct now now,
	struct version *ret_version);

/* Deletes an ephemeral key whose program has gone, if it is still at that version. A
 * lock is handed over first, so its key is deleted in a later turn. */
void node_release(
	struct node *node, struct bytes key, struct version version, struct now now);

/*
 * A quorum operation (gossip/settle/settling.h). One that fails with nothing written
 * has changed nothing anywhere.
 */
enum settle_kind {
	SETTLE_KIND_SET,
	SETTLE_KIND_DELETE,
	SETTLE_KIND_GET, /* once it is done, node_get() is as recent as the quorum */
	SETTLE_KIND_REPLICATE, /* the voters flush this node's state; takes no key */
	SETTLE_KIND_FETCH,     /* this node gets the state of a quorum; takes no key */
};

struct settle {
	enum settle_kind kind;
	struct write write; /* ephemeral: a lock, for which the key must be absent, or
			       be the lock with that version */
	bool asks_all;      /* all live members, not only more than half of all */
	uint64_t token;     /* of a lock that is resumed; needs `if_version` */
	uint64_t lease_ms;  /* of a lock; 0 for LOCK_LIFE_MS */
	uint64_t grace_ms;  /* a lock is lost with so much of its lease left; 0 for
			       lease_default_grace_ms() */
};

struct settling;

/* Begins a quorum operation. As node_set() when it fails at once, and ERR_INVALID for a
 * lock that is resumed with a shorter lease. The caller looks
 * after each turn of the node how far it is, gives it up when it takes too long, and
 * calls node_end_settle() after all. A lock that is granted is renewed until it is
 * released, or somebody else writes it. When the renewals fail for long, OUTPUT_LOST
 * tells that the lock is lost; its key is deleted when the lease expires. */
enum err node_settle(struct node *node, const struct settle *settle, struct now now,
	struct settling **ret_settling);

/* It fails with ERR_CONFLICT when another node was first or holds a lock, ERR_TIMEOUT
 * when the key was written, but too few members can confirm that any more,
 * ERR_NOT_FOUND when there is nothing to delete, or as node_set(). */
struct settled node_settled(const struct node *node, const struct settling *settling);

/* Gives up a write that is not settled yet: an ephemeral key is deleted. */
void node_end_settle(struct node *node, struct settling *settling, struct now now);

/* Stops renewing a lock without releasing it, since its holder may still be at work. */
void node_abandon_lock(struct node *node, struct bytes key, struct now now);

/* Describes the lock that this node has on a key. */
struct lock_view node_lock(const struct node *node, struct bytes key);

/* Describes the voters, and whether there is a quorum. */
void node_quorum(const struct node *node, struct quorum_view *ret_view);

/* The first key above `after` that begins with `prefix`, in byte order; an empty
 * `after` starts at the front. False when there is none. A gap after each 10,000 keys
 * that are not shown lets the caller go on later. */
bool node_next(const struct node *node, struct bytes prefix, struct bytes after,
	bool all, struct item *ret_item);

/* From an item to the next that begins with `prefix`, without a search; false at the
 * end. The node must not have changed since it gave the item. */
bool node_following(
	const struct node *node, struct bytes prefix, bool all, struct item *item);

/* Returns an ephemeral key of this start: the first one if `item->place` is NULL, else
 * the one after it. False at the end. The node must not have changed since it gave the
 * item.
 */
bool node_next_own_ephemeral(const struct node *node, struct item *item);

/* --- members --- */

/* "alive", "suspect", "dead" or "left". */
const char *member_state_name(enum member_state state);

struct member_view {
	uint8_t id[NODE_ID_SIZE];
	const char *name;
	const char *zone;
	const char *software; /* version of the daemon */
	unsigned feature_level;
	struct address address;
	enum member_state state;
	uint64_t start; /* random, new at each start of the member */
	bool is_self;
	bool rtt_known;
	uint64_t rtt_us;      /* smoothed round trip */
	uint64_t heard_us;    /* monotonic time of the last packet; 0 = never */
	bool agreement_known; /* whether it has told its fingerprint */
	bool agrees;          /* and that was equal to ours */
	uint64_t
		differs_us; /* for how long it has told the same difference from ours */
	bool name_conflict; /* another live member has its name */
	bool is_missed; /* it did not answer when this node took the state of all others
			 */
	bool by_streams; /* it answers over TCP, while no datagram comes */
	bool no_streams; /* it answers datagrams, while no stream can be opened to it */
	const char *via; /* the name of its relay; NULL if it is reached directly */

	/* What a live member reports about itself. */
	bool has_failing_disk;
	bool is_lossy; /* it loses many of its packets */

	/* Of who is dead or has left. */
	uint64_t gone_ms;   /* for how long it is */
	uint64_t forget_ms; /* when it will be forgotten, from now on */
	bool is_replaced; /* a later member has its name, or is the same host with a new
			     one */
};

/* Returns the state to report. Nobody waits for a replaced member, so it has left. */
static inline enum member_state
member_view_state(const struct member_view *view)
{
	return view->is_replaced ? MEMBER_LEFT : view->state;
}

static inline bool
member_view_is_live(const struct member_view *view)
{
	return view->state == MEMBER_ALIVE || view->state == MEMBER_SUSPECT;
}

static inline bool
member_view_is_too_old(const struct member_view *view)
{
	return member_is_too_old(
		view->feature_level, member_view_state(view) == MEMBER_LEFT);
}

/* Whether member_view_is_too_old() holds for any member. */
bool node_has_too_old(const struct node *node);

/* Visits the members in order of name, this node among them: start with `*cursor` 0.
 * False at the end. The members must not change meanwhile. */
bool node_next_member(
	const struct node *node, size_t *cursor, struct member_view *ret_view);

/* The same for the live members, at almost no cost for the others. */
bool node_next_live_member(
	const struct node *node, size_t *cursor, struct member_view *ret_view);

/* False when there is no member with that id. */
bool node_get_member(const struct node *node, const uint8_t id[NODE_ID_SIZE],
	struct member_view *ret_view);

/* Visits the remembered peers in no order: start with `*cursor` 0. False at the end. */
bool node_next_peer(
	const struct node *node, size_t *cursor, struct remembered_peer *ret_peer);

/* Asks the seeds and the remembered peers now, as node_bootstrap() should not rely on
 * old responses. The second function returns whether a response is still outstanding.
 */
void node_look_for_cluster(struct node *node, struct now now);
bool node_is_looking(const struct node *node);

/* Starts a cluster: initializes the state as it is, with this node as the only voter.
 * On a member of a cluster without voters it does only the latter, and on any other
 * member nothing. Returns ERR_CONFLICT if the node is uninitialized and an initialized
 * member responds, and ERR_BUSY if it needs a voter list but is not synced yet. */
enum err node_bootstrap(struct node *node, struct now now);

/* Has all nodes forget the members of that name, or the one with that id in hexadecimal
 * digits, with their facts; live ones of that name stay. ERR_NOT_FOUND when there is
 * none, ERR_CONFLICT when all that there are may be alive. Forgetting voters without a
 * quorum overrides the voter list if the others are enough; see node_quorum().
 * Otherwise a voter that this node has never known gets ERR_UNREACHABLE. */
enum err node_forget(
	struct node *node, struct bytes member, struct now now, size_t *ret_count);

/* Tells the others that this node goes; NOTICE_LEAVE_DONE follows when enough of them
 * confirmed, and the others have a quorum without it, or after a bounded time. Writes
 * are refused from now on. */
void node_leave(struct node *node, struct now now);

/* The same for a node that is expected back. A permanent voter keeps its vote. */
void node_stop(struct node *node, struct now now);

/* --- how a write spreads --- */

/* Begins to find out which members have the key as this node has it now. The caller
 * looks after each turn of the node, and calls node_end_reach() after all. As
 * node_get(); ERR_BUSY while another one is looked for. */
enum err node_reach(
	struct node *node, struct bytes key, struct now now, struct item *ret_item);

/* False when the key was written again or deleted, so that nobody will say more. */
bool node_reached(const struct node *node, struct reached *ret_reached);
void node_end_reach(struct node *node);

/* --- being told of changes --- */

/* A key or a member that programs may see otherwise than before: it was written, has
 * ended, or is shown again. */
struct change {
	struct bytes key;         /* no data for a member */
	uint8_t id[NODE_ID_SIZE]; /* of the member */
	struct bytes member;      /* its name */
};

/* From now on node_next_change() tells of changes. */
void node_watch(struct node *node);

/* Takes the oldest change, which is valid until the next call; false when there is
 * none. Whoever watches has to take all of them after each turn. */
bool node_next_change(struct node *node, struct change *ret_change);

/* --- what a member holds otherwise --- */

/* Begins to find out what the member of that name, or with that id in hexadecimal
 * digits, holds otherwise; it takes a minute at most. The caller looks at its state
 * after each turn of the node, and calls node_end_diff() after all. ERR_NOT_FOUND when
 * no live member other than this node is called that, ERR_BUSY when too many streams
 * are open.
 *
 * The diff then fails with ERR_UNREACHABLE when there was no stream or it broke,
 * ERR_TIMEOUT, ERR_TOO_LARGE when more differs than can be told apart, or what was
 * wrong with what the member said. */
enum err node_diff(struct node *node, struct bytes member, struct now now,
	struct state_diff **ret_diff);

/* Forgets a diff, and gives it up when it is running. */
void node_end_diff(struct node *node, struct state_diff *diff, struct now now);

/* --- state of the node --- */

/* The reason's stable word, "malformed" and so on. */
const char *drop_name(enum drop drop);

struct status {
	const char *name;
	uint8_t id[NODE_ID_SIZE];
	const char *cluster;
	struct address address;
	uint64_t start; /* random, new at each start */
	bool leaving;
	bool synced; /* holds all that a synced member held when this node started, or
			is alone by choice */
	bool initialized; /* see state/readiness.h */
	bool has_joined; /* synced from a cluster older than this state, in any start */
	bool synced_from_peer; /* and that cluster was not empty */
	bool stale;          /* synced, but none of the others that it knows answers */
	bool is_synced_held; /* it would be synced, but for node_hold_synced() */
	enum sync_state sync_state;
	struct address busy_seed; /* see sync/busy_seed.h; none if there is none */
	size_t members[MEMBER_STATE_COUNT]; /* this node among them */
	size_t agree_count; /* other live members known to have the same fingerprint */
	size_t key_count;   /* live shared and owned keys */
	size_t tombstone_count;
	uint64_t
		tombstones_left_out; /* forgotten before their time, for want of room */
	size_t state_size;           /* bytes of keys and values */
	uint64_t state_size_max;
	size_t backlog_size;      /* bytes of records that wait for the byte budget */
	uint64_t copies_left_out; /* of records, since too many waited */
	size_t key_size_max;
	size_t value_size_max;
	size_t member_count_max;
	bool is_mass_join; /* many members are starting */
	bool is_unasked;   /* others answer, but none has pinged this node for long */
	size_t left_out_count; /* live members that are not taken: there are too many */
	char left_out[NODE_NAME_LEN_MAX + 1]; /* one of them */
	uint64_t fingerprint;
	uint64_t health; /* Lifeguard's local health: 0 is well */
	uint64_t up_us;  /* for how long the node runs */
	uint64_t drops[DROP_COUNT];
	struct stray foreign;  /* of another cluster */
	struct stray outdated; /* the last one counted as DROP_VERSION */
	uint64_t stream_bytes_in;
	uint64_t stream_bytes_out;
	uint64_t border_bytes_out;  /* to members of other zones, see crossings.h */
	uint64_t exchanges_started; /* repairs over a stream */
	uint64_t exchanges_done;
	uint64_t records_applied; /* from other nodes */
	uint64_t records_duplicate;
	uint64_t write_rate_max; /* 0 = any number */
	unsigned feature_level;  /* the lowest of any remembered member */
	uint64_t last_stamp_ms;  /* wall clock of the newest timestamp seen */
	uint64_t stamp_lead_ms;  /* how far that is ahead of the members' clocks */
	int64_t clock_offset_ms; /* median estimate of the others' clocks minus ours */
	bool clock_is_off;       /* and that is too far to be well */
	int64_t clock_error_ms;  /* see clock_skew_error_ms() */
};

void node_status(const struct node *node, struct status *ret_status);

/* Returns a digest of the fingerprint. The fingerprint itself is a sum of unkeyed
 * hashes, so its change at a write would let anybody test guesses of the value. */
uint64_t node_blinded_fingerprint(const struct node *node);

/* Returns the time of the node's last input, to which all ages and lifetimes refer. */
struct now node_now(const struct node *node);

/* While this is set, node_status() reports the node as uninitialized and not synced,
 * because the daemon has yet to add keys. Other nodes are not affected. */
void node_hold_synced(struct node *node, bool holds);

/* Asks live members that are not known to have the same state now for their
 * fingerprints, some of them at a time, rather than wait until it is their turn. */
void node_ask_around(struct node *node, struct now now);

/* Pings a member out of turn. Does nothing for an unknown one, or this node. */
void node_ping(struct node *node, const uint8_t id[NODE_ID_SIZE], struct now now);
