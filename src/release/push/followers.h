/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"

/* The followers of a release, as their reports and presence keys show them. */

struct known_follower {
	char *node;
	char *id;         /* empty if only the host is known */
	char *instance;   /* from its presence key; NULL unless it is running */
	json_t *document; /* of its report; NULL if it has no valid one */
	struct follower_report fact; /* borrows from `document` */
	bool is_host_alive;          /* when that was last known */

	uint64_t vanished_ms; /* when it was seen to stop, by loop_now(); otherwise 0 */
	char *shown;          /* for the caller; freed with the follower */
};

struct followers {
	struct invocation *invocation;
	const char *name;
	struct known_follower *all; /* sorted by node; none is ever removed */
	size_t count;
	size_t size;
	json_t *changed; /* the keys that have to be read, as those of an object */
};

/* Reads the followers and their hosts on the connection of the invocation. If it
 * `watches`, rumor_process() notes changes for followers_update(), and the struct must
 * stay in its place. Reports a failure. In any case call followers_fini(). */
enum rumor_result followers_init(struct followers *followers,
	struct invocation *invocation, const char *name, bool watches);
void followers_fini(struct followers *followers);

/* Reads what has changed. Does not report a failure; the next call reads the rest. */
enum rumor_result followers_update(struct followers *followers);

/* Reads again which hosts are alive. After a failure it warns, and keeps what it knew.
 */
void followers_check_hosts(struct followers *followers);

/* Whether the entry is neither an empty one of a follower, nor repeats a host that has
 * other entries. */
bool followers_is_distinct(const struct followers *followers, size_t index);

/* Whether it is also worth listing: a live host without followers has retired them. */
bool followers_lists(const struct followers *followers, size_t index);

/* Returns the first follower of a host, or the first that is running; or NULL. */
const struct known_follower *followers_find_host(
	const struct followers *followers, const char *node, bool is_running);

/* Whether it is running, and the report is from this run. */
bool known_follower_has_reported(const struct known_follower *follower);

enum follower_status known_follower_status(
	const struct known_follower *follower, const struct control_value *control);

/* Returns the object that --json prints. */
json_t *known_follower_to_json(
	const struct known_follower *follower, enum follower_status status);
