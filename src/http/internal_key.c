/* SPDX-License-Identifier: MIT */
#include "http/internal_key.h"

#include <stddef.h>
#include <string.h>

bool
key_is_internal(const char *key)
{
	static const char *const roots[] = {"answering/", "ask/", "event/",
		"following/", "release/", "service/", NULL};
	static const char *const facts[] = {"/answer/", "/release/", NULL};
	bool is_fact = key[0] == '@';
	const char *name = is_fact ? key + strcspn(key, "/") : key;

	for (const char *const *prefix = is_fact ? facts : roots; *prefix != NULL;
		prefix++)
		if (strncmp(name, *prefix, strlen(*prefix)) == 0)
			return true;
	return false;
}
