/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <jansson.h>

enum release_entry_kind {
	RELEASE_ENTRY_CONTROL,
	RELEASE_ENTRY_FOLLOWER, /* a report or a presence key */
	RELEASE_ENTRY_PUSHER,
	RELEASE_ENTRY_BUNDLE,
	RELEASE_ENTRY_NONE,
};

/*
 * Which host runs which release, derived from the keys that rumor-release(1) describes.
 * Of a bundle it holds only the author, time and message. Any member can write these
 * keys, so only validated fields of bounded size reach the summary.
 */
struct release_table {
	json_t *values; /* by key; null while the value is unknown */
	size_t counts[RELEASE_ENTRY_NONE];
	bool is_truncated; /* a key other than a bundle did not fit */
};

/* The most keys of each kind; a follower has two. */
#define RELEASE_COUNT_MAX 100
#define RELEASE_FOLLOWER_KEY_COUNT_MAX 10000
#define RELEASE_PUSHER_COUNT_MAX 1000
#define RELEASE_BUNDLE_COUNT_MAX 2000

/* How much of a value is read. JSON escapes can make a message six times as long. */
#define RELEASE_VALUE_SIZE_MAX (256 * 1024)
#define RELEASE_HEADER_SIZE_MAX (8 * 1024)
#define RELEASE_MESSAGE_SIZE_MAX 1024

/* The most bytes of a follower's output, and the most outputs in a summary. */
#define RELEASE_OUTPUT_SIZE_MAX 1000
#define RELEASE_OUTPUT_COUNT_MAX 100

enum release_entry_kind release_entry_kind(const char *key);

void release_table_init(struct release_table *table);
void release_table_fini(struct release_table *table);

/* Whether an item of kv.list or kv.watch counts as an existing key. A permanent key in
 * the place of an ephemeral one proves nothing. */
bool release_item_exists(const json_t *item);

/* Notes that a key exists. Returns false if the table has no use or no room for it. */
bool release_table_add(struct release_table *table, const char *key);

/* Sets the value of a key, unless it was not added. `value` is NULL for one that is not
 * text. */
void release_table_set(struct release_table *table, const char *key, const char *value);

/* Returns the params of the kv.list that reads a key, and takes its result. */
json_t *release_table_query(const char *key);
void release_table_take(struct release_table *table, const json_t *result);

/* Returns whether the table had the key. */
bool release_table_remove(struct release_table *table, const char *key);

/* Returns the `items` of the `releases` event in rumor-web(8): each release that has a
 * control key or a running follower. Until its value is set, a control key yields only
 * the name. */
json_t *release_table_summary(const struct release_table *table);
