/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "client/rumor.h"
#include "release/format/sha256.h"

/* Computes SHA-256 with libsodium. */

/* Loads libsodium, which sha256_compute() needs. Only a static program links it,
 * because a shared library slows down the start of every other command. Reports a
 * failure. */
enum rumor_result sha256_load_library(void);

struct sha256 sha256_compute(struct bytes bytes);
