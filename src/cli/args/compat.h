/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"

/*
 * Deprecated command lines of version 0.1, see the section DEPRECATED of rumor(1). A
 * command line that is valid without them keeps its meaning, unless it would discard
 * input; see `set` there.
 */

/* Returns the options that can be abbreviated: those of 0.1. `command` is NULL before
 * the name of the command. */
const char *compat_abbreviable(const struct command *command);

/* Whether the word at `at`, which stands where a value is expected, is an abbreviated
 * option. It is a value if the command line is valid that way. While the input of
 * `rumor set` is redirected, so is a misspelled condition. */
bool compat_is_option(const struct invocation *invocation,
	const struct option_parser *parser, char *const *at);

/* Whether that word is an option which `rumor set` lacked in 0.2, in a command line
 * that stored it as the value. Never while standard input is redirected. */
bool compat_is_value(const struct invocation *invocation,
	const struct option_parser *parser, char *const *at);

/* Returns the numeric argument of an option, or its replacement if only 0.1 accepted
 * it. */
const char *compat_number(const struct option_entry *entry, const char *argument);

/* Handles a -- in `rumor set` or `rumor render` that only ends the options and starts
 * no program. */
void compat_read_separator(struct invocation *invocation);

/* Warns if 0.1 would have read standard input or a file instead of storing `value`, or
 * if that is an option which 0.2 lacked. */
void compat_warn_of_literal(const char *value);
