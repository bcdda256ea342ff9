/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/* The keys of events and queries, which a restore must not send again. */
#define EVENT_ROOT "event/"
#define QUESTION_ROOT "ask/"

/* Whether a key is one that `rumor event` or `rumor ask` has written: it expires, and
 * ends with a generated ID. Other keys with these prefixes belong to users. */
bool event_key_is_generated(const char *key, bool expires);
