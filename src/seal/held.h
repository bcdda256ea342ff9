/* SPDX-License-Identifier: MIT */
#pragma once

#include <sys/queue.h>

#include "base/address.h"
#include "base/bytes.h"

/*
 * Authentic datagrams from addresses that are not verified yet. Each is kept for
 * HANDSHAKE_US at most, and only so many at a time.
 */

#define HELD_COUNT_MAX 256

struct held_datagram {
	TAILQ_ENTRY(held_datagram) link;
	uint64_t start;
	uint64_t number; /* of the packet */
	uint64_t since_us;
	struct address from;
	size_t len;
	uint8_t data[];
};

struct held {
	TAILQ_HEAD(held_list, held_datagram) order; /* the oldest first */
	size_t count;
};

void held_init(struct held *held);
void held_fini(struct held *held);

/* Copies a datagram. If there are too many, the oldest one is lost. */
void held_put(struct held *held, uint64_t start, uint64_t number,
	const struct address *from, struct bytes datagram, uint64_t now_us);

/* Removes the oldest datagram of that start from that address, and returns it for
 * free(); or NULL. */
struct held_datagram *held_take(
	struct held *held, uint64_t start, const struct address *from, uint64_t now_us);
