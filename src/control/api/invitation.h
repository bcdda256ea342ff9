/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include <jansson.h>

#include "base/err.h"
#include "control/api/keys.h"

struct accept_request {
	const char *invitation;
	bool merge;
	bool force;
};

/* What the daemon lends to cluster.invite and cluster.accept. On an error `reason` gets
 * a sentence that says what to do. */
struct invitation_host {
	void *context;

	/* Writes a line with all that another host needs to join, the secrets too. */
	enum err (*invite)(void *context, char text[INVITATION_SIZE],
		char reason[KEY_REASON_SIZE]);

	/* Starts an attempt in place of any other, and numbers it. */
	enum err (*accept)(void *context, const struct accept_request *request,
		uint64_t *ret_number, char reason[KEY_REASON_SIZE]);

	/* Returns ERR_BUSY until the attempt has ended; the daemon calls control_wake()
	 * then. The result is an object, and borrowed. */
	enum err (*outcome)(void *context, uint64_t number, json_t **ret_result,
		char reason[KEY_REASON_SIZE]);

	/* Nobody waits for the attempt any more. If it has not ended, `reason` gets how
	 * far it is and whether it continues. */
	void (*abandon)(void *context, uint64_t number, char reason[KEY_REASON_SIZE]);

	/* Ends an attempt and an unfinished import. Returns whether there was one. */
	bool (*cancel)(void *context);

	/* Returns the seeds of the invitation that the daemon keeps trying, or NULL. */
	const char *(*pending)(void *context);
};
