/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/pack.h"

struct key;
struct key_history;
struct key_outputs;
struct keyring;
struct node;
struct sealer;

/*
 * Decides when an old cluster key can go (docs/decisions/0019-grace-periods.md): when
 * all live members were heard with a better one, and no absent member may need it.
 *
 * A node may never have known a member that is absent. So the members exchange their
 * grace periods in notices (seal/sealer.h), and a node keeps an old key until every
 * live member has responded to one. Notices also carry the forgotten members, whether
 * or not there is an old key.
 */
struct retirement {
	/* Set by the rotation. */
	struct node *node;
	struct sealer *sealer;
	const struct keyring *keyring;
	struct key_history *history;
	struct key_outputs *outputs;

	struct now now;         /* of the present input */
	uint64_t collected_for; /* the best key when absentees were last collected */
	uint64_t candidate;     /* the key that nobody used at the last look */
	uint64_t aged_us;       /* up to when the grace periods have been aged */
	size_t next_member;     /* where the next round of notices begins */
	size_t next_ping;       /* and that of pings, counted from this node */
	bool has_compared;      /* its downtime with that of another member */
};

/* To be called before each input. It ages the grace periods, so that a suspend is not
 * charged to a period that the input begins or shortens. */
void retirement_set_time(struct retirement *retirement, struct now now);

/* Updates the grace periods from the members that this node knows. */
void retirement_collect(struct retirement *retirement);

/* Merges a notice or a response, and writes this node's table. A node that has not yet
 * looked for absentees does not respond, as that would say that it knows none. */
bool retirement_take_notice(struct retirement *retirement, const struct key *over,
	struct bytes body, struct writer *response);

/* To be called once a second. Returns a key that can be removed, or NULL. */
const struct key *retirement_look(struct retirement *retirement);

/* Keeps no key for the absent member with this name or id any more, now or at a later
 * rotation. Returns whether one was kept. */
bool retirement_forget(struct retirement *retirement, struct bytes member);

/* Returns whether a better key came by hand, which means that this one may be
 * compromised. Such a key has no grace period. */
bool key_is_distrusted(const struct keyring *keyring, const struct key *key);
