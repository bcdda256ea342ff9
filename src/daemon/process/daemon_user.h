/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

/* Lets a check that root runs see files as the user of the daemon does. */

#define GROUP_COUNT_MAX 256

struct account {
	uid_t uid;
	gid_t gid;
	gid_t groups[GROUP_COUNT_MAX];
	int group_count;
};

struct daemon_user {
	uid_t uid;
	bool is_current; /* what this process is denied, the daemon is denied too */

	bool has_switched;
	struct account root;
	int was_dumpable;
};

/* Finds the user. If this process is root, it takes the effective ids of that user
 * until daemon_user_leave(). Either path may be NULL. */
void daemon_user_enter(
	struct daemon_user *user, const char *state_dir, const char *key_path);
void daemon_user_leave(const struct daemon_user *user);

/* Whether this process lacks the permission to write or to create the path. */
bool daemon_user_lacks_access(const char *path);
