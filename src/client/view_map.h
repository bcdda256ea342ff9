/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "client/rumor.h"

/*
 * The keys of a view: a map with one writer and any number of readers. Readers take no
 * lock, allocate nothing and never retry, and the writer never waits for them.
 *
 * Entries are immutable, and indexed by a hash table for lookups and a skip list for
 * listings. Replaced entries are freed by epoch-based reclamation.
 */
struct view_map;

/* Returns NULL if memory is short. */
struct view_map *view_map_new(uint64_t seed);
void view_map_free(struct view_map *map);

/* --- for readers --- */

/* Like rumor_view_get(), for any key. */
enum rumor_result view_map_get(struct view_map *map, const char *key, void *buffer,
	size_t size, size_t *ret_len);

/* A running handler keeps only its own entry from being freed. */
void view_map_list(struct view_map *map, const char *prefix, rumor_item_handler handler,
	void *context);

/* --- for the writer --- */

/* Returns false, and changes nothing, if memory is short. */
bool view_map_set(
	struct view_map *map, const char *key, struct bytes value, const char *version);
void view_map_delete(struct view_map *map, const char *key);

/* Frees what no reader can reach any more. Returns the bytes that are left for a later
 * call, without the entries of running handlers. */
size_t view_map_collect(struct view_map *map);
