/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "cli/apply/applier.h"
#include "release/bundle/bundle.h"
#include "release/bundle/repository.h"
#include "release/format/control_value.h"

/* Finds where a follower's directory differs from the source of its release: in access,
 * and by files that earlier releases had. It changes no file. */
struct deviation_search {
	const char *path;
	struct applier *applier;
	const struct repository *repository;
	const struct control_value *control;
	const struct bundle *bundle; /* the installed one */

	/* An object that the caller keeps, so that each earlier bundle is read only
	 * once. */
	json_t *cache;
};

/* Adds to a set of warnings; see cli/apply/warnings.h. Returns false if a call failed,
 * so that some may be missing. */
[[nodiscard]] bool deviations_find(
	const struct deviation_search *search, json_t *warnings);
