/* SPDX-License-Identifier: MIT */
#include "gossip/state/digest.h"

#include <stdio.h>

#include "run.h"

static void
assert_digest(struct bytes bytes, const char *expected)
{
	struct digest digest = digest_of(bytes);
	char text[2 * DIGEST_SIZE + 1];

	for (size_t i = 0; i < DIGEST_SIZE; i++)
		snprintf(text + 2 * i, 3, "%02x", digest.bytes[i]);
	ck_assert_str_eq(text, expected);
}

/* Tombstones are compared between nodes, so their names must not change. */
START_TEST(digests_are_those_of_blake2b)
{
	uint8_t data[200];

	for (size_t i = 0; i < sizeof(data); i++)
		data[i] = (uint8_t)i;
	assert_digest(bytes_of(NULL, 0), "cae66941d9efbd404e4d88758ea67670");
	assert_digest(bytes_of_string("app/old"), "c11214c1b86b27d01402f4c508095d0f");
	assert_digest(bytes_of(data, sizeof(data)), "61479efa6267fea757b3f881e2979bbc");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("digest");

	tcase_add_test(add_case(suite, "digest"), digests_are_those_of_blake2b);
	return run_suite(suite);
}
