/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_history.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/pack.h"
#include "daemon/disk/file_writer.h"
#include "os/log.h"
#include "storage/storage.h"

/*
 * The file is one line of hexadecimal digits: u8 format, u64 wall clock, u8 count and
 * that many u64 names, the grace periods, the forgotten members, and a checksum of all
 * that.
 */
#define FORMAT 1
#define CHECKSUM_SIZE crypto_generichash_BYTES_MIN
#define DATA_SIZE_MAX                                                            \
	(10 + 8 * KEY_HISTORY_COUNT_MAX + GRACES_SIZE_MAX + FORGOTTEN_SIZE_MAX + \
		CHECKSUM_SIZE)
#define TEXT_SIZE (2 * DATA_SIZE_MAX + 2)

/* A crash prolongs a grace period by this much at most. */
#define SAVE_INTERVAL_US (3600 * SECOND_US)
#define RETRY_INTERVAL_US (10 * SECOND_US)

/* --- the file --- */

static void
make_checksum(struct bytes bytes, uint8_t checksum[CHECKSUM_SIZE])
{
	(void)crypto_generichash(
		checksum, CHECKSUM_SIZE, bytes.data, bytes.len, NULL, 0);
}

static struct file
file_of(const struct key_history *history, struct now now)
{
	uint8_t data[DATA_SIZE_MAX];
	uint8_t checksum[CHECKSUM_SIZE];
	struct writer writer = writer_of(data, sizeof(data));
	char *text = sodium_malloc(TEXT_SIZE);

	if (text == NULL)
		abort();
	write_u8(&writer, FORMAT);
	write_u64(&writer, now.wall_ms);
	write_u8(&writer, (uint8_t)history->name_count);
	for (size_t i = 0; i < history->name_count; i++)
		write_u64(&writer, history->names[i]);
	graces_write(&history->graces, &writer);
	forgotten_write(&history->forgotten, FORGOTTEN_SIZE_MAX, &writer);
	make_checksum(writer_bytes(&writer), checksum);
	write_raw(&writer, bytes_of(checksum, sizeof(checksum)));
	assert(!writer.failed);
	sodium_bin2hex(text, TEXT_SIZE, data, writer.len);
	memcpy(text + 2 * writer.len, "\n", 2);
	return (struct file){.path = mem_copy_string(history->path), .text = text};
}

static bool
decode(struct key_history *history, const char *text, size_t text_len, struct now now)
{
	uint8_t data[DATA_SIZE_MAX];
	uint8_t checksum[CHECKSUM_SIZE];
	struct reader reader;
	uint64_t saved_ms;
	size_t count;
	size_t len = 0;

	if (text_len >= TEXT_SIZE ||
		sodium_hex2bin(data, sizeof(data), text, text_len, "\n", &len, NULL) !=
			0 ||
		len < CHECKSUM_SIZE)
		return false;
	len -= CHECKSUM_SIZE;
	make_checksum(bytes_of(data, len), checksum);
	reader = reader_of(bytes_of(data, len));
	if (memcmp(checksum, data + len, CHECKSUM_SIZE) != 0 ||
		read_u8(&reader) != FORMAT)
		return false;
	saved_ms = read_u64(&reader);
	count = read_u8(&reader);
	if (count > KEY_HISTORY_COUNT_MAX)
		return false;
	for (size_t i = 0; i < count; i++)
		history->names[i] = read_u64(&reader);
	if (graces_read(&reader, &history->graces) != ERR_OK ||
		forgotten_read(&reader, now, &history->forgotten) != ERR_OK)
		return false;
	history->name_count = count;
	if (history->graces.count > 0 && now.wall_ms > saved_ms)
		history->downtime_ms = now.wall_ms - saved_ms;
	return true;
}

