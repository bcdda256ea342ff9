/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "cli/apply/applier.h"
#include "release/bundle/bundle.h"
#include "release/follow/follower_state.h"

#define DISPLACED_FILE FOLLOWER_STATE_FILE ".displaced"

/*
 * The host's own files and links that a release has taken over, because they were equal
 * or by --overwrite. They are restored, and belong to the host again, when the follower
 * installs a release without them after that one was withdrawn, or one that is older.
 * A later release that lacks them has deleted them on purpose. Under a candidate they
 * are restored but stay owned, so that an abort can undo that too.
 *
 * They are kept in a file like a bundle, whose items have these further fields:
 *
 *   is_link      true if the value is the target of a link, which has no mode
 *   access       as from file_access_format()
 *   by           the release that took it over
 *   older        the short hashes of the releases before that one, in one string
 *   is_rollback  that release was the candidate of a staged rollback
 *   is_promoted  it is known to have become stable since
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

/* Reads the file. Sets errno on failure; EBADMSG if it is damaged. In any case call
 * displaced_fini(). */
[[nodiscard]] bool displaced_init(struct displaced *displaced, struct applier *applier,
	const struct follower_state *state);

/* Forgets the files that the host has again. */
void displaced_fini(struct displaced *displaced);

/* Adds what applying `bundle` would take over, durably. Sets errno on failure. */
[[nodiscard]] bool displaced_save(
	struct displaced *displaced, const struct bundle *bundle);

/* Whether this link is the host's own, or was before a takeover. */
bool displaced_has_link(
	const struct displaced *displaced, const struct bundle_file *link);

/* Adds the files that return with `bundle` to the applier's pending changes. Returns
 * whether any stays owned, so that the bundle has to be applied again once it is
 * stable. */
bool displaced_restore(const struct displaced *displaced, const struct bundle *bundle);
