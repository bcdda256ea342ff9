/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "cli/exec/layers.h"

/* Turns keys into the environment of a program. Performs no I/O. */
struct environment_rules {
	const json_t *allowed; /* array of protected names that keys may set, or NULL */
	char *const *inherited; /* NAME=VALUE, which keys override; ends with NULL */
	bool upcases;
	bool sanitizes;
};

struct environment {
	json_t *variables; /* maps each name to NAME=VALUE, which need not be UTF-8 */
	json_t *problems;  /* maps each key that is refused to the reason */
	json_t *provided;  /* for layers_require(): the variables from keys, and those
 keys  with and without their prefix */
	size_t key_count;  /* of the variables that come from keys */
};

bool environment_is_name(const char *name);

/* `keys` is from layers_list(). */
void environment_init(struct environment *environment,
	const struct environment_rules *rules, const struct layer_key *keys);
void environment_fini(struct environment *environment);

/* Whether execve(2) has room for it and for this command line. */
bool environment_fits(const struct environment *environment, char *const *command_line);

/* Returns an environment's `variables` for execve(2), in one allocation; free() it. */
char **environment_vector(json_t *variables);
