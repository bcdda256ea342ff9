/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "gossip/settings.h"
#include "gossip/types.h"

struct node;
struct reply;

/* Interprets node_quorum() for the status, the member list, member.forget and the log.
 */

#define QUORUM_TEXT_SIZE 1024

/* How much of its cluster a node reaches. The voters stand for the cluster, since dead
 * members pile up where hosts are replaced often. */
enum cluster_reach {
	CLUSTER_REACH_NONE, /* no other member, or the node is not synced yet */
	CLUSTER_REACH_MINORITY,
	CLUSTER_REACH_MAJORITY, /* of the voters, which may be this node alone */
};

struct quorum_report {
	struct quorum_view view;
	enum cluster_reach reach;
	bool is_available; /* quorum writes and locks can succeed */
	bool is_stalled;   /* some of this node's time out, with or without a quorum */
	bool is_synced;
	bool is_single;   /* this node is the only member and voter */
	bool has_too_old; /* a member is refused, and may only seem to be down */
};

/* Takes time in proportion to the number of members. */
void quorum_report_take(struct quorum_report *report, const struct node *node);

/* Whether the view has the member with this id as a voter. */
bool quorum_has_voter(const struct quorum_view *view, const uint8_t id[NODE_ID_SIZE]);

/* Whether a majority of the voters is present, but too few of them can vote. No
 * override helps then. */
bool quorum_awaits_repair(const struct quorum_view *view);

/* Each of these writes "" if it has nothing to say. */

/* The names of the voters, separated by commas. */
void quorum_format_voters(
	const struct quorum_report *report, char text[QUORUM_TEXT_SIZE]);

/* Why there is no quorum, and what restores it. */
void quorum_explain_loss(
	const struct quorum_report *report, char text[QUORUM_TEXT_SIZE]);

/* Which operations stall, and for which voters they wait. */
void quorum_explain_stall(
	const struct quorum_report *report, char text[QUORUM_TEXT_SIZE]);

/* Which voters have been away for long, while there is a quorum. */
void quorum_explain_absence(
	const struct quorum_report *report, char text[QUORUM_TEXT_SIZE]);

/* That one more failure would end the quorum, if a voter is away or impaired, or a lock
 * is held. */
void quorum_explain_risk(
	const struct quorum_report *report, char text[QUORUM_TEXT_SIZE]);

/* Writes the fields `reach` and `quorum` into the object that is open. */
void quorum_report_write(const struct quorum_report *report, struct reply *reply);
