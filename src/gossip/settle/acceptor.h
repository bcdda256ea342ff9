/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "gossip/settle/promises.h"
#include "wire/message.h"

struct member;

/*
 * The acceptor of CASPaxos (Rystsov 2018), for each key. The ballot is the timestamp of
 * the proposed write, and the store holds the accepted value.
 *
 * This node promises a ballot if it has nothing newer than the version that the write
 * replaces, and the ballot exceeds all that it has stored or promised for the key. It
 * confirms a write that it has flushed, unless it has promised a higher ballot. Gossip
 * stores writes regardless of promises, which is harmless: only confirmations count.
 */

struct response {
	struct message message; /* a VOTE */
	uint64_t change;        /* it may be sent when this one is flushed */
};

/* Answers a PROPOSE of a member, which may be this node itself, with a VOTE. Returns
 * false if it needs no response. */
bool acceptor_answer(struct promises *promises, const struct settle_request *request,
	struct member *asker, struct response *ret_response);
