/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/err.h"

/*
 * Finds the line of `rumor invite` (see daemon/accept/invitation.h) in a paste. It may
 * be wrapped at any column, quoted, and surrounded by other text. The command uses this
 * as well as the daemon, so that a daemon of any version gets a plain line.
 */

#define INVITATION_HEAD "rumor-invitation-1"

/* Room for the line, with its NUL. */
#define INVITATION_LINE_SIZE 2048

struct invitation_text {
	char words[INVITATION_LINE_SIZE]; /* four, separated by one space; secret */
	const char *why;                  /* after an error; a constant */
	unsigned line;                    /* of the error */
};

/* Returns ERR_NOT_FOUND if the text has no invitation in this format, and ERR_INVALID
 * if one is incomplete or two differ. The words themselves may still be invalid. The
 * caller wipes `found`. */
enum err invitation_text_find(const char *text, struct invitation_text *found);
