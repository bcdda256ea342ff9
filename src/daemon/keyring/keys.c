/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/keys.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/mem.h"
#include "control/api/control.h"
#include "daemon/keyring/key_comments.h"
#include "daemon/keyring/key_file.h"
#include "daemon/keyring/key_grace.h"
#include "daemon/loop/driver.h"
#include "os/log.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "storage/folder.h"
#include "storage/storage.h"

/* The file beside the state, and the credential of systemd. */
#define FILE_NAME "key"
#define CREDENTIAL_NAME "rumord.key"

/* How long members can have the disk write what they give, and how long one that has
 * refused is left alone. */
#define WRITE_INTERVAL_US (1 * SECOND_US)
#define RETRY_INTERVAL_US (10 * SECOND_US)

#define LOOK_INTERVAL_US (1 * SECOND_US)

/* --- opening --- */

void
keys_find_file(struct keys *keys)
{
	const char *configured = keys->conf->security.key_file;
	const char *credentials = getenv("CREDENTIALS_DIRECTORY");

	if (configured[0] != '\0') {
		keys->path = mem_copy_string(configured);
		return;
	}
	if (credentials != NULL) {
		keys->path = mem_format("%s/" CREDENTIAL_NAME, credentials);
		keys->is_given = access(keys->path, F_OK) == 0;
		if (keys->is_given)
			return;
		free(keys->path);
		keys->path = NULL;
	}
	if (keys->folder != NULL)
		keys->path = mem_format("%s/" FILE_NAME, keys->folder);
}

enum err
keys_read_file(struct keys *keys, uid_t uid, char reason[STORAGE_REASON_SIZE])
{
	const struct key_file file = {
		.path = keys->path,
		.permissions = (enum key_file_permissions)
				       keys->conf->security.key_file_permissions,
		.uid = uid,
		.ret_comments = &keys->comments,
	};

	return key_file_read(&file, keys->keyring, reason);
}

/* What to do about a key file that cannot be written. One that the configuration names
 * is often read-only by design. */
static const char *
write_advice(const struct keys *keys, enum err result)
{
	if (keys->conf->security.key_file[0] != '\0')
		return "; if the key file is provisioned, for example as a Kubernetes "
		       "Secret, change it at its source and reload rumord: see "
		       "\"Changing the key\" in rumord(8)";
	if (result == ERR_DENIED)
		return "; edit the key file, or move it to a directory that rumord can "
		       "write to";
	return "";
}

/* The disk is tried again later. */
static void
tell_refused(struct keys *keys, enum err result, const char *reason)
{
	if (!keys->has_warned)
		log_message(LOG_WARNING,
			"cannot save the new cluster keys, retrying: %s%s", reason,
			write_advice(keys, result));
	keys->has_warned = true;
	keys->is_changed = true;
}

/* Makes the first key. If another daemon has made the file at the same time, its key
 * counts. */
static enum err
make_first(struct keys *keys, char *reason)
{
	struct keyring *keyring = keys->keyring;
	struct file file = {.path = keys->path, .is_new = true};
	char why[STORAGE_REASON_SIZE];
	enum err err = keyring_make(keyring);

	if (err != ERR_OK)
		return err;
	keyring_keep(keyring);
	file.text = key_file_text(keyring, NULL);
	err = file_write(&file, why);
	sodium_free(file.text);
	if (err == ERR_DUPLICATE) {
		keyring_remove(keyring, keyring_at(keyring, 0)->name);
		return keys_read_file(keys, geteuid(), reason);
	}
	keys->is_new = true;
	if (err == ERR_OK)
		log_message(LOG_NOTICE,
			"generated a key for a new cluster in %s; to add a host, run: "
			"rumor invite | ssh HOST sudo rumor accept",
			keys->path);
	/* A full disk keeps nobody from running. But who has named the file
	 * wants the key that belongs there, and no other. */
	if (err == ERR_IO && keys->conf->security.key_file[0] == '\0') {
		tell_refused(keys, err, why);
		keys->is_refused = true;
		return ERR_OK;
	}
	if (err != ERR_OK)
		explain(reason,
			"the key file %s does not exist and cannot be created: %s",
			keys->path, why);
	return err;
}

enum err
keys_open(struct keys *keys, const struct conf *conf, const char *folder,
	const char *fallback)
{
	char reason[STORAGE_REASON_SIZE];
	enum err err;

	*keys = (struct keys){.conf = conf, .folder = folder};
	if (conf->security.insecure) {
		log_message(LOG_WARNING, "security.insecure is set: anyone who can "
					 "reach this host can read and write all data");
		return ERR_OK;
	}
	keys->keyring = keyring_new(conf->settings.cluster);
	keys_find_file(keys);
	if (keys->path == NULL) {
		log_message(LOG_NOTICE,
			"the cluster key is in memory only, because storage.path is "
			"none and security.key_file is not set");
		keys->is_new = true;
		err = keyring_make(keys->keyring);
		keyring_keep(keys->keyring);
		return err;
	}
	file_clean(keys->path);
	err = keys_read_file(keys, geteuid(), reason);
	if (err == ERR_OK && reason[0] != '\0')
		log_message(LOG_WARNING, "%s", reason);
	if (err != ERR_OK && fallback != NULL) {
		log_message(LOG_ERR, "cannot use %s; continuing with the previous keys",
			keys->path);
		keyring_free(keys->keyring);
		keys->keyring = keyring_new(conf->settings.cluster);
		err = key_file_parse(fallback, keys->path, keys->keyring, reason);
		keyring_keep(keys->keyring);
	}
	if (err == ERR_NOT_FOUND)
		err = make_first(keys, reason);
	if (err != ERR_OK)
		log_message(LOG_ERR, "%s", reason);
	return err;
}

