/* SPDX-License-Identifier: MIT */
#include "cli/load/load_batch.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/timestamp.h"
#include "cli/run/daemon.h"
#include "client/call.h"
#include "format/field.h"
#include "os/clock.h"

/* Two times of expiry with a smaller difference are considered equal. The daemon is
 * given a time to live, so each load moves the time of expiry by some milliseconds. */
#define EXPIRY_TOLERANCE_MS 1000

/* The time before the daemon is asked again after it was too busy for a write. */
#define PAUSE_MS 50

static void
finish(struct entry *entry, enum fate fate)
{
	entry->fate = fate;
	entry->step = STEP_DONE;
}

static void
refuse(struct entry *entry, const char *reason)
{
	finish(entry, FATE_REFUSED);
	entry->reason = mem_copy_string(reason);
}

/* --- entries --- */

static bool
has_expired(const struct entry *entry, uint64_t now_ms)
{
	return entry->item.expires_ms != 0 && entry->item.expires_ms <= now_ms;
}

/* Copies bytes to `*at` and leaves a NUL behind them. */
static struct bytes
place(char **at, struct bytes bytes)
{
	struct bytes copy = bytes_of(*at, bytes.len);

	if (bytes.len > 0)
		memcpy(*at, bytes.data, bytes.len);
	*at += bytes.len + 1;
	return copy;
}

static void
copy_item(struct entry *entry, const struct load_item *item)
{
	char *at = mem_new(item->key.len + item->value.len + item->version.len + 3);

	*entry = (struct entry){.item = *item, .key = at};
	entry->item.key = place(&at, item->key);
	entry->item.value = place(&at, item->value);
	entry->item.version = place(&at, item->version);
}

void
load_entry_init(struct entry *entry, const struct load_batch *batch,
	const struct load_item *item)
{
	char reason[LOAD_REASON_SIZE];

	copy_item(entry, item);
	entry->is_foreign = load_rules_is_foreign(batch->rules, item->key);
	entry->step = batch->overwrites || batch->is_dry_run || entry->is_foreign
			      ? STEP_READ
			      : STEP_WRITE;
	if (has_expired(entry, clock_wall_ms()))
		finish(entry, FATE_EXPIRED);
	else if (load_rules_refuse(batch->rules, item, reason))
		refuse(entry, reason);
}

void
load_entry_fini(struct entry *entry)
{
	free(entry->key);
	json_decref(entry->version);
	free(entry->reason);
}

enum rumor_result
load_batch_add(struct load_batch *batch, const struct entry *entry)
{
	const struct load_item *item = &entry->item;

	batch->entries[batch->count++] = *entry;
	batch->size += item->key.len + item->value.len + item->version.len;
	if (batch->count < LOAD_BATCH_COUNT && batch->size < LOAD_BATCH_SIZE)
		return RUMOR_OK;
	return load_batch_flush(batch);
}

enum rumor_result
load_batch_add_other(struct load_batch *batch, const char *key, enum fate fate)
{
	struct entry entry;

	copy_item(&entry, &(struct load_item){.key = bytes_of_string(key)});
	entry.fate = fate;
	entry.step =
		fate == FATE_REMOVE && !batch->is_dry_run ? STEP_DELETE : STEP_DONE;
	return load_batch_add(batch, &entry);
}

/* --- requests and answers --- */

/* Sends a request and releases the reference to `params`. */
static enum rumor_result
send_request(const struct load_batch *batch, const char *method, json_t *params)
{
	enum rumor_result result = call_send(batch->invocation->rumor, method, params);

	json_decref(params);
	return result == RUMOR_OK ? RUMOR_OK
				  : report_failure(batch->invocation, result, NULL);
}

/* Sends the request for the entry's step. */
static enum rumor_result
ask(const struct load_batch *batch, struct entry *entry)
{
	uint64_t now_ms = clock_wall_ms();
	uint64_t ttl_ms = entry->item.expires_ms != 0 ? entry->item.expires_ms - now_ms
						      : entry->item.ttl_ms;
	json_t *params;

	if (entry->step == STEP_READ) {
		return send_request(batch, "kv.get",
			json_pack("{ss sb}", "key", entry->key, "all", true));
	}
	if (entry->step == STEP_DELETE)
		return send_request(
			batch, "kv.delete", json_pack("{ss}", "key", entry->key));
	if (has_expired(entry, now_ms)) {
		finish(entry, FATE_EXPIRED);
		return RUMOR_OK;
	}
	params = json_pack("{ss so* sO* so*}", "key", entry->key, "ttl_ms",
		ttl_ms != 0 ? json_integer((json_int_t)ttl_ms) : NULL, "if_version",
		entry->version, "if_absent",
		entry->version == NULL ? json_true() : NULL);
	/* There a conditional write would give way to the values of the cluster. */
	if (batch->overwrites && batch->is_uninitialized) {
		json_object_del(params, "if_version");
		json_object_del(params, "if_absent");
	}
	rumor_value_put(params, entry->item.value.data, entry->item.value.len);
	return send_request(batch, "kv.set", params);
}

/* Marks an entry as refused if the reason concerns only this key, and leaves it as it
 * is if the daemon is only busy. Any other reason would concern all keys, so it is
 * returned and ends the load. */
static enum rumor_result
take_failure(
	const struct load_batch *batch, struct entry *entry, enum rumor_result result)
{
	static const char *const reasons[] = {"too_large", "quota", "invalid",
		"invalid_params", "duplicate", "not_owner"};
	const char *reason = rumor_error_reason(batch->invocation->rumor);

	if (strcmp(reason, "rate") == 0 || strcmp(reason, "busy") == 0)
		return RUMOR_OK;
	for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++) {
		if (strcmp(reason, reasons[i]) == 0) {
			refuse(entry, rumor_error_text(batch->invocation->rumor));
			return RUMOR_OK;
		}
	}
	return report_failure(batch->invocation, result, entry->key);
}

