/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/buffer.h"
#include "base/bytes.h"
#include "base/pack.h"
#include "seal/drop.h"
#include "seal/keyring.h"
#include "wire/header.h"

/*
 * Encrypts the datagrams of a node and decrypts those of others (docs/protocol.md,
 * §15). The node writes and reads plain datagrams and knows nothing of it.
 *
 * Datagrams travel in Noise sessions, and wait while a handshake is under way.
 *
 * An address that no handshake has verified is sent no more bytes in reply than came
 * from it.
 */
struct sealer;

/* The largest datagram of a node, and by how much sealing can make it longer. */
#define SEALER_DATAGRAM_SIZE_MAX 1452
#define SEALER_OVERHEAD_MAX 20

/* The bytes are valid during a call, in which the sealer must not be changed. */
struct sealer_hooks {
	void (*send)(void *context, const struct address *to, struct bytes packet);

	/* A datagram for the node. */
	void (*receive)(
		void *context, const struct address *from, struct bytes datagram);

	void *context;
};

struct sealer_settings {
	struct keyring *keyring;  /* borrowed */
	struct seal_drops *drops; /* borrowed: SEAL_DROP_COUNT counters */
	struct header header;     /* of the node's datagrams */
	size_t peer_count_max;    /* how many other starts are remembered */
	struct sealer_hooks hooks;
};

struct sealer *sealer_new(const struct sealer_settings *settings);
void sealer_free(struct sealer *sealer);

/* Sends a datagram, at once or after a handshake. */
void sealer_send(struct sealer *sealer, const struct address *to, struct bytes datagram,
	uint64_t now_us);

/* Handles a packet that came from that address. */
void sealer_receive(struct sealer *sealer, const struct address *from,
	struct bytes packet, uint64_t now_us);

/* Wipes the sessions that have ended. Call it every few seconds or more often; it is
 * not needed for them to stop working. */
void sealer_tick(struct sealer *sealer, uint64_t now_us);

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

/* --- a reload: another sealer continues with the same start --- */

/* The number of the last packet that was sent. The other sealer has to go on from
 * there, before it sends any. */
uint64_t sealer_number(const struct sealer *sealer);
void sealer_go_on(struct sealer *sealer, uint64_t number);

/* Initializes the buffer with the peers and their sessions. It is secret: it must not
 * reach a disk, and this sealer must not be used afterwards. */
void sealer_save(const struct sealer *sealer, struct buffer *ret_saved);

/* Gives a new sealer what was saved, on the same monotonic clock. What it cannot read
 * is skipped, which only costs handshakes. */
void sealer_restore(struct sealer *sealer, struct bytes saved);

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
