/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/runs/half_broken.h"
#include "sim/runs/quorum_clients.h"
#include "sim/runs/quorum_faults.h"
#include "sim/world/world.h"
#include "wire/voters.h"

/*
 * The last part of a quorum run. One host is half broken, and in each of a few rounds
 * healthy voters stop or crash. The bad host and a healthy one, the *user*, write and
 * lock the same keys all the time, among plain writes.
 *
 * Progress: while the healthy voters are a majority, the user's writes and locks
 * succeed in time, and a spare replaces an absent voter.
 *
 * Truth: a round ends when it has been steady for 10 s. No healthy host may then report
 * less than the healthy voters can do. The highest report is tried in the next round.
 */
struct quorum_progress {
	struct quorum_faults *chaos;
	struct clients *clients;
	struct half_broken bad;
	struct host *user;
	size_t round;
	uint64_t began_us;    /* the round */
	uint64_t steady_us;   /* since then no voter has failed or changed */
	struct list_id list;  /* the user's */
	bool promises_writes; /* the report that this round tries */
	bool promises_locks;
	bool was_able;       /* the healthy voters were a majority at the last step */
	uint64_t written_us; /* when the user last succeeded, or was not expected to */
	uint64_t locked_us;
	uint64_t held_until_us; /* a lease that the bad host has had lasts until then */
	uint64_t complete_us;   /* when no absent voter last had a spare */
};

/* All hosts must run on a healthy network, with one stable voter list. */
void quorum_progress_init(struct quorum_progress *progress, struct quorum_faults *chaos,
	struct clients *clients);

/* To be called several times a second. Returns false when the last round has ended. */
bool quorum_progress_step(struct quorum_progress *progress);
