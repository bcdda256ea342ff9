/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/address.h"
#include "base/err.h"

/* Why a packet or a stream was dropped before the node has seen it. */
enum seal_drop {
	SEAL_DROP_OPEN,    /* it is not sealed */
	SEAL_DROP_FOREIGN, /* it is sealed with a key that is not in the keyring */
	SEAL_DROP_DAMAGED, /* it was changed on its way, or is nothing that is sealed */
	SEAL_DROP_REPEATED, /* it has arrived before, or is very late */
	SEAL_DROP_UNPROVED, /* its sender has not completed a handshake */
	SEAL_DROP_LEGACY,   /* its sender seems to run a release without Noise */
	SEAL_DROP_COUNT,
};

/* Those of one kind since the start, and who has sent the last one. */
struct seal_drops {
	uint64_t count;
	struct address from;
	bool has_key_id;     /* for a packet with a foreign key */
	uint16_t claimed_id; /* of that key; not authenticated */
};

/* Counts one. The reason is ERR_VERSION, ERR_FOREIGN, ERR_MALFORMED or ERR_DUPLICATE in
 * the order above, or ERR_DENIED for the last one; any other is SEAL_DROP_UNPROVED. */
void seal_drop(struct seal_drops drops[SEAL_DROP_COUNT], enum err err,
	const struct address *from);
