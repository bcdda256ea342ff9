/* SPDX-License-Identifier: MIT */
#include "cli/load/load_batch.h"

#include <poll.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "base/timestamp.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "os/clock.h"
#include "release/release_guard.h"

/* A batch has at most this many items, and is full with this many bytes of values.
 * Its writes share a flush. */
#define BATCH_COUNT 1024
#define BATCH_SIZE ((size_t)1 << 20)

/* Two times of expiry with a smaller difference are considered equal. The daemon is
 * given a time to live, so each load moves the time of expiry by some milliseconds. */
#define EXPIRY_TOLERANCE_MS 1000

/* The time before the daemon is asked again after it was too busy for a write. */
#define PAUSE_MS 50

enum step {
	STEP_READ,  /* read the key */
	STEP_WRITE, /* write the key if it is still as it was read, or absent */
	STEP_DELETE,
	STEP_DONE,
};

struct task {
	struct entry *entry;
	enum step step;
	bool is_read;
	json_t *version; /* the one to replace; NULL if the key is absent */
};

struct batch {
	const struct load_pass *pass;
	struct task tasks[BATCH_COUNT]; /* those that are not done */
	size_t count;
	size_t busy_count; /* of the last round's requests that have to be repeated */
	char busy_text[REPORT_TEXT_SIZE / 2];
	const char *new_key; /* the first shared key that a read has found absent */
};

static void
finish(struct task *task, enum fate fate)
{
	task->entry->fate = fate;
	task->step = STEP_DONE;
}

/* --- requests --- */

static json_t *
make_write(const struct load_pass *pass, const struct task *task, uint64_t now_ms)
{
	const struct load_item *item = &task->entry->item;
	uint64_t ttl_ms =
		item->expires_ms != 0 ? item->expires_ms - now_ms : item->ttl_ms;
	/* There a conditional write would give way to the values of the cluster, as
	 * only the keys that releases depend on should. */
	bool has_condition =
		!(pass->overwrites && pass->is_uninitialized) ||
		(task->version == NULL && release_guard_keeps_value(task->entry->key,
						  item->value, bytes_of_string("")));
	json_t *params = json_pack("{ss so* sO* so* sO*}", "key", task->entry->key,
		"ttl_ms", ttl_ms != 0 ? json_integer((json_int_t)ttl_ms) : NULL,
		"if_version", has_condition ? task->version : NULL, "if_absent",
		has_condition && task->version == NULL ? json_true() : NULL, "wait",
		pass->local_wait);

	item_put_value(params, item->value);
	return json_pack("[s o]", "kv.set", params);
}

static json_t *
make_request(const struct load_pass *pass, const struct task *task, uint64_t now_ms)
{
	const char *key = task->entry->key;

	if (task->step == STEP_READ)
		return json_pack("[s {ss sb sO*}]", "kv.get", "key", key, "all", true,
			"wait", pass->skips_sync ? pass->local_wait : NULL);
	if (task->step == STEP_DELETE)
		return json_pack("[s {ss}]", "kv.delete", "key", key);
	return make_write(pass, task, now_ms);
}

/* --- responses --- */

/* Marks an entry as refused if the reason concerns only this key, and leaves it as it
 * is if the daemon is only busy. Any other reason would concern all keys, so it is
 * returned and ends the load. */
static enum rumor_result
take_failure(
	struct batch *batch, struct task *task, const struct rumor_response *response)
{
	static const char *const reasons[] = {"too_large", "quota", "invalid",
		"invalid_params", "duplicate", "not_owner"};
	const char *reason = response->error_reason;

	if (strcmp(reason, "rate") == 0 || strcmp(reason, "busy") == 0) {
		batch->busy_count++;
		snprintf(batch->busy_text, sizeof(batch->busy_text), "%s",
			response->error_text);
		return RUMOR_OK;
	}
	for (size_t i = 0; i < countof(reasons); i++) {
		if (strcmp(reason, reasons[i]) == 0) {
			entry_refuse(task->entry, response->error_text);
			task->step = STEP_DONE;
			return RUMOR_OK;
		}
	}
	return report_failure(
		batch->pass->invocation, response->result, task->entry->key);
}

