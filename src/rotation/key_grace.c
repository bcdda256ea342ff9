/* SPDX-License-Identifier: MIT */
#include "rotation/key_grace.h"

#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "base/pack.h"

/* Remaining times that differ by less count as equal. Otherwise each rounding error
 * would be a change that all members have to hear of. */
#define TOLERANCE_MS (60 * SECOND_MS)

#define FLAG_MORE 1U
#define FLAG_CLOSED 2U

/* --- looking --- */

/* Returns `count` if there is none. */
static size_t
grace_index(const struct graces *graces, uint64_t key)
{
	size_t i = 0;

	while (i < graces->count && graces->items[i].key != key)
		i++;
	return i;
}

/* Returns `absentee_count` if there is none. */
static size_t
absentee_index(const struct graces *graces, uint64_t key, const char *name)
{
	size_t i = 0;

	while (i < graces->absentee_count &&
		(graces->absentees[i].key != key ||
			strcmp(graces->absentees[i].name, name) != 0))
		i++;
	return i;
}

const struct grace *
graces_find(const struct graces *graces, uint64_t key)
{
	size_t i = grace_index(graces, key);

	return i < graces->count ? &graces->items[i] : NULL;
}

bool
graces_hold(const struct graces *graces, uint64_t key)
{
	const struct grace *grace = graces_find(graces, key);

	if (grace == NULL || grace->left_ms == 0)
		return false;
	for (size_t i = 0; i < graces->absentee_count; i++)
		if (graces->absentees[i].key == key &&
			!graces->absentees[i].is_released)
			return true;
	return grace->has_more;
}

bool
graces_await(const struct graces *graces, uint64_t key, const char *name)
{
	size_t i = absentee_index(graces, key, name);

	return i < graces->absentee_count && !graces->absentees[i].is_released &&
	       graces_hold(graces, key);
}

/* --- changing --- */

/* Returns the grace period of a key, which begins now if there was none. NULL if the
 * table is full. */
static struct grace *
obtain(struct graces *graces, uint64_t key)
{
	size_t i = grace_index(graces, key);

	if (i == KEY_COUNT_MAX)
		return NULL;
	if (i == graces->count) {
		graces->items[graces->count++] =
			(struct grace){.key = key, .left_ms = GRACE_MS};
		graces->version++;
	}
	return &graces->items[i];
}

static void
set_more(struct graces *graces, struct grace *grace)
{
	graces->version += !grace->has_more;
	grace->has_more = true;
}

static void
insert(struct graces *graces, struct grace *grace, const char *name, bool is_released)
{
	struct absentee *absentee;

	if (absentee_index(graces, grace->key, name) < graces->absentee_count)
		return;
	if (graces->absentee_count == ABSENTEE_COUNT_MAX) {
		if (!is_released)
			set_more(graces, grace);
		return;
	}
	absentee = &graces->absentees[graces->absentee_count++];
	*absentee = (struct absentee){.key = grace->key, .is_released = is_released};
	snprintf(absentee->name, sizeof(absentee->name), "%s", name);
	graces->version++;
}

void
graces_add(struct graces *graces, uint64_t key, const char *name)
{
	struct grace *grace = obtain(graces, key);

	if (grace != NULL && !grace->is_closed)
		insert(graces, grace, name, false);
}

bool
graces_release(struct graces *graces, uint64_t key, const char *name)
{
	size_t i = absentee_index(graces, key, name);

	if (i == graces->absentee_count || graces->absentees[i].is_released)
		return false;
	graces->absentees[i].is_released = true;
	graces->version++;
	return true;
}

void
graces_close(struct graces *graces, uint64_t key)
{
	size_t i = grace_index(graces, key);

	if (i == graces->count || graces->items[i].is_closed)
		return;
	graces->items[i].is_closed = true;
	graces->version++;
}

void
graces_remove(struct graces *graces, uint64_t key)
{
	size_t index = grace_index(graces, key);
	size_t kept = 0;

	if (index == graces->count)
		return;
	graces->items[index] = graces->items[--graces->count];
	for (size_t i = 0; i < graces->absentee_count; i++)
		if (graces->absentees[i].key != key)
			graces->absentees[kept++] = graces->absentees[i];
	graces->absentee_count = kept;
	graces->version++;
}

