/* SPDX-License-Identifier: MIT */
#pragma once

/* The next step after a word that a command does not accept, mostly one that etcdctl,
 * consul, redis-cli, serf or journalctl would. */

/* Stands for any surplus operand. */
#define ADVICE_OPERAND "OPERAND"

/* Stand for any command, and for any that has --json. */
#define ADVICE_ANY_COMMAND "*"
#define ADVICE_JSON_COMMAND "JSON"

/* Returns a constant, or NULL. `command` is "" if `word` is in its place. */
const char *advice_find(const char *command, const char *word);

/* The same for an option that earlier releases had, with or without "=ARGUMENT". */
const char *advice_for_removed_option(const char *command, const char *word);
