/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

#include "base/bytes.h"
#include "client/rumor.h"

/* The instances that `rumor service list` has selected, and their output formats. */

struct listing_format {
	const char *name;
	void (*write)(const json_t *instances, const char *domain, FILE *stream);
	/* Returns the whole text for what `write` wrote; NULL if that is all. */
	char *(*complete)(const char *written, const char *domain, const char *former);
	bool is_dns; /* it has a domain, and no place for states */
};

/* Ends with a NULL name. */
extern const struct listing_format listing_formats[];

struct listing {
	const char *prefixes[2]; /* of the keys */
	size_t prefix_count;
	const json_t *tags; /* array of those that an instance needs, or NULL */
	const struct listing_format *format;
	const char *domain;
	bool has_all; /* also the instances that are not passing, and all states */

	/* These are empty objects at first. */
	json_t *items;         /* by key; see registry_decode() */
	json_t *member_states; /* by name; only needed for `has_all` */

	json_t *kept; /* further entries by key, or NULL; borrowed */
	size_t count; /* of the instances that were last rendered */
};

/* Adds the prefix of disabled nodes if it is needed, and the access rules allow it. */
void listing_add_prefixes(struct listing *listing, struct rumor *rumor);

/* Replaces the item of a key. Reports and skips an invalid entry. */
void listing_put(struct listing *listing, const char *key, struct bytes value);
void listing_remove(struct listing *listing, const char *key);

/* Returns a new object that maps keys to the entries, including the kept ones. */
json_t *listing_entries(const struct listing *listing);

/* Returns the output, which is the same on all hosts for the same keys, except for the
 * serial of a zone; free() it. `former` is the output that it replaces, or NULL. */
char *listing_render(struct listing *listing, const char *former);
