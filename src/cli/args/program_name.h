/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/* Whether the first word of an operand is an executable file, or one in PATH. That
 * suggests a missing or misplaced "--". */
bool program_name_is_likely(const char *text);
