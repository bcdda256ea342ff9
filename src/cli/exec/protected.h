/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/* Whether an environment variable selects the code that a program runs, or whom it
 * trusts. Setting it from a key would give every writer of that key the program's
 * privileges. rumor-exec(1) has the list. */
bool variable_is_protected(const char *name);
