/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/address.h"
#include "base/bytes.h"

struct peer;
struct sealer;

/*
 * Decides when a sealer starts a handshake and in which format, and handles the packets
 * of Noise handshakes (docs/decisions/0034-noise.md).
 *
 * What members announce only decides which handshake is tried. Data is sent in the old
 * format only after the old handshake, which two nodes that have Noise never complete.
 * So no loss of packets can force that format on them.
 */

/* Queues a datagram that cannot be sent yet. `peer` is the one that was last at the
 * address, or NULL. */
void negotiation_connect(struct sealer *sealer, const struct peer *peer,
	const struct address *to, struct bytes body);

/* Starts a handshake with a peer if its session is old or has an old key, or if it may
 * have changed its release. */
void negotiation_review(
	struct sealer *sealer, struct peer *peer, const struct address *to);

/* Asks the sender of a packet for a Noise handshake. The index is that of the packet,
 * or 0 for one in the old format. */
void negotiation_request(
	const struct sealer *sealer, const struct address *to, uint32_t index);

/* The other side has asked for that. Anyone can forge this, so it ends nothing. */
void negotiation_requested(
	struct sealer *sealer, const struct address *from, uint32_t index);

/* Handles an INIT, a RESPONSE, a COOKIE or an UNKNOWN. */
void negotiation_receive(
	struct sealer *sealer, const struct address *from, struct bytes packet);
