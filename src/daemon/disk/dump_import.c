/* SPDX-License-Identifier: MIT */
#include "daemon/disk/dump_import.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/base64.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "format/event_key.h"
#include "format/field.h"
#include "gossip/request.h"
#include "os/log.h"

#define STEP_LINE_COUNT 500
#define STEP_SIZE ((size_t)512 << 10)

struct dump_import {
	struct node *node;
	char *path;
	json_t *report; /* NULL for none */
	FILE *file;
	char *text;
	size_t text_size;
	size_t read_size; /* in this step */
	json_t *line;     /* read, but not imported yet */
	bool is_whole;    /* the last line was seen */
};

/* --- the report --- */

json_t *
import_report_new(void)
{
	static const char *const outcomes[] = {"added", "kept", "deleted", "failed"};
	json_t *report = json_object();

	for (size_t i = 0; i < countof(outcomes); i++)
		json_object_set_new(
			report, outcomes[i], json_pack("{si s[]}", "count", 0, "keys"));
	return report;
}

static json_t *
count_of(const json_t *report, const char *outcome)
{
	return json_object_get(json_object_get(report, outcome), "count");
}

void
import_report_log(const json_t *report)
{
	json_int_t failed = json_integer_value(count_of(report, "failed"));

	log_message(failed > 0 ? LOG_ERR : LOG_NOTICE,
		"import finished: %lld keys added, %lld have a different value in the "
		"cluster, %lld were deleted there, %lld failed",
		json_integer_value(count_of(report, "added")),
		json_integer_value(count_of(report, "kept")),
		json_integer_value(count_of(report, "deleted")), failed);
}

static void
note(const struct dump_import *import, const char *outcome, const char *key)
{
	json_t *count = count_of(import->report, outcome);
	json_t *keys =
		json_object_get(json_object_get(import->report, outcome), "keys");

	if (import->report == NULL)
		return;
	json_integer_set(count, json_integer_value(count) + 1);
	if (json_array_size(keys) < IMPORT_NAMED_MAX)
		json_array_append_new(keys, json_string(key));
}

static void
note_failure(const struct dump_import *import, const char *key, const char *why)
{
	json_t *failed = json_object_get(import->report, "failed");

	if (import->report != NULL && json_object_get(failed, "reason") == NULL) {
		log_message(LOG_ERR, "cannot import %s: %s", key, why);
		json_object_set_new(failed, "reason", json_string(why));
	}
	note(import, "failed", key);
}

/* --- one key --- */

static enum err
add_key(const struct dump_import *import, const char *key, const struct write *write,
	struct now now)
{
	struct status status;
	struct item item;
	enum err err;

	if (node_get(import->node, write->key, true, &item) == ERR_OK) {
		node_status(import->node, &status);
		if (!bytes_equal(item.value, write->value))
			note(import, "kept", key);
		else if (strcmp(item.origin, status.name) == 0)
			note(import, "added", key);
		return ERR_OK;
	}
	if (key[0] != '@' && node_is_deleted(import->node, write->key)) {
		note(import, "deleted", key);
		return ERR_OK;
	}
	err = node_set(import->node, write, now, NULL);
	if (err == ERR_OK)
		note(import, "added", key);
	return err;
}

static enum err
import_item(const struct dump_import *import, const char *key, struct now now)
{
	const char *value = field_string(import->line, "value");
	const char *encoded = field_string(import->line, "value_b64");
	const char *expires = field_string(import->line, "expires");
	struct write write = {.key = bytes_of_string(key)};
	uint64_t expires_ms = 0;
	uint8_t *decoded;
	enum err err;

	if ((value == NULL && encoded == NULL) ||
		(expires != NULL && !timestamp_parse(expires, &expires_ms)))
		return ERR_INVALID;
	if ((expires != NULL && expires_ms <= now.wall_ms) ||
		event_key_is_generated(key, expires != NULL))
		return ERR_OK;
	write.ttl_ms = expires != NULL ? expires_ms - now.wall_ms : 0;
	if (value != NULL) {
		write.value = bytes_of_string(value);
		return add_key(import, key, &write, now);
	}
	decoded = mem_new(strlen(encoded) + 1);
	write.value.data = decoded;
	err = base64_decode(bytes_of_string(encoded), decoded, &write.value.len);
	if (err == ERR_OK)
		err = add_key(import, key, &write, now);
	free(decoded);
	return err;
}

/* --- lines --- */

/* Returns the key of the next item, which stays current until it is imported, or NULL
 * at the end. */
static const char *
next_key(struct dump_import *import)
{
	while (field_string(import->line, "key") == NULL) {
		const char *mark = field_string(import->line, "dump");
		ssize_t len = -1;

		import->is_whole |= mark != NULL && strcmp(mark, "end") == 0;
		json_decref(import->line);
		import->line = NULL;
		if (import->file != NULL)
			len = getline(&import->text, &import->text_size, import->file);
		if (len >= 0)
			import->line = json_loadb(import->text, (size_t)len, 0, NULL);
		if (import->line == NULL)
			return NULL;
		import->read_size += (size_t)len;
	}
	return field_string(import->line, "key");
}

/* Returns false if the key has to be tried again later. */
static bool
import_line(struct dump_import *import, const char *key, struct now now)
{
	enum err err = import_item(import, key, now);

	if (err == ERR_RATE)
		return false;
	if (err != ERR_OK)
		note_failure(import, key,
			err == ERR_DUPLICATE ? "another live member has this node name"
					     : err_text(err));
	json_decref(import->line);
	import->line = NULL;
	return true;
}

enum import_step
dump_import_step(struct dump_import *import, struct now now)
{
	import->read_size = 0;
	for (int i = 0; i < STEP_LINE_COUNT && import->read_size < STEP_SIZE; i++) {
		const char *key = next_key(import);

		if (key == NULL && !import->is_whole)
			note_failure(
				import, import->path, "the dump is missing or damaged");
		if (key == NULL)
			return IMPORT_STEP_END;
		if (!import_line(import, key, now))
			return IMPORT_STEP_THROTTLED;
	}
	return IMPORT_STEP_MORE;
}

/* A dump is sorted by key. Facts beyond the rate limit come with the other keys. */
void
dump_import_facts(struct node *node, const char *path, struct now now)
{
	struct dump_import *import = dump_import_new(node, path, NULL);
	const char *key;

	while ((key = next_key(import)) != NULL && (unsigned char)key[0] <= '@')
		if (key[0] != '@')
			json_object_clear(import->line);
		else if (!import_line(import, key, now))
			break;
	dump_import_free(import);
}

struct dump_import *
dump_import_new(struct node *node, const char *path, json_t *report)
{
	struct dump_import *import = mem_new(sizeof(*import));

	import->node = node;
	import->path = mem_copy_string(path);
	import->report = report;
	import->file = fopen(path, "re");
	return import;
}

void
dump_import_free(struct dump_import *import)
{
	if (import == NULL)
		return;
	if (import->file != NULL)
		(void)fclose(import->file);
	json_decref(import->line);
	free(import->text);
	free(import->path);
	free(import);
}
