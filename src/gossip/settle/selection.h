/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "gossip/settle/survey.h"
#include "wire/voters.h"

/*
 * Who should vote. Up to WIRE_VOTER_COUNT_MAX members do, from as many zones as
 * possible. A spare replaces an absent voter. Without a spare, that one stays in the
 * list until it is forgotten: a partition must not make the quorum smaller. So does a
 * voter with node.voter = never, or without storage.
 */

/* Changes that are not urgent are only proposed at a higher level. */
enum selection_level {
	SELECTION_FILL,    /* add members to a list that is not full */
	SELECTION_REPLACE, /* also replace absent voters in a full one */
	SELECTION_SPREAD,  /* also replace present ones, for more zones */
	SELECTION_SHRINK,  /* as REPLACE, and drop all who are absent */
};

/* Proposes the next list, without an id. Returns whether it differs from the current
 * one. */
bool selection_propose(const struct survey *survey, enum selection_level level,
	struct voter_list *ret_next);
