/* SPDX-License-Identifier: MIT */
#pragma once

#include "os/option.h"

/* `rumor set` takes its value literally. These find values that were probably meant as
 * something else. */

/* Whether the word is a misspelled condition, such as --nonempty, so that storing it
 * would discard redirected input. */
bool literal_would_discard_input(const struct option_parser *parser, const char *word);

/* Warns if `value` seems to name standard input or a file: "-" or "@FILE". */
void literal_warn_of_source(const char *value);
