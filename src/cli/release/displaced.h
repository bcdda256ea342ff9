/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/err.h"
#include "cli/apply/applier.h"
#include "cli/release/bundle.h"
#include "cli/release/follower_state.h"

/*
 * The host's own files and links that a release has taken over, because they were equal
 * or by --overwrite. They are restored, and belong to the host again, when the follower
 * installs a release without them after that one was withdrawn, or one that is older.
 * A later release that lacks them has deleted them on purpose.
 *
 * They are kept in a file like a bundle, whose items have these further fields:
 *
 *   is_link  true if the value is the target of a link, which has no mode
 *   access   as from file_access_format()
 *   older    the short hashes of the releases before the takeover, in one string
 *   by       the release that took it over, until that is known to have been stable
 *
 * Release 0.3 wrote none of them, and kept the file only during a rollout.
 *
 * The struct lives for one change of the directory.
 */
struct displaced {
	struct applier *applier;
	const struct follower_state *state;
	json_t *items; /* by path */
	bool is_unsaved;
};

/* Reads the file, and warns if that fails. */
void displaced_init(struct displaced *displaced, struct applier *applier,
	const struct follower_state *state);

/* Forgets the files that the host has again. */
void displaced_fini(struct displaced *displaced);

/* Adds what applying `bundle` would take over, durably. Sets errno on failure. */
MUST_CHECK bool displaced_save(
	struct displaced *displaced, const struct bundle *bundle);

/* Whether the host has this link, or had it before a takeover. */
bool displaced_has_link(
	const struct displaced *displaced, const struct bundle_file *link);

/* Adds the files that return with `bundle` to the applier's pending changes. */
void displaced_restore(const struct displaced *displaced, const struct bundle *bundle);
