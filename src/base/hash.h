/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"

/* Returns a 64-bit hash (XXH3) that is the same on every platform. It does not protect
 * against forgery. */
uint64_t hash_bytes(struct bytes bytes, uint64_t seed);

/* Returns the same kind of hash for two numbers. */
uint64_t hash_pair(uint64_t a, uint64_t b, uint64_t seed);

/* Computes hash_bytes() of bytes that come in pieces. hasher_finish() frees the hasher.
 */
struct hasher;

struct hasher *hasher_new(uint64_t seed);
void hasher_add(struct hasher *hasher, struct bytes bytes);
uint64_t hasher_finish(struct hasher *hasher);
