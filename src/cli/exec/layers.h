/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "cli/run/batch.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"

/*
 * Watches the prefixes of `exec` and `render`, of which later ones override earlier
 * ones. A key belongs to the longest prefix that fits, and the rest of it is its name.
 */
struct layers {
	/* The caller sets these, and leaves the rest zero. */
	struct supervisor *supervisor;
	struct batch *batch;  /* is told of each change */
	size_t first_operand; /* it and all later ones are the prefixes */
	bool never_withholds; /* deletions, after the node has lost its state */

	/* Optional: further prefixes with their handler and context. They share the
	 * watch, so both handlers see one state of the node. */
	struct rumor_watch other;

	char **prefixes; /* followed by those of `other` */
	size_t prefix_count;
	json_t *keys; /* maps each key to its value, a string of any bytes */
};

struct layer_key {
	size_t prefix; /* its index */
	const char *key;
	const char *name;
	const json_t *value;
};

/* clang-format off */
#define OPTION_REQUIRE \
	{.name = "require", .argument = "NAME", .is_repeatable = true, \
		.summary = "refuse without this name, key or prefix"}
/* clang-format on */

/* Validates the prefixes and --require. Reports a usage error. */
enum rumor_result layers_check_arguments(
	const struct invocation *invocation, size_t first_operand);

/* Validates the prefixes against the keys of a synced node, and reports a failure. From
 * `first_optional` on, an operand could also be a misplaced program. */
enum rumor_result layers_check_keys(const struct invocation *invocation,
	size_t first_operand, size_t first_optional);

/* Begins the watch, and waits for the keys of a synced node; see
 * supervisor_await_listing(). Call layers_fini() in any case. */
enum rumor_result layers_start(
	struct layers *layers, uint64_t until_ms, const char *untouched);
void layers_fini(struct layers *layers);

/* Returns the keys, by descending prefix and then in byte order, so the first with a
 * name overrides the others. The array ends with a NULL key, and is valid until the
 * next event; free() it. */
struct layer_key *layers_list(const struct layers *layers);

/* Reports each argument of --require that is not a member of the object `present`, and
 * ends the message with `effect`. An argument with a final slash stands for any member
 * that begins with it. Returns RUMOR_NEGATIVE if one is missing. */
enum rumor_result layers_require(
	const struct layers *layers, json_t *present, const char *effect);
