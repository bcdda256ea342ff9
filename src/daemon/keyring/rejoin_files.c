/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/rejoin_files.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/mem.h"
#include "base/now.h"
#include "base/text.h"
#include "conf/load.h"
#include "daemon/disk/persistence.h"
#include "daemon/keyring/key_file.h"
#include "daemon/keyring/keys.h"
#include "daemon/loop/driver.h"
#include "os/log.h"
#include "os/text_file.h"
#include "os/thread.h"
#include "base/err.h"

#define CHECK_INTERVAL_US (2 * SECOND_US)

#define CONF_SIZE_MAX ((size_t)64 * 1024)

/* --- in the thread --- */

static bool
is_missing(const char *path)
{
	return access(path, F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR);
}

static void
check(struct rejoin_file *it)
{
	it->reason[0] = '\0';
	it->is_missing = it->file.path != NULL && is_missing(it->file.path);
	if (!it->is_missing || it->file.text == NULL)
		return;
	/* Somebody else may create it meanwhile, or it is a dangling link. */
	(void)file_write(&it->file, it->reason);
	it->is_missing = is_missing(it->file.path);
}

static void *
check_all(void *context)
{
	struct rejoin_files *rejoin = context;

	for (size_t i = 0; i < REJOIN_KIND_COUNT; i++)
		check(&rejoin->files[i]);
	return NULL;
}

/* --- before and after it --- */

static char *
text_of(const struct keys *keys, enum rejoin_kind kind)
{
	const char *saved_conf = keys->rejoin.saved_conf;
	char *text;

	if (kind == REJOIN_KEYS)
		return key_file_text(keys->keyring, keys->comments);
	text = sodium_malloc(strlen(saved_conf) + 1);
	if (text == NULL)
		abort();
	return memcpy(text, saved_conf, strlen(saved_conf) + 1);
}

/* A file is written only by the check after the one that has missed it. That leaves
 * time to replace it by hand, and keeps the keys out of the other checks. */
static void
provide_texts(struct keys *keys)
{
	for (enum rejoin_kind kind = 0; kind < REJOIN_KIND_COUNT; kind++)
		if (keys->rejoin.files[kind].is_missing)
			keys->rejoin.files[kind].file.text = text_of(keys, kind);
}

static void
set_problem(struct rejoin_files *rejoin, const struct rejoin_file *failed)
{
	bool is_new = rejoin->problem == NULL;

	free(rejoin->problem);
	rejoin->problem = NULL;
	if (failed == NULL)
		return;
	rejoin->problem = mem_format(
		"%s is missing, so this host may not rejoin its cluster after a "
		"restart: %s; restore the file, or let rumord write it",
		failed->file.path, failed->reason);
	if (is_new)
		log_message(LOG_WARNING, "%s", rejoin->problem);
}

/* Returns whether a file was restored. */
static bool
take_results(struct rejoin_files *rejoin)
{
	const struct rejoin_file *failed = NULL;
	bool has_restored = false;

	for (size_t i = 0; i < REJOIN_KIND_COUNT; i++) {
		struct rejoin_file *it = &rejoin->files[i];

		if (it->file.text == NULL)
			continue;
		sodium_free(it->file.text);
		it->file.text = NULL;
		if (!it->is_missing)
			log_message(LOG_WARNING, "%s was missing, and is restored",
				it->file.path);
		else if (failed == NULL)
			failed = it;
		has_restored |= !it->is_missing;
	}
	set_problem(rejoin, failed);
	return has_restored;
}

/* The other files of the state directory may be gone too, which only a write shows. */
static void
save_other_files(struct keys *keys)
{
	struct persistence *persistence = &keys->driver->persistence;

	if (persistence->storage == NULL)
		return;
	keys->rotation.history.is_dirty = true;
	persistence->peers.is_due = true;
	persistence_compact(persistence);
}

/* --- from outside --- */

void
rejoin_files_start(struct keys *keys)
{
	struct rejoin_files *rejoin = &keys->rejoin;
	struct text text;
	char *path;

	if (keys->path != NULL && !keys->is_given)
		rejoin->files[REJOIN_KEYS].file = (struct file){
			.path = mem_copy_string(keys->path), .is_new = true};
	if (keys->folder == NULL)
		return;
	path = mem_format("%s/" CONF_ACCEPTED_FILE, keys->folder);
	if (text_read_file(&text, path, CONF_SIZE_MAX) == ERR_OK) {
		rejoin->saved_conf = mem_copy_string(text.data);
		rejoin->files[REJOIN_CONF].file =
			(struct file){.path = mem_copy_string(path), .is_new = true};
	}
	text_fini(&text);
	free(path);
}

void
rejoin_files_fini(struct rejoin_files *rejoin)
{
	assert(!rejoin->has_thread);
	for (size_t i = 0; i < REJOIN_KIND_COUNT; i++)
		file_fini(&rejoin->files[i].file);
	free(rejoin->saved_conf);
	free(rejoin->problem);
}

void
rejoin_files_turn(struct keys *keys, uint64_t now_us)
{
	struct rejoin_files *rejoin = &keys->rejoin;

	if (rejoin->has_thread) {
		if (pthread_tryjoin_np(rejoin->thread, NULL) != 0)
			return;
		rejoin->has_thread = false;
		if (take_results(rejoin))
			save_other_files(keys);
	}
	/* A first key that the disk has refused is retried by the rotation. */
	if (now_us < rejoin->check_at_us || keys->is_refused ||
		file_writer_is_busy(keys->writer))
		return;
	rejoin->check_at_us = now_us + CHECK_INTERVAL_US;
	provide_texts(keys);
	rejoin->has_thread = thread_start(&rejoin->thread, check_all, rejoin) == 0;
	if (!rejoin->has_thread)
		(void)take_results(rejoin);
}

void
rejoin_files_wait(struct keys *keys)
{
	struct rejoin_files *rejoin = &keys->rejoin;

	if (!rejoin->has_thread)
		return;
	pthread_join(rejoin->thread, NULL);
	rejoin->has_thread = false;
	(void)take_results(rejoin);
}

void
rejoin_files_restore(struct keys *keys)
{
	struct rejoin_files *rejoin = &keys->rejoin;

	rejoin_files_wait(keys);
	if (keys->is_replaced ||
		(keys->writer != NULL && file_writer_is_busy(keys->writer)))
		return;
	(void)check_all(rejoin);
	provide_texts(keys);
	(void)check_all(rejoin);
	(void)take_results(rejoin);
}
