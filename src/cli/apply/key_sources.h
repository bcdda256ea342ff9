/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "cli/io/state_file.h"
#include "cli/run/supervisor.h"

/*
 * The keys that a rendered file was made of, with the state in which each was last
 * seen; see rumor_watch_source(). A watch withholds deletions after a state loss only
 * while its process runs. With these, a new process can tell a lost key from a deleted
 * one.
 *
 * They are stored as one JSON object, which maps keys to sources, in the applier's
 * state directory. The functions that return bool set errno when they fail.
 */
struct key_sources {
	json_t *stored;
	json_t *noted; /* for the file that is being rendered */
	struct state_file file;
};

/* A file that is missing or damaged has no keys. Call key_sources_fini() in any case.
 */
bool key_sources_load(struct key_sources *sources, int directory);
void key_sources_fini(struct key_sources *sources);

/* Returns a stored key that is not among the watched `keys` and that the node may never
 * have had; NULL if there is none. */
const char *key_sources_find_lost(const struct key_sources *sources,
	const struct supervisor *supervisor, const json_t *keys);

/* Notes the watched keys, which may change before the file is in place. */
void key_sources_note(
	struct key_sources *sources, const struct supervisor *supervisor, json_t *keys);

/* Replaces the stored keys by the noted ones, durably. */
bool key_sources_store(struct key_sources *sources, int directory);
