/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

/* Turns keys into the environment of a program. Performs no I/O. */
struct environment_rules {
	char **prefixes; /* later ones override; a key belongs to the longest that fits
			  */
	size_t prefix_count;
	const json_t *allowed; /* array of protected names that keys may set, or NULL */
	char *const *inherited; /* NAME=VALUE, which keys override; ends with NULL */
	bool upcases;
	bool sanitizes;
};

struct environment {
	json_t *variables; /* maps each name to NAME=VALUE, which need not be UTF-8 */
	json_t *problems;  /* maps each key that was skipped to the reason */
	size_t key_count;  /* of the variables that come from keys */
};

bool environment_is_name(const char *name);

/* `keys` maps keys to their values, as strings of any bytes. The result does not depend
 * on their order. */
void environment_init(struct environment *environment,
	const struct environment_rules *rules, json_t *keys);
void environment_fini(struct environment *environment);

/* Whether execve(2) has room for it and for this command line. */
bool environment_fits(const struct environment *environment, char *const *command_line);

/* Returns the argument of execve(2), in one allocation; free() it. */
char **environment_vector(const struct environment *environment);
