/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"

struct arrival;
struct peer;
struct sealer;

/*
 * The control packets between two verified peers: reports of duplicates, new cluster
 * keys and notices. This module also implements the functions for notices of sealer.h.
 */

/* The first byte in a control packet. An empty one only confirms a session. */
enum control_type {
	CONTROL_REACHED = 3,  /* varint number of your last packet that has arrived */
	CONTROL_KEY = 4,      /* u32 number, u64 name; the secret, or nothing */
	CONTROL_NOTICE = 5,   /* u64 token, body */
	CONTROL_RESPONSE = 6, /* u64 token of the notice, body */
};

/* Handles a control packet that is no replay. */
void peer_control_take(
	struct sealer *sealer, struct peer *peer, const struct arrival *arrival);

/* A packet has come twice. Its sender may have been put back with its memory, and then
 * counts the same numbers again. */
void peer_report_duplicate(
	struct sealer *sealer, struct peer *peer, const struct address *to);

/* Gives a peer the best key if it is not known to have it. */
void peer_give_key(struct sealer *sealer, struct peer *peer, const struct address *to);
