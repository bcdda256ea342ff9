/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "gossip/settle/promises.h"
#include "wire/message.h"

struct member;

/*
 * The part of an old or a new voter in a voter change; change.h has the coordinator.
 *
 * An old voter that is frozen does not vote. It thaws if the coordinator falls silent,
 * or takes too long, so that a failed change does not block the list. It accepts the
 * next list only if it has been frozen under that ballot without a break, since the
 * coordinator's copy would lack what it has voted for in between. From then on it stays
 * frozen, across restarts, until it learns the decision.
 */
#define FREEZE_US (2 * SECOND_US)

/* Handles a CHANGE of a member, which may be this node itself, and responds. */
void freeze_answer(struct promises *promises, struct member *coordinator,
	const struct message *request);
