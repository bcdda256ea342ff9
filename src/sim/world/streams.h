/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/world/world.h"

/* TCP connections between hosts: bytes keep their order and are not lost, but a
 * connection breaks when its path is cut or a host goes. */

/* A host opens a stream to an address. */
void streams_open(struct host *host, uint32_t stream, const struct address *address);

/* Sends what the node has to send on a stream. */
void streams_pump(struct host *host, uint32_t stream);

/* The node closes a stream. */
void streams_close(struct host *host, uint32_t stream);

/* Delivers an event of a stream. */
void streams_deliver(struct host *host, const struct event *event);

/* Handles an event of a stream that cannot be delivered, because its path is cut or its
 * host has gone. */
void streams_fail(struct host *host, const struct event *event);

/* The host goes: its peers learn that their streams have ended. */
void streams_break(struct host *host);
