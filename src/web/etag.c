/* SPDX-License-Identifier: MIT */
#include "web/etag.h"

#include <stdbool.h>
#include <string.h>
#include <strings.h>
#include <sys/queue.h>

#include <event2/keyvalq_struct.h>

#define WEAK_PREFIX "W/"
#define SEPARATORS ", \t"

/* A tag may contain commas, so the list cannot be split at them. The rest of a list is
 * ignored from a malformed element on. */
static bool
list_matches(const char *list, const char *tag, bool allows_weak)
{
	const char *at = list + strspn(list, SEPARATORS);

	if (at[0] == '*')
		return at[1 + strspn(at + 1, SEPARATORS)] == '\0';
	while (*at != '\0') {
		bool is_weak = strncmp(at, WEAK_PREFIX, strlen(WEAK_PREFIX)) == 0;
		const char *start = is_weak ? at + strlen(WEAK_PREFIX) : at;
		const char *end = *start == '"' ? strchr(start + 1, '"') : NULL;

		if (end == NULL)
			return false;
		if ((allows_weak || !is_weak) && strncmp(start, tag, strlen(tag)) == 0)
			return true;
		at = end + 1 + strspn(end + 1, SEPARATORS);
	}
	return false;
}

int
etag_status(const struct evkeyvalq *headers, const char *tag)
{
	const struct evkeyval *header;
	bool needs_match = false;
	bool has_match = false;
	bool is_cached = false;

	/* A list may be spread over several headers. */
	TAILQ_FOREACH(header, headers, next)
	{
		if (strcasecmp(header->key, "If-Match") == 0) {
			needs_match = true;
			has_match |= list_matches(header->value, tag, false);
		} else if (strcasecmp(header->key, "If-None-Match") == 0) {
			/* A proxy that compresses makes the tag weak. */
			is_cached |= list_matches(header->value, tag, true);
		}
	}
	if (needs_match && !has_match)
		return 412;
	return is_cached ? 304 : 200;
}
