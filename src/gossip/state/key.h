/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "base/err.h"
#include "wire/record.h"

/*
 * The rules of keys: UTF-8 without control characters, 1 to KEY_LEN_MAX bytes. A key
 * that begins with '@' is owned: "@name/rest", where the name is the owner's.
 */

/* ERR_TOO_LARGE when the key is too long, ERR_INVALID when it breaks another rule. */
enum err key_check(struct bytes key);

bool key_is_owned(struct bytes key);

/* The kind of the records of that key, unless they are ephemeral. */
enum record_kind key_kind(struct bytes key);

/* The name of the owner in an owned key, borrowed from it. */
struct bytes key_owner_name(struct bytes key);
