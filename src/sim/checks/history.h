/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "base/prng.h"
#include "gossip/request.h"
#include "gossip/types.h"
#include "sim/checks/run_log.h"
#include "sim/checks/workload.h"
#include "sim/world/world.h"

/*
 * All writes that nodes have accepted, and what must follow from them. At any time,
 * also during faults:
 *
 * - a key never goes back to an older version on a host that runs on, as long as the
 *   newer one matters;
 * - a value with a time to live goes in time;
 * - hosts with equal fingerprints have equal keys and values.
 *
 * In a world that has healed:
 *
 * - for each key the write with the highest version stands, unless it is a delete or
 *   has expired;
 * - no value that was replaced, deleted or has expired comes back while tombstones
 *   are remembered;
 * - a fact of a node is what was written there last.
 *
 * Of two concurrent writes either may have the higher version.
 *
 * A write is excused, so that it may stand or not, when all hosts that had it lost
 * it before any other host received it. A host that keeps nothing on disk loses
 * everything in a crash, others lose what was not committed.
 *
 * A host drops the facts of a member that it forgets. So where members are forgotten,
 * only the owner's copy of a fact counts: the fact is excused when its owner loses it,
 * and another copy may go back once its host has forgotten the writer. In other runs
 * that happens only when a host starts with its clock far ahead, and counts as the loss
 * of that copy. The member's tombstone can reach hosts that also take it for gone, so
 * their copies may go back too.
 */

/* A node may act so much earlier or later than it should. */
#define HISTORY_MARGIN_US (2 * SECOND_US)

/* One write. */
struct entry {
	struct version version;
	unsigned key;
	uint64_t writer; /* short id */
	bool deletes;
	bool excused;
	uint64_t written_us;
	uint64_t life_us; /* 0 = for ever */
	/* It may expire so much earlier or later, because the clock of a host was wrong
	 * while it was down. */
	uint64_t early_us;
	uint64_t late_us;
	uint64_t aged_us; /* it may expire so much earlier on single hosts, likewise */
	uint64_t older_until_us; /* until then values that it replaced must not come
				    back */
	size_t before;           /* of the same key: its number, 0 = none */
};

/* The write that a host has of a key. */
struct holding {
	size_t entry;     /* its number, 0 = none that is known */
	bool stands;      /* false when the host only has a tombstone for it */
	bool is_dropped;  /* the host has since forgotten the writer of this fact */
	uint64_t writer;  /* of the host's last copy of this fact; 0 if not known yet */
	uint64_t ends_us; /* when the host expires it; 0 for never or unknown */
};

/* What a host shows of a key. */
struct sighting {
	bool is_there;
	struct item item;
};

struct history {
	struct observer observer;
	struct world *world;
	struct run_log *log;
	char names[HISTORY_KEY_COUNT][HISTORY_KEY_SIZE]; /* of the keys */
	struct entry *entries;                           /* by number, from 1 */
	size_t entry_count;
	size_t entry_size;
	size_t last[HISTORY_KEY_COUNT];
	/* by host and key, when it was last looked at */
	struct holding (*held)[HISTORY_KEY_COUNT];
	/* by host and key, valid during history_check() */
	struct sighting (*shown)[HISTORY_KEY_COUNT];
	uint64_t way_us; /* how long a write can be on its way, during which it does not
			    age */
	bool forgets;    /* members may be forgotten during the run */
	bool has_forgotten_owner[HISTORY_KEY_COUNT]; /* by a clock far ahead */
};

/* Observes a world that gets no more hosts. */
void history_init(struct history *history, struct world *world, struct run_log *log);
void history_fini(struct history *history);

/* Sets, deletes or touches a random key on a host, with or without a time to live. What
 * the node refuses is not in the history. */
void history_write(struct history *history, struct host *host, struct prng *prng);

/* history_look() must be called before an event in which a host may lose writes, and
 * history_lose() after it. Excuses the writes that no host has any more, on disk or in
 * memory. */
void history_look(struct history *history);
void history_lose(struct history *history, const struct host *host);

/* Another node runs on the host from now on: excuses the facts of the old one. */
void history_replace(struct history *history, const struct host *host);

/* The host has started again. If its clock was wrong, it takes what it has for older or
 * younger than it is, and the times to live change by that. */
void history_age(struct history *history, const struct host *host);

/* Checks what must hold at any time. False when a rule is broken. */
bool history_check(struct history *history);

/* Checks what must hold in a world that has healed, in which all hosts run and agree.
 */
bool history_check_end(struct history *history);
