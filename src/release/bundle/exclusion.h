/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "client/rumor.h"

/* The patterns of --exclude, as an array of strings. Paths are relative to `root`. */

bool exclusion_matches(const json_t *patterns, const char *path, bool is_directory);

/* For a path that no pattern matches. Reports a usage error if one was meant to: a
 * list, or a path that the shell has completed from the working directory. */
enum rumor_result exclusion_check(
	const json_t *patterns, const char *root, const char *path, bool is_directory);
