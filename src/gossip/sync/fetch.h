/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/queue.h>

#define HOLDER_COUNT_MAX 4

/* The most bytes of the record in one PART. An incomplete part is lost with its stream.
 */
#define PART_SIZE ((size_t)8192)

/* A large record that this node lacks. fetches.h schedules it, and transfer.h receives
 * it. */
struct fetch {
	TAILQ_ENTRY(fetch) entry;
	uint64_t hash;
	uint64_t holders[HOLDER_COUNT_MAX]; /* short ids of members that have it */
	size_t holder_count;
	size_t turn;          /* the index of the holder that is asked, or is next */
	size_t asked_count;   /* without attempts that brought something to keep */
	struct giver *giver;  /* in one of its queues */
	uint64_t begin_at_us; /* it is not asked for before */

	bool is_under_way; /* it is in that queue of its giver */
	uint8_t *data;     /* the bytes that have arrived */
	size_t len;
	size_t size;   /* of the record; 0 until the first part arrives */
	bool complete; /* everything has arrived, and was accepted or not */

	/* Earlier attempts, by how they ended. */
	size_t stalled_count;
	size_t refused_count; /* the holder's queue was full */
	size_t left_count;    /* it was abandoned as slow */

	/* The last attempt. */
	uint32_t stream;    /* 0 if it is over */
	uint64_t asked_us;  /* when it began */
	uint64_t queued_us; /* since when it waits at the holder; 0 if it does not */
	uint64_t began_us;  /* when it began, or that wait ended */
	size_t gained_len;  /* since then */
	uint64_t looked_us; /* when other holders were last sent INTEREST */
	bool denied;        /* the peer does not have it */
};

/* Drops the bytes that have arrived. */
static inline void
fetch_clear(struct fetch *fetch)
{
	free(fetch->data);
	fetch->data = NULL;
	fetch->len = 0;
	fetch->size = 0;
}
