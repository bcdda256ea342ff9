/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/prng.h"
#include "base/table.h"
#include "gossip/membership/mass_join.h"
#include "gossip/membership/remembered.h"
#include "gossip/outbox.h"
#include "gossip/settings.h"
#include "gossip/types.h"
#include "wire/limits.h"
#include "wire/member_info.h"

/* Measured zones begin with it, configured ones do not; see zones.h. */
#define ZONE_MEASURED '~'

/* The most rings that the overlay may have. */
#define RING_COUNT_MAX 3

/*
 * Everybody this node knows, itself included, as the member records and its own
 * observations say. Members are known by the first eight bytes of their id, the short
 * id.
 */
struct member {
	uint8_t id[NODE_ID_SIZE];
	uint64_t short_id;
	char *name;
	bool may_share_name; /* false if no other member has had it */
	char *zone;
	uint64_t zone_id; /* a hash of it */
	char *software;
	struct address told[2]; /* where it says that it is; the second may be none */
	struct address address; /* where this node reaches it, see routes.h */
	bool answers;           /* there: else it has only told that address */
	struct address other;   /* where it may be reached as well, or none */
	bool other_answers;
	uint64_t compared_us;       /* when the two were last; 0 = never */
	uint8_t announced_features; /* the highest level that it speaks */
	uint64_t start;             /* names its present life: the sender in headers */
	uint64_t stamp;             /* of the member record that this is from */
	enum member_state state;
	uint64_t state_version; /* of the members, when the state changed; 0 = never */
	struct suspicion *suspicion; /* while its state is MEMBER_SUSPECT, else NULL */
	uint64_t awaited_us; /* since when it is awaited, see roster.h; 0 = not */
	bool told_dead;  /* its latest record says that it is dead, which this node may
			    still doubt */
	bool is_doubted; /* it did not help when it was asked to: see PROBE_SILENT */
	unsigned unrefuted_count; /* deaths that it was sent since its last record */
	unsigned challenges; /* a bit for each kind of probes_challenge() that runs */
	uint64_t credible_until_us; /* a death that it had sent has just proved true */
	uint64_t added_us;          /* when this node learned of it */
	uint64_t returned_us; /* when it was last dead and became alive; 0 = never */
	uint64_t refutes_until_us; /* see hearsay_doubt_return() */

	/* What it reports about itself, see self_set_faults(); false unless it is live.
	 */
	bool has_failing_disk;
	bool is_lossy;

	bool is_proved;     /* it has spoken to this node, so nobody has invented it */
	uint64_t heard_us;  /* last packet from it, monotonic; 0 = never */
	uint64_t back_us;   /* when it was heard again after a silence; 0 = never */
	uint64_t failed_us; /* when a probe with retries last failed; 0 = never */
	bool is_unanswered; /* it has responded to none since, but may still send */
	uint64_t deaf_us; /* the first failure since it last showed that it receives */
	bool by_streams;  /* it answers over streams, while no packet comes */
	bool fails_streams; /* neither side could open one when it was tried last */
	bool no_streams;    /* and packets have come since */

	/* The path to it; see relays.h. */
	uint64_t via;       /* short id of its relay; 0 if it is reached directly */
	uint64_t direct_us; /* when it last responded to a direct ping; 0 = never */
	uint64_t direct_retry_us; /* when a direct ping is due, while it has a relay */
	uint64_t sought_us;       /* when the last PROBE_FIND began; 0 = never */
	uint64_t voted_us;        /* its last VOTE or CHANGED; 0 = never */
	uint64_t requested_us;    /* the first request since its last response */
	uint32_t request_count;   /* since then */
	uint32_t direct_failures; /* since it got a relay */
	uint32_t direct_acks;     /* since the last of those */
	bool is_tried;            /* a PROBE_DIRECT is running */

	uint64_t rtt_us; /* smoothed, 0 = unknown */
	uint64_t rtt_deviation_us;
	uint64_t rtt_low_us; /* the shortest, which slowly follows longer ones; 0 =
				unknown */
	uint8_t near_bits;   /* which of the last samples were near; bit 0 is the newest
			      */
	unsigned rtt_count;  /* of samples; only the first few are counted */
	uint64_t measured_us; /* when the first one was taken */
	uint64_t late_us;    /* a response took this long, after its probe had failed */
	uint64_t arrived_us; /* when it was announced as a newcomer; 0 = it was not */
	uint64_t rtt_steady_count; /* how many in a row were about as long as that */
	uint64_t ring_hash[RING_COUNT_MAX]; /* its place on each; see overlay.h */
};

/*
 * Per-member state of the layers above membership. Each member is allocated as the
 * first field of a larger struct, which those layers reach by a cast.
 */
struct member_extension {
	size_t size;                          /* of the larger struct */
	void (*init)(struct member *member);  /* called once, on zeroed memory */
	void (*reset)(struct member *member); /* called for each new instance ID */
};

