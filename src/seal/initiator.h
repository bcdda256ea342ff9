/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

#include "base/address.h"
#include "base/buffer.h"
#include "base/bytes.h"
#include "base/table.h"
#include "seal/handshake.h"
#include "seal/keyring.h"
#include "seal/noise.h"
#include "seal/session.h"

/*
 * The handshakes that this node has begun: one attempt for each address, with the
 * datagrams that wait for it. There are no timers. The node repeats what is important,
 * and the same INIT is sent again with its next datagram.
 */

/* The first message under one cluster key. */
struct offer {
	uint64_t key;
	struct noise noise;
	uint8_t message[FIRST_MESSAGE_SIZE];
};

struct attempt {
	TAILQ_ENTRY(attempt) link;
	struct address to;
	struct session *session; /* reserves the index */
	struct offer *offers[KEY_COUNT_MAX];
	struct buffer queue; /* for each datagram: u64 time, u16 length, body */
	uint64_t since_us;
	uint64_t sent_us;  /* when the caller last sent for it; 0 = never */
	uint64_t cookie;   /* 0 = none */
	bool awaits_reply; /* no unauthenticated reply was acted on since `sent_us` */
};

struct initiator {
	struct sessions *sessions;
	struct table by_address;                 /* by address_hash() */
	TAILQ_HEAD(attempt_list, attempt) order; /* the oldest first */
	size_t count_max;
	size_t queued_size; /* of all attempts */
};

void initiator_init(
	struct initiator *initiator, struct sessions *sessions, size_t count_max);
void initiator_fini(struct initiator *initiator);

/* Discards the datagrams that have waited too long, and ends old attempts. */
void initiator_expire(struct initiator *initiator, uint64_t now_us);

/* Return NULL if there is none. */
struct attempt *initiator_find(const struct initiator *initiator, uint32_t index);
struct attempt *initiator_find_at(
	const struct initiator *initiator, const struct address *to);

/* Returns the attempt for the address, which may be new. If there are too many, the
 * oldest one ends. */
struct attempt *initiator_get(
	struct initiator *initiator, const struct address *to, uint64_t now_us);

void attempt_end(struct initiator *initiator, struct attempt *attempt);

/* Writes the INIT under a key into `room`, and returns it. */
struct bytes attempt_write_init(const struct initiator *initiator,
	struct attempt *attempt, const struct key *key,
	uint8_t room[INIT_SIZE + COOKIE_SIZE]);

/* Reads a RESPONSE. Returns the session, which the caller then owns, or NULL if the
 * packet is not authentic. */
struct session *attempt_take_response(const struct initiator *initiator,
	struct attempt *attempt, struct bytes packet, uint64_t now_us,
	uint8_t *ret_tick);

/* --- the queue --- */

/* Copies the body of a datagram. If the queue is full, older datagrams are lost. */
void attempt_queue(struct initiator *initiator, struct attempt *attempt,
	struct bytes body, uint64_t now_us);

/* Takes the next datagram, which is valid until the attempt changes. Those from before
 * the echoed tick are skipped: they would have been lost without the queue too, and
 * their responses would look like long round trips. */
bool attempt_dequeue(struct initiator *initiator, struct attempt *attempt, uint8_t tick,
	uint64_t now_us, struct bytes *ret_body);
