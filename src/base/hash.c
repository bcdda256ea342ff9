/* SPDX-License-Identifier: MIT */
#include "base/hash.h"

#include <endian.h>
#include <stdalign.h>
#include <stdlib.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/mem.h"

uint64_t
hash_bytes(struct bytes bytes, uint64_t seed)
{
	return XXH3_64bits_withSeed(bytes.data, bytes.len, seed);
}

uint64_t
hash_pair(uint64_t a, uint64_t b, uint64_t seed)
{
	uint64_t pair[2] = {htole64(a), htole64(b)};

	return XXH3_64bits_withSeed(pair, sizeof(pair), seed);
}

/* The state needs a stricter alignment than malloc() gives. */
struct hasher {
	XXH3_state_t *state;
	uint8_t room[sizeof(XXH3_state_t) + alignof(XXH3_state_t)];
};

struct hasher *
hasher_new(uint64_t seed)
{
	struct hasher *hasher = mem_new(sizeof(*hasher));
	void *aligned = hasher->room + -(uintptr_t)hasher->room % alignof(XXH3_state_t);

	hasher->state = aligned;
	XXH3_64bits_reset_withSeed(hasher->state, seed);
	return hasher;
}

void
hasher_add(struct hasher *hasher, struct bytes bytes)
{
	XXH3_64bits_update(hasher->state, bytes.data, bytes.len);
}

uint64_t
hasher_finish(struct hasher *hasher)
{
	uint64_t hash = XXH3_64bits_digest(hasher->state);

	free(hasher);
	return hash;
}
