/* SPDX-License-Identifier: MIT */
#pragma once

#include "sim/runs/scenario.h"

/* The deprecated option --svg: draws the rows of broadcast or reconcile into the file
 * that their options name. Returns false, with a message on standard error, if the file
 * cannot be written. */
bool compat_plot(struct trial *rows, size_t row_count);
