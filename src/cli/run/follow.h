/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"

/*
 * Commands that follow changes until they are ended: they write a row for each, or run
 * a program once for all that come at about the same time. The program runs at the
 * start, too, and reads the rows of what has changed since its last success from
 * standard input. It never runs twice at a time.
 */
struct follower {
	struct rumor_watch watch; /* without handler and context */
	bool ends_after_first;    /* after the first change or run; without one at the
				     start */

	/* Called for each change, to write its row. */
	void (*write_row)(void *context, const struct rumor_change *change, FILE *row);
	void *context;
};

/* Returns the exit status, once the follower ends. */
enum rumor_result follow(
	struct invocation *invocation, const struct follower *follower);
