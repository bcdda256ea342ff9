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

/* For a command to which absence is no error. If the text matches nothing, but another
 * spelling does, reports that and returns RUMOR_INVALID. */
enum rumor_result hint_check_spelling(
	const struct invocation *invocation, enum hint_kind kind, const char *text);

/* The same where that does not decide the exit status. */
void hint_warn_if_misspelled(
	const struct invocation *invocation, enum hint_kind kind, const char *text);

/* For a command that is to `verb` the keys with a prefix. Reports a usage error if that
 * is empty, or ends in a separator and is still a whole name, as "example.com." is. */
enum rumor_result hint_check_removal(
	const struct invocation *invocation, const char *verb, const char *prefix);

/* For a command that has found no key to remove; see prefix_covers(). If the prefix is
 * only a part of other names, reports that and returns RUMOR_NEGATIVE. */
enum rumor_result hint_check_subtree(
	const struct invocation *invocation, const char *prefix);

/* Reports a usage error if writing the first operand would create a key with a stray
 * slash, unless --allow-empty is given. Asks the daemon only if a part is empty. */
enum rumor_result hint_check_new_key(struct invocation *invocation);

#define HINT_EMPTY_PART \
	"has an empty part; check for an extra slash or an unset variable"

/* Whether a part between slashes is empty, as in "/a", "a//b" and "a/". */
bool hint_has_empty_part(const char *key);

/* Whether the first word of an operand can be run, which suggests a missing or
 * misplaced "--". */
bool hint_names_program(const char *operand);
