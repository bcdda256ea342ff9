/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/pack.h"
#include "wire/limits.h"

/* What a member record says about the member. */
enum member_claim {
	CLAIM_ALIVE = 0,
	CLAIM_DEAD = 1,
	CLAIM_LEFT = 2,
};

/* What a member reports about itself: bits of the first byte of the extension. */
enum member_fault {
	FAULT_DISK = 1,
	FAULT_LOSS = 2,
};

/* The value of a member record. The texts are borrowed and do not end with a NUL. */
struct member_info {
	uint64_t start; /* a random number that the member draws at each start; not 0 */
	enum member_claim claim;
	struct address address; /* the address at which most nodes see the member */
	struct address other; /* another one at which it may be reached; usually none */
	uint8_t features;
	struct bytes name;
	struct bytes zone;
	struct bytes software;
	struct bytes extension; /* the faults, then fields of later releases */
};

/* The longest value, extension included. Its record fits in the smallest datagram. */
#define MEMBER_INFO_LEN_MAX 384

void member_info_write(struct writer *writer, const struct member_info *info);

/* Returns ERR_MALFORMED if the value is cut short or too long, has no name, contains
 * control characters, or exceeds a limit. */
enum err member_info_read(struct bytes value, struct member_info *ret_info);

bool member_info_has_fault(const struct member_info *info, enum member_fault fault);

/* Returns whether a listed member needs an upgrade. One that has left matters only if
 * it knew no voters. */
static inline bool
member_is_too_old(unsigned features, bool has_left)
{
	return features < (has_left ? WIRE_FEATURES_VOTERS : WIRE_FEATURES_MIN);
}

/* Returns the short form of a node's id, its first eight bytes. It is never 0. */
uint64_t short_id_of(const uint8_t id[WIRE_ID_SIZE]);

/* The address can be none. */
void address_write(struct writer *writer, const struct address *address);

/* If the address family is unknown or the port is 0, marks the reader as failed. */
struct address address_read(struct reader *reader);