/* A key that was written with the same TTL is the same, so that a load can be repeated.
 * Overwriting renews it instead. */
static bool
has_same_expiry(
	const struct load_pass *pass, const struct entry *entry, const json_t *there)
{
	const struct load_item *item = &entry->item;
	uint64_t there_ms = 0;
	uint64_t wanted_ms = item->expires_ms;

	if (item->ttl_ms != 0) {
		wanted_ms = item->ttl_ms;
		there_ms = field_count(there, "ttl_ms") +
			   (pass->overwrites ? 0 : field_count(there, "age_ms"));
	} else {
		timestamp_parse(field_text(there, "expires"), &there_ms);
	}
	if (there_ms == 0 || wanted_ms == 0)
		return there_ms == wanted_ms;
	return llabs((long long)(there_ms - wanted_ms)) < EXPIRY_TOLERANCE_MS;
}

/* `there` is NULL if the key is absent. */
static void
take_read(const struct load_pass *pass, struct task *task, const json_t *there)
{
	struct entry *entry = task->entry;
	const char *version = (const char *)entry->item.version.data;

	task->is_read = true;
	task->step = STEP_WRITE;
	/* Versions are hexadecimal digits of one length. */
	entry->is_newer_here =
		version[0] != '\0' && strcmp(field_text(there, "version"), version) > 0;
	if (there != NULL && entry_has_value(entry, there) &&
		has_same_expiry(pass, entry, there))
		finish(task, FATE_SAME);
	else if (load_rules_is_foreign(pass->rules, entry->item.key))
		finish(task, FATE_FOREIGN);
	else if (there != NULL && !pass->overwrites)
		finish(task, FATE_KEEP);
	else if (there != NULL && release_guard_keeps_value(entry->key,
					  bytes_of_string(field_text(there, "value")),
					  entry->item.value))
		finish(task, FATE_PROTECTED);
	else if (pass->is_dry_run)
		finish(task, there != NULL ? FATE_CHANGE : FATE_ADD);
	else
		task->version = json_incref(json_object_get(there, "version"));
}

static enum rumor_result
take_response(void *context, size_t index, const struct rumor_response *response)
{
	struct batch *batch = context;
	struct task *task = &batch->tasks[index];
	enum rumor_result result = response->result;
	bool is_answered = result == RUMOR_OK || result == RUMOR_NEGATIVE;

	if (task->step == STEP_READ && is_answered) {
		take_read(batch->pass, task, response->object);
		if (result == RUMOR_NEGATIVE && batch->new_key == NULL &&
			task->entry->key[0] != '@')
			batch->new_key = task->entry->key;
	} else if (task->step == STEP_DELETE && is_answered) {
		finish(task, result == RUMOR_OK ? FATE_REMOVE : FATE_NONE);
	} else if (result == RUMOR_OK) {
		finish(task, task->version != NULL ? FATE_CHANGE : FATE_ADD);
	} else if (result == RUMOR_CONFLICT && !task->is_read) {
		task->step = STEP_READ;
	} else if (result == RUMOR_CONFLICT) {
		/* Somebody has written the key since it was read. */
		finish(task, FATE_KEEP);
		task->entry->is_newer_here = true;
	} else {
		return take_failure(batch, task, response);
	}
	return RUMOR_OK;
}

/* --- batches --- */

/* Drops the tasks that are done, and returns the next request of each of the others. */
static json_t *
begin_round(struct batch *batch)
{
	uint64_t now_ms = clock_wall_ms();
	json_t *requests = json_array();
	size_t count = batch->count;

	batch->count = batch->busy_count = 0;
	for (size_t i = 0; i < count; i++) {
		struct task task = batch->tasks[i];

		if (task.step != STEP_DONE && entry_has_expired(task.entry, now_ms))
			finish(&task, FATE_EXPIRED);
		if (task.step == STEP_DONE) {
			json_decref(task.version);
		} else {
			batch->tasks[batch->count++] = task;
			json_array_append_new(
				requests, make_request(batch->pass, &task, now_ms));
		}
	}
	return requests;
}

