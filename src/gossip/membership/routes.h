/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "gossip/membership/probe.h"

/*
 * Where members are reached: an address that answers is kept. When a member is heard
 * from another address, or says that it has another one, both are pinged with a fresh
 * random number, and the other one is taken when it answers and the old one does not
 * (as QUIC validates a path, RFC 9000 §9). So a new lease, another interface or a host
 * that wakes up elsewhere is noticed within a probe, and neither two addresses of one
 * host nor a forged packet makes anybody flap.
 */

/* The member was heard from that address, or tells it as its own. */
void routes_on_address(struct probes *probes, struct member *member,
	const struct address *address, uint64_t now_us);

/* The member's other address has answered a ping that its own one has not. */
void routes_compare(struct probes *probes, struct member *member, uint64_t now_us);

/* The member's own address did not answer when the two were compared. True when the
 * member is reached at the other one from now on. */
bool routes_on_silence(struct member *member);

/* Whether that is where the member is, so that it may be sent more than it sent. */
bool routes_is_proved(const struct member *member, const struct address *address);