/* --- reading --- */

/* Also notes the size of what is there. */
static bool
has_same_value(struct entry *entry, const json_t *there)
{
	void *value = NULL;
	size_t value_len = 0;
	bool is_same = item_value(there, &value, &value_len) &&
		       bytes_equal(bytes_of(value, value_len), entry->item.value);

	entry->replaced_size = entry->item.key.len + value_len;
	free(value);
	return is_same;
}

/* A key that was written with the same TTL is the same, so that a load can be repeated.
 * Overwriting renews it instead. */
static bool
has_same_expiry(
	const struct load_batch *batch, const struct entry *entry, const json_t *there)
{
	const struct load_item *item = &entry->item;
	uint64_t there_ms = 0;
	uint64_t wanted_ms = item->expires_ms;

	if (item->ttl_ms != 0) {
		wanted_ms = item->ttl_ms;
		there_ms = field_count(there, "ttl_ms") +
			   (batch->overwrites ? 0 : field_count(there, "age_ms"));
	} else {
		timestamp_parse(field_text(there, "expires"), &there_ms);
	}
	if (there_ms == 0 || wanted_ms == 0)
		return there_ms == wanted_ms;
	return llabs((long long)(there_ms - wanted_ms)) < EXPIRY_TOLERANCE_MS;
}

static enum rumor_result
take_read(const struct load_batch *batch, struct entry *entry)
{
	const char *version = (const char *)entry->item.version.data;
	json_t *there = NULL;
	enum rumor_result result = call_receive(batch->invocation->rumor, &there);

	if (result != RUMOR_OK && result != RUMOR_NEGATIVE)
		return take_failure(batch, entry, result);
	entry->is_read = true;
	entry->step = batch->is_dry_run ? STEP_DONE : STEP_WRITE;
	entry->fate = there == NULL ? FATE_ADD : FATE_CHANGE;
	/* Versions are hexadecimal digits of one length. */
	entry->is_newer_here =
		version[0] != '\0' && strcmp(field_text(there, "version"), version) > 0;
	if (there != NULL && has_same_value(entry, there) &&
		has_same_expiry(batch, entry, there))
		finish(entry, FATE_SAME);
	else if (entry->is_foreign)
		finish(entry, FATE_FOREIGN);
	else if (there != NULL && !batch->overwrites)
		finish(entry, FATE_KEEP);
	else
		entry->version = json_incref(json_object_get(there, "version"));
	json_decref(there);
	return RUMOR_OK;
}

/* --- writing --- */

static enum rumor_result
take_write(const struct load_batch *batch, struct entry *entry)
{
	json_t *answer = NULL;
	enum rumor_result result = call_receive(batch->invocation->rumor, &answer);

	json_decref(answer);
	if (result == RUMOR_OK) {
		finish(entry, entry->fate);
	} else if (result == RUMOR_NEGATIVE && entry->step == STEP_DELETE) {
		finish(entry, entry->fate);
		entry->is_void = true;
	} else if (result == RUMOR_CONFLICT && !entry->is_read) {
		entry->step = STEP_READ;
	} else if (result == RUMOR_CONFLICT) {
		/* Somebody has written the key since it was read. */
		finish(entry, FATE_KEEP);
		entry->is_newer_here = true;
	} else {
		return take_failure(batch, entry, result);
	}
	return RUMOR_OK;
}

/* --- both --- */

/* Sends the next request of each entry that is not done, and then handles the answers.
 * Returns how many entries were not done, and how many of them the daemon was too busy
 * for. */
static enum rumor_result
run_round(struct load_batch *batch, size_t *ret_count, size_t *ret_busy_count)
{
	enum rumor_result result = RUMOR_OK;

	*ret_count = 0;
	*ret_busy_count = 0;
	for (size_t i = 0; i < batch->count && result == RUMOR_OK; i++) {
		struct entry *entry = &batch->entries[i];

		if (entry->step != STEP_DONE)
			result = ask(batch, entry);
	}
	for (size_t i = 0; i < batch->count && result == RUMOR_OK; i++) {
		struct entry *entry = &batch->entries[i];
		enum step step = entry->step;

		if (step == STEP_DONE)
			continue;
		result = step == STEP_READ ? take_read(batch, entry)
					   : take_write(batch, entry);
		++*ret_count;
		*ret_busy_count += entry->step == step;
	}
	return result;
}

static enum rumor_result
run(struct load_batch *batch)
{
	unsigned waited_ms = 0;
	size_t count;
	size_t busy_count;

	for (;;) {
		enum rumor_result result = run_round(batch, &count, &busy_count);

		if (result != RUMOR_OK || count == 0)
			return result;
		if (busy_count < count)
			waited_ms = 0;
		if (busy_count == 0)
			continue;
		waited_ms += PAUSE_MS;
		if (waited_ms > batch->invocation->timeout_ms) {
			/* The reason is that of the last write that was refused. */
			return report_failure(batch->invocation, RUMOR_REFUSED,
				"the daemon is not accepting writes");
		}
		poll(NULL, 0, PAUSE_MS);
	}
}

enum rumor_result
load_batch_flush(struct load_batch *batch)
{
	enum rumor_result result = run(batch);
	enum rumor_result done_result = RUMOR_OK;

	for (size_t i = 0; i < batch->count; i++) {
		struct entry *entry = &batch->entries[i];

		if (entry->step == STEP_DONE && !entry->is_void &&
			done_result == RUMOR_OK)
			done_result = batch->done(batch->context, entry);
		load_entry_fini(entry);
	}
	batch->count = 0;
	batch->size = 0;
	return result != RUMOR_OK ? result : done_result;
}
