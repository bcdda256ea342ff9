/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stddef.h>

#include "client/rumor.h"
#include "release/bundle/bundle.h"

/* Reads the files and symbolic links below a directory into an empty bundle. Skips
 * .git, the applier's own files, and what matches a pattern in the array `excluded`,
 * which may be NULL. Warns of access that a bundle cannot express. Reports a failure:
 * RUMOR_REFUSED if the files have more than `size_max` bytes, and RUMOR_INVALID for
 * anything that a bundle cannot hold, or a pattern that begins with the directory. In
 * any case call bundle_fini(). */
enum rumor_result bundle_scan(struct bundle *bundle, const char *directory,
	const json_t *excluded, size_t size_max);

/* Reports that a bundle is larger than the daemon's limit; returns RUMOR_REFUSED. */
enum rumor_result bundle_refuse_size(const char *directory, size_t size_max);
