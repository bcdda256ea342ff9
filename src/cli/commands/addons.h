/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "cli/args/invocation.h"
#include "cli/commands/candidates.h"
#include "client/rumor.h"

/* All that the basic commands ask of the add-ons, whose commands are in table.c. */

/* Prints the metrics of services. A failure is only a warning. */
void addons_show_metrics(struct invocation *invocation);

/* Deletes what forgotten nodes have left. Their names are the keys of `nodes`, which
 * loses those that are still in use. */
void addons_forget(const struct invocation *invocation, json_t *nodes);

/* Removes the steps of a revert that would break a release, and reports their number.
 */
enum rumor_result addons_guard_revert(struct invocation *invocation, json_t *steps);

/* Offers the fixed words for a placeholder, if it has any. */
void addons_offer_words(const struct typed *typed, const char *placeholder);

/* Returns the prefix below which the names for a placeholder are keys, or NULL. */
const char *addons_name_prefix(const char *placeholder);

/* Whether a key is below such a prefix without being a name. */
bool addons_is_reserved(const char *key);
