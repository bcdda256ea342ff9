/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "cli/apply/saved_object.h"
#include "cli/args/invocation.h"
#include "cli/run/batch.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "service/listing/listing.h"
#include "service/listing/listing_watch.h"

/*
 * The services of `render --service` and `--all-services`, and their part of the input.
 *
 * With --keep-when-isolated, the entries that the file was made of are saved. A process
 * that starts on an isolated node has no other way to know them.
 */
struct services {
	char **prefixes;
	size_t prefix_count;
	struct listing listing;
	struct listing_watch watch;
	struct saved_object entries;
	json_t *absent; /* the set of named services that were reported as empty */
};

/* clang-format off */
#define SERVICES_OPTIONS \
	{.name = "service", .argument = "SERVICE", .is_repeatable = true, \
		.summary = "add its passing instances to the input"}, \
	{.name = "all-services", .summary = "add those of all services"}, \
	OPTION_KEEP_WHEN_ISOLATED("once")
/* clang-format on */

bool services_are_wanted(const struct invocation *invocation);

/* Validates the options. Reports a usage error. */
enum rumor_result services_check_arguments(const struct invocation *invocation);

/* Returns false and sets errno if the state cannot be read. Call services_fini() in any
 * case; it also accepts a zeroed struct. */
bool services_init(struct services *services, struct supervisor *supervisor,
	struct batch *batch, int state_directory);
void services_fini(struct services *services);

/* Returns what to watch: the prefixes, the handler and its context. */
struct rumor_watch services_watch(struct services *services);

/* Returns the object that maps names to arrays of instances, as text; free() it. Warns
 * when a named service has lost its last instance, or starts without one. */
char *services_format(struct services *services);

/* Saves the entries that were last formatted. Sets errno if it fails. */
bool services_store(struct services *services, int state_directory);