struct members {
	struct member_extension extension; /* optional; set before the first member */
	struct table by_short_id;
	struct table by_start;
	struct member **sorted; /* by name, then id */
	size_t count;
	size_t size;
	struct member **live; /* by zone, then in the same order */
	size_t live_count;
	size_t live_size;
	size_t count_max;
	size_t state_count[MEMBER_STATE_COUNT];
	size_t level_count[WIRE_FEATURES]; /* of members with each older feature level
					    */
	size_t awaited_count;
	size_t indirect_count; /* of members with a `via` */
	struct member *self;
	uint64_t heard_us; /* the latest `heard_us` that any member has had */
	uint64_t
		farthest_us; /* the longest round trip in the cluster, see distance.h */
	uint64_t farthest_until_us; /* when that expires */
	uint64_t seed_rtt_us; /* guessed from a late response, until one is measured */
	bool has_own_loss;    /* probably; see loss_is_likely() */
	bool has_measured_zones; /* some live member had one, see zones.h */
	uint64_t version; /* changes when a member is added, removed or changed */
	/* Short ids of members that may reach what this node cannot, or 0. */
	uint64_t last_relay;   /* the last one that became a relay */
	uint64_t first_synced; /* of the first exchange, so usually a seed */
	uint64_t last_heard;   /* the sender of the last datagram */
	struct mass_join mass_join;
	struct remembered remembered;
	struct dirty *shown; /* told of members that programs may see otherwise; NULL
				for nobody */
};

void members_init(struct members *members, size_t count_max);
void members_fini(struct members *members);

/* NULL when unknown. */
struct member *members_find(const struct members *members, uint64_t short_id);

/* The member whose present life that is, the live one if several have that start; NULL
 * when unknown. */
struct member *members_find_start(const struct members *members, uint64_t start);

/* The live member that is reached at that address; NULL when there is none. Goes
 * through all. */
struct member *members_find_at(
	const struct members *members, const struct address *address);

/* Another live member with the name of this one; NULL when there is none. */
struct member *members_find_namesake(
	const struct members *members, const struct member *member);

/* Whether that one is at another address. At the same one, a wiped host has replaced
 * its former self, whose death is not known yet. */
bool members_has_name_conflict(
	const struct members *members, const struct member *member);

/* Whether another member with its name is live, or has started or left since. */
bool members_has_successor(const struct members *members, const struct member *member);

/* Whether there are as many live members as there may be, so that none can be replaced.
 */
bool members_are_full(const struct members *members);

/* Who gives a place to a member with that address when there are too many: of those
 * that are gone the one whose last record is the oldest; or else any of whom nothing
 * was ever heard; or else one of the host that has the most, if this leaves that host
 * at least as many as the other. NULL when there is none. */
struct member *members_find_last(const struct members *members,
	const struct address *address, struct prng *prng);

/* Whether the text is its name, or its id or short id in hexadecimal digits. */
bool member_is_called(const struct member *member, struct bytes text);

/* Adds a member, or takes over what its record with that stamp says. member_set_state()
 * sets its state. */
struct member *members_put(struct members *members, const uint8_t id[NODE_ID_SIZE],
	const struct member_info *info, uint64_t stamp);

/* Gives this node another id. */
void members_rename_self(struct members *members, const uint8_t id[NODE_ID_SIZE]);

/* Puts this node into another zone. */
void members_move_self(struct members *members, struct bytes zone);

/* Forgets and frees a member other than this node. */
void members_remove(struct members *members, struct member *member);

/* Programs may see the member otherwise than before. */
void members_note(struct members *members, const struct member *member);

void member_set_state(
	struct members *members, struct member *member, enum member_state state);

/* Sets since when the member is awaited, 0 for no longer. */
void member_set_awaited(
	struct members *members, struct member *member, uint64_t since_us);

/* Sets the short id of the member's relay, 0 for none. */
void member_set_via(struct members *members, struct member *member, uint64_t via);

/* Returns whether datagrams can be sent through this member. */
bool member_can_relay(const struct member *member);

/* Returns the member's relay; NULL if it has none that can be used. */
struct member *members_relay(
	const struct members *members, const struct member *member);

/* Returns the path of datagrams to the member. */
struct route members_route(const struct members *members, const struct member *member);

/* Alive or only suspected. */
bool member_is_live(const struct member *member);

/* Whether its probes have failed for so long that its packets do not count as life. */
bool member_is_deaf(const struct members *members, const struct member *member);

/* Whether this node or that member loses packets, which can look like a closed port. */
bool members_have_loss(const struct members *members, const struct member *member);

/* Whether it announces packet loss, or a probe of it has failed lately. */
bool member_has_bad_link(const struct member *member, uint64_t now_us);

/* Whether it is in the zone of this node. */
bool members_share_zone(const struct members *members, const struct member *member);

/* Whether live members are in different zones. */
bool members_have_zones(const struct members *members);

/* How many are live without this node. */
size_t members_other_live_count(const struct members *members);

/* Whether any live member has been heard since then. */
bool members_are_heard(const struct members *members, uint64_t since_us);

/* Where a member is among the live ones, or would be. Those of one zone are side by
 * side. */
size_t members_place(const struct members *members, const struct member *member);

/* The live member so many places after this node, round and round. Others have to be
 * live; `distance` begins at 1. */
const struct member *members_after_self(const struct members *members, size_t distance);

/* A walk through the live members other than this node, in random order. Each comes
 * once, as long as the members stay the same. */
struct member_walk {
	const struct members *members;
	size_t at;
	size_t stride;
	size_t left;
};

struct member_walk members_walk(const struct members *members, struct prng *prng);

/* NULL at the end. */
const struct member *member_walk_next(struct member_walk *walk);

/* What a record about the member would say, with the given claim. Borrows its texts. */
struct member_info member_info_of(const struct member *member, enum member_claim claim);

void members_check(const struct members *members);
