/* SPDX-License-Identifier: MIT */
#include "daemon/accept/accept_commit.h"

#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/timestamp.h"
#include "conf/conf.h"
#include "conf/keys.h"
#include "daemon/accept/accept_case.h"
#include "daemon/accept/cluster_switch.h"
#include "daemon/accept/joining.h"
#include "daemon/disk/dump_file.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "gossip/request.h"
#include "os/log.h"

bool
accept_discards_state(enum accept_action action)
{
	return action == ACCEPT_IMPORT || action == ACCEPT_MOVE;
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

static bool
needs_dump(const struct node *node, enum accept_action action)
{
	struct status status;

	node_status(node, &status);
	return action != ACCEPT_REJOIN && status.key_count > 0;
}

static void
note_saved(json_t *result, const char *field, const char *what, const char *path)
{
	log_message(LOG_NOTICE, "saved %s in %s", what, path);
	json_object_set_new(result, field, json_string(path));
}

static enum err
commit_switch(const struct keys *keys, const struct joining *joining,
	const struct accept_decision *decision, const char *dump,
	const char *key_backup, char *reason)
{
	const char *seeds = conf_text(decision->invited, conf_key_find("cluster.join"));
	bool imports = decision->action == ACCEPT_IMPORT && dump != NULL;
	struct cluster_switch change = {
		.directory = keys->folder,
		.key_path = keys->path,
		.old_keys = keys->keyring,
		.new_keys = decision->new_keys,
		.key_backup = key_backup,
		.cluster = decision->invited->settings.cluster,
		.seeds = seeds,
		.discards_state = accept_discards_state(decision->action),
		.join = joining_plan(seeds, imports ? strrchr(dump, '/') + 1 : NULL,
			!case_has_namesake(keys->driver->node, decision->target),
			decision->action == ACCEPT_MOVE ? NULL : joining),
	};
	enum err err = switch_commit(&change, reason);

	json_decref(change.join);
	return err;
}

enum err
accept_commit(const struct keys *keys, const struct joining *joining,
	const struct accept_decision *decision, json_t *result,
	char reason[STORAGE_REASON_SIZE])
{
	const struct node *node = keys->driver->node;
	struct now now = driver_update_time(keys->driver);
	char *key_backup = NULL;
	char *dump = NULL;
	enum err err = ERR_OK;

	if (decision->new_keys != NULL)
		key_backup = backup_path(keys->folder, now.wall_ms, "key");
	if (needs_dump(node, decision->action)) {
		dump = backup_path(keys->folder, now.wall_ms, "dump");
		err = dump_file_write(node, dump, now, reason);
	}
	if (err == ERR_OK)
		err = commit_switch(keys, joining, decision, dump, key_backup, reason);
	if (err != ERR_OK && dump != NULL)
		unlink(dump);
	if (err == ERR_OK && dump != NULL)
		note_saved(result, "dump", "this host's keys", dump);
	if (err == ERR_OK && key_backup != NULL)
		note_saved(
			result, "key_backup", "the previous cluster key", key_backup);
	free(dump);
	free(key_backup);
	return err;
}
