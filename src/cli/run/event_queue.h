/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * The events and questions that `rumor answer` has seen, and those that it has yet to
 * run. Each is queued at most once. One that is dropped from the queue is reported.
 *
 * A key can disappear and return, since a daemon that crashes loses its last changes
 * and gets them back from its peers. So a key that is gone is remembered until it
 * expires.
 *
 * An `item` is the object of kv.watch. Times are those of a monotonic clock.
 */
struct event_queue {
	json_t *records; /* by key */
	json_t *waiting; /* items by key */
	json_t *newest;  /* the item with the highest version so far, or NULL */
	bool is_sorted;  /* `waiting` is in the order of versions */
	size_t prune_at; /* the number of records at which old ones are removed */
};

void event_queue_init(struct event_queue *queue);
void event_queue_fini(struct event_queue *queue);

/* Records that a key exists. Returns whether it is a new event. */
bool event_queue_see(struct event_queue *queue, const json_t *item, uint64_t now_ms);

/* Queues a copy of the item for which event_queue_see() has returned true. */
void event_queue_push(struct event_queue *queue, const json_t *item);

/* Records that a key is gone. If `is_lost`, it went in a restart of the daemon, so it
 * stays queued, and is the same event under any version. Otherwise it was deleted or
 * has expired, and writing it again makes a new event. */
void event_queue_remove(
	struct event_queue *queue, const char *key, bool is_lost, uint64_t now_ms);

/* Returns the oldest queued item that has not expired, as a new reference, or NULL. The
 * versions decide: unlike the times in the keys, they respect causality. */
json_t *event_queue_pop(struct event_queue *queue, uint64_t now_ms);
