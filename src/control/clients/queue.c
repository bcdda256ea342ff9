/* SPDX-License-Identifier: MIT */
#include "control/clients/queue.h"

void
queue_init(struct queue *queue)
{
	*queue = (struct queue){0};
	TAILQ_INIT(&queue->fresh);
	TAILQ_INIT(&queue->busy);
}

static struct places *
places_of(struct queue *queue, bool is_fresh)
{
	return is_fresh ? &queue->fresh : &queue->busy;
}

void
queue_add(struct queue *queue, struct place *place, bool is_fresh)
{
	if (place->queue != NULL && (place->is_fresh || !is_fresh))
		return;
	place_leave(place);
	place->queue = queue;
	place->is_fresh = is_fresh;
	queue->count++;
	TAILQ_INSERT_TAIL(places_of(queue, is_fresh), place, entry);
}

struct connection *
queue_take(struct queue *queue)
{
	struct place *fresh = TAILQ_FIRST(&queue->fresh);
	struct place *busy = TAILQ_FIRST(&queue->busy);
	struct place *next =
		busy == NULL || (fresh != NULL && !queue->was_fresh) ? fresh : busy;

	if (next == NULL)
		return NULL;
	queue->was_fresh = next->is_fresh;
	place_leave(next);
	return next->connection;
}

void
place_leave(struct place *place)
{
	if (place->queue == NULL)
		return;
	TAILQ_REMOVE(places_of(place->queue, place->is_fresh), place, entry);
	place->queue->count--;
	place->queue = NULL;
}