/* --- writing --- */

/* The keys of `next` count from now on. */
static void
take_next(struct keys *keys)
{
	const struct key *old = keyring_best(keys->keyring);
	uint64_t old_name = old->name;
	const struct key *best;

	keys->is_refused = false;
	keys->has_warned = false;
	keyring_keep(keys->next);
	keyring_replace(keys->keyring, keys->next);
	best = keyring_best(keys->keyring);
	if (best->name != old_name)
		log_message(LOG_NOTICE, "encrypting with key %" PRIu32, best->number);
	key_history_note(&keys->history, keys->keyring);
	/* The response to a rotation names the absent members. */
	if (keys->change_is_open)
		retirement_collect(&keys->retirement);
}

static void
end_change(struct keys *keys, enum err result, const char *reason)
{
	if (keys->change_is_open) {
		keys->change_is_open = false;
		keys->change_result = result;
		explain(keys->change_reason, "%s%s", reason,
			result != ERR_OK ? write_advice(keys, result) : "");
		control_wake(keys->driver->control);
	} else if (result != ERR_OK) {
		tell_refused(keys, result, reason);
		keys->write_us = keys->driver->now.mono_us + RETRY_INTERVAL_US;
	}
}

static void
on_written(void *context, enum err result, const char *reason)
{
	struct keys *keys = context;

	if (keys->next != NULL && result == ERR_OK)
		take_next(keys);
	keys->is_replaced = keys->next == NULL && result == ERR_OK;
	keyring_free(keys->next);
	keys->next = NULL;
	end_change(keys, result, reason);
}

/* Returns a key that still has a grace period although it may be compromised, or NULL.
 */
static const struct key *
find_distrusted(const struct keys *keys, const struct keyring *keyring)
{
	for (size_t i = 0; i < keyring_count(keyring); i++) {
		const struct key *key = keyring_at(keyring, i);

		if (graces_find(&keys->history.graces, key->name) != NULL &&
			key_is_distrusted(keyring, key))
			return key;
	}
	return NULL;
}

void
keys_write(struct keys *keys, struct keyring *next)
{
	struct file files[FILES_MAX] = {{0}};

	for (const struct key *key; (key = find_distrusted(keys, next)) != NULL;) {
		if (!keys->has_warned)
			log_message(LOG_NOTICE,
				"removing key %" PRIu32
				": a manually added key ends its grace period",
				key->number);
		keyring_revoke(next, key->name);
	}
	keys->next = next;
	if (keys->path == NULL) {
		on_written(keys, ERR_OK, "");
		return;
	}
	files[0].path = mem_copy_string(keys->path);
	files[0].text = key_file_text(next, keys->comments);
	file_writer_start(keys->writer, files);
}

/* --- what members change --- */

/* Only who manages the credential can put a new key there. */
static void
tell_given(struct keys *keys)
{
	if (keys->is_changed)
		log_message(LOG_WARNING,
			"the cluster has a new key, but this host still uses the old "
			"one; copy the key file from a trusted host into the "
			"credential " CREDENTIAL_NAME " and restart rumord");
	keys->is_changed = false;
}

static bool
may_write(const struct keys *keys, struct now now)
{
	return !keys->is_given && now.mono_us >= keys->write_us &&
	       !file_writer_is_busy(keys->writer);
}

static void
remove_outdated(struct keys *keys, struct now now)
{
	const struct key *key = retirement_look(&keys->retirement);
	struct keyring *next;

	if (keys->is_changed || !may_write(keys, now))
		return;
	keys->is_changed = find_distrusted(keys, keys->keyring) != NULL;
	if (key == NULL)
		return;
	log_message(LOG_NOTICE, "removing key %" PRIu32 ": all members use a newer one",
		key->number);
	next = keyring_copy(keys->keyring);
	if (key_is_distrusted(keys->keyring, key))
		keyring_revoke(next, key->name);
	else
		keyring_remove(next, key->name);
	keys_write(keys, next);
}

void
keys_turn(struct keys *keys, struct now now)
{
	if (keys->keyring == NULL || keys->is_replaced)
		return;
	keys->is_changed |= sealer_has_new_key(keys->driver->sealer);
	if (keys->is_given)
		tell_given(keys);
	if (keys->is_changed && may_write(keys, now)) {
		keys->is_changed = false;
		keys->write_us = now.mono_us + WRITE_INTERVAL_US;
		keys_write(keys, keyring_copy(keys->keyring));
	}
	if (now.mono_us >= keys->look_us) {
		keys->look_us = now.mono_us + LOOK_INTERVAL_US;
		remove_outdated(keys, now);
	}
	key_history_save(&keys->history, now);
}

/* --- start and end --- */

void
keys_start(struct keys *keys, struct driver *driver)
{
	keys->driver = driver;
	keys->writer = file_writer_new(driver->base, on_written, keys);
	if (keys->keyring == NULL)
		return;
	key_history_open(&keys->history, keys->folder, driver->now);
	key_history_note(&keys->history, keys->keyring);
	key_history_start(&keys->history, driver->base);
	retirement_start(&keys->retirement, driver, &keys->history);
}

void
keys_close(struct keys *keys)
{
	if (keys->driver != NULL)
		key_history_close(&keys->history, keys->driver->now);
	file_writer_free(keys->writer);
	keyring_free(keys->next);
	keyring_free(keys->keyring);
	key_comments_free(keys->comments);
	free(keys->path);
	*keys = (struct keys){0};
}
