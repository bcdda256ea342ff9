/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "control/api/control.h"
#include "gossip/types.h"
#include "seal/drop.h"

struct driver;
struct key_history;

/*
 * Packets and streams that never reach the node, because they are not sealed as they
 * are here. The log names one sender for each reason, once an hour.
 */
struct drops {
	uint64_t counts[SEAL_DROP_COUNT]; /* at the last look */
	struct stray strays[SEAL_DROP_COUNT];
	bool has_removed_key; /* the last sender with a foreign key */
};

/* Looks for new ones and tells of them: from time to time. */
void drops_look(struct drops *drops, const struct driver *driver,
	const struct key_history *history);

/* Adds them to what programs are told. */
void drops_fill(const struct drops *drops, struct strain *strain);
