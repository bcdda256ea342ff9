/* SPDX-License-Identifier: MIT */
#pragma once

#include <stddef.h>

#include "base/err.h"

/*
 * A reload as programs see it: the daemon has the new configuration checked, and if
 * that is good starts again in place.
 */

/* A key whose value is different in the new configuration. */
struct reload_change {
	char *key;
	char *before;
	char *after;
};

struct reload_report {
	/* ERR_BUSY while the configuration is checked. With ERR_OK the daemon starts
	 * again when the current turn has ended; otherwise it goes on as it was. */
	enum err result;

	/* Lines that tell what is wrong, "file:line: reason" if it is in a file. With
	 * ERR_OK they are warnings. */
	char **messages;
	size_t message_count;

	struct reload_change *changes;
	size_t change_count;
};
