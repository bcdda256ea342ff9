/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>

#include "client/rumor.h"

struct invocation;

/* What the commands that use or show the quorum have in common. */

/* Checks --wait of get, set and del, and passes --timeout on to a quorum
 * operation. Reports a usage error. */
enum rumor_result quorum_read_options(struct invocation *invocation);

/* The same for a command that takes no other --wait than "local". */
enum rumor_result quorum_read_local_option(const struct invocation *invocation);

/* Whether --wait local is given. */
bool quorum_is_waived(const struct invocation *invocation);

/* For a command whose reads decide a condition, as the daemon would: makes majority the
 * default of --wait, unless the first operand is a fact. */
void quorum_use_by_default(struct invocation *invocation);

/* These take the field `quorum` of a result. */

/* Writes the lines "quorum" and "voters" of rumor status. */
void quorum_show(const json_t *quorum);

/* Warns on standard error if there are voters but no quorum, with the remedy. */
void quorum_warn_of_loss(const json_t *quorum);
