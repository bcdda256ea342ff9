/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "gossip/settle/change.h"
#include "sim/checks/voter_check.h"
#include "sim/runs/faults.h"
#include "sim/world/world.h"

/* The faults and operator actions under which quorum operations must stay safe. The
 * seed decides which kinds a run has. */
struct quorum_faults {
	struct observer observer; /* first, so that its callback finds the rest */
	struct faults faults;
	struct voter_check *voters;
	unsigned kinds;       /* a bit for each kind that this run has */
	bool has_one_list;    /* may be set: hosts may join, and lose their state */
	size_t cluster_count; /* to be set: with how many the run begins */
	bool has_healed;
	bool has_roles;           /* hosts have a random node.voter */
	enum change_stage ambush; /* a fault waits for a change to get so far */
	struct voter_knowledge saved[VOTER_CHECK_HOST_COUNT_MAX]; /* in backups */
	bool is_leaving[VOTER_CHECK_HOST_COUNT_MAX];
	bool has_left[VOTER_CHECK_HOST_COUNT_MAX];
};

void quorum_faults_init(struct quorum_faults *run, struct voter_check *voters,
	struct world *world, uint64_t seed);
void quorum_faults_fini(struct quorum_faults *run);

/* Adds a host, with a zone if the run has zones. */
struct host *quorum_faults_add(struct quorum_faults *run, bool has_storage);

/* Stops a running host cleanly; it is down once it has said goodbye. */
void quorum_faults_leave(struct quorum_faults *run, struct host *host);

/* Causes one fault, or ends one. */
void quorum_faults_strike(struct quorum_faults *run);

/* To be called after each turn of a node, which may then be down. */
void quorum_faults_look(struct quorum_faults *run, struct host *host);

/* After healing, overrides the voters if the nodes cannot recover from lost votes. */
void quorum_faults_rescue(struct quorum_faults *run);

/* Ends all faults: all hosts run, on a fast network. Clocks stay wrong. */
void quorum_faults_heal(struct quorum_faults *run);
