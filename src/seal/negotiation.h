/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/address.h"
#include "base/bytes.h"

struct peer;
struct sealer;

/*
 * Decides when a sealer starts a handshake, and handles the packets of handshakes
 * (docs/decisions/0034-noise.md).
 */

/* Queues a datagram for an address that has no session, and starts a handshake. */
void negotiation_connect(
	struct sealer *sealer, const struct address *to, struct bytes body);

/* Starts a handshake with a peer if its session is old or has an old key. */
void negotiation_review(
	struct sealer *sealer, const struct peer *peer, const struct address *to);

/* Asks the sender of a packet with that index for a handshake. */
void negotiation_request(
	const struct sealer *sealer, const struct address *to, uint32_t index);

/* Handles an INIT, a RESPONSE, a COOKIE or an UNKNOWN. */
void negotiation_receive(
	struct sealer *sealer, const struct address *from, struct bytes packet);
