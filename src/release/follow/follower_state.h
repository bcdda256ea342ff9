/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/bytes.h"
#include "cli/io/state_file.h"
#include "release/bundle/bundle.h"
#include "release/format/control_value.h"
#include "release/format/sha256.h"

/* What a follower keeps across restarts, in a file of its state directory. The
 * file has a JSON object on each line, and the last complete line counts: a release
 * takes four saves, and appending costs less than replacing a file. */
#define FOLLOWER_STATE_FILE ".rumor-mirror-release"

/* All zero is a new follower. */
struct follower_state {
	struct control_value control; /* the accepted one with the highest serial */
	bool is_verified;             /* its signature was checked */

	struct sha256 installed;
	struct sha256 fallback; /* the last release that it has run as the stable one */
	bool is_applying;       /* so the files may be those of another release */
	bool needs_reload;
	bool needs_health;

	/* The last attempt at this control value, if it failed. */
	struct {
		char *stage; /* NULL if there is none */
		char *output;
	} failure;

	struct state_file file;
};

/* Leaves the state all zero. */
void follower_state_fini(struct follower_state *state);

/* Records a failure; a NULL `stage` clears it. */
void follower_state_set_failure(
	struct follower_state *state, const char *stage, const char *output);

/* Starts anew if there is no state for this name. Returns NULL, or why the
 * file cannot be read. */
const char *follower_state_load(
	struct follower_state *state, int directory, const char *name);

/* Saves the state atomically. If it is `durable`, it also survives a power loss. Sets
 * errno on failure. */
[[nodiscard]] bool follower_state_save(
	struct follower_state *state, int directory, const char *name, bool is_durable);

/* A copy of the fallback's bundle, since any member can delete its key during a
 * rollout. Its hash is checked when it is loaded, so it need not be durable. */
[[nodiscard]] bool follower_state_save_bundle(int directory, struct bytes text);
[[nodiscard]] bool follower_state_load_bundle(int directory, const char *name,
	const struct sha256 *digest, struct bundle *ret_bundle);

/* --- for these and other private files --- */

#define FOLLOWER_FILE_SIZE_MAX ((size_t)256 << 20)

/* Sets errno on failure. */
[[nodiscard]] bool follower_file_write(
	int directory, const char *name, struct bytes content, bool is_durable);
