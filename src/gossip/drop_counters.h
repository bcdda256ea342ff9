/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/now.h"
#include "gossip/types.h"

/* Counts the datagrams, streams and records that a node rejects, by reason. */
struct drop_counters {
	struct outputs *outputs;
	uint64_t counts[DROP_COUNT];
	struct stray foreign;  /* from another cluster */
	struct stray outdated; /* of another version */
	struct stray flooding; /* with more than there is room for */
};

/* Counts input from another cluster (DROP_FOREIGN) or protocol version (DROP_VERSION),
 * or a record over the limits (DROP_FLOOD). Emits a notice at most once an hour for
 * each reason. */
void drop_count_stray(struct drop_counters *drops, enum drop reason,
	const struct address *from, struct now now);
