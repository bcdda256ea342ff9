/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "seal/keyring.h"
#include "sim/world/world.h"

/*
 * The datagrams of hosts pass through the daemon's sealer, with its handshake, held
 * datagrams and replay window. Only the cipher is left out: it would change neither
 * sizes nor timing, and it costs as much CPU time as the protocol.
 */

/* Returns a keyring with one key, whose packets stay in plaintext. */
struct keyring *sealing_keyring_new(void);

/* Gives a host that has a new node a sealer, if the world is encrypted, and frees it.
 * Its sequence numbers continue, so peers do not notice a restored snapshot, and the
 * node has to cope with that by itself. They also continue after a reload. */
void sealing_start(struct host *host);
void sealing_stop(struct host *host);

/* Sends a datagram of the node. */
void sealing_send(struct host *host, const struct address *to, struct bytes datagram);

/* Sends a packet as it is. `to` is NULL if no host runs at its address. */
void sealing_transmit(struct host *host, const struct host *to, struct bytes packet);

/* Handles a packet, and gives the node the datagrams that this releases. */
void sealing_receive(struct host *host, const struct host *from, struct bytes packet);

/* The size of the IP packet for the datagram that a host has just sent. */
size_t sealing_wire_size(const struct host *host, struct bytes datagram);

/* The size of so many bytes on a stream once they are encrypted. */
size_t sealing_stream_size(const struct world *world, size_t len);
