/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/prng.h"
#include "sim/checks/ledger.h"
#include "sim/runs/chaos.h"
#include "sim/world/world.h"

/*
 * The routine actions of an administrator, at random times between the faults of a
 * sweep: clean stops of any length, wiped state, rolling replacement, `rumor forget`,
 * shrinking the cluster to one host, and durable writes. The seed decides which kinds
 * a run has. Faults take no notice of the operator: they may crash a host that is
 * leaving, or start one that was meant to stay off.
 */

enum action {
	ACTION_STOP,   /* a host leaves, and starts again later or after the faults */
	ACTION_WIPE,   /* a host starts again on a new state */
	ACTION_FORGET, /* a host forgets members that have died or left */
	ACTION_SHRINK, /* all hosts but one leave; that one forgets them and restarts */
	ACTION_ROLLOUT, /* see struct rollout */
	ACTION_COUNT,   /* not an action */
};

enum wipe {
	WIPE_NOTHING,
	WIPE_JOURNAL,   /* the remembered peers stay */
	WIPE_DIRECTORY, /* nothing stays */
};

/* A stop of one host, from the request to leave until the next start. */
struct outage {
	enum {
		OUTAGE_NONE,
		OUTAGE_LEAVING,
		OUTAGE_OFF
	} state;
	uint64_t life; /* that is to end, see host_life() */
	enum wipe wipe;
	uint64_t off_us;   /* how long the host stays off */
	uint64_t start_us; /* when it starts again, once it is off */
};

/* Replaces one running host after the other, each when the one before is synced. */
struct rollout {
	size_t left_count;   /* hosts still to visit */
	size_t next;         /* index of the next one */
	struct host *newest; /* replaced last; NULL before the first */
	struct host *absent; /* stays off until the end; NULL for none */
	uint64_t begin_us;
	bool is_active;
};

struct admin {
	struct world *world;
	struct chaos *chaos;
	struct ledger *ledger;
	struct prng prng;
	unsigned kinds;         /* a bit for each action that this run has */
	struct outage *outages; /* by host */
	struct rollout rollout;
	struct host *survivor; /* forgets the others and restarts once they are off */
	uint64_t poll_us;      /* when admin_act() is due */
	uint64_t act_us;       /* time of the next action */
	uint64_t write_us;     /* and of the next durable write */
};

/* Makes the first durable writes, in a world in which all hosts run. */
void admin_init(
	struct admin *admin, struct chaos *chaos, struct ledger *ledger, uint64_t seed);
void admin_fini(struct admin *admin);

/* Continues the actions in progress, and begins those that are due. No time passes. */
void admin_act(struct admin *admin);

/* Stops the hosts that are still leaving, so that chaos_heal() starts them. */
void admin_finish(struct admin *admin);
