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
	for (size_t i = 0; i < history->arrival_count; i++) {
		write_u64(writer, history->arrivals[i].name);
		write_u64(writer, now.mono_us / MS_US - history->arrivals[i].mono_ms);
	}
}

bool
key_history_read(struct key_history *history, struct bytes bytes, struct now now)
{
	struct reader reader = reader_of(bytes);
	uint64_t saved_ms;
	uint64_t downtime_ms;
	size_t count;

	if (read_u8(&reader) != FORMAT)
		return false;
	saved_ms = read_u64(&reader);
	downtime_ms = now.wall_ms > saved_ms ? now.wall_ms - saved_ms : 0;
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
	if (history->graces.count > 0)
		history->downtime_ms = downtime_ms;
	while (history->arrival_count < KEY_COUNT_MAX &&
		reader_left(&reader) >= KEY_ARRIVAL_SIZE) {
		struct key_arrival *arrival =
			&history->arrivals[history->arrival_count++];

		arrival->name = read_u64(&reader);
		arrival->mono_ms =
			now.mono_us / MS_US - downtime_ms - read_u64(&reader);
	}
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

uint64_t
key_history_age_ms(const struct key_history *history, uint64_t name, struct now now)
{
	for (size_t i = 0; i < history->arrival_count; i++)
		if (history->arrivals[i].name == name)
			return now.mono_us / MS_US - history->arrivals[i].mono_ms;
	return 0;
}

static void
note_arrivals(
	struct key_history *history, const struct keyring *keyring, struct now now)
{
	struct key_arrival arrivals[KEY_COUNT_MAX] = {};

	for (size_t i = 0; i < keyring_count(keyring); i++) {
		uint64_t name = keyring_at(keyring, i)->name;

		arrivals[i] = (struct key_arrival){.name = name,
			.mono_ms = now.mono_us / MS_US -
				   key_history_age_ms(history, name, now)};
	}
	history->is_dirty |= memcmp(history->arrivals, arrivals, sizeof(arrivals)) != 0;
	memcpy(history->arrivals, arrivals, sizeof(arrivals));
	history->arrival_count = keyring_count(keyring);
}

void
key_history_note(
	struct key_history *history, const struct keyring *keyring, struct now now)
{
	struct graces *graces = &history->graces;

	note_arrivals(history, keyring, now);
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
