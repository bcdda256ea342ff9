/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"

/* A temporary directory for targets whose parser reads a file. It is created on first
 * use, and removed with its files at exit. */
int scratch_directory(void);

/* Creates or replaces a file in it. Returns its path, which is valid until the next
 * call. */
const char *scratch_write(const char *name, struct bytes content);
