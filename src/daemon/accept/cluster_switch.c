/* SPDX-License-Identifier: MIT */
#include "daemon/accept/cluster_switch.h"

#include <errno.h>
#include <fcntl.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/timestamp.h"
#include "conf/load.h"
#include "daemon/disk/dump_file.h"
#include "daemon/disk/file_writer.h"
#include "daemon/keyring/key_file.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "os/file.h"
#include "os/log.h"
#include "storage/folder.h"
#include "storage/history.h"
#include "storage/import.h"

#define PREPARE_FILE "accept.prepare"
#define COMMIT_FILE "accept.commit"

/* Appended to the name of a staged file. */
#define STAGED ".accept"

static const char *const state_files[] = {HISTORY_NEW_FILE, HISTORY_FILE,
	"state.journal.new", "state.journal", "peers", "key-history"};

/* Returns the path of a file whose name is relative to the directory, or absolute. */
static char *
path_in(const char *directory, const char *name)
{
	return name[0] == '/' ? mem_copy_string(name)
			      : mem_format("%s/%s", directory, name);
}

void
switch_remove_file(const char *directory, const char *name)
{
	char *path = path_in(directory, name);

	file_clean(path);
	unlink(path);
	free(path);
}

bool
switch_has_file(const char *directory, const char *name)
{
	char *path = path_in(directory, name);
	bool exists = access(path, F_OK) == 0;

	free(path);
	return exists;
}

static json_t *
read_record(const char *directory, const char *name)
{
	char *path = path_in(directory, name);
	json_t *record = json_load_file(path, 0, NULL);

	free(path);
	return record;
}

static const char *
key_name_of(const json_t *record)
{
	return json_string_value(json_object_get(record, "key_file"));
}

/* Renames durably. A missing file was renamed by an earlier attempt. */
static enum err
move_in(const char *directory, const char *from, const char *to, char *reason)
{
	char *from_path = path_in(directory, from);
	char *to_path = path_in(directory, to);
	enum err err = ERR_OK;

	if ((rename(from_path, to_path) != 0 && errno != ENOENT) ||
		!directory_flush_parent(to_path))
		err = explain_errno(reason, "write", to_path);
	free(from_path);
	free(to_path);
	return err;
}

static void
discard(const char *directory, const json_t *record)
{
	if (key_name_of(record) != NULL) {
		char *staged = mem_format("%s" STAGED, key_name_of(record));

		switch_remove_file(directory, staged);
		free(staged);
	}
	switch_remove_file(directory, CONF_ACCEPTED_FILE STAGED);
	switch_remove_file(directory, PREPARE_FILE);
}

/* --- committing --- */

static enum err
write_text(const char *directory, const char *name, char *text, char *reason)
{
	struct file file = {.path = path_in(directory, name), .text = text};
	enum err err = file_write(&file, reason);

	free(file.path);
	free(text);
	return err;
}

static enum err
write_keys(const char *path, const char *suffix, const struct keyring *keyring,
	char *reason)
{
	struct file file = {
		.path = mem_format("%s%s", path, suffix),
		.text = key_file_text(keyring, NULL),
	};
	enum err err = file_write(&file, reason);

	file_fini(&file);
	return err;
}

/* Returns the name of the key file within the state directory, or NULL. */
static const char *
inner_key_name(const struct cluster_switch *change)
{
	size_t len = strlen(change->keys->folder);

	if (strncmp(change->keys->path, change->keys->folder, len) != 0 ||
		change->keys->path[len] != '/')
		return NULL;
	return change->keys->path + len + strspn(change->keys->path + len, "/");
}

/* The name stays valid if the state directory is moved, or the working directory
 * changes. */
static json_t *
portable_key_name(const struct cluster_switch *change)
{
	char *current;
	char *path;
	json_t *name;

	if (inner_key_name(change) != NULL)
		return json_string(inner_key_name(change));
	current = getcwd(NULL, 0);
	path = path_in(current != NULL ? current : "", change->keys->path);
	name = json_string(path);
	free(path);
	free(current);
	return name;
}

