/* SPDX-License-Identifier: MIT */
#include "release/bundle/hashing.h"

#include <sodium.h>

struct sha256
sha256_compute(struct bytes bytes)
{
	unsigned char sum[crypto_hash_sha256_BYTES];
	struct sha256 digest;

	/* These have one implementation and no state, so they need no sodium_init(). */
	crypto_hash_sha256(sum, bytes.data, bytes.len);
	sodium_bin2hex(digest.hex, sizeof(digest.hex), sum, sizeof(sum));
	return digest;
}