static enum rumor_result
run_batch(struct batch *batch)
{
	struct invocation *invocation = batch->pass->invocation;
	enum rumor_result result = RUMOR_OK;
	unsigned waited_ms = 0;

	while (result == RUMOR_OK && batch->count > 0) {
		json_auto_t *requests = begin_round(batch);

		result = daemon_pipeline(invocation, requests, take_response, batch);
		if (batch->busy_count < batch->count)
			waited_ms = 0;
		if (result != RUMOR_OK || batch->busy_count == 0)
			continue;
		waited_ms += PAUSE_MS;
		if (waited_ms > invocation->timeout_ms)
			result = report(RUMOR_REFUSED,
				"the daemon is not accepting writes: %s",
				batch->busy_text);
		else
			poll(NULL, 0, PAUSE_MS);
	}
	while (batch->count > 0)
		json_decref(batch->tasks[--batch->count].version);
	return result;
}

static void
add_task(struct batch *batch, struct entry *entry)
{
	const struct load_pass *pass = batch->pass;
	struct task task = {.entry = entry, .step = STEP_WRITE};

	if (entry->is_listed && pass->is_dry_run)
		finish(&task, FATE_REMOVE);
	else if (entry->is_listed)
		task.step = STEP_DELETE;
	else if (pass->overwrites || pass->is_dry_run ||
		 load_rules_is_foreign(pass->rules, entry->item.key))
		task.step = STEP_READ;
	batch->tasks[batch->count++] = task;
}

/* With `stops_at_new_key`, it ends after the batch that sets `new_key`. */
static enum rumor_result
run_batches(struct batch *batch, struct load_entries *entries, bool stops_at_new_key)
{
	struct entry *entry = TAILQ_FIRST(&entries->list);
	enum rumor_result result = RUMOR_OK;
	uint64_t count = 0;

	while (result == RUMOR_OK && entry != NULL &&
		!(stops_at_new_key && batch->new_key != NULL)) {
		size_t size = 0;

		for (; entry != NULL && batch->count < BATCH_COUNT && size < BATCH_SIZE;
			entry = TAILQ_NEXT(entry, link), count++) {
			if (entry->fate == FATE_NONE)
				add_task(batch, entry);
			size += entry->item.value.len;
		}
		result = run_batch(batch);
		if (entry != NULL)
			report_progress(batch->pass->is_dry_run ? "checked" : "loaded",
				count, count, entries->tree.count);
	}
	report_progress_end();
	return result;
}

enum rumor_result
load_pass_run(const struct load_pass *pass, struct load_entries *entries)
{
	return run_batches(&(struct batch){.pass = pass}, entries, false);
}

/* A quorum listing brings the whole replica up to date, whatever it lists. */
static enum rumor_result
catch_up(struct invocation *invocation, const char *key)
{
	json_auto_t *page = nullptr;
	enum rumor_result result = daemon_try(invocation->rumor, "kv.list",
		json_pack("{ss si sb ss}", "prefix", key, "limit", 1, "keys_only", true,
			"wait", "majority"),
		&page);

	if (result == RUMOR_OK)
		return result;
	result = report_failure(invocation, result, key);
	return report(result,
		"nothing was loaded; --wait local adds keys without a "
		"quorum, but may replace values that this node has missed");
}

enum rumor_result
load_pass_prepare(const struct load_pass *pass, struct load_entries *entries)
{
	/* A daemon of 0.7 has no quorum listing. */
	if (pass->overwrites || pass->skips_sync || pass->local_wait == NULL)
		return RUMOR_OK;

	struct load_pass dry_run = *pass;
	struct batch batch = {.pass = &dry_run};
	struct entry *entry;

	dry_run.is_dry_run = true;

	enum rumor_result result = run_batches(&batch, entries, true);

	TAILQ_FOREACH(entry, &entries->list, link)
	{
		bool exists = entry->fate == FATE_SAME || entry->fate == FATE_KEEP;

		if (entry->fate == FATE_ADD || (exists && batch.new_key != NULL))
			entry->fate = FATE_NONE;
	}
	return result == RUMOR_OK && batch.new_key != NULL
		       ? catch_up(pass->invocation, batch.new_key)
		       : result;
}
