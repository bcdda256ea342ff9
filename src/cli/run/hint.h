/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"

/*
 * Points out keys and prefixes with a missing or extra slash. Every spelling is valid,
 * and keys from etcd do begin with a slash, so a hint relies on the keys that exist.
 *
 * The daemon is asked on a separate connection with a short timeout. A failure only
 * means that there is no hint.
 */

enum hint_kind {
	HINT_KEY,
	HINT_PREFIX,
};

/* Reports that a key or prefix matches nothing, and what may have been meant. Returns
 * RUMOR_NEGATIVE. With --allow-empty, calls hint_warn_if_misspelled() instead and
 * returns RUMOR_OK. */
enum rumor_result hint_report_absent(
	const struct invocation *invocation, enum hint_kind kind, const char *text);

/* For a command to which absence is no error. Warns if the text matches nothing, but
 * another spelling does. */
void hint_warn_if_misspelled(
	const struct invocation *invocation, enum hint_kind kind, const char *text);

/* Warns if writing the key would create one with a stray slash. Asks the daemon only if
 * a part of the key is empty. */
void hint_warn_of_new_key(const struct invocation *invocation, const char *key);

/* Whether a part between slashes is empty, as in "/a", "a//b" and "a/". */
bool hint_has_empty_part(const char *key);

/* Whether the first word of an operand can be run, which suggests a missing or
 * misplaced "--". */
bool hint_names_program(const char *operand);

/* --- a prefix "app" that selects "apple" along with "app/" --- */

struct overreach {
	const char *prefix; /* the caller sets this, and leaves the rest zero */
	bool has_subtree;
	char *sibling; /* the first key beside the subtree */
};

/* Notes a key with the prefix that the command changes. */
void overreach_note(struct overreach *overreach, const char *key);

/* Warns if there were keys both in and beside the subtree, and frees the memory. */
void overreach_finish(struct overreach *overreach, bool advises_revert);
