/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdio.h>

#include "base/bytes.h"

/* The instances that `rumor service list` has selected, and their output formats. */

struct listing_format {
	const char *name;
	void (*write)(const json_t *instances, const char *domain, FILE *stream);
};

/* Ends with a NULL name. */
extern const struct listing_format listing_formats[];

struct listing {
	const char *prefix; /* of the keys */
	const json_t *tags; /* array of those that an instance needs, or NULL */
	const struct listing_format *format;
	const char *domain;
	json_t *entries; /* maps keys to instances; an empty object at first */
};

/* Replaces the entry of a key. Reports and skips one that is invalid. */
void listing_put(struct listing *listing, const char *key, struct bytes value);
void listing_remove(struct listing *listing, const char *key);

/* Returns the output, which is the same on all hosts for the same keys; free() it. */
char *listing_render(const struct listing *listing);
