/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/address.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/membership/death_review.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "gossip/settings.h"
#include "wire/message.h"
#include "wire/record.h"

/*
 * Who is a member, and which of them are alive, suspected, dead or gone: turns member
 * records into members, and sees to what follows when a state changes, their place in
 * the overlay and what the operator is told (SWIM §4.2).
 *
 * A suspicion is this node's own business: it asks others to look, tells the suspect,
 * and ends it at any sign of life. When the time to refute is over, it writes a record
 * that the member is dead, which holds until the member writes a newer one. Other nodes
 * believe it or check it first, as hearsay.h describes.
 *
 * A packet is a sign of life only until probes of its sender have failed for 5 s, or
 * 10 s on a link that is known to lose packets. After that it takes a response or a
 * stream, so a host that sends but receives nothing dies.
 *
 * Who has just started is live at once, but awaited: it gets the whole state over a
 * stream, so nothing is pushed to it before it has pinged this node, which it does with
 * its neighbours as soon as it knows them, or a while has passed.
 *
 * There is room for limits.member_count_max members. A member that is gone makes room
 * for one that is alive, and so does one of whom this node has never heard anything, or
 * one of a host that has many. A live member without a place is left out: its record is
 * held all the same, since the others hold it, and it is taken as soon as there is
 * room, or when it is heard.
 *
 * A member that was taken over may invent others. When one that was never heard turns
 * out to be dead, this node looks at some more of them, and so on as long as these are
 * dead as well. So all are soon known to be, however many there are.
 */
struct roster {
	const struct settings *settings;
	struct members *members;
	const struct store *store;
	struct overlay *overlay;
	struct suspicions *suspicions;
	struct probes *probes;
	struct self *self;
	struct outputs *outputs;
	struct death_review review;
	uint64_t changes_seen; /* of members and their records, at the last look */
	uint64_t look_at_us;   /* when to look next for whom to forget and to take */
	bool leaves_out; /* somebody is left out, and NOTICE_MEMBERS_FULL was given */
	uint64_t full_until_us; /* nobody makes room before */
	uint64_t speaker;   /* a start that was heard and is no member; 0 for none */
	size_t doubt_count; /* at how many that were never heard to look next */
};

/* Takes the members as the store has them at a start. */
void roster_restore(struct roster *roster, struct now now);

/* A member record was applied, from whatever source. It is news when it is told for the
 * first time, rather than read in somebody's state. */
void roster_take(struct roster *roster, const struct record_view *view, bool is_news,
	struct now now);

/* --- what members do --- */

/* A packet came from a member, or somebody reached it for this node. */
void roster_on_heard(struct roster *roster, struct member *member, struct now now);

/* A packet came from somebody who is no member. */
void roster_on_stranger(struct roster *roster, uint64_t start);

/* A member has answered over a stream, which ends a suspicion as well. When no packet
 * has come from it for long, although the stream `is_prompt`, the operator is told that
 * something keeps packets away. */
void roster_on_reached(
	struct roster *roster, struct member *member, bool is_prompt, struct now now);

/* A member has pinged this node, or was reached by it, so it need not be awaited. */
void roster_admit(struct roster *roster, struct member *member);

/* --- suspicions --- */

/* A probe of this node failed: suspects the member, and asks others to verify that. */
void roster_on_failed(
	struct roster *roster, const struct probe_failure *failure, struct now now);

/* Another member, `by`, could not reach this one either, when asked to verify. */
void roster_on_confirmed(
	struct roster *roster, struct member *member, uint64_t by, struct now now);

/* A SUSPECT message came from that address. */
void roster_on_suspect(struct roster *roster, const struct message *message,
	const struct address *from, struct now now);

/* Declares dead whose time to refute has run out, forgets members whose records have
 * ended, and takes some that were left out. */
void roster_tick(struct roster *roster, struct now now);
uint64_t roster_deadline(const struct roster *roster, uint64_t now_us);

/* How many live members are left out, and the name of one of them, "" without any. */
size_t roster_left_out(
	const struct roster *roster, char ret_name[NODE_NAME_LEN_MAX + 1]);

/* Returns the highest feature level that all remembered members support. Members that
 * are dead, have left or are left out count until their record expires or is deleted,
 * because they can return without an upgrade. */
unsigned roster_feature_level(const struct roster *roster);

/* Has all nodes forget a member that is gone, which frees it. ERR_CONFLICT when another
 * record about it counts more. */
enum err roster_forget(struct roster *roster, struct member *member, struct now now);