static void
age(struct grace *grace, uint64_t elapsed_ms)
{
	grace->left_ms -= elapsed_ms < grace->left_ms ? elapsed_ms : grace->left_ms;
}

void
graces_age(struct graces *graces, uint64_t elapsed_ms)
{
	for (size_t i = 0; i < graces->count; i++)
		age(&graces->items[i], elapsed_ms);
}

void
graces_age_restored(struct graces *graces, uint64_t downtime_ms)
{
	for (size_t i = 0; i < graces->count; i++)
		if (graces->items[i].is_restored)
			age(&graces->items[i], downtime_ms);
}

void
graces_merge(struct graces *graces, const struct graces *other, uint64_t key)
{
	const struct grace *theirs = graces_find(other, key);
	struct grace *ours = theirs != NULL ? obtain(graces, key) : NULL;

	if (ours == NULL)
		return;
	if (theirs->left_ms + TOLERANCE_MS < ours->left_ms) {
		ours->left_ms = theirs->left_ms;
		graces->version++;
	}
	if (theirs->has_more)
		set_more(graces, ours);
	for (size_t i = 0; i < other->absentee_count; i++) {
		const struct absentee *absentee = &other->absentees[i];

		if (absentee->key != key)
			continue;
		insert(graces, ours, absentee->name, absentee->is_released);
		if (absentee->is_released)
			(void)graces_release(graces, key, absentee->name);
	}
}

/* --- encoding --- */

void
graces_write(const struct graces *graces, struct writer *writer)
{
	write_u8(writer, (uint8_t)graces->count);
	for (size_t i = 0; i < graces->count; i++) {
		const struct grace *grace = &graces->items[i];

		write_u64(writer, grace->key);
		write_u32(writer, (uint32_t)grace->left_ms);
		write_u8(writer, (uint8_t)((grace->has_more ? FLAG_MORE : 0) |
					   (grace->is_closed ? FLAG_CLOSED : 0)));
	}
	write_u8(writer, (uint8_t)graces->absentee_count);
	for (size_t i = 0; i < graces->absentee_count; i++) {
		const struct absentee *absentee = &graces->absentees[i];

		write_u8(writer, (uint8_t)grace_index(graces, absentee->key));
		write_u8(writer, absentee->is_released);
		write_blob(writer, bytes_of_string(absentee->name));
	}
}

static bool
read_grace(struct reader *reader, struct graces *graces)
{
	uint64_t key = read_u64(reader);
	uint64_t left_ms = read_u32(reader);
	uint8_t flags = read_u8(reader);

	if (graces->count == KEY_COUNT_MAX || left_ms > GRACE_MS ||
		graces_find(graces, key) != NULL)
		return false;
	graces->items[graces->count++] = (struct grace){
		.key = key,
		.left_ms = left_ms,
		.has_more = (flags & FLAG_MORE) != 0,
		.is_closed = (flags & FLAG_CLOSED) != 0,
	};
	return true;
}

static bool
read_absentee(struct reader *reader, struct graces *graces)
{
	size_t index = read_u8(reader);
	struct absentee absentee = {.is_released = read_u8(reader) != 0};
	struct bytes name = read_blob(reader, WIRE_NAME_LEN_MAX);

	if (graces->absentee_count == ABSENTEE_COUNT_MAX || index >= graces->count ||
		name.len == 0 || !bytes_is_utf8(name) || bytes_has_control(name))
		return false;
	absentee.key = graces->items[index].key;
	memcpy(absentee.name, name.data, name.len);
	if (absentee_index(graces, absentee.key, absentee.name) <
		graces->absentee_count)
		return false;
	graces->absentees[graces->absentee_count++] = absentee;
	return true;
}

enum err
graces_read(struct reader *reader, struct graces *ret_graces)
{
	struct graces graces = {0};

	for (size_t count = read_u8(reader); count > 0; count--)
		if (!read_grace(reader, &graces))
			return ERR_MALFORMED;
	for (size_t count = read_u8(reader); count > 0; count--)
		if (!read_absentee(reader, &graces))
			return ERR_MALFORMED;
	if (reader->failed)
		return ERR_MALFORMED;
	*ret_graces = graces;
	return ERR_OK;
}
