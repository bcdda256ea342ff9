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
 * The entries that the file was made of are saved, so that a new process can keep those
 * that have no status key.
 */
struct services {
	char **prefixes;
	size_t prefix_count;
	struct listing listing;
	struct listing_watch watch;
	struct saved_object entries;
	bool has_recalled; /* those entries */
	json_t *absent;    /* the set of named services that were reported as empty */
};

/* clang-format off */
#define SERVICES_OPTIONS \
	{.name = "service", .argument = "SERVICE", .is_repeatable = true, \
		.summary = "add its passing instances to the input"}, \
	{.name = "all-services", .summary = "add those of all services"}, \
	OPTION_KEEP_WHEN_ISOLATED(nullptr)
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

/* Call it before services_format(). `source` is the state that the file was made from,
 * as in the ledger. Does not report a failure. */
enum rumor_result services_update(struct services *services, const char *source);

/* Returns the object that maps names to arrays of instances, as text; free() it. Warns
 * when a named service has lost its last instance, or starts without one. */
char *services_format(struct services *services);

/* Saves the entries that were last formatted. Sets errno if it fails. */
bool services_store(struct services *services, int state_directory);