void
key_history_open(struct key_history *history, const char *folder, struct now now)
{
	char text[TEXT_SIZE];
	ssize_t len;
	int fd;

	*history = (struct key_history){.saved_us = now.mono_us};
	if (folder == NULL)
		return;
	history->path = mem_format("%s/" KEY_HISTORY_FILE, folder);
	file_clean(history->path);
	fd = open(history->path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0 && errno == ENOENT)
		return;
	len = fd >= 0 ? read(fd, text, sizeof(text)) : -1;
	if (len < 0 || !decode(history, text, (size_t)len, now))
		log_message(LOG_WARNING, "ignoring %s: %s", history->path,
			len < 0 ? strerror(errno)
				: "damaged, or written by a later version");
	if (fd >= 0)
		close(fd);
}

/* --- saving --- */

static void
on_written(void *context, enum err result, const char *reason)
{
	struct key_history *history = context;

	if (result != ERR_OK && !history->has_failed && history->graces.count > 0)
		log_message(LOG_WARNING,
			"cannot save the grace periods of old keys, retrying: %s",
			reason);
	history->has_failed = result != ERR_OK;
	history->is_dirty |= history->has_failed;
}

void
key_history_start(struct key_history *history, struct event_base *base)
{
	if (history->path != NULL)
		history->writer = file_writer_new(base, on_written, history);
}

uint64_t
key_history_version(const struct key_history *history)
{
	return history->graces.version + history->forgotten.version;
}

static bool
has_changed(const struct key_history *history)
{
	return history->is_dirty ||
	       history->saved_version != key_history_version(history);
}

void
key_history_save(struct key_history *history, struct now now)
{
	struct file files[FILES_MAX] = {{0}};
	uint64_t age_us = now.mono_us - history->saved_us;

	if (history->writer == NULL || file_writer_is_busy(history->writer) ||
		(history->has_failed && age_us < RETRY_INTERVAL_US))
		return;
	if (!has_changed(history) &&
		(history->graces.count == 0 || age_us < SAVE_INTERVAL_US))
		return;
	history->is_dirty = false;
	history->saved_version = key_history_version(history);
	history->saved_us = now.mono_us;
	files[0] = file_of(history, now);
	file_writer_start(history->writer, files);
}

void
key_history_close(struct key_history *history, struct now now)
{
	bool is_due = history->writer != NULL &&
		      (has_changed(history) || history->graces.count > 0);

	file_writer_free(history->writer);
	if (is_due) {
		struct file file = file_of(history, now);
		char reason[STORAGE_REASON_SIZE];

		if (file_write(&file, reason) != ERR_OK && history->graces.count > 0)
			log_message(LOG_WARNING,
				"cannot save the grace periods of old keys: %s",
				reason);
		file_fini(&file);
	}
	free(history->path);
	*history = (struct key_history){0};
}

/* --- keys --- */

/* When the list is full, the oldest former key gives way. */
static void
add_name(struct key_history *history, const struct keyring *keyring, uint64_t name)
{
	uint64_t *names = history->names;

	for (size_t i = 0; i < history->name_count; i++)
		if (names[i] == name)
			return;
	if (history->name_count == KEY_HISTORY_COUNT_MAX) {
		size_t i = 0;

		history->name_count--;
		while (i < history->name_count &&
			keyring_find(keyring, names[i]) != NULL)
			i++;
		memmove(&names[i], &names[i + 1],
			(history->name_count - i) * sizeof(*names));
	}
	names[history->name_count++] = name;
	history->is_dirty = true;
}

void
key_history_note(struct key_history *history, const struct keyring *keyring)
{
	struct graces *graces = &history->graces;

	for (size_t i = keyring_count(keyring); i-- > 0;)
		if (key_is_used(keyring_at(keyring, i)))
			add_name(history, keyring, keyring_at(keyring, i)->name);
	for (size_t i = graces->count; i-- > 0;) {
		const struct key *key = keyring_find(keyring, graces->items[i].key);

		if (key == NULL || key == keyring_best(keyring))
			graces_remove(graces, graces->items[i].key);
	}
}

bool
key_history_has(const struct key_history *history, uint16_t id)
{
	for (size_t i = 0; i < history->name_count; i++)
		if ((uint16_t)history->names[i] == id)
			return true;
	return false;
}
