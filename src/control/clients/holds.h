/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>
#include <sys/queue.h>

#include <jansson.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "gossip/types.h"

struct connection;
struct control;

/*
 * The responses in a connection's output that report writes which are not on disk yet.
 * Nothing is sent from the first of them on, but the connection keeps executing
 * requests, so a pipeline shares one flush (group commit). If the flush fails, an error
 * replaces the response.
 */
struct holds {
	/* The connection sets these, and leaves the rest zero. */
	struct control *control;
	struct buffer *output;
	void (*wake)(struct connection *connection); /* holds_release() is due */
	struct connection *connection;

	LIST_ENTRY(holds) entry; /* in `control->holding`, unless it is empty */
	/* Of struct hold. Separate blocks would leave gaps between the stored records.
	 */
	struct buffer queue;
	uint64_t base;    /* the position of the first byte of `output` */
	bool has_binding; /* a response that waits has bound an ephemeral key */
};

/* The write that a response reports. */
struct held_write {
	struct version version; /* zero if it only rests on earlier writes */
	uint64_t until_us;      /* monotonic; when the flush has taken too long */
	bool is_element;        /* the response is part of a batch */
	bool follows_element;   /* and not the first one */
};

/* Forgets all holds, and discards the output. */
void holds_discard(struct holds *holds);

/* Holds the response to request `id`, from offset `start` to the end of the output. */
void holds_add(struct holds *holds, const json_t *id, size_t start,
	const struct held_write *write);

bool holds_are_empty(const struct holds *holds);

/* Returns whether the output ends with a held response. */
bool holds_end_output(const struct holds *holds);

/* Returns when the first hold times out. There must be one. */
uint64_t holds_deadline(const struct holds *holds);

/* Releases the first responses, as far as their outcome is known. */
void holds_release(struct holds *holds);

/* Returns the part of the output that may be sent, and removes what was sent. */
struct bytes holds_sendable(const struct holds *holds);
void holds_consume(struct holds *holds, size_t len);

/* Adds whole lines of kv.lost to the output, if possible before the held responses: the
 * holder of a lock must not learn of its loss late because a disk hangs. */
void holds_overtake(struct holds *holds, struct bytes lines);

/* Begins one commit for the writes that all connections have added since the last. */
void holds_commit_all(struct control *control);

/* Wakes the connections that have responses to release. */
void holds_wake_due(struct control *control);
