/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/bytes.h"
#include "base/err.h"
#include "client/rumor.h"

/* The SHA-256 of a bundle, which identifies a release. */
#define DIGEST_LEN 64

/* The digits that are shown, and a format for them. */
#define DIGEST_SHORT_LEN 12
#define DIGEST_SHORT "%.12s"

struct digest {
	char hex[DIGEST_LEN + 1]; /* in lowercase; empty for no release */
};

/* Loads libsodium, which digest_compute() needs. It is not linked, because that would
 * slow down the start of every other command. Reports a failure. */
enum rumor_result digest_load_library(void);

struct digest digest_compute(struct bytes bytes);

MUST_CHECK bool digest_parse(const char *text, struct digest *ret_digest);

/* Reads a string, or null for no release. */
MUST_CHECK bool digest_from_json(const json_t *value, struct digest *ret_digest);
json_t *digest_to_json(const struct digest *digest);

bool digest_is_set(const struct digest *digest);
bool digest_equal(const struct digest *a, const struct digest *b);
