/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/now.h"
#include "gossip/settle/promises.h"
#include "wire/message.h"
#include "wire/voters.h"

/*
 * Replaces the voter list, as the coordinator of one Paxos instance (Lamport 1998).
 *
 * A majority of the old voters freezes (freeze.h); these are the *sources*. This node
 * fetches their records, and a majority of the new voters, the *targets*, fetches them
 * from here. Then the leases and the highest promise take the same way. That comes last
 * because sources stop renewing leases for it. When the sources have accepted the new
 * list, it is in force.
 *
 * If a source has accepted a list before, that one is proposed again. The copy is
 * repeated in every attempt, because other voters may have thawed since.
 */
enum change_kind {
	CHANGE_KIND_NORMAL, /* also a merge, whose proposal is the rival list */
	/* These start a new lineage, which waits for the leases that it cannot know. */
	CHANGE_KIND_REPAIR,   /* too many votes are lost: all live voters are sources */
	CHANGE_KIND_OVERRIDE, /* a majority of the voters that are not forgotten */
};

/* A voter that leaves stays for so long at most, to hand over its vote. */
#define LEAVING_US (3 * SECOND_US)

enum change_stage {
	CHANGE_IDLE,
	CHANGE_FREEZING,
	CHANGE_PULLING,
	CHANGE_FETCHING,
	CHANGE_READING,
	CHANGE_WRITING,
	CHANGE_ACCEPTING,
	CHANGE_DECIDING,
};

struct member;
struct party;

struct parties {
	struct party *items;
	size_t count;
	size_t size;
	size_t needed;
};

struct change_run {
	struct promises *promises;
	enum change_stage stage;
	enum change_kind kind;
	struct list_id old;
	struct voter_list next;
	uint64_t ballot;
	uint64_t ballot_seen;       /* the highest that a voter has promised */
	uint64_t accepted_ballot;   /* the highest that a source has accepted, */
	struct voter_list accepted; /* and that list */
	uint64_t void_ballot;       /* lists accepted up to this one are ignored */
	struct parties sources;
	struct parties targets;
	uint64_t rtt_us;       /* the longest to a party */
	uint64_t stage_us;     /* when the stage began */
	uint64_t progress_us;  /* when a party last got further */
	uint64_t repeat_at_us; /* when to ask again */
	uint64_t repeat_count;
	uint64_t refresh_at_us; /* when to keep the sources frozen */
	uint64_t failure_count; /* of attempts in a row to replace `old` */
	uint64_t slow_count;    /* and how many of them have stalled in the copy */
	uint64_t began_us;      /* when the last attempt did */
	uint64_t ended_us;
	uint64_t frozen_us; /* for how long it has kept the sources frozen, at most */
	bool was_refused;   /* and whether it failed in the freeze, after a refusal */
};

void change_init(struct change_run *change, struct promises *promises);
void change_fini(struct change_run *change);

/* Whether the member has left, but may still be running. */
bool change_is_leaving(const struct change_run *change, const struct member *member);

/* Starts an attempt; none may be running. `next` gets its id here, unless it has one.
 * A repair or an override needs `source_count` sources. */
void change_begin(struct change_run *change, enum change_kind kind,
	const struct voter_list *next, size_t source_count, uint64_t void_ballot);

/* Handles a CHANGED of that member. */
void change_receive(
	struct change_run *change, uint64_t member, const struct message *message);

void change_tick(struct change_run *change);
uint64_t change_deadline(const struct change_run *change);
