/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/table.h"
#include "gossip/settle/voters.h"
#include "gossip/types.h"
#include "wire/message.h"
#include "wire/voters.h"

struct member;

/*
 * Tells every live member the voter list, and learns which of them could vote. One node
 * does this, with one exchange of VOTERS for each member and list, and for each start
 * of a member. So nothing is sent while nothing changes.
 */
struct survey {
	struct voters *voters;
	struct table by_member;
	size_t open_count; /* live members that have not replied, as of the last run */
	uint64_t connect_at_us; /* when to try a member that took no stream */
	uint64_t began_us;      /* 0 while there is no survey */
};

/* What a member can do for the voter list of this node. */
struct candidate {
	bool is_known; /* else the rest is zero */
	enum candidacy candidacy;
	uint64_t vote;
};

void survey_init(struct survey *survey, struct voters *voters);
void survey_fini(struct survey *survey);

/* Asks the members whose turn it is. Returns when to run again, or DEADLINE_NONE. */
uint64_t survey_run(struct survey *survey);

/* Forgets the replies. */
void survey_stop(struct survey *survey);

/* Handles a VOTERS message. Returns whether it changes the result. */
bool survey_receive(struct survey *survey, const struct member *member,
	const struct message *message);

/* The member may be this node. One with a rival list is not ready. */
struct candidate survey_look(const struct survey *survey, const struct member *member);

/* As voters_state_of(), but also knows the void votes of other lists. */
enum voter_state survey_state_of(
	const struct survey *survey, const struct voter *voter);

size_t survey_count(const struct survey *survey, const struct voter_list *list,
	enum voter_state state);

/* Whether this node has accepted a list whose majority is absent or void. That list may
 * have been chosen, so no other one can be without force. */
bool survey_is_stranded(const struct survey *survey);
