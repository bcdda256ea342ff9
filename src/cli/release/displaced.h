/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "cli/apply/applier.h"
#include "cli/release/bundle.h"

/*
 * The host's own files that a candidate has taken over, because they were equal or by
 * --overwrite. If the candidate is withdrawn they are restored, and belong to the host
 * again. They are kept as a bundle in the directory, in which only the names that the
 * applier owns count.
 */

/* Adds the regular files that applying `bundle` would take over, durably. Sets errno on
 * failure. */
MUST_CHECK bool displaced_save(struct applier *applier, const struct bundle *bundle);

/* Adds those that `bundle` lacks to the applier's pending changes, and to the empty
 * bundle `restored`. */
void displaced_restore(
	struct applier *applier, const struct bundle *bundle, struct bundle *restored);

/* Makes the applier give up the restored files, once they have been applied. */
void displaced_disown(struct applier *applier, const struct bundle *restored);

/* Discards them, since their replacements have become stable. */
void displaced_forget(struct applier *applier);
