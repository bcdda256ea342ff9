/* SPDX-License-Identifier: MIT */
#include "daemon/keys.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <libgen.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/mem.h"
#include "daemon/cluster_switch.h"
#include "daemon/log.h"
#include "seal/keyring.h"
#include "storage/folder.h"

#define GROUP_COUNT_MAX 256

/* --- the user of the daemon --- */

struct account {
	uid_t uid;
	gid_t gid;
	gid_t groups[GROUP_COUNT_MAX];
	int group_count;
};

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

/* --- the files --- */

static bool
is_same_directory(const char *a, const char *b)
{
	size_t len = strlen(a);

	return b != NULL && strncmp(a, b, len) == 0 &&
	       b[len + strspn(b + len, "/")] == '\0';
}

/* Predicts whether keys_open() gets by without a key file. */
static enum err
check_missing(const struct keys *keys, char *reason)
{
	char *copy = mem_copy_string(keys->path);
	const char *directory = dirname(copy);
	bool is_configured = keys->conf->security.key_file[0] != '\0';
	struct stat status;
	enum err err = ERR_OK;

	if (lstat(keys->path, &status) == 0) {
		explain(reason, "the key file %s is a dangling symbolic link",
			keys->path);
		err = ERR_INVALID;
	} else if (faccessat(AT_FDCWD, directory, W_OK | X_OK, AT_EACCESS) != 0 &&
		   !(errno == ENOENT && is_same_directory(directory, keys->folder))) {
		char why[STORAGE_REASON_SIZE];

		err = explain_errno(why, "write to", directory);
		explain(reason, "there is no key file %s, and none can be made: %s",
			keys->path, why);
	}
	free(copy);
	return err == ERR_IO && !is_configured ? ERR_OK : err;
}

static enum err
check_files(struct keys *keys, uid_t uid, char *reason)
{
	char *staged = NULL;
	enum err err = ERR_OK;

	if (keys->folder != NULL)
		err = switch_check(keys->folder, &staged, reason);
	if (staged != NULL) {
		free(keys->path);
		keys->path = staged;
	}
	if (err != ERR_OK || keys->conf->security.insecure || keys->path == NULL)
		return err;
	keys->keyring = keyring_new(keys->conf->settings.cluster);
	err = keys_read_file(keys, uid, reason);
	if (err == ERR_OK && reason[0] != '\0')
		log_mistake(LOG_WARNING, "warning: %s", reason);
	return err == ERR_NOT_FOUND ? check_missing(keys, reason) : err;
}

enum err
keys_check(const struct conf *conf, const char *state_dir)
{
	struct keys keys = {.conf = conf, .folder = state_dir};
	struct account root = {.gid = getegid()};
	struct account user;
	char reason[STORAGE_REASON_SIZE] = "";
	int is_dumpable = prctl(PR_GET_DUMPABLE);
	bool is_known;
	bool switches;
	bool is_daemon_user;
	enum err err;

	keys_find_file(&keys);
	is_known = find_daemon_user(state_dir, keys.path, &user);
	root.group_count = getgroups(GROUP_COUNT_MAX, root.groups);
	switches = is_known && geteuid() == 0 && user.uid != 0 && root.group_count >= 0;
	is_daemon_user = switches ? impersonate(&user) : user.uid == geteuid();
	err = check_files(&keys, user.uid, reason);
	if (switches)
		restore_root(&root, is_dumpable);
	keys_close(&keys);
	if (err == ERR_DENIED && !(is_known && is_daemon_user))
		return ERR_DENIED;
	if (err != ERR_OK)
		log_mistake(LOG_ERR, "%s", reason);
	return err == ERR_OK ? ERR_OK : ERR_INVALID;
}
