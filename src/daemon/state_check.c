/* SPDX-License-Identifier: MIT */
#include "daemon/state_check.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/pack.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/disk/own_rows.h"
#include "daemon/disk/persistence.h"
#include "daemon/keyring/keys.h"
#include "daemon/process/daemon_user.h"
#include "daemon/process/options.h"
#include "daemon/process/reload.h"
#include "format/kept.h"
#include "gossip/settings.h"
#include "os/log.h"
#include "seal/keyring.h"
#include "storage/folder.h"
#include "storage/storage.h"
#include "wire/member_info.h"
#include "wire/record.h"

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

static void
print_warnings(const struct storage *storage)
{
	for (size_t i = 0; storage_warning(storage, i) != NULL; i++)
		log_mistake(LOG_WARNING, "%s", storage_warning(storage, i));
}

/* A start creates the state directory, but not its parent. That is no error: a service
 * manager may create it, and configurations are also checked before an installation. */
static void
warn_of_missing_parent(const char *path)
{
	char *copy = mem_copy_string(path);

	if (access(dirname(copy), F_OK) != 0 && errno == ENOENT)
		log_mistake(LOG_WARNING,
			"the parent of the state directory %s must be created before "
			"rumord starts",
			path);
	free(copy);
}

/* Returns whether the row is that of another member which this release refuses. */
static bool
is_too_old(const struct persistence *persistence, const struct row *row,
	struct member_info *ret_info)
{
	struct reader reader = reader_of(row->value);
	struct record_view view;

	return !bytes_equal(
		       row->key, bytes_of(persistence->identity.id, NODE_ID_SIZE)) &&
	       record_read(&reader, &view) == ERR_OK &&
	       member_info_read(view.value, ret_info) == ERR_OK &&
	       member_is_too_old(ret_info->features, ret_info->claim == CLAIM_LEFT);
}

/* A reload into this release would cut this host off from members that it refuses. A
 * start must succeed, as after all daemons were stopped for the upgrade. */
static enum err
check_members(const struct persistence *persistence, char reason[STORAGE_REASON_SIZE])
{
	struct member_info info;
	struct row row;

	while (storage_next(persistence->storage, KEPT_MEMBER, &row)) {
		char id[2 * NODE_ID_SIZE + 1];

		if (row.key.len != NODE_ID_SIZE ||
			!is_too_old(persistence, &row, &info))
			continue;
		explain(reason,
			"the member %.*s (%s) runs rumord %.*s, which is too old "
			"for " PACKAGE_VERSION
			": first upgrade all hosts to 0.7 and forget those "
			"that are off for good, or stop all daemons for the upgrade",
			(int)info.name.len, (const char *)info.name.data,
			sodium_bin2hex(id, sizeof(id), row.key.data, row.key.len),
			(int)info.software.len, (const char *)info.software.data);
		return ERR_VERSION;
	}
	return ERR_OK;
}

static enum err
check_journals(const struct conf *conf, const struct daemon_user *user,
	char reason[STORAGE_REASON_SIZE])
{
	struct persistence persistence = {.conf = conf, .path = conf->storage.path};
	enum err err =
		storage_inspect(persistence.path, true, reason, &persistence.storage);

	if (err == ERR_NOT_FOUND) {
		warn_of_missing_parent(persistence.path);
		return ERR_OK;
	}
	if (err != ERR_OK)
		return err;
	print_warnings(persistence.storage);
	if (user->is_current)
		err = storage_check_access(persistence.storage, reason);
	if (err == ERR_OK)
		err = own_rows_read(&persistence, reason);
	if (err == ERR_OK && reload_is_from_laxer_release())
		err = check_members(&persistence, reason);
	storage_close(persistence.storage);
	free(persistence.old_writers);
	return err;
}

static void
warn_denied(const char *what)
{
	log_mistake(LOG_WARNING,
		"%s was not checked: permission denied; run this as root", what);
}

enum daemon_exit
state_check_start(const struct conf *conf)
{
	const char *path = persistence_is_kept(conf) ? conf->storage.path : NULL;
	char reason[STORAGE_REASON_SIZE];
	struct daemon_user user;
	enum err state_err;
	enum err key_err;

	/* The notices of a start do not apply. */
	log_set_level(LOG_WARNING);
	/* A daemon that reloads has just read the disk, and needs the cache. */
	if (path != NULL && !reload_is_checking())
		storage_uncache(path);
	daemon_user_enter(&user, path, NULL);
	state_err = path != NULL ? check_journals(conf, &user, reason) : ERR_OK;
	daemon_user_leave(&user);
	if (state_err == ERR_DENIED && !user.is_current) {
		warn_denied("the state");
		state_err = ERR_OK;
	}
	if (state_err != ERR_OK)
		log_mistake(LOG_ERR, "%s", reason);
	if (state_err == ERR_MALFORMED)
		log_mistake(LOG_ERR, "if rumord is still running, `rumor reload` "
				     "rewrites the journal from memory");
	key_err = keys_check(conf, path);
	if (key_err == ERR_DENIED)
		warn_denied("the key file");
	if (state_err != ERR_OK)
		return state_err == ERR_INVALID ? DAEMON_MISUSED : DAEMON_FAILED;
	return key_err == ERR_INVALID ? DAEMON_MISUSED : DAEMON_STOPPED;
}

enum daemon_exit
state_check_rows(const struct conf *conf)
{
	char reason[STORAGE_REASON_SIZE] = PERSISTENCE_NONE_REASON;
	struct storage *storage = NULL;
	size_t rows[KEPT_COUNT];
	enum err err = ERR_INVALID;
	bool has_damage;

	if (persistence_is_kept(conf)) {
		storage_uncache(conf->storage.path);
		err = storage_inspect(conf->storage.path, false, reason, &storage);
	}
	if (err == ERR_OK) {
		print_warnings(storage);
		err = storage_count(storage, reason, rows);
	}
	has_damage = err == ERR_OK && storage_has_damage(storage);
	storage_close(storage);
	if (err != ERR_OK)
		log_mistake(LOG_ERR, "%s", reason);
	if (err != ERR_OK || has_damage)
		return DAEMON_FAILED;
	printf("%s is sound: keys %zu, tombstones %zu, members %zu\n",
		conf->storage.path, rows[KEPT_KEY], rows[KEPT_TOMBSTONE],
		rows[KEPT_MEMBER]);
	return DAEMON_STOPPED;
}
