/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/budget.h"

struct member;

/*
 * What this node sends only because a member wants it: records that it asks for,
 * answers, and questions about what it has announced. A few bytes can ask for a hundred
 * times as many. So each member has an allowance, and so have all of them together. Who
 * has used it up is not heard for a moment, as if its packets had been lost. What it
 * lacks then is found when states are compared.
 *
 * The allowance is far above what members need that work, even if many packets get
 * lost.
 */
struct demand {
	struct budget all;
	struct budget strangers; /* shared by all senders that are not members */
};

void demand_init(struct demand *demand);
void demand_init_member(struct member *member);

/* The member had this node send so many bytes. All who are no members count as one,
 * which is NULL. */
void demand_spend(
	struct demand *demand, struct member *member, size_t len, uint64_t now_us);

/* Returns whether nothing more is sent because of that member for now. */
bool demand_is_spent(
	const struct demand *demand, const struct member *member, uint64_t now_us);
