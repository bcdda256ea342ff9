/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "base/bytes.h"

/* The SHA-256 of a bundle, which identifies a release. */
#define SHA256_LEN 64

/* The digits that are shown, and a format for them. */
#define SHA256_SHORT_LEN 12
#define SHA256_SHORT "%.12s"

struct sha256 {
	char hex[SHA256_LEN + 1]; /* in lowercase; empty for no release */
};

struct sha256 sha256_compute(struct bytes bytes);

[[nodiscard]] bool sha256_parse(const char *text, struct sha256 *ret_digest);

/* Reads a string, or null for no release. */
[[nodiscard]] bool sha256_from_json(const json_t *value, struct sha256 *ret_digest);
json_t *sha256_to_json(const struct sha256 *digest);

bool sha256_is_set(const struct sha256 *digest);
bool sha256_equal(const struct sha256 *a, const struct sha256 *b);
