/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

struct figures;
struct verdict;

/* Fills in the status reasons that concern cluster keys and encryption. `is_alone`
 * means that this node expects peers and reaches none. */
void verdict_judge_keys(
	struct verdict *verdict, const struct figures *figures, bool is_alone);
