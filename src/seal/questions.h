/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <sodium.h>

#include "base/address.h"
#include "base/now.h"
#include "seal/cipher.h"

/*
 * Questions that only the one can answer who receives packets at an address now. Each
 * is a hash of the start and its address, the time, and a secret of this process, so
 * that nothing is remembered for those who do not answer. They are the cookies of
 * Noise handshakes, with a start of 0, and the challenges of the old format.
 */

/* The longest round trip, queueing included, over which a handshake succeeds. */
#define HANDSHAKE_US (8 * SECOND_US)

#define QUESTIONS_ASKED_COUNT 256

/* Who was asked lately; somebody else with the same place replaces it. */
struct asked {
	uint64_t who; /* the start and its address */
	uint64_t at_us;
};

struct questions {
	uint8_t secret[crypto_shorthash_KEYBYTES];
	struct asked asked[QUESTIONS_ASKED_COUNT];
};

void questions_init(struct questions *questions, const struct cipher *cipher);

/* Returns the question for that start at that address. */
uint64_t question_for(const struct questions *questions, uint64_t start,
	const struct address *from, uint64_t now_us);

/* Returns whether that was asked, within HANDSHAKE_US or up to two seconds more. */
bool question_was(const struct questions *questions, uint64_t question, uint64_t start,
	const struct address *from, uint64_t now_us);

/* The start has answered, so its next unverified packet is challenged at once. */
void question_close(
	struct questions *questions, uint64_t start, const struct address *from);

/* Returns whether the start was not asked at that address in the last tenth of a
 * second. If so, it is asked now. */
bool question_is_due(struct questions *questions, uint64_t start,
	const struct address *from, uint64_t now_us);
