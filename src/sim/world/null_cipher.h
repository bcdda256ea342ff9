/* SPDX-License-Identifier: MIT */
#pragma once

#include "seal/cipher.h"

/*
 * Leaves packets in plaintext, with the sizes of the real ones, and draws only zeros.
 * The tag of a packet names its session, so it is not accepted in another one.
 */
const struct cipher *null_cipher(void);
