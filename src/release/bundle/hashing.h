/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "release/format/sha256.h"

/* Apart from format/sha256.h, which the HTTP programs use without libsodium. */
struct sha256 sha256_compute(struct bytes bytes);
