/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/invocation.h"
#include "client/rumor.h"

/* `rumor set` takes its value literally. These find words that were probably meant as
 * something else. */

/* Whether the word is shaped like --name or --name=argument. Negative numbers, PEM
 * texts and lists of options are not. */
bool literal_is_long_option(const char *word);

/* Reports a usage error if KEY and VALUE, the operands, look like two assignments, or
 * VALUE like standard input or a file: "-" or "@FILE". */
enum rumor_result literal_check_value(const struct invocation *invocation);
