/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>

/*
 * Which process may use a connection after fork(2). Each use advances a counter in
 * shared memory and a private copy of it. So the first process to use the connection
 * leaves the copies of all others out of date, like the rest of their state.
 */
struct ownership {
	atomic_ulong *shared;
	unsigned long count;
	unsigned fork_depth; /* of the process that used it last */
};

/* Returns false and sets errno if it fails. */
bool ownership_init(struct ownership *ownership);
void ownership_fini(struct ownership *ownership);

/* Must precede each use of a descriptor. False if another process is the owner. */
bool ownership_claim(struct ownership *ownership);

/* Whether a claim would fail. */
bool ownership_is_lost(const struct ownership *ownership);

/* Whether this process was forked since the last claim. */
bool ownership_is_inherited(const struct ownership *ownership);

/* Returns a number that is higher in a child than in its parent, without a system call.
 * Forks are counted from the first ownership_init(). */
unsigned fork_depth(void);
