/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/err.h"
#include "base/pack.h"

/*
 * The header at the beginning of every datagram, and of each direction of every stream
 * (docs/protocol.md, §1). It names the sender, its cluster and its version.
 */
struct header {
	uint8_t version;
	uint8_t features; /* the highest feature level that the sender supports */
	uint64_t cluster; /* hash of the cluster's name */
	uint64_t sender;  /* a random number that the sender draws at each start */
};

/* Returns the field `cluster` for the name of a cluster. */
uint64_t header_cluster(const char *name);

void header_write(struct writer *writer, const struct header *header);

/* Returns ERR_MALFORMED if the header is cut short, and ERR_VERSION for a version that
 * this node does not support. */
enum err header_read(struct reader *reader, struct header *ret_header);
