/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "cli/apply/directory.h"
#include "cli/apply/failure.h"

/* The steps that --state-dir adds to opening a directory. Both descriptors are open.
 * Each function reports a failure. */

/* Requires that it is outside the directory, and that files can be renamed between the
 * two. */
bool state_directory_check(const struct directory *directory, struct failure *failure);

/* Moves the state that is in the directory itself. After a crash it moves the rest. */
bool state_directory_move(const struct directory *directory, struct failure *failure);

/* Records the directory in the open ledger, unless that owns the files of another. */
bool state_directory_claim(struct directory *directory, struct failure *failure);
