/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "release/bundle/bundle.h"
#include "release/format/control_value.h"
#include "release/format/sha256.h"

/* The control value and the bundles of one release, in the daemon. */
struct repository {
	struct invocation *invocation; /* connected */
	const char *name;
	unsigned timeout_ms; /* for a write, with all its retries */
	bool may_skip_quorum;

	/* About the control value, as last read or written. */
	char *version;       /* NULL if there is none */
	bool is_unconfirmed; /* there was no quorum */
};

void repository_fini(struct repository *repository);

/* Reports a name that is not valid. */
enum rumor_result repository_check_name(
	const struct invocation *invocation, const char *name);

/* --- reading; RUMOR_NEGATIVE if the key is missing; failures are not reported --- */

/* Reads this node's control value. `*ret_document` is NULL unless it is a JSON object.
 */
enum rumor_result repository_get_control(
	struct repository *repository, json_t **ret_document);

/* Returns RUMOR_CONFLICT if this node has no control value, or another one than
 * `value`, which was last written. */
enum rumor_result repository_compare_control(
	struct repository *repository, const struct control_value *value);

/* Returns RUMOR_INVALID, with the reason, for a bundle that is not valid. */
enum rumor_result repository_get_bundle(const struct repository *repository,
	const struct sha256 *digest, struct bundle *ret_bundle, const char **ret_error);

/* --- for commands that do not keep running; failures are reported --- */

/* Like repository_get_control(), with a quorum. RUMOR_NEGATIVE is not reported. */
enum rumor_result repository_get_latest_control(
	struct repository *repository, json_t **ret_document);

/* Returns RUMOR_NEGATIVE, which is not reported, if the bundle is missing or invalid.
 */
enum rumor_result repository_find_bundle(const struct repository *repository,
	const struct sha256 *digest, struct bundle *ret_bundle);

/* Replaces the control value that was last read or written, by a quorum compare-and-set
 * that is repeated until its result is known. RUMOR_CONFLICT is not reported. */
enum rumor_result repository_set_control(
	struct repository *repository, const struct control_value *value);

/* Stores a bundle on a quorum, so that a rollout can outlive the pusher's host. */
enum rumor_result repository_set_bundle(
	struct repository *repository, const struct sha256 *digest, const char *text);

/*
 * Removing unreferenced bundles takes three calls: list, set the control value, sweep.
 * A pusher reads the control value before it stores its bundle. If that bundle is in
 * the list, the pusher's compare-and-set thus competes with ours, and only one
 * succeeds.
 */

/* Adds the version of each bundle to `bundles`, by its hash; deletes those to which
 * `value` does not refer. Neither reports a failure. */
enum rumor_result repository_list_bundles(
	const struct repository *repository, json_t *bundles);
enum rumor_result repository_sweep(const struct repository *repository, json_t *bundles,
	const struct control_value *value);

/* Removes a bundle of our own after a conflict, unless the winner refers to it. After a
 * failure it is left to the next sweep. */
void repository_discard_bundle(
	struct repository *repository, const struct sha256 *digest);

/* Deletes the control value that was last read, by a quorum compare-and-set. */
enum rumor_result repository_delete_control(struct repository *repository);

/* --- the keys of pushers --- */

/* Shows that `author` runs a rollout, until the connection ends. Returns whether that
 * has worked. */
bool repository_announce_pusher(
	const struct repository *repository, const char *author);

/* Finds the author of a running pusher, or nullptr; free() it. Reports a failure. */
enum rumor_result repository_find_pusher(
	const struct repository *repository, char **ret_author);
