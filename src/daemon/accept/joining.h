/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <jansson.h>

struct driver;
struct dump_import;
struct event;

/*
 * The last part of a cluster switch, after the restart: waits for the first sync,
 * imports the dumps of the former state, and waits until they are on disk. A restart
 * before the end repeats it.
 *
 * Local programs see the node as not synced until the import is complete, so that they
 * do not take its own keys for deleted.
 */
struct joining {
	struct driver *driver;
	const char *directory;
	json_t *plan;   /* NULL if no switch is in progress */
	json_t *report; /* of the import; NULL if there is none */
	struct event *timer;
	struct dump_import *import;
	size_t imported_count; /* dumps */
	uint64_t commit;       /* that has to be on disk */
};

/* Returns a plan for `join` of struct cluster_switch. If `former` is not NULL, it has
 * the dumps that this has not imported yet. */
json_t *joining_plan(
	const char *seeds, bool restores_facts, const struct joining *former);

/* Continues a switch if there is one. `directory` is NULL without storage. */
void joining_start(
	struct joining *joining, struct driver *driver, const char *directory);
void joining_fini(struct joining *joining);

/* To be called in each iteration of the event loop. */
void joining_turn(struct joining *joining);

/* Returns whether a switch to the cluster with these seeds is in progress. */
bool joining_is_with(const struct joining *joining, const char *seeds);

bool joining_has_import(const struct joining *joining);

/* Gives up the import, and leaves its dumps in place. */
void joining_cancel(struct joining *joining);
