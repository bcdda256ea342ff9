/* SPDX-License-Identifier: MIT */
#include "format/event_key.h"

#include <fnmatch.h>

/* An RFC 3339 timestamp with milliseconds, and 32 random bits. */
#define DD "[0-9][0-9]"
#define XX "[0-9a-f][0-9a-f]"
#define ID_PATTERN DD DD "-" DD "-" DD "T" DD ":" DD ":" DD "." DD "[0-9]Z-" XX XX XX XX

bool
event_key_is_generated(const char *key, bool expires)
{
	return expires && (fnmatch(EVENT_ROOT "*/" ID_PATTERN, key, 0) == 0 ||
				  fnmatch(QUESTION_ROOT "*/" ID_PATTERN, key, 0) == 0);
}
