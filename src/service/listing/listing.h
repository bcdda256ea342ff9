/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "os/option.h"
#include "service/format/isolation.h"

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

	/* listing_init() sets the rest. */
	json_t *items;         /* by key; see registry_decode() */
	json_t *member_states; /* by name; only needed for `has_all` */
	struct isolation isolation;
	size_t count; /* of the instances that were last rendered */
};

/* clang-format off */
#define OPTION_KEEP_WHEN_ISOLATED(excluded) \
	{"keep-when-isolated", "TIME", "keep the last instances of dead nodes (1h)", \
		.param = "keep_ms", .kind = OPTION_PAUSE, .excludes = (excluded)}
/* clang-format on */

/* Reads that option. listing_fini() also accepts a zeroed struct. */
void listing_init(struct listing *listing, const struct invocation *invocation);
void listing_fini(struct listing *listing);

/* Adds the prefix of disabled nodes if it is needed, and the access rules allow it. */
void listing_add_prefixes(struct listing *listing, struct rumor *rumor);

/* Replaces the item of a key. Reports and skips an invalid entry. */
void listing_put(struct listing *listing, const char *key, struct bytes value);
void listing_remove(struct listing *listing, const char *key);

/* Decides which entries are kept, and reads the members if that needs them. Does not
 * report a failure. */
enum rumor_result listing_update_kept(struct listing *listing, struct rumor *rumor);

/* For a command that lists once. Reports RUMOR_TIMEOUT if the last update found this
 * node cut off, unless --keep-when-isolated says what to list then. */
enum rumor_result listing_check_reach(
	const struct listing *listing, const struct invocation *invocation);

/* Returns a new object that maps keys to the entries, including the kept ones. */
json_t *listing_entries(const struct listing *listing);

/* Returns the output, which is the same on all hosts for the same keys, except for the
 * serial of a zone; free() it. `former` is the output that it replaces, or NULL. */
char *listing_render(struct listing *listing, const char *former);
