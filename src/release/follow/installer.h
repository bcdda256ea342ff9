/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "cli/apply/applier.h"
#include "cli/run/supervisor.h"
#include "client/rumor.h"
#include "release/bundle/bundle.h"
#include "release/bundle/repository.h"
#include "release/follow/follower_state.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/sha256.h"

/*
 * Brings a directory and its service to the release that the accepted control value
 * names for this host: files, check, reload, health check. The state on disk says which
 * of these is still owed, so a restart neither skips nor repeats one.
 *
 * A failed candidate is not tried again, and its failure is reported for as long as it
 * is this host's candidate. If no pusher aborts it in time, the host returns to the
 * stable release by itself. Any other release is retried a few times, since its service
 * may only have been down.
 */
struct installer {
	const struct repository *repository;
	struct applier *applier;
	struct supervisor *supervisor;
	uint64_t settle_ms;   /* before the health check */
	const json_t *health; /* shell commands, or NULL */
	bool verifies;        /* so the state must be durable */

	struct follower_state state;
	bool is_unsaved;
	bool has_applied;     /* the applier has the files of `state.installed` */
	bool is_provisional;  /* see struct unpacker */
	struct bundle bundle; /* the last one that this process has installed */
	struct sha256 copied; /* the bundle whose copy has been saved */
	uint64_t copy_ms;     /* when to try again after that has failed; otherwise 0 */

	char *obstacle; /* why the target's bundle cannot be used; NULL if it can */
	bool is_bundle_invalid; /* rather than missing */

	/* Warnings about the installed release; see cli/apply/warnings.h. */
	json_t *effects;    /* of installing and repairing it */
	json_t *deviations; /* from its source */
	json_t *deviation_cache;
	uint64_t review_ms; /* when to search for them again, or 0 */
	char *warning;      /* all of them, or NULL */

	uint64_t revert_ms; /* when to leave a failed candidate; 0 if there is none */
	bool is_retry_due;
	unsigned retry_count;
	uint64_t alarm_ms; /* for a retry or the next health check; 0 for none */
};

/* Locks the directory in the second operand, and loads the state. Reports a failure. In
 * any case call installer_fini(). */
enum rumor_result installer_init(struct installer *installer,
	const struct repository *repository, struct supervisor *supervisor);
void installer_fini(struct installer *installer);

/* Takes over a control value that the caller has found trustworthy. */
void installer_accept(
	struct installer *installer, struct control_value *value, const char *node);

/* Does whatever is owed. Call it after a change of the release's keys, and at
 * `alarm_ms` and `copy_ms`. */
void installer_advance(struct installer *installer, const char *node);

/* Undoes outside changes to the directory. Returns whether installer_advance() is due.
 */
bool installer_repair(struct installer *installer);

/* The result borrows from the installer. */
struct follower_report installer_report(const struct installer *installer);
