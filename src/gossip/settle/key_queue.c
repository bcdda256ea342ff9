/* SPDX-License-Identifier: MIT */
#include "gossip/settle/key_queue.h"

#include <stdint.h>
#include <stdlib.h>
#include <sys/queue.h>

#include "base/mem.h"
#include "base/table.h"
#include "gossip/settle/leases.h"
#include "gossip/settle/settling_parts.h"

/* It is never empty. The first write has the turn. */
struct key_queue {
	TAILQ_HEAD(write_list, settling) writes;
	size_t length;
};

static uint64_t
queue_id_of(const struct settling *settling)
{
	return lease_key_of(settling->task.view.key) ^ settling->task.asks_all;
}

bool
key_queue_enter(struct settling *settling)
{
	struct table *queues = &settling->settlings->queues;

	if (settling->queue == NULL) {
		uint64_t id = queue_id_of(settling);

		settling->queue = table_find(queues, id);
		if (settling->queue == NULL) {
			settling->queue = mem_new(sizeof(*settling->queue));
			TAILQ_INIT(&settling->queue->writes);
			table_put(queues, id, settling->queue);
		}
		TAILQ_INSERT_TAIL(&settling->queue->writes, settling, queue_entry);
		settling->queue->length++;
	}
	return TAILQ_FIRST(&settling->queue->writes) == settling;
}

size_t
key_queue_length(const struct settling *settling)
{
	return settling->queue == NULL ? 0 : settling->queue->length;
}

struct settling *
key_queue_leave(struct settling *settling, bool has_timed_out)
{
	struct key_queue *queue = settling->queue;
	bool had_turn;

	if (queue == NULL)
		return NULL;
	had_turn = TAILQ_FIRST(&queue->writes) == settling;
	TAILQ_REMOVE(&queue->writes, settling, queue_entry);
	settling->queue = NULL;
	if (--queue->length == 0) {
		free(table_remove(&settling->settlings->queues, queue_id_of(settling)));
		return NULL;
	}
	if (had_turn && has_timed_out) {
		struct settling *newest = TAILQ_LAST(&queue->writes, write_list);

		TAILQ_REMOVE(&queue->writes, newest, queue_entry);
		TAILQ_INSERT_HEAD(&queue->writes, newest, queue_entry);
	}
	return had_turn ? TAILQ_FIRST(&queue->writes) : NULL;
}
