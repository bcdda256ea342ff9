/* SPDX-License-Identifier: MIT */
#include "cli/run/event_queue.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/report.h"
#include "format/field.h"

/* How long a record outlives its key, which can return later if a clock is stepped. */
#define MARGIN_MS 600000

/* The same for a key without a TTL. */
#define UNLIMITED_MARGIN_MS (UINT64_C(24) * 3600 * 1000)

#define PRUNE_COUNT_MIN 64

/*
 * A record has these members:
 *   version    of the key
 *   expires    when its TTL ends; absent if it has none
 *   forget     when the record can be removed; absent while the key exists
 *   reusable   from when another version is a new event; absent while the key exists
 */

static void
set_time(json_t *record, const char *name, uint64_t time_ms)
{
	json_object_set_new(record, name, json_integer((json_int_t)time_ms));
}

static bool
has_come(const json_t *record, const char *name, uint64_t now_ms)
{
	return json_object_get(record, name) != NULL &&
	       now_ms >= field_count(record, name);
}

void
event_queue_init(struct event_queue *queue)
{
	*queue = (struct event_queue){
		.records = json_object(),
		.waiting = json_object(),
		.prune_at = PRUNE_COUNT_MIN,
	};
}

void
event_queue_fini(struct event_queue *queue)
{
	json_decref(queue->records);
	json_decref(queue->waiting);
	json_decref(queue->newest);
}

/* Returns whether the key was queued. */
static bool
drop(struct event_queue *queue, const char *key)
{
	if (json_object_get(queue->waiting, key) == NULL)
		return false;
	report_note("skipping %s, which expired or was deleted while queued", key);
	json_object_del(queue->waiting, key);
	return true;
}

static void
prune(struct event_queue *queue, uint64_t now_ms)
{
	const char *key;
	json_t *record;
	void *next;

	json_object_foreach_safe(queue->records, next, key, record)
	{
		if (has_come(record, "forget", now_ms)) {
			drop(queue, key);
			json_object_del(queue->records, key);
		}
	}
	queue->prune_at = 2 * json_object_size(queue->records) + PRUNE_COUNT_MIN;
}

bool
event_queue_see(struct event_queue *queue, const json_t *item, uint64_t now_ms)
{
	const char *key = field_text(item, "key");
	const char *version = field_text(item, "version");
	const json_t *old = json_object_get(queue->records, key);
	bool is_new = old == NULL ||
		      (has_come(old, "reusable", now_ms) &&
			      strcmp(field_text(old, "version"), version) != 0);
	json_t *record = json_pack("{ss}", "version", version);

	if (json_object_get(item, "ttl_ms") != NULL)
		set_time(record, "expires", now_ms + field_count(item, "ttl_ms"));
	json_object_set_new_nocheck(queue->records, key, record);
	if (json_object_size(queue->records) >= queue->prune_at)
		prune(queue, now_ms);
	return is_new;
}

static int
compare_versions(const void *a, const void *b)
{
	return strcmp(field_text(*(json_t *const *)a, "version"),
		field_text(*(json_t *const *)b, "version"));
}

static void
sort(struct event_queue *queue)
{
	json_t *unsorted = queue->waiting;
	json_t **items = mem_new_array(json_object_size(unsorted), sizeof(json_t *));
	size_t count = 0;
	const char *key;
	json_t *item;

	json_object_foreach(unsorted, key, item)
	{
		items[count++] = item;
	}
	qsort(items, count, sizeof(json_t *), compare_versions);
	queue->waiting = json_object();
	for (size_t i = 0; i < count; i++)
		json_object_set_nocheck(
			queue->waiting, field_text(items[i], "key"), items[i]);
	queue->is_sorted = true;
	json_decref(unsorted);
	free(items);
}

void
event_queue_push(struct event_queue *queue, const json_t *item)
{
	json_t *copy = json_deep_copy(item);

	json_object_set_nocheck(queue->waiting, field_text(item, "key"), copy);
	if (queue->newest != NULL && compare_versions(&copy, &queue->newest) < 0) {
		queue->is_sorted = false;
		json_decref(copy);
	} else {
		json_decref(queue->newest);
		queue->newest = copy;
	}
}

void
event_queue_remove(
	struct event_queue *queue, const char *key, bool is_lost, uint64_t now_ms)
{
	json_t *record = json_object_get(queue->records, key);
	uint64_t expires_ms = field_count(record, "expires");

	/* One that has not run may run if it returns. */
	if (!is_lost && drop(queue, key)) {
		json_object_del(queue->records, key);
		return;
	}
	set_time(record, "reusable", is_lost ? expires_ms : now_ms);
	set_time(record, "forget",
		expires_ms != 0 ? expires_ms + MARGIN_MS
				: now_ms + UNLIMITED_MARGIN_MS);
}

json_t *
event_queue_pop(struct event_queue *queue, uint64_t now_ms)
{
	void *first;

	if (!queue->is_sorted)
		sort(queue);
	while ((first = json_object_iter(queue->waiting)) != NULL) {
		json_t *item = json_incref(json_object_iter_value(first));
		const char *key = field_text(item, "key");

		if (!has_come(
			    json_object_get(queue->records, key), "expires", now_ms)) {
			json_object_del(queue->waiting, key);
			return item;
		}
		drop(queue, key);
		json_decref(item);
	}
	return NULL;
}
