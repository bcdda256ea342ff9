/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/node.h"
#include "gossip/node_parts.h"
#include "gossip/request.h"
#include "wire/member_info.h"
#include "wire/message.h"
#include "wire/voters.h"

/*
 * One node with a disk, n1. The test plays the members n2 to n7, so it decides which
 * messages of the quorum protocol arrive, and when. Failure detection does not run, and
 * streams never connect. A string of digits, such as "23", stands for these members.
 */
#define LONE_MEMBER_COUNT 7
#define LONE_KEY bytes_of_string("key")
#define LONE_LINEAGE 100

struct lone {
	struct node *node;
	struct settings settings; /* of the next start */
	uint64_t ms;              /* adding to it passes time without running timers */
	bool is_deaf;             /* lone_begin() does not hear the members first */
	bool is_disk_stuck;       /* only lone_flush() writes */

	/* The last messages of n1, by recipient and step. Type 0 stands for none. */
	struct message proposals[LONE_MEMBER_COUNT + 1][PROPOSE_STEP_COUNT];
	struct message changes[LONE_MEMBER_COUNT + 1][CHANGE_STEP_COUNT];
	struct message reports[LONE_MEMBER_COUNT + 1]; /* VOTERS */
	struct message response; /* a VOTE or CHANGED of the last turn */
};

extern struct lone lone;

/* The node has no voter list at first. */
void lone_set_up(void);
void lone_tear_down(void);

/* Passes time, and runs the timers of the quorum protocol. */
void lone_run_ms(uint64_t ms);

/* Writes all changed rows. Otherwise that happens only when the node asks for it. */
void lone_flush(void);

/* Restarts the node with the rows that were flushed. */
void lone_cut_power(void);

/* --- state --- */

struct voter_list lone_list(uint64_t lineage, uint64_t epoch, const char *members);

/* Returns NULL if the node has forgotten the member. */
struct member *lone_member(unsigned number);

/* Returns the node's current list. */
struct list_id lone_list_id(void);

/* A voter with a quorum reports its list. */
void lone_report(unsigned from, struct voter_list list);

/* Gives the node the next list of LONE_LINEAGE, and flushes that. */
void lone_set_voters(const char *members);

/* Gossip says that the member has left or died. */
void lone_depart(unsigned number, enum member_claim claim);

/* Returns a timestamp. They increase with the number. */
uint64_t lone_ballot(unsigned number);

/* Gossip brings a write of the key with this ballot; a NULL value deletes it. */
struct version lone_store(unsigned ballot, const char *value);

/* Returns what the node has under the key. */
struct version lone_version(void);

/* --- the node as a voter; these fail the test unless it responds --- */

/* Fills in the key, the request's id, and the current list unless it names one. */
enum promise_answer lone_propose(unsigned from, struct settle_request request);

/* A step of the attempt with this ballot. SETTLE_ASK may replace any version. */
enum promise_answer lone_ask(unsigned from, enum settle_step step, unsigned ballot);

/* Returns a request to replace the current list with the voters "123". */
struct message lone_change_request(enum change_step step, unsigned ballot);

enum change_result lone_send_change(unsigned from, struct message request);

/* Both at once. */
enum change_result lone_change(unsigned from, enum change_step step, unsigned ballot);

/* Returns the lease of the key that this member got with this ballot. */
struct lease_view lone_lease(unsigned holder, unsigned ballot);

/* --- the node as a proposer or coordinator --- */

/* Begins an operation on the key. It is freed with the node. */
struct settling *lone_begin(struct settle settle);

bool lone_is_done(const struct settling *settling);

/* Delivers any message. */
void lone_tell(unsigned from, struct message message);

/* Returns the member's agreement to the last such request, which must exist. */
struct message lone_vote(unsigned from, enum settle_step step);

/* Delivers that of each member. */
void lone_agree(const char *members, enum settle_step step);
