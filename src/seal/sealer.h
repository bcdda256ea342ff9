/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/pack.h"
#include "seal/drop.h"
#include "seal/keyring.h"
#include "wire/header.h"

/*
 * Seals the datagrams of a node and opens those of others (docs/protocol.md,
 * §15). The node writes and reads plain datagrams and knows nothing of it.
 *
 * A datagram only counts if its sender has answered a question that nobody could have
 * answered before. The question is made from the sender's start, its address and the
 * time, so that nothing is remembered for those who do not answer. What came before the
 * answer is held back for a moment, and handed over after it.
 *
 * Nobody who has not answered is sent more bytes than came from its address.
 */
struct sealer;

/* The largest datagram of a node, and by how much sealing can make it longer. */
#define SEALER_DATAGRAM_SIZE_MAX 1452
#define SEALER_OVERHEAD_MAX 20

/* What a packet contains. The bytes are valid until the next call and may be empty. */
struct opened {
	struct bytes datagram; /* for the node */
	struct bytes reply;    /* to be sent to the address that the packet came from */
	bool is_for_former_start; /* an authentic datagram was dropped for that reason
				   */
};

/* `header` is that of the node's datagrams. The keyring is borrowed, and so are the
 * `drops`, where packets are counted that do not count. Not more than `peer_count_max`
 * other starts are remembered. */
struct sealer *sealer_new(struct keyring *keyring, const struct header *header,
	size_t peer_count_max, struct seal_drops drops[SEAL_DROP_COUNT]);
void sealer_free(struct sealer *sealer);

/* The number of the last packet that was sent. A sealer that goes on with the start of
 * another one has to go on from there, before it sends any. */
uint64_t sealer_number(const struct sealer *sealer);
void sealer_go_on(struct sealer *sealer, uint64_t number);

/* Seals a datagram, usually as one packet, or as one for each key if it is not known
 * which of them the receiver has. A datagram to an unverified address that is too short
 * to be challenged follows a longer control packet. Returns how many packets there are,
 * valid until the next call. */
size_t sealer_seal(struct sealer *sealer, const struct address *to,
	struct bytes datagram, uint64_t now_us, const struct bytes **ret_packets);

/* Opens a packet that came from that address. */
void sealer_open(struct sealer *sealer, const struct address *from, struct bytes packet,
	uint64_t now_us, struct opened *ret_opened);

/* Returns the next datagram that was held back and now counts; valid until the next
 * call. Call it after each sealer_open() until it returns false. */
bool sealer_next_held(
	struct sealer *sealer, struct address *ret_from, struct bytes *ret_datagram);

/* Returns the name of the best key that packets of this start came with, or 0. It seals
 * with that key because it knows that this node has it. */
uint64_t sealer_key_of(const struct sealer *sealer, uint64_t start);

/* Returns whether a handshake with that address is complete. */
bool sealer_has_peer_at(const struct sealer *sealer, const struct address *address);

/* Returns whether the keyring has changed since the last call, because another member
 * sent a key. Keep it on disk, and then call keyring_keep(). */
bool sealer_has_new_key(struct sealer *sealer);

/* Returns whether others have received packets from this start that it has not sent:
 * the machine was put back with its memory, or copied with it. It needs a new start. */
bool sealer_was_put_back(const struct sealer *sealer);

/* --- notices: requests and responses between the owners of two sealers --- */

#define SEALER_NOTICE_SIZE_MAX 1200

/* Is given the body of each notice or response, and the key that it came with. Returns
 * whether the body is accepted; for a notice, `response` is then sent back. */
typedef bool (*sealer_notice_handler)(void *context, const struct key *over,
	struct bytes body, struct writer *response);

/* Without a handler, notices are ignored. */
void sealer_on_notice(
	struct sealer *sealer, sealer_notice_handler handler, void *context);

/* Returns a notice for a start and where to send it; valid until the next call. It is
 * empty if that start has not proved to be alive. The response repeats the token. */
struct bytes sealer_seal_notice(struct sealer *sealer, uint64_t start, uint64_t token,
	struct bytes body, uint64_t now_us, struct address *ret_to);

/* Returns the token of the last accepted response from a start, or 0. */
uint64_t sealer_response_of(const struct sealer *sealer, uint64_t start);