static enum err
stage_keys(const struct cluster_switch *change, const char *key_backup, char *reason)
{
	enum err err = ERR_OK;

	/* A file that cannot be replaced, such as a bind mount, must fail now. */
	if (inner_key_name(change) == NULL)
		err = write_keys(change->keys->path, "", change->keys->keyring, reason);
	if (err == ERR_OK)
		err = write_keys(change->keys->path, STAGED, change->new_keys, reason);
	if (err == ERR_OK)
		err = write_keys(key_backup, "", change->keys->keyring, reason);
	return err;
}

static enum err
stage(const struct cluster_switch *change, json_t *record, const char *key_backup,
	char *reason)
{
	const char *directory = change->keys->folder;

	if (change->new_keys != NULL && json_object_set_new(record, "key_file",
						portable_key_name(change)) != 0) {
		explain(reason, "the key file path is not valid UTF-8");
		return ERR_INVALID;
	}

	enum err err = write_text(
		directory, PREPARE_FILE, json_dumps(record, JSON_COMPACT), reason);

	if (err == ERR_OK && change->new_keys != NULL)
		err = stage_keys(change, key_backup, reason);
	if (err != ERR_OK)
		return err;
	return write_text(directory, CONF_ACCEPTED_FILE STAGED,
		mem_format("# Written by rumor accept, see rumor(1).\n"
			   "cluster {\n\tname = %s\n\tjoin = \"%s\"\n}\n",
			change->cluster, change->seeds),
		reason);
}

/* Returns "DIRECTORY/before-accept-20261123T184207.123Z.EXTENSION", a name that is not
 * in use even if the clock was set back. */
static char *
backup_path(const char *directory, uint64_t wall_ms, const char *extension)
{
	for (;; wall_ms++) {
		char time[TIMESTAMP_TEXT_SIZE];
		size_t len = 0;
		char *path;

		for (const char *c = timestamp_format(wall_ms, time); *c != '\0'; c++)
			if (*c != '-' && *c != ':')
				time[len++] = *c;
		path = mem_format("%s/before-accept-%.*s.%s", directory, (int)len, time,
			extension);
		if (access(path, F_OK) != 0)
			return path;
		free(path);
	}
}

/* Keeps a backup if the switch is committed, and frees its path, which may be NULL. */
static void
end_backup(char *path, json_t *result, const char *field, const char *what)
{
	if (path != NULL && result == NULL) {
		unlink(path);
	} else if (path != NULL) {
		log_message(LOG_NOTICE, "saved %s in %s", what, path);
		json_object_set_new(result, field, json_string(path));
	}
	free(path);
}

enum err
switch_commit(const struct cluster_switch *change, json_t *result,
	char reason[STORAGE_REASON_SIZE])
{
	const char *directory = change->keys->folder;
	const struct node *node = change->keys->driver->node;
	struct now now = driver_update_time(change->keys->driver);
	json_t *record = json_pack("{sb sO}", "discards_state",
		accept_discards_state(change->action), "join", change->join);
	char *key_backup = change->new_keys != NULL
				   ? backup_path(directory, now.wall_ms, "key")
				   : NULL;
	char *dump = NULL;
	enum err err = ERR_OK;
	struct status status;

	node_status(node, &status);
	if (change->action != ACCEPT_REJOIN && status.key_count > 0) {
		dump = backup_path(directory, now.wall_ms, "dump");
		err = dump_file_write(node, dump, now, reason);
	}
	if (dump != NULL && change->action == ACCEPT_IMPORT)
		json_array_insert_new(json_object_get(change->join, "dumps"), 0,
			json_string(strrchr(dump, '/') + 1));
	if (err == ERR_OK)
		err = stage(change, record, key_backup, reason);
	if (err == ERR_OK)
		err = move_in(directory, PREPARE_FILE, COMMIT_FILE, reason);
	/* The rename decides, even if it could not be flushed. */
	if (err != ERR_OK && switch_has_file(directory, COMMIT_FILE))
		err = ERR_OK;
	if (err != ERR_OK) {
		discard(directory, record);
		result = NULL;
	}
	end_backup(dump, result, "dump", "this host's keys");
	end_backup(key_backup, result, "key_backup", "the previous cluster key");
	json_decref(record);
	return err;
}

