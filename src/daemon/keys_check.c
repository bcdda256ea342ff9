/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/keys.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/mem.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/process/daemon_user.h"
#include "os/log.h"
#include "seal/keyring.h"
#include "storage/folder.h"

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
		explain(reason,
			"the key file %s does not exist and cannot be created: %s",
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
	char reason[STORAGE_REASON_SIZE] = "";
	struct daemon_user user;
	enum err err;

	keys_find_file(&keys);
	daemon_user_enter(&user, state_dir, keys.path);
	err = check_files(&keys, user.uid, reason);
	daemon_user_leave(&user);
	keys_close(&keys);
	if (err == ERR_DENIED && !user.is_current)
		return ERR_DENIED;
	if (err != ERR_OK)
		log_mistake(LOG_ERR, "%s", reason);
	return err == ERR_OK ? ERR_OK : ERR_INVALID;
}
