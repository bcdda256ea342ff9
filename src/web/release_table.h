/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <jansson.h>

/*
 * Which host runs which release, derived from the keys that rumor-release(1) describes:
 * control values, reports and presence keys. It never holds a bundle. Any member can
 * write these keys, so only validated fields of bounded size reach the summary.
 */
struct release_table {
	json_t *values; /* by key; null while the value is unknown */
	size_t control_count;
	bool is_truncated; /* a key did not fit */
};

/* The most control values, and the most other keys; a follower has two. */
#define RELEASE_COUNT_MAX 100
#define RELEASE_FOLLOWER_KEY_COUNT_MAX 10000

/* Callers need not read more of a value. */
#define RELEASE_VALUE_SIZE_MAX (256 * 1024)

/* The most bytes of a follower's output, and the most outputs in a summary. */
#define RELEASE_OUTPUT_SIZE_MAX 1000
#define RELEASE_OUTPUT_COUNT_MAX 100

void release_table_init(struct release_table *table);
void release_table_fini(struct release_table *table);

/* Notes that a key exists. Returns false if the table has no use or no room for it. */
bool release_table_add(struct release_table *table, const char *key);

/* Sets the value of a key, unless it was not added. `value` is NULL for one that is not
 * text. */
void release_table_set(struct release_table *table, const char *key, const char *value);

/* Returns whether the table had the key. */
bool release_table_remove(struct release_table *table, const char *key);

/* Returns the `items` of the `releases` event in rumor-web(8): each release that has a
 * control key or a running follower. Until its value is set, a control key yields only
 * the name. */
json_t *release_table_summary(const struct release_table *table);
