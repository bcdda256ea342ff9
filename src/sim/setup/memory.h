/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/setup/options.h"

/* About how many bytes the runs take at most that the options ask for. */
uint64_t memory_needed(const struct options *options);

/* How many bytes this process can still take before the system refuses or kills it. */
uint64_t memory_available(void);

/* Says on standard error what is needed when that is much or more than available. False
 * when the runs must not begin. */
bool memory_suffices(const struct options *options, uint64_t available);

/* This process gets no more than so many bytes: whoever asks for more ends with a
 * message, and no other process has to. */
void memory_limit(uint64_t size);
