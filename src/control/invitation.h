/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/err.h"
#include "control/keys.h"

/* What the daemon lends to cluster.invite and cluster.accept. On an error `reason` gets
 * a sentence that says what to do. */
struct invitation_host {
	void *context;

	/* Writes a line with all that another host needs to join, the secrets too. */
	enum err (*invite)(void *context, char text[INVITATION_SIZE],
		char reason[KEY_REASON_SIZE]);

	/* Starts to accept an invitation. */
	enum err (*accept)(
		void *context, const char *text, char reason[KEY_REASON_SIZE]);

	/* Returns ERR_BUSY until the result is known. The daemon calls control_wake()
	 * then. */
	enum err (*outcome)(void *context, char reason[KEY_REASON_SIZE]);
};
