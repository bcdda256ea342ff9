/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/queue.h>
#include <sys/types.h>

#include "base/shares.h"

struct connection;

/*
 * The seats for connections at one socket. Who comes always gets one: when all are
 * taken, the user with the most idle connections loses the one that has been quiet for
 * the longest time. So nobody is kept out by others, nor by a program of their own that
 * never closes its connections.
 *
 * A connection with a watch or ephemeral keys is never closed for another. Each watch,
 * and the ephemeral keys of a connection together, count as a bond. There may be three
 * quarters as many bonds as seats, so that there is always a connection to close. A
 * user may have as many as are still free for others then, so that the first to come do
 * not take all.
 *
 * The memory for watches and for buffered data (requests that are not complete or not
 * answered, and responses that are not read) is limited for all together. When it is
 * exceeded, the user with most of it loses the longest-quiet connection that buffers a
 * substantial part. Closing the largest instead would let stalled clients keep out one
 * that reads. Only if the memory is mostly in watches does the largest connection go.
 */
struct seats {
	size_t count_max; /* at least 2 */
	size_t size_max;  /* bytes of memory */
	size_t count;
	size_t bond_count;
	size_t size;
	struct shares idle;     /* connections without bonds, by uid */
	struct shares bonds;    /* by uid */
	struct shares sizes;    /* by uid */
	TAILQ_HEAD(, seat) all; /* the least recently used first */
};

/* The seat of one connection. */
struct seat {
	TAILQ_ENTRY(seat) entry;
	struct seats *seats;
	uid_t uid;
	struct connection *connection;
	size_t bond_count;
	size_t size;
	size_t buffered_size; /* the part of `size` that is not for watches */
};

/* The connection that has to be closed before another can come, or NULL. */
struct connection *seats_find_idlest(const struct seats *seats);

/* The connection that has to be closed because of its memory, or NULL. */
struct connection *seats_find_holder(const struct seats *seats);

/* There must be a free seat. */
void seat_take(struct seat *seat, struct seats *seats, uid_t uid,
	struct connection *connection);

void seat_leave(struct seat *seat);

/* The client has asked or read something, and holds so many bytes of memory now: the
 * connection is the last of its user to be closed. */
void seat_touch(struct seat *seat, size_t buffered_size, size_t watch_size);

/* Adds a bond, before there is what it stands for. False when the user may have no
 * other. */
bool seat_add_bond(struct seat *seat);

void seat_set_bonds(struct seat *seat, size_t count);
