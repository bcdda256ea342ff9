/* SPDX-License-Identifier: MIT */
#include "release/bundle/hashing.h"

#include <assert.h>
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>

#include <sodium.h>

#include "cli/args/report.h"

/* Since release 1.0.19 the major version is also that of the soname. */
#if SODIUM_LIBRARY_VERSION_MAJOR == 10
#define SONAME_VERSION 23
#else
#define SONAME_VERSION SODIUM_LIBRARY_VERSION_MAJOR
#endif

static int (*compute)(unsigned char *, const unsigned char *, unsigned long long);

enum rumor_result
sha256_load_library(void)
{
#ifdef STATIC_PROGRAMS
	compute = crypto_hash_sha256;
#else
	char soname[32];

	if (compute != NULL)
		return RUMOR_OK;
	snprintf(soname, sizeof(soname), "libsodium.so.%d", SONAME_VERSION);

	void *library = dlopen(soname, RTLD_LAZY);
	void *symbol = library != NULL ? dlsym(library, "crypto_hash_sha256") : NULL;

	if (symbol == NULL)
		return report(RUMOR_INVALID, "cannot load libsodium: %s", dlerror());
	/* ISO C has no cast from an object pointer to a function pointer. */
	memcpy(&compute, &symbol, sizeof(compute));
#endif
	return RUMOR_OK;
}

struct sha256
sha256_compute(struct bytes bytes)
{
	unsigned char sum[crypto_hash_sha256_BYTES];
	struct sha256 digest;

	assert(compute != NULL);
	compute(sum, bytes.data, bytes.len);
	for (size_t i = 0; i < sizeof(sum); i++)
		snprintf(digest.hex + 2 * i, 3, "%02x", sum[i]);
	return digest;
}
