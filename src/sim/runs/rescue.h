/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/world/world.h"

enum rescue {
	RESCUE_NONE,
	RESCUE_JOIN,
	RESCUE_BOOTSTRAP,
};

/*
 * Gives the one command without which a world cannot heal, if there is one, and returns
 * it. All hosts must run.
 *
 * - `rumor join`, if the hosts form groups and no host knows the current address of one
 *   in another group: as a seed, as a live or dead member, or as a remembered peer that
 *   has not expired. Members that have left do not count, since nobody looks for them.
 * - Otherwise `rumor bootstrap`, if no state is initialized.
 */
enum rescue rescue_world(struct world *world);

/* Forgets the absent voters on the first host that lacks a quorum because of them, as
 * `rumor status` advises, or bootstraps if no host has a voter list. */
void rescue_quorum(struct world *world);

/* Forgets a voter by its name, or by its ID if it has none. */
void rescue_forget_voter(struct host *host, const struct voter_view *voter);
