/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/bytes.h"
#include "seal/held.h"

struct attempt;
struct peer;
struct sealer;

/*
 * Datagrams in the format of releases 0.2 and 0.3, which are encrypted with the cluster
 * key itself (docs/protocol.md, §15). A peer is sent such datagrams, and its own count,
 * only after it has answered a challenge.
 *
 * This release marks its challenges in their padding, which those releases ignore, and
 * never answers a marked one. So whoever answers really lacks Noise.
 */

/* Packets that call for a reply are padded to this size, since the old releases reply
 * with no more bytes than they get. */
#define COMPAT_PADDED_SIZE (1 + 8 + 3 + 8)

/* The first packet in this format that was sent in a second. */
struct compat_first {
	uint64_t second;
	uint64_t number;
};

struct compat_datagrams {
	struct held held; /* until their senders have answered */
	struct compat_first firsts[2];
};

/* Returns a packet for a verified peer; empty if there is no common key. */
struct bytes compat_seal(struct sealer *sealer, const struct peer *peer,
	bool is_control, struct bytes body);

/* Challenges whoever is at the attempt's address. An answer completes the attempt. */
void compat_challenge(struct sealer *sealer, const struct attempt *attempt);

void compat_receive(
	struct sealer *sealer, const struct address *from, struct bytes packet);
