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

/* Returns a new set of warnings; see cli/apply/warnings.h. */
json_t *deviations_find(const struct deviation_search *search);
