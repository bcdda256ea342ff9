/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/buffer.h"
#include "base/err.h"
#include "gossip/membership/members.h"
#include "wire/message.h"

struct exchange;
struct exchanges;

/*
 * Streams through a relay (docs/decisions/0026-relays.md). The initiator connects to
 * the relay and sends RELAY. The relay connects to the next member in the same way, and
 * then copies bytes between its two streams, the legs. Inside, the two ends have an
 * ordinary exchange, from the header on.
 */
struct tunnel {
	/* Of a stream that this node opens. */
	uint64_t hop; /* short id of the member that it connects to; 0 without RELAY */
	struct address hop_address;

	struct message request; /* the RELAY to send, or the one received */
	bool is_requested;      /* one has arrived and is not handled yet */
	bool is_inside;         /* of an end: the next member's header has passed */

	/* Of a leg. */
	bool is_leg;
	struct exchange *partner; /* the other leg; NULL once that has ended */
	struct buffer queue;      /* bytes from the partner that are not sent yet */
};

/* Returns the member through which streams to this one go; NULL if they are direct. */
struct member *tunnel_relay(
	const struct members *members, const struct member *member, uint64_t now_us);

/* Makes a new outgoing exchange go through `relay` to its member. */
void tunnel_through(struct exchange *exchange, const struct member *relay);

/* Gives the path and the partner of a pending exchange to the one that replaces it. */
void tunnel_move(struct exchange *to, struct exchange *from);

/* Handles the RELAY of an incoming exchange, which becomes a leg unless this node is
 * the target. Opening the other leg can end any exchange, this one too. Returns false
 * if the stream is to be closed. */
bool tunnel_accept(struct exchanges *exchanges, struct exchange *exchange);

/* Passes what a leg has received to its partner. Returns ERR_TOO_LARGE if the partner
 * is too far behind; it still sends what it has. */
enum err tunnel_forward(struct exchange *leg);

/* Adds queued bytes to what a leg sends. Returns false if there are none. */
bool tunnel_say(struct exchange *leg);

/* Notes that a stream works. Call it after each input: during a join, the peer becomes
 * a member only after its header. */
void tunnel_on_received(const struct exchange *exchange);

/* Neither side can connect, although datagrams pass, as between two NATs. Chooses a
 * relay for the next streams to the member. Returns false if there is none. */
bool tunnel_on_blocked(
	struct exchanges *exchanges, struct member *member, uint64_t now_us);

/* Notes that an exchange has failed, which may show that its relay does not help. */
void tunnel_on_failed(const struct exchange *exchange);
