/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct member;
struct members;
struct output;

#define CROSSING_PLACE_COUNT 256

/* Counts the bytes that this node sends to members of other zones, before they are
 * sealed. */
struct crossings {
	const struct members *members;
	uint64_t bytes;
	uint64_t sent_to[CROSSING_PLACE_COUNT]; /* short ids, by a hash of the address
						   where each was found last */
};

/* So many bytes are sent to that member; nothing for NULL. */
void crossings_count(
	struct crossings *crossings, const struct member *member, size_t size);

/* The same for an OUTPUT_DATAGRAM. */
void crossings_count_datagram(
	struct crossings *crossings, const struct output *datagram);
