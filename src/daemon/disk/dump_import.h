/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include <jansson.h>

#include "base/now.h"

struct node;

/*
 * Adds the keys of a dump to a node, except events and those that the node has or knows
 * to be deleted. Importing a dump again is harmless, so an interrupted import starts
 * over.
 */
struct dump_import;

/* The most keys that a report names for each outcome. */
#define IMPORT_NAMED_MAX 1000

/* Returns an empty report: `import` of cluster.accept in rumor-control(7). */
json_t *import_report_new(void);

/* Writes a summary to the log. */
void import_report_log(const json_t *report);

/* Borrows the node, and the report to which outcomes are added. A dump that cannot be
 * read counts as a failure there. */
struct dump_import *dump_import_new(
	struct node *node, const char *path, json_t *report);
void dump_import_free(struct dump_import *import);

enum import_step {
	IMPORT_STEP_MORE,
	IMPORT_STEP_THROTTLED, /* by limits.write_rate_max */
	IMPORT_STEP_END,
};

/* Imports as much as fits into one iteration of the event loop. */
enum import_step dump_import_step(struct dump_import *import, struct now now);

/* Adds only the facts, before the node has any contact. They then replace facts that an
 * earlier installation of this host has left in the cluster. */
void dump_import_facts(struct node *node, const char *path, struct now now);
