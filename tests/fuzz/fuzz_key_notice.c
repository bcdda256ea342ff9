/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "base/bytes.h"
#include "base/pack.h"
#include "rotation/key_forgotten.h"
#include "rotation/key_grace.h"
#include "rotation/rotation.h"
#include "seal/sealer.h"
#include "steady.h"
#include "subject.h"
#include "fuzz.h"

/*
 * The tables of key notices, one notice after the other, merged as a member does. What
 * a member passes on fits into a notice, is accepted, and gives the sender nothing new.
 *
 * The same bytes then drive a rotation, as steps: notices, time, an administrator's
 * changes, the ends of writes, and restarts. It always has a key to encrypt with, uses
 * only keys that are on disk, and can read what it sends and saves.
 */

struct tables {
	struct graces graces;
	struct forgotten forgotten;
};

static const struct now now = {.mono_us = 1, .wall_ms = 1};

static bool
read_tables(struct reader *reader, struct tables *tables)
{
	return graces_read(reader, &tables->graces) == ERR_OK &&
	       forgotten_read(reader, now, &tables->forgotten) == ERR_OK;
}

static void
merge(struct tables *ours, const struct tables *theirs)
{
	for (size_t i = 0; i < theirs->graces.count; i++)
		graces_merge(
			&ours->graces, &theirs->graces, theirs->graces.items[i].key);
	forgotten_merge(&ours->forgotten, &theirs->forgotten, now);
}

