/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/keys.h"

#include <stdio.h>
#include <stdlib.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/mem.h"
#include "control/api/control.h"
#include "daemon/keyring/key_comments.h"
#include "daemon/keyring/key_file.h"
#include "base/bytes.h"
#include "base/pack.h"
#include "daemon/keyring/key_history_file.h"
#include "net/udp.h"
#include "rotation/key_history.h"
#include "rotation/key_outputs.h"
#include "daemon/loop/driver.h"
#include "os/log.h"
#include "seal/keyring.h"
#include "seal/sealer.h"
#include "storage/folder.h"
#include "storage/storage.h"

/* The file beside the state, and the credential of systemd. */
#define FILE_NAME "key"
#define CREDENTIAL_NAME "rumord.key"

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
		log_message(LOG_NOTICE, "generated a cluster key in %s", keys->path);
	/* A full disk keeps nobody from running. But who has named the file
	 * wants the key that belongs there, and no other. */
	if (err == ERR_IO && keys->conf->security.key_file[0] == '\0') {
		rotation_note_unsaved(&keys->rotation, why);
		keys_flush(keys);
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

/* --- the outputs of the rotation --- */

static void
end_write(struct keys *keys, enum err result, const char *reason)
{
	char *advised = mem_format(
		"%s%s", reason, result != ERR_OK ? write_advice(keys, result) : "");
	bool was_open = keys->rotation.change_is_open;

	if (result == ERR_OK)
		keys->is_refused = false;
	rotation_keys_written(&keys->rotation, result, advised, keys->driver->now);
	if (was_open) {
		keys->change_result = result;
		explain(keys->change_reason, "%s", advised);
		control_wake(keys->driver->control);
	}
	free(advised);
}

static void
on_keys_written(void *context, enum err result, const char *reason)
{
	end_write(context, result, reason);
	keys_flush(context);
}

static void
on_history_written(void *context, enum err result, const char *reason)
{
	struct keys *keys = context;

	rotation_history_written(&keys->rotation, result, reason);
	keys_flush(keys);
}

static void
write_keys(struct keys *keys)
{
	struct file files[FILES_MAX] = {{0}};

	if (keys->path == NULL) {
		end_write(keys, ERR_OK, "");
		return;
	}
	rejoin_files_wait(keys);
	files[0].path = mem_copy_string(keys->path);
	files[0].text = key_file_text(keys->rotation.next, keys->comments);
	file_writer_start(keys->writer, files);
}

static void
write_history(struct keys *keys, struct bytes bytes)
{
	struct file files[FILES_MAX] = {{0}};

	if (keys->history_path == NULL) {
		rotation_history_written(&keys->rotation, ERR_OK, "");
		return;
	}
	files[0] = key_history_file(keys->history_path, bytes);
	file_writer_start(keys->history_writer, files);
}

static void
perform(struct keys *keys, const struct key_output *output)
{
	struct bytes bytes = bytes_of(output->bytes, output->len);

	switch (output->kind) {
	case KEY_OUTPUT_KEYS:
		write_keys(keys);
		break;
	case KEY_OUTPUT_HISTORY:
		write_history(keys, bytes);
		break;
	case KEY_OUTPUT_PACKET:
		udp_send(keys->driver->udp, &output->to, bytes);
		if (output->next == NULL || output->next->kind != KEY_OUTPUT_PACKET)
			udp_flush(keys->driver->udp);
		break;
	case KEY_OUTPUT_PINGED:
		driver_flush(keys->driver);
		break;
	case KEY_OUTPUT_INFO:
		log_message(LOG_INFO, "%s", output->bytes);
		break;
	case KEY_OUTPUT_NOTICE:
		log_message(LOG_NOTICE, "%s", output->bytes);
		break;
	case KEY_OUTPUT_WARNING:
		log_message(LOG_WARNING, "%s", output->bytes);
		break;
	}
}

void
keys_flush(struct keys *keys)
{
	struct key_output *output;

	while ((output = key_outputs_take(&keys->rotation.outputs)) != NULL) {
		perform(keys, output);
		free(output);
	}
}

/* --- its inputs --- */

static bool
on_notice(void *context, const struct key *over, struct bytes body,
	struct writer *response)
{
	struct keys *keys = context;

	return rotation_take_notice(
		&keys->rotation, over, body, response, keys->driver->now);
}

void
keys_turn(struct keys *keys, struct now now)
{
	if (keys->keyring == NULL || keys->is_replaced)
		return;
	rotation_turn(&keys->rotation, now);
	keys_flush(keys);
	rejoin_files_turn(keys, now.mono_us);
}

/* --- start and end --- */

void
keys_start(struct keys *keys, struct driver *driver)
{
	struct rotation *rotation = &keys->rotation;

	keys->driver = driver;
	keys->writer = file_writer_new(driver->base, on_keys_written, keys);
	if (keys->keyring == NULL)
		return;
	if (keys->folder != NULL) {
		keys->history_path = mem_format("%s/" KEY_HISTORY_FILE, keys->folder);
		keys->history_writer =
			file_writer_new(driver->base, on_history_written, keys);
		key_history_load(&rotation->history, keys->history_path, driver->now);
	}
	rotation->is_given = keys->is_given;
	rotation_start(
		rotation, driver->node, driver->sealer, keys->keyring, driver->now);
	sealer_on_notice(driver->sealer, on_notice, keys);
	rejoin_files_start(keys);
}

/* Waits for the disk. */
static void
save_last_history(struct keys *keys)
{
	const struct key_history *history = &keys->rotation.history;
	uint8_t data[KEY_HISTORY_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	char reason[STORAGE_REASON_SIZE];
	struct file file;

	key_history_write(history, keys->driver->now, &writer);
	file = key_history_file(keys->history_path, writer_bytes(&writer));
	if (file_write(&file, reason) != ERR_OK && history->graces.count > 0)
		log_message(LOG_WARNING,
			"cannot save the grace periods of old keys: %s", reason);
	file_fini(&file);
}

void
keys_close(struct keys *keys)
{
	file_writer_free(keys->history_writer);
	if (keys->history_path != NULL &&
		key_history_is_due_at_stop(&keys->rotation.history))
		save_last_history(keys);
	file_writer_free(keys->writer);
	keys->writer = NULL;
	rejoin_files_restore(keys);
	rejoin_files_fini(&keys->rejoin);
	rotation_fini(&keys->rotation);
	keyring_free(keys->keyring);
	key_comments_free(keys->comments);
	free(keys->history_path);
	free(keys->path);
	*keys = (struct keys){0};
}
