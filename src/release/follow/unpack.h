/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/apply/applier.h"
#include "cli/apply/failure.h"
#include "cli/args/invocation.h"
#include "release/bundle/bundle.h"
#include "release/follow/follower_state.h"

/* Turns a bundle into changes to a follower's directory, within what its options
 * permit. */
struct unpacker {
	const struct invocation *invocation;
	struct applier *applier;
	const struct follower_state *state; /* from before the change */

	/* The result: the bundle has to be unpacked again when it is stable. */
	bool is_provisional;
};

/* Replaces the files of the installed release, and restores those of the host that
 * return. An all-zero bundle stands for no release, which the check cannot reject.
 * Reports a failure, and stores it. */
enum applier_outcome unpack_bundle(struct unpacker *unpacker,
	const struct bundle *bundle, struct failure *failure);
