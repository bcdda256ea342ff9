/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "format/kept.h"
#include "gossip/settings.h"
#include "gossip/settle/host.h"
#include "gossip/settle/post.h"
#include "gossip/types.h"
#include "wire/message.h"
#include "wire/voters.h"

struct member;

#define VOTERS_ROW_KEY "quorum/voters"
#define VOTERS_ROW_LEN_MAX                                                  \
	(5 * 8 + 2 * VOTER_LIST_LEN_MAX + 1 + WIRE_RETIRED_COUNT_MAX * 18 + \
		WIRE_VOTER_COUNT_MAX * (1 + NODE_NAME_LEN_MAX))

/* What this node knows of a voter for as long as it stays in the list. */
struct voter_seat {
	char name[NODE_NAME_LEN_MAX + 1];
	uint64_t absent_us; /* since when it is not usable; 0 while it is */

	/* While it has not responded; see impairment.h. */
	uint64_t check_at_us;
	unsigned check_count;
	bool has_expired;
	uint64_t connect_at_us;
	uint64_t ask_at_us; /* while its vote seems void */
};

/*
 * The voter list as this node knows it, and its own vote. The first list has only the
 * node that bootstrapped the cluster. A node without a list grants nothing.
 *
 * A list is replaced by a later epoch of its lineage. A lineage ends when it merges
 * into another one or is overridden; it is then *retired* up to its last epoch, and
 * nodes that still have it adopt the list of whoever tells them so. Any other lineage
 * is a rival, which replaces a list only if that can never have a quorum again.
 *
 * A list names each voter together with its vote ID. A state that may have lost flushed
 * writes draws a new one, and cannot vote until a change has admitted it again.
 */
struct voters {
	const struct quorum_host *host;
	struct post *post;

	/* The row on disk. */
	struct voter_list list;
	struct voter_seat seats[WIRE_VOTER_COUNT_MAX];  /* only their names */
	struct list_id retired[WIRE_RETIRED_COUNT_MAX]; /* the latest last */
	size_t retired_count;
	uint64_t owner;             /* the short id that the vote belongs to */
	uint64_t vote;              /* without storage, it ends with the process */
	uint64_t ceiling;           /* no promise for any key has exceeded it */
	uint64_t promised;          /* the highest ballot for replacing the list */
	uint64_t accepted_ballot;   /* 0 if no next list was accepted */
	struct voter_list accepted; /* which freezes this node until the decision */
	uint64_t change;            /* the number of the last change of the row */
	uint8_t row_value[VOTERS_ROW_LEN_MAX];

	/* See freeze.h. */
	uint64_t frozen_by; /* the start of the last coordinator in this list, or 0 */
	uint64_t frozen_until_us;
	uint64_t frozen_max_us; /* it thaws then, whatever the coordinator sends */
	unsigned overrun_count; /* of attempts in this list that reached that */
	bool is_sealed;         /* it has read the leases */
	uint64_t thawed_ballot; /* of the last attempt that was given up */

	/* It has taken the copy as a new voter, and expects the decision until then. */
	uint64_t nominated_until_us;

	bool is_restored; /* there was a row */
	bool was_single;  /* of a former id, whose list never had another voter */
	/* The voter has reported a rival list, or for `is_void` another vote ID. */
	bool is_void[WIRE_VOTER_COUNT_MAX];
	bool is_foreign[WIRE_VOTER_COUNT_MAX];
	struct voter_list rival; /* the last one that had a quorum */
	uint64_t rival_until_us;
	uint64_t compare_at_us; /* see voters_compare() */
	uint64_t version;       /* changes with all that leader.h acts on */
	bool is_mixed;          /* see voters_are_mixed(); as of */
	uint64_t mixed_version; /* this version of the members */
};

void voters_init(
	struct voters *voters, const struct quorum_host *host, struct post *post);

/* Has the row written, after one of its fields was changed. */
void voters_save(struct voters *voters);

/* Gives up the vote if the node was cloned or has a new id, and updates the seats. */
void voters_update(struct voters *voters);

/* Whether the list names this node with its vote ID. */
bool voters_has_vote(const struct voters *voters, const struct voter_list *list);

enum candidacy voters_candidacy(const struct voters *voters);

/* Whether this node must not promise or confirm, and whether it must not even renew
 * leases. */
bool voters_is_frozen(const struct voters *voters);
bool voters_is_sealed(const struct voters *voters);

/* Whether a remembered member has a feature level below WIRE_FEATURES_VOTERS. It grants
 * locks by a majority of the members, which need not overlap with any quorum of this
 * node. So no operation begins until it is upgraded or forgotten. */
bool voters_are_mixed(struct voters *voters);

bool voters_has_rival(const struct voters *voters);
bool voters_is_retired(const struct voters *voters, struct list_id id);

/* Whether there is a rival that is that list, or has taken its place. */
bool voters_rival_succeeds(const struct voters *voters, struct list_id id);

/* Whether the operator has removed the member with this short id, as far as this node
 * can tell. */
bool voters_is_forgotten(const struct voters *voters, uint64_t member);

/* The state of an entry of any list, and how many of a list are VOTER_PRESENT. */
enum voter_state voters_state_of(
	const struct voters *voters, const struct voter *voter);
size_t voters_present_count(const struct voters *voters, const struct voter_list *list);

/* How many voters can take part in a forced change: the live ones, with or without a
 * vote, unless they have another lineage. */
size_t voters_reachable_count(const struct voters *voters);

/* Whether a majority of that list is present. */
bool voters_have_majority(const struct voters *voters, const struct voter_list *list);

/* Returns the longest round trip to a live voter; 0 if none is measured. */
uint64_t voters_round_trip_us(const struct voters *voters);

/* Notes whether a member has the vote that the list names. */
void voters_note_vote(struct voters *voters, uint64_t member, bool is_valid);

/* Returns the id of the first list of a lineage that begins with this ballot. */
struct list_id voters_new_lineage(const struct voters *voters, uint64_t ballot);

/* Returns a list of only this node, without an id. */
struct voter_list voters_list_of_self(const struct voters *voters);

/* Begins a new lineage with that list, whatever list this node had. */
void voters_found(struct voters *voters, uint64_t ballot);

/* Takes a list of another node, if it replaces this one. */
void voters_learn(struct voters *voters, const struct voter_list *list);

/* Takes the decision that `next` replaces the list `old`. */
void voters_succeed(
	struct voters *voters, struct list_id old, const struct voter_list *next);

/* Sends a VOTERS message, and handles one. */
void voters_tell(struct voters *voters, uint64_t member, bool wants_reply);
void voters_receive(
	struct voters *voters, uint64_t member, const struct message *message);

/* Exchanges VOTERS with a member that has another list, unless this was done lately.
 * The leader tells each member only once, so nothing else would correct a host that is
 * restored from a snapshot of its memory. */
void voters_compare(struct voters *voters, const struct member *member);

/* --- the row; see node_restore() and node_next_row() --- */

enum err voters_restore(struct voters *voters, const struct row *row);
void voters_fill_row(struct voters *voters, struct row *row);
