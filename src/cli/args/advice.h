/* SPDX-License-Identifier: MIT */
#pragma once

/* The next step after a word that a command does not accept, mostly one that etcdctl,
 * consul, redis-cli or serf would. */

/* Stands for any surplus operand. */
#define ADVICE_OPERAND "OPERAND"

/* Returns a constant, or NULL. `command` is "" if `word` is in its place. */
const char *advice_find(const char *command, const char *word);
