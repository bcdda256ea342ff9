/* SPDX-License-Identifier: MIT */
#include "rotation/key_history.h"

#include <string.h>

#include "base/err.h"

#define FORMAT 1

/* A crash prolongs a grace period by this much at most. */
#define SAVE_INTERVAL_US (3600 * SECOND_US)
#define RETRY_INTERVAL_US (10 * SECOND_US)

/* --- encoding --- */

void
key_history_write(
	const struct key_history *history, struct now now, struct writer *writer)
{
	write_u8(writer, FORMAT);
	write_u64(writer, now.wall_ms);
	write_u8(writer, (uint8_t)history->name_count);
	for (size_t i = 0; i < history->name_count; i++)
		write_u64(writer, history->names[i]);
	graces_write(&history->graces, writer);
	forgotten_write(&history->forgotten, FORGOTTEN_SIZE_MAX, writer);
}

bool
key_history_read(struct key_history *history, struct bytes bytes, struct now now)
{
	struct reader reader = reader_of(bytes);
	uint64_t saved_ms;
	size_t count;

	if (read_u8(&reader) != FORMAT)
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
	for (size_t i = 0; i < history->graces.count; i++)
		history->graces.items[i].is_restored = true;
	if (history->graces.count > 0 && now.wall_ms > saved_ms)
		history->downtime_ms = now.wall_ms - saved_ms;
	return true;
}

/* --- saving --- */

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

bool
key_history_begin_save(struct key_history *history, struct now now)
{
	uint64_t age_us = now.mono_us - history->saved_us;

	if (history->is_saving || (history->has_failed && age_us < RETRY_INTERVAL_US))
		return false;
	if (!has_changed(history) &&
		(history->graces.count == 0 || age_us < SAVE_INTERVAL_US))
		return false;
	history->is_saving = true;
	history->is_dirty = false;
	history->saved_version = key_history_version(history);
	history->saved_us = now.mono_us;
	return true;
}

void
key_history_end_save(struct key_history *history, bool has_failed)
{
	history->is_saving = false;
	history->has_failed = has_failed;
	history->is_dirty |= has_failed;
}

bool
key_history_is_due_at_stop(const struct key_history *history)
{
	return has_changed(history) || history->graces.count > 0;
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
