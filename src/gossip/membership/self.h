/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/budget.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "gossip/membership/members.h"
#include "gossip/membership/probe.h"
#include "wire/member_info.h"
#include "wire/record.h"

/* So many members have to know that this node leaves, or all others when they are
 * fewer. */
#define LEAVE_CONFIRMATION_COUNT_MAX 3

/*
 * This node as a member: says who and where it is, and contradicts what others say of
 * it otherwise (SWIM §4.2). It also writes the records about members whose death or
 * departure it has to tell.
 *
 * When it leaves, it sends the record that says so to a few members, with a ping whose
 * answer confirms it, and repeats that until enough have answered or the time is up.
 *
 * After a disk was copied several processes have one id. The one whose start is the
 * smallest keeps it; each other one draws a new id and goes on.
 */
struct self {
	const struct settings *settings;
	struct members *members;
	struct overlay *overlay;
	const struct store *store;
	struct own_writes *own_writes;
	struct outbox *outbox;
	struct probes *probes;
	struct outputs *outputs;
	struct prng *prng;
	uint64_t accused_us; /* when this node was first suspected of late, 0 = never */
	bool has_refuted;    /* what it was accused of then */
	struct budget renames; /* how often it may take another id */
	bool is_outdone; /* a record about this node counts more than any of its own */
	uint64_t rival_start; /* another start that had this node's id, 0 for none */
	uint8_t faults;       /* the `enum member_fault` bits in its record */

	bool is_leaving;
	uint64_t confirmers[LEAVE_CONFIRMATION_COUNT_MAX]; /* short ids */
	size_t confirmer_count;
	size_t tell_count;   /* how many members are told next */
	uint64_t tell_at_us; /* when to tell others again; DEADLINE_NONE for never */
	uint64_t leave_end_us;
	bool keeps_vote;  /* so it is remembered for as long as a dead member */
	bool is_detained; /* NOTICE_LEAVE_DONE waits for self_dismiss() */
	bool has_clone;   /* this id was used by a run that the state does not know */
};

/* Makes this node a member, alive. */
void self_start(struct self *self, struct now now);

/* Writes the record about this node anew. */
void self_announce(struct self *self, struct now now);

/* Others reach this node there: both are told from now on, the second may be none. */
void self_move(struct self *self, const struct address addresses[2], struct now now);

/* This node is in that zone. */
void self_set_zone(struct self *self, struct bytes zone, struct now now);

/* Sets and announces this node's faults. A node that leaves has none. */
void self_set_faults(
	struct self *self, bool has_failing_disk, bool is_lossy, struct now now);

/* This node leaves. NOTICE_LEAVE_DONE follows. */
void self_leave(struct self *self, struct now now);

/* Clears `is_detained`. */
void self_dismiss(struct self *self);

/* The member with that short id answered a PROBE_LEAVE. */
void self_on_confirmed(struct self *self, uint64_t member);

void self_tick(struct self *self, struct now now);

/* A member suspects this node. */
void self_on_suspected(struct self *self, struct now now);

/* A record about this node was applied, from whatever source. True when it is about
 * another process, which keeps the id that both had: this node has a new one then. */
bool self_take(struct self *self, const struct record_view *view,
	const struct member_info *info, struct now now);

/*
 * Writes the record about a member with that claim, and has the member hold its stamp;
 * its state stays. A death gets the stamp just above that of the last record about the
 * member: so all who find it write the same record, and whatever the member has written
 * since counts more. ERR_CONFLICT when another record counts more.
 */
enum err self_write_member(const struct self *self, struct member *member,
	enum member_claim claim, struct now now);

/* The same for a death. Unless it `is_certain`, its receivers check it (hearsay.h). */
enum err self_write_death(const struct self *self, struct member *member,
	bool is_certain, struct now now);

/* Writes that the member is forgotten. ERR_CONFLICT as above. */
enum err self_remove_member(
	const struct self *self, const struct member *member, struct now now);

/* Sends the record about a member to one address; nothing when none is held. */
void self_send_member(
	const struct self *self, const struct member *member, const struct address *to);
