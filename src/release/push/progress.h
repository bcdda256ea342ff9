/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/sha256.h"
#include "release/push/followers.h"

/* What a pusher prints, as text or as JSON. */
struct progress {
	struct followers *followers;
	const struct control_value *control;
	bool is_json;
	json_t *skipped; /* hosts, as the keys of an object */
};

/* `hosts` is an array of the names that were just admitted. */
void progress_batch(const struct progress *progress, json_t *hosts);
void progress_pause(const struct progress *progress);
void progress_abort(const struct progress *progress, const struct sha256 *candidate);

/* Prints the state of a follower, and its output, unless that repeats the last line
 * about it. */
void progress_follower(const struct progress *progress, struct known_follower *follower,
	enum follower_status status);

/* Prints the summary, with the followers that are off or stopped. `result` is
 * "released", "unchanged", "aborted" or "failed". */
void progress_done(const struct progress *progress, const char *result);

/* Returns a follower's output with the host before each line, and escaped for a
 * terminal; free() it. */
char *progress_quote(const char *node, const char *output);

/* Appends a name to a list for a message, which starts as NULL; free() it. A long list
 * ends with "...". */
void progress_list_name(char **list, const char *name);
