/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/* Whether a key has a prefix under which the commands of rumor keep their state. */
bool key_is_internal(const char *key);
