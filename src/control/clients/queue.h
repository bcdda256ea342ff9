/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/queue.h>

struct connection;

/*
 * The connections to one socket that have something to do, in the order in which they
 * get a turn.
 *
 * One that comes with a new request is fresh. One that had more to do than fitted into
 * its last turn, or is only to be told of something, is busy. A fresh and a busy one
 * are served alternately. So a short request waits for one busy connection, however
 * many there are, and the busy ones always get half of the turns.
 */
TAILQ_HEAD(places, place);

struct queue {
	struct places fresh;
	struct places busy;
	size_t count;
	bool was_fresh; /* the last one */
};

/* Of one connection. */
struct place {
	TAILQ_ENTRY(place) entry;
	struct queue *queue; /* where it waits; NULL: it does not */
	bool is_fresh;
	struct connection *connection;
};

void queue_init(struct queue *queue);

/* One that waits already keeps its place, but a busy one can become fresh. */
void queue_add(struct queue *queue, struct place *place, bool is_fresh);

/* Returns the next connection, which does not wait any more, or NULL. */
struct connection *queue_take(struct queue *queue);

/* Gives up a place, if the connection waits. */
void place_leave(struct place *place);
