/* SPDX-License-Identifier: MIT */
#include "daemon/process/daemon_user.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"

/* No setting names the user of the daemon, but it must be able to write the state
 * directory. Without that evidence the key file's owner is presumed, and the result is
 * false. */
static bool
find_daemon_user(const char *state_dir, const char *key_path, struct account *user)
{
	struct stat status;
	bool has_state = state_dir != NULL && stat(state_dir, &status) == 0;
	bool is_known =
		has_state && (status.st_uid != 0 || (status.st_mode & 0022) == 0);

	*user = (struct account){.uid = geteuid(), .gid = getegid()};
	if (has_state && geteuid() != 0 &&
		faccessat(AT_FDCWD, state_dir, W_OK, AT_EACCESS) == 0)
		return true;
	if (is_known || (key_path != NULL && stat(key_path, &status) == 0)) {
		user->uid = status.st_uid;
		user->gid = status.st_gid;
	}
	return is_known;
}

static void
find_groups(struct account *user)
{
	const struct passwd *entry = getpwuid(user->uid);

	user->group_count = GROUP_COUNT_MAX;
	if (entry == NULL || getgrouplist(entry->pw_name, entry->pw_gid, user->groups,
				     &user->group_count) < 0)
		user->group_count = 0;
}

static void
restore_root(const struct account *root, int is_dumpable)
{
	if (seteuid(0) != 0 || setegid(root->gid) != 0)
		abort();
	/* This fails only where impersonate() could not change the groups either. */
	(void)setgroups((size_t)root->group_count, root->groups);
	(void)prctl(PR_SET_DUMPABLE, (unsigned long)is_dumpable);
}

/* Lets the kernel decide what that user can open: it knows ACLs and every directory on
 * the path. */
static bool
impersonate(struct account *user)
{
	find_groups(user);
	return setgroups((size_t)user->group_count, user->groups) == 0 &&
	       setegid(user->gid) == 0 && seteuid(user->uid) == 0;
}

void
daemon_user_enter(struct daemon_user *user, const char *state_dir, const char *key_path)
{
	struct account account;
	bool is_known = find_daemon_user(state_dir, key_path, &account);

	*user = (struct daemon_user){
		.uid = account.uid,
		.root = {.gid = getegid()},
		.was_dumpable = prctl(PR_GET_DUMPABLE),
	};
	user->root.group_count = getgroups(GROUP_COUNT_MAX, user->root.groups);
	user->has_switched = is_known && geteuid() == 0 && account.uid != 0 &&
			     user->root.group_count >= 0;
	user->is_current = is_known && (user->has_switched ? impersonate(&account)
							   : account.uid == geteuid());
}

void
daemon_user_leave(const struct daemon_user *user)
{
	if (user->has_switched)
		restore_root(&user->root, user->was_dumpable);
}

bool
daemon_user_lacks_access(const char *path)
{
	char *nearest = mem_copy_string(path);
	char *slash;

	while (access(nearest, F_OK) != 0 && errno == ENOENT &&
		(slash = strrchr(nearest, '/')) != NULL)
		slash[slash == nearest] = '\0';

	bool is_denied = access(nearest, W_OK) != 0 && errno == EACCES;

	free(nearest);
	return is_denied;
}