/* --- installing --- */

static enum err
discard_state(const struct folder *folder, char *reason)
{
	for (size_t i = 0; i < countof(state_files); i++)
		if (unlinkat(folder->fd, state_files[i], 0) != 0 && errno != ENOENT)
			return explain_errno(
				reason, "remove the state in", folder->path);
	/* Without a journal the database of version 0.1 could be imported. This also
	 * flushes the removals. */
	return move_in(folder->path, IMPORT_FILE, IMPORT_FILE ".before-accept", reason);
}

/* The state goes before the key comes, so that no start finds the new key beside
 * the old state. */
static enum err
install(const struct folder *folder, const json_t *record, char *reason)
{
	const char *directory = folder->path;
	const char *key_name = key_name_of(record);
	enum err err = ERR_OK;

	if (json_is_true(json_object_get(record, "discards_state")))
		err = discard_state(folder, reason);
	if (err == ERR_OK && key_name != NULL) {
		char *staged = mem_format("%s" STAGED, key_name);

		err = move_in(directory, staged, key_name, reason);
		free(staged);
	}
	if (err != ERR_OK)
		return err;
	switch_remove_file(directory, SWITCH_PENDING_FILE);
	err = move_in(directory, CONF_ACCEPTED_FILE STAGED, CONF_ACCEPTED_FILE, reason);
	if (err == ERR_OK)
		err = move_in(directory, COMMIT_FILE, SWITCH_JOIN_FILE, reason);
	return err;
}

static enum err
finish_locked(const struct folder *folder, char *reason)
{
	bool is_committed = switch_has_file(folder->path, COMMIT_FILE);
	json_t *record =
		read_record(folder->path, is_committed ? COMMIT_FILE : PREPARE_FILE);
	enum err err = ERR_NOT_FOUND;

	if (!is_committed) {
		log_message(LOG_NOTICE, "discarding an interrupted rumor accept; this "
					"host is unchanged");
		discard(folder->path, record);
	} else if (record == NULL) {
		explain(reason, "cannot read %s/" COMMIT_FILE, folder->path);
		err = ERR_MALFORMED;
	} else {
		err = install(folder, record, reason);
	}
	json_decref(record);
	return err;
}

enum err
switch_finish(const char *directory)
{
	struct folder folder = {.fd = -1};
	char reason[STORAGE_REASON_SIZE];
	enum err err;

	if (!switch_has_file(directory, COMMIT_FILE) &&
		!switch_has_file(directory, PREPARE_FILE))
		return ERR_NOT_FOUND;
	folder.path = mem_copy_string(directory);
	err = folder_open(&folder, true, reason);
	if (err == ERR_OK)
		err = finish_locked(&folder, reason);
	if (err != ERR_OK && err != ERR_NOT_FOUND)
		log_message(LOG_ERR, "cannot complete rumor accept: %s", reason);
	folder_close(&folder);
	return err;
}

enum err
switch_check(
	const char *directory, char **ret_key_path, char reason[STORAGE_REASON_SIZE])
{
	json_t *record;

	if (!switch_has_file(directory, COMMIT_FILE))
		return ERR_OK;
	errno = 0;
	record = read_record(directory, COMMIT_FILE);
	if (record == NULL) {
		enum err err = errno == EACCES ? ERR_DENIED : ERR_MALFORMED;

		explain(reason, "cannot read %s/" COMMIT_FILE, directory);
		return err;
	}
	if (key_name_of(record) != NULL) {
		char *staged = mem_format("%s" STAGED, key_name_of(record));

		if (switch_has_file(directory, staged))
			*ret_key_path = path_in(directory, staged);
		free(staged);
	}
	json_decref(record);
	return ERR_OK;
}

json_t *
switch_read_join(const char *directory)
{
	json_t *record = read_record(directory, SWITCH_JOIN_FILE);
	json_t *join = json_incref(json_object_get(record, "join"));

	json_decref(record);
	return join;
}
