/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "seal/sealer.h"

/*
 * Three sealers with one cluster key and real cryptography. Every packet goes into one
 * recording, from which the test delivers it, in any order and as often as it likes.
 */

#define END_COUNT 3
#define RECORDED_COUNT_MAX 2048

struct end {
	struct keyring *keyring;
	struct sealer *sealer;
	struct seal_drops drops[SEAL_DROP_COUNT];
	uint64_t start;
	size_t received_count;
	size_t last_len;
	uint8_t last[SEALER_DATAGRAM_SIZE_MAX]; /* that it has received */
	struct address address;
};

struct recorded {
	struct address from;
	struct address to;
	size_t len;
	uint8_t data[SEALER_DATAGRAM_SIZE_MAX + SEALER_OVERHEAD_MAX];
};

extern struct end ends[END_COUNT];
extern struct recorded recorded[RECORDED_COUNT_MAX];
extern size_t sent_count;
extern size_t delivered_count; /* where deliver_all() continues */
extern uint64_t now_us;

/* The fixture. The ends have the starts 1 to 3. */
void ends_set_up(void);
void ends_tear_down(void);

/* Replaces the sealer by one that knows nobody, or by one that continues. */
void end_restart(size_t index, uint64_t start);
void end_reload(size_t index);

/* Gives an end a key that is on disk; its secret is made from the number. */
const struct key *end_add_key(size_t index, uint32_t number, enum key_kind kind);

void record(const struct address *from, const struct address *to, struct bytes packet);
struct bytes recorded_bytes(size_t place);

/* Sends a datagram with that text. */
void say(size_t from, size_t to, const char *text);
void say_at(size_t from, const struct address *to, const char *text);

/* Delivers a packet to the end that has its destination address, if any. */
void deliver(size_t place);

/* Delivers what is on its way after that time, but not the replies. */
void deliver_after(uint64_t delay_us);
void deliver_all(void);
void lose_all(void);

/* Has one end open a session with another, and resets their counts. */
void meet(size_t from, size_t to);

/* How many packets from that place on have this first byte. */
size_t count_type(size_t first, uint8_t type);

uint64_t drop_count(size_t index, enum seal_drop why);

/* Asserts how many datagrams an end has received, and the text of the last one. */
#define assert_heard(index, count, text)                                             \
	do {                                                                         \
		ck_assert_uint_eq(ends[index].received_count, count);                \
		ck_assert(bytes_equal(end_last_text(index), bytes_of_string(text))); \
	} while (0)
struct bytes end_last_text(size_t index);
