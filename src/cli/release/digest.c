/* SPDX-License-Identifier: MIT */
#include "cli/release/digest.h"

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

static int (*sha256)(unsigned char *, const unsigned char *, unsigned long long);

enum rumor_result
digest_load_library(void)
{
	char soname[32];

	if (sha256 != NULL)
		return RUMOR_OK;
	snprintf(soname, sizeof(soname), "libsodium.so.%d", SONAME_VERSION);

	void *library = dlopen(soname, RTLD_LAZY);
	void *symbol = library != NULL ? dlsym(library, "crypto_hash_sha256") : NULL;

	if (symbol == NULL)
		return report(RUMOR_INVALID, "cannot load libsodium: %s", dlerror());
	/* ISO C has no cast from an object pointer to a function pointer. */
	memcpy(&sha256, &symbol, sizeof(sha256));
	return RUMOR_OK;
}

struct digest
digest_compute(struct bytes bytes)
{
	unsigned char sum[crypto_hash_sha256_BYTES];
	struct digest digest;

	assert(sha256 != NULL);
	sha256(sum, bytes.data, bytes.len);
	for (size_t i = 0; i < sizeof(sum); i++)
		snprintf(digest.hex + 2 * i, 3, "%02x", sum[i]);
	return digest;
}

bool
digest_parse(const char *text, struct digest *ret_digest)
{
	if (text == NULL || strspn(text, "0123456789abcdef") != DIGEST_LEN ||
		text[DIGEST_LEN] != '\0')
		return false;
	memcpy(ret_digest->hex, text, DIGEST_LEN + 1);
	return true;
}

bool
digest_from_json(const json_t *value, struct digest *ret_digest)
{
	if (!json_is_null(value))
		return digest_parse(json_string_value(value), ret_digest);
	*ret_digest = (struct digest){0};
	return true;
}

json_t *
digest_to_json(const struct digest *digest)
{
	return digest_is_set(digest) ? json_string(digest->hex) : json_null();
}

bool
digest_is_set(const struct digest *digest)
{
	return digest->hex[0] != '\0';
}

bool
digest_equal(const struct digest *a, const struct digest *b)
{
	return strcmp(a->hex, b->hex) == 0;
}
