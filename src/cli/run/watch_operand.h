/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "cli/args/invocation.h"
#include "cli/run/hint.h"
#include "client/rumor.h"

/*
 * Refuses mistaken prefixes of `watch`, `mirror`, `render` and `exec`. A prefix may
 * have no keys yet, so these commands would otherwise follow the wrong keys for ever.
 *
 * Each function reports its refusal, and returns RUMOR_INVALID.
 */

/* Refuses an empty prefix, and a pattern. */
enum rumor_result watch_operand_check_form(
	const struct invocation *invocation, const char *prefix);

/* The others look at the keys, so call them once the node has synced. */

/* Refuses the operand at `index` if it is a program that lacks its "--". `prefix` is
 * what the command watches for it. */
enum rumor_result watch_operand_check_program(
	const struct invocation *invocation, size_t index, const char *prefix);

/* Refuses a stray slash, if keys exist only without it. Other misspellings can be
 * names that are not in use yet, and get a warning. */
enum rumor_result watch_operand_check_spelling(
	const struct invocation *invocation, enum hint_kind kind, const char *text);
