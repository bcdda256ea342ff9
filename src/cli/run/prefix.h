/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "client/rumor.h"

/* Treats keys as paths. The daemon knows only prefixes, for which a slash is an
 * ordinary character. */

/* Whether a character is one of those that end a part of a key: / . _ - : */
bool prefix_is_separator(char character);

/* Whether the prefix ends within a name, as "app" does, which also matches "apple". */
bool prefix_is_open(const char *prefix);

/* Whether it is also a valid key, unlike "@web1". */
bool prefix_is_one_key(const char *prefix);

/* Returns the prefix, with a final slash if it is open; free() it. */
char *prefix_close(const char *prefix);

/* Returns what follows the prefix in a key that the daemon has listed for it, in which
 * the node's name stands for "@self". */
const char *prefix_strip(const char *prefix, const char *key);

/* Whether a command that removes keys applies to a key that the daemon has listed for
 * the prefix. An open prefix means that key and its subtree: "app" covers "app" and
 * "app/port", but not "apple". */
bool prefix_covers(const char *prefix, const char *key);

/* Gets a key, or the prefix of a subtree. Returns false to stop. */
typedef bool (*prefix_child_handler)(void *context, const char *child);

/* Lists the keys with a prefix up to their next slash, in order and once each. The time
 * does not depend on the size of the subtrees. `options` may be NULL, or have the
 * params `all` and `wait` of kv.list. Does not report a failure. */
enum rumor_result prefix_list_children(struct rumor *rumor, const char *prefix,
	const json_t *options, prefix_child_handler handler, void *context);

/* Returns RUMOR_OK if a key has the prefix, RUMOR_NEGATIVE if this user can see none,
 * or a failure, which it does not report. */
enum rumor_result prefix_probe(struct rumor *rumor, const char *prefix);

/* The same for a whole key. */
enum rumor_result key_probe(struct rumor *rumor, const char *key);

/* For a read that only asks whether something exists: turns the refusal of a name that
 * is invalid, or hidden from this user, into RUMOR_NEGATIVE. */
enum rumor_result probe_result(enum rumor_result result);
