/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

#include "base/budget.h"
#include "gossip/types.h"

/*
 * Logs what the node has noticed. Others cause these messages, and a member that was
 * taken over could fill the disk with them. So of each kind there are 200 in a row, and
 * then one a minute, which says how many were left out.
 */
#define NOTICE_ROW_COUNT 200

struct notices {
	struct budget budgets[NOTICE_LEAVE_DONE];
	uint64_t left_out[NOTICE_LEAVE_DONE];
};

void notices_init(struct notices *notices);

/* NOTICE_LEAVE_DONE has no message. */
void notices_log(struct notices *notices, const struct notice *notice, uint64_t now_us);