static void
check_passed_on(struct tables *ours)
{
	uint8_t data[GRACES_SIZE_MAX + FORGOTTEN_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	uint64_t version = ours->graces.version + ours->forgotten.version;
	struct reader reader;
	struct tables again;

	graces_write(&ours->graces, &writer);
	forgotten_write(&ours->forgotten, FORGOTTEN_SIZE_MAX, &writer);
	MUST(!writer.failed);
	reader = reader_of(writer_bytes(&writer));
	MUST(read_tables(&reader, &again));
	MUST(reader_left(&reader) == 0);
	MUST(again.graces.absentee_count == ours->graces.absentee_count);
	MUST(again.forgotten.count == ours->forgotten.count);
	merge(ours, &again);
	MUST(ours->graces.version + ours->forgotten.version == version);
}

static void
merge_all(struct reader reader)
{
	struct tables ours = {0};
	struct tables theirs;

	while (read_tables(&reader, &theirs)) {
		merge(&ours, &theirs);
		check_passed_on(&ours);
		for (size_t i = 0; i < ours.graces.count; i++)
			MUST(ours.graces.items[i].left_ms <= GRACE_MS);
		for (size_t i = 0; i < ours.graces.absentee_count; i++)
			MUST(!bytes_has_control(
				bytes_of_string(ours.graces.absentees[i].name)));
	}
}

/* --- the state machine --- */

#define STEP_COUNT_MAX 200

enum step {
	STEP_NOTICE,  /* u8 place of the key that it comes with, blob body */
	STEP_WAIT,    /* u8 seconds */
	STEP_SUSPEND, /* u8 days */
	STEP_CHANGE,  /* u8 enum key_change, u8 number of the key */
	STEP_WRITTEN, /* u8 whether it fails */
	STEP_FORGET,  /* blob name */
	STEP_RESTART,
	STEP_COUNT,
};

struct host {
	struct subject subject;
	struct seal_drops drops[SEAL_DROP_COUNT];
	struct keyring *keyring;
	struct keyring *file;
	struct sealer *sealer;
	struct rotation rotation;
	struct key_history saved;
};

static void
take_outputs(struct host *host)
{
	struct key_output *output;

	while ((output = key_outputs_take(&host->rotation.outputs)) != NULL) {
		struct bytes bytes = bytes_of(output->bytes, output->len);

		if (output->kind == KEY_OUTPUT_HISTORY) {
			host->saved = (struct key_history){0};
			MUST(key_history_read(&host->saved, bytes, cast_start));
		}
		if (output->kind == KEY_OUTPUT_KEYS)
			MUST(keyring_count(host->rotation.next) > 0);
		if (output->kind >= KEY_OUTPUT_INFO)
			MUST(!bytes_has_control(bytes));
		free(output);
	}
	subject_drain(&host->subject);
}

/* Key names cannot be guessed, so a period that names a small number gets the key at
 * that place. */
static void
name_keys(const struct keyring *keyring, uint8_t *body, size_t len)
{
	for (size_t i = 0; len > 8 && i < body[8] && 9 + 13 * (i + 1) <= len; i++) {
		struct writer writer = writer_of(body + 9 + 13 * i, 8);
		struct reader reader = reader_of(bytes_of(writer.data, 8));
		uint64_t place = read_u64(&reader);

		if (place < keyring_count(keyring))
			write_u64(&writer, keyring_at(keyring, (size_t)place)->name);
	}
}

static void
give_notice(struct host *host, struct reader *reader)
{
	size_t place = read_u8(reader) % keyring_count(host->keyring);
	struct bytes given = read_blob(reader, SEALER_NOTICE_SIZE_MAX);
	uint8_t body[SEALER_NOTICE_SIZE_MAX];
	uint8_t response[SEALER_NOTICE_SIZE_MAX];
	struct writer writer = writer_of(response, sizeof(response));
	struct reader sent;
	struct tables tables;

	if (given.len > 0)
		memcpy(body, given.data, given.len);
	name_keys(host->keyring, body, given.len);
	if (!rotation_take_notice(&host->rotation, keyring_at(host->keyring, place),
		    bytes_of(body, given.len), &writer, host->subject.now))
		return;
	MUST(!writer.failed);
	sent = reader_of(bytes_after(writer_bytes(&writer), 8));
	MUST(read_tables(&sent, &tables));
	for (size_t i = 0; i < tables.graces.count; i++)
		MUST(keyring_find(host->keyring, tables.graces.items[i].key) != NULL);
}

static void
change(struct host *host, struct reader *reader)
{
	enum key_change what = read_u8(reader) % (KEY_CHANGE_REMOVE + 1);
	uint8_t number = read_u8(reader);
	struct keyring *added = keyring_new("");
	char text[4];
	struct key_request request = {what, {number}, added, text};
	char reason[KEY_REQUEST_REASON_SIZE];

	snprintf(text, sizeof(text), "%u", number);
	MUST(keyring_add(added, number + 1U, KEY_SHARED, request.random) == ERR_OK);
	if (host->rotation.next == NULL)
		(void)!rotation_change(&host->rotation, &request, reason);
	keyring_free(added);
}

static void
end_writes(struct host *host, enum err result)
{
	struct rotation *rotation = &host->rotation;

	if (rotation->next != NULL && result == ERR_OK)
		keyring_replace(host->file, rotation->next);
	if (rotation->next != NULL)
		rotation_keys_written(rotation, result, "", host->subject.now);
	if (rotation->history.is_saving)
		rotation_history_written(rotation, result, "");
}

static void
restart(struct host *host)
{
	rotation_fini(&host->rotation);
	keyring_replace(host->keyring, host->file);
	keyring_keep(host->keyring);
	host->rotation.history = host->saved;
	rotation_start(&host->rotation, host->subject.node, host->sealer, host->keyring,
		host->subject.now);
}

static void
take_step(struct host *host, struct reader *reader)
{
	struct subject *subject = &host->subject;

	switch (read_u8(reader) % STEP_COUNT) {
	case STEP_NOTICE:
		give_notice(host, reader);
		break;
	case STEP_WAIT:
		subject_wait(subject, read_u8(reader) % 16 * SECOND_MS);
		break;
	case STEP_SUSPEND:
		subject->now.mono_us += read_u8(reader) % 32 * SECOND_US * 3600 * 24;
		node_tick(subject->node, subject->now);
		break;
	case STEP_CHANGE:
		change(host, reader);
		break;
	case STEP_WRITTEN:
		end_writes(host, read_u8(reader) % 2 == 0 ? ERR_OK : ERR_IO);
		break;
	case STEP_FORGET:
		(void)rotation_forget(&host->rotation,
			read_blob(reader, WIRE_NAME_LEN_MAX), subject->now);
		break;
	default:
		restart(host);
	}
}

static void
drive(struct reader reader)
{
	struct host host = {.keyring = keyring_new(""), .file = keyring_new("")};

	subject_init(&host.subject, STRATEGY_PLUMTREE);
	(void)!node_bootstrap(host.subject.node, host.subject.now);
	MUST(keyring_make(host.file) == ERR_OK);
	host.sealer = sealer_new(&(struct sealer_settings){.keyring = host.keyring,
		.drops = host.drops,
		.header = {.sender = 1},
		.peer_count_max = 8});
	restart(&host);
	for (size_t i = 0; i < STEP_COUNT_MAX && reader_left(&reader) > 0; i++) {
		take_step(&host, &reader);
		rotation_turn(&host.rotation, host.subject.now);
		take_outputs(&host);
		MUST(keyring_best(host.keyring) != NULL);
		MUST(keyring_find(host.file, keyring_best(host.keyring)->name) != NULL);
	}
	rotation_fini(&host.rotation);
	sealer_free(host.sealer);
	keyring_free(host.keyring);
	keyring_free(host.file);
	subject_fini(&host.subject);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	steady_random();
	merge_all(reader_of(bytes_of(data, size)));
	drive(reader_of(bytes_of(data, size)));
	return 0;
}
