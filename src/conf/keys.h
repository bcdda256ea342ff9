/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/*
 * The table of configuration keys, for the daemon and the simulator. A new key needs a
 * row here, a field in struct conf or its settings, and entries in rumord.conf(5) and
 * etc/rumord.conf.
 */

/* How a value is read, and the C type of its field. */
enum conf_type {
	CONF_TEXT,        /* const char *; min and max are lengths in bytes */
	CONF_NAME,        /* the same, made of letters, digits, '.', '_' and '-' */
	CONF_WORD,        /* int: which of the words in `min` it is, from 0 on */
	CONF_ADDRESS,     /* struct address; an empty text for none */
	CONF_ENDPOINT,    /* struct endpoint */
	CONF_SEEDS,       /* struct conf_seeds, a list */
	CONF_RULES,       /* struct control_rules, a list */
	CONF_PREFIXES,    /* struct conf_prefixes, a list */
	CONF_COUNT,       /* size_t; from here on they are numbers */
	CONF_SIZE,        /* size_t, in bytes */
	CONF_LARGE_SIZE,  /* uint64_t, in bytes; for a maximum beyond 32 bits */
	CONF_DURATION_US, /* uint64_t, in microseconds */
	CONF_DURATION_MS, /* uint64_t, in milliseconds */
};

/* Longer than every section's name. */
#define CONF_SECTION_SIZE 64

struct conf_key {
	const char *name; /* "section.key" */
	enum conf_type type;
	size_t offset;     /* of the field in struct conf */
	const char *value; /* the default */
	const char *min;   /* limits in the form of values; NULL for none */
	const char *max;
};

/* All keys, and after the last a row without a name. Keys of one section follow each
 * other. */
extern const struct conf_key conf_keys[];

/* Returns the key called "section.key", or NULL. */
const struct conf_key *conf_key_find(const char *name);

/* Returns whether the value is a list, to which items can be added. */
bool conf_key_is_list(const struct conf_key *key);

/* Returns whether an earlier version had such a key, which now has no effect. */
bool conf_key_was_removed(const char *name);

/* Returns the key whose name is most similar to "section.key" or "key", or NULL if none
 * is. The same key in another section is nearer than any other. */
const struct conf_key *conf_key_nearest(const char *name);

/* Writes the name of the section that is most similar to `name`, or "" if none is. */
void conf_section_nearest(const char *name, char nearest[CONF_SECTION_SIZE]);
