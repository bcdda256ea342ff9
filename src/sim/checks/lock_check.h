/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "sim/checks/run_log.h"

/*
 * Checks one lock. A holder counts as such until it releases the lock or the last lease
 * that it was told of ends, whatever its daemon does meanwhile. Holders are named by
 * their tokens, and the data under the lock by the timestamp of its plain write.
 */
struct lock_check {
	struct run_log *log;
	const char *key;
	struct lock_grant *grants; /* the last one is the holder */
	size_t count;
	size_t size;
	uint64_t until_us;    /* time of the world at which it ceases to be */
	uint64_t handed_over; /* the newest data of a completed release */
	uint64_t flushed;     /* and of one that has flushed it */
};

void lock_check_fini(struct lock_check *check);

/* A client has got the lock and sees that data. */
void lock_check_grant(struct lock_check *check, uint64_t token, uint64_t data);

/* A client holds the lock until then; 0 when it begins to release it. */
void lock_check_hold(struct lock_check *check, uint64_t token, uint64_t until_us);

/* A release has completed. Its client had written that data. */
void lock_check_hand_over(
	struct lock_check *check, uint64_t token, uint64_t data, bool is_flushed);
