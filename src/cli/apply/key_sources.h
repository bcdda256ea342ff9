/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "cli/apply/file_name.h"
#include "cli/run/supervisor.h"

/*
 * The keys that a rendered file was made of, with the state in which each was last
 * seen; see rumor_watch_source(). A watch withholds deletions after a state loss only
 * while its process runs. With these, a new process can tell a lost key from a deleted
 * one.
 *
 * They are a JSON object that maps keys to sources; see saved_object.h.
 */
#define KEY_SOURCES_FILE FILE_NAME_RESERVED "-sources"

/* Returns a new object with the sources of the watched keys. */
json_t *key_sources_of(const struct supervisor *supervisor, json_t *keys);

/* Returns a key of `sources`, which may be NULL, that is not among the watched `keys`
 * and that the node may never have had; NULL if there is none. */
const char *key_sources_find_lost(
	json_t *sources, const struct supervisor *supervisor, const json_t *keys);
