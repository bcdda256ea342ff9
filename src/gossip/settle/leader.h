/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/bytes.h"
#include "base/err.h"
#include "gossip/settle/change.h"
#include "gossip/settle/survey.h"
#include "wire/message.h"
#include "wire/voters.h"

struct member;

/*
 * Decides when this node changes the voter list. Safety does not depend on that, so the
 * roles need no election and may overlap.
 *
 * The first live voter of a list leads it: it surveys the members, keeps the list as
 * selection.h wants it, and merges it into an older rival. Others act if they have
 * accepted a list and hear no decision, if they leave and would take the quorum along,
 * or if the operator overrides the list.
 *
 * The leader may be half broken. So the other voters lead too, in the order of the
 * list, when a voter stays absent or an attempt has failed.
 */
struct leader {
	struct voters *voters;
	struct survey survey;
	struct change_run change;

	uint64_t at_us;           /* when to look again in any case */
	uint64_t looked_us;       /* when it last did, */
	uint64_t members_version; /* and what it saw then */
	uint64_t voters_version;
	enum candidacy candidacy;
	bool is_synced;
	bool is_changed; /* something else has changed since */

	uint64_t yielded_us;      /* when another member last coordinated a change */
	uint64_t followed_ballot; /* of a failed attempt that has left nothing to do */
	uint64_t imperfect_us; /* since when a better list is possible; 0 if none is */
	uint64_t retry_jitter; /* random, for the pause after a failed change */
	uint64_t members_changed_us;
	uint64_t report_at_us; /* when to tell the leader that this node cannot vote */
	uint64_t question_at_us; /* when the voters may be asked about a rival again */
	uint64_t leaving_us;     /* since when this node is */
	uint64_t
		lost_us; /* since when the voters lack a majority; 0 if they have one */
	struct list_id overridden; /* the list that the operator has given up */

	uint64_t led_by;         /* the instance of the leader that was last heard, */
	struct list_id led_list; /* and its list */
	uint64_t remind_at_us;   /* when to tell a silent leader the list; 0 if not */
	bool is_new;             /* it has not exchanged VOTERS with a leader yet */
};

void leader_init(struct leader *leader, struct promises *promises);
void leader_fini(struct leader *leader);

/* Handles a VOTERS message, after voters_receive(). */
void leader_receive(struct leader *leader, const struct member *member,
	const struct message *message);

/* To be called for each CHANGE message. */
void leader_yield(struct leader *leader, const struct member *coordinator);

/* Leaves the cluster with self_leave(). A voter stays for a few seconds if the others
 * need its help to go on without it. */
void leader_leave(struct leader *leader);

/* To be called after the operator has forgotten the members with this name or id.
 * If there is no quorum and a majority of the remaining voters is live, they form a new
 * list. Returns ERR_NOT_FOUND unless it is an absent voter, and ERR_UNREACHABLE if this
 * node has never known that one and no override begins. */
enum err leader_forget(struct leader *leader, struct bytes text);

bool leader_is_overriding(const struct leader *leader);

/* Whether members have just joined, and are probably about to become voters. */
bool leader_expects_voters(const struct leader *leader);

void leader_tick(struct leader *leader);
uint64_t leader_deadline(const struct leader *leader);
