/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"

/* Warns if the keys show that the prefix of a mirror has a missing or extra slash, or
 * was swapped with the directory. A prefix that only has no keys yet is no mistake. */
void prefix_check(struct rumor *rumor, const char *prefix, const char *directory);
