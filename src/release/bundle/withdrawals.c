/* SPDX-License-Identifier: MIT */
#include "release/bundle/withdrawals.h"

#include <stdbool.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/args/invocation.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/clock.h"
#include "release/bundle/bundle.h"
#include "release/format/layout.h"

static const struct {
	const char *state;
	const char *phrase;
} states[] = {
	{"failed", "withdrawn"},
	{"aborted", "aborted"},
	{"replaced", "replaced"},
	{"rolled-back", "rolled back"},
};

/* Returns NULL for an unknown state. */
static const char *
phrase_of(const json_t *record)
{
	for (size_t i = 0; i < countof(states); i++)
		if (strcmp(field_text(record, "state"), states[i].state) == 0)
			return states[i].phrase;
	return NULL;
}

char *
withdrawal_describe(const json_t *record)
{
	const char *reason = field_text(record, "reason");

	return mem_format("%s by %s at %s%s%s", phrase_of(record),
		field_text(record, "withdrawn_by"),
		field_text(record, "withdrawn_time"), reason[0] != '\0' ? ": " : "",
		reason);
}

static char *
key_of(const struct repository *repository, const char *hash)
{
	return mem_format(
		RELEASE_ROOT "%s/" RELEASE_WITHDRAWN "%s", repository->name, hash);
}

static bool
add_record(void *context, const json_t *item)
{
	json_t *records = context;
	json_auto_t *record = layout_parse(bytes_of_string(field_text(item, "value")));
	const char *time = field_text(record, "withdrawn_time");
	const char *hash = strrchr(field_text(item, "key"), '/') + 1;
	struct sha256 digest;
	size_t i = 0;

	while (i < json_array_size(records) &&
		strcmp(field_text(json_array_get(records, i), "withdrawn_time"), time) >
			0)
		i++;
	if (phrase_of(record) != NULL && sha256_parse(hash, &digest)) {
		json_object_set_new(record, "hash", json_string(hash));
		json_array_insert(records, i, record);
	}
	return true;
}

enum rumor_result
withdrawals_list(const struct repository *repository, json_t *records)
{
	char *prefix = key_of(repository, "");
	enum rumor_result result = daemon_list(repository->invocation->rumor,
		json_pack("{ss}", "prefix", prefix), add_record, records);

	free(prefix);
	return result;
}

json_t *
withdrawals_find(const json_t *records, const char *field, const char *text)
{
	for (size_t i = 0; i < json_array_size(records); i++)
		if (strcmp(field_text(json_array_get(records, i), field), text) == 0)
			return json_array_get(records, i);
	return NULL;
}

enum rumor_result
withdrawals_remove(const struct repository *repository, const char *hash)
{
	char *key = key_of(repository, hash);
	enum rumor_result result =
		daemon_delete(repository->invocation->rumor, key, NULL);

	free(key);
	return result == RUMOR_NEGATIVE ? RUMOR_OK : result;
}

enum rumor_result
withdrawals_trim(const struct repository *repository, size_t count)
{
	json_auto_t *records = json_array();
	enum rumor_result result = withdrawals_list(repository, records);

	for (size_t i = count; result == RUMOR_OK && i < json_array_size(records); i++)
		result = withdrawals_remove(
			repository, field_text(json_array_get(records, i), "hash"));
	return result;
}

/* The bundle will be removed, so the record has what the log shows of it. */
static enum rumor_result
encode(const struct repository *repository, const struct withdrawal *withdrawal,
	char **ret_text)
{
	char time[TIMESTAMP_TEXT_SIZE];
	json_auto_t *record = json_pack("{ss ss* ss ss}", "state", withdrawal->state,
		"reason", withdrawal->reason, "withdrawn_by", withdrawal->author,
		"withdrawn_time", timestamp_format(clock_wall_ms(), time));
	struct bundle bundle;
	const char *error;
	enum rumor_result result =
		repository_get_bundle(repository, &withdrawal->digest, &bundle, &error);

	if (result == RUMOR_OK) {
		struct sha256 files = bundle_hash_files(&bundle);

		json_object_update_new(
			record, json_pack("{ss ss ss ss}", "time", bundle.time,
					"author", bundle.author, "message",
					bundle.message, "files_hash", files.hex));
		bundle_fini(&bundle);
	} else if (result != RUMOR_NEGATIVE && result != RUMOR_INVALID) {
		return result;
	}
	*ret_text = json_dumps(record, JSON_COMPACT);
	return RUMOR_OK;
}

void
withdrawals_add(
	const struct repository *repository, const struct withdrawal *withdrawal)
{
	char *key = key_of(repository, withdrawal->digest.hex);
	char *text = nullptr;
	enum rumor_result result = encode(repository, withdrawal, &text);

	if (result == RUMOR_OK) {
		const struct rumor_write write = {
			.key = key, .value = text, .value_len = strlen(text)};

		result = rumor_set(repository->invocation->rumor, &write, NULL);
	}
	/* What is not removed now is left to the next record. */
	if (result == RUMOR_OK)
		(void)withdrawals_trim(repository, WITHDRAWAL_COUNT_MAX);
	else
		report_note_failure(repository->invocation, result,
			"warning: cannot add to the log");
	free(text);
	free(key);
}
