/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"

struct call;

/* Returns whether the key of the request is a lock that its connection holds. */
bool lock_is_held(const struct call *call);

/* Releases that lock, and responds as kv.delete. */
enum err lock_delete(struct call *call);
