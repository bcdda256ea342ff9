/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

#include "base/err.h"
#include "control/api/keys.h"

struct conf;
struct inquiry;
struct keyring;
struct keys;

/* One invitation that is being tried; accept.c advances it. */

enum stage {
	STAGE_CONTACTING,
	STAGE_CHECKING, /* the configuration */
	STAGE_JOINING,  /* nothing has to change; waiting for members and the sync */
};

struct attempt {
	char *text; /* the invitation, in locked memory */
	struct conf *invited;
	struct keyring *keyring;
	bool wants_merge;
	bool wants_force;
	bool is_awaited; /* by a request; otherwise it runs in the background */
	bool is_saved;   /* it is the pending invitation */
	enum stage stage;
	struct inquiry *inquiry;
	unsigned rejected_count;
	char progress[KEY_REASON_SIZE];
};

/* Returns ERR_INVALID, with a reason, if the text is not an invitation or the
 * configuration of this host rules it out. */
MUST_CHECK enum err attempt_new(const struct keys *keys, const char *text,
	struct attempt **ret_attempt, char reason[KEY_REASON_SIZE]);
void attempt_free(struct attempt *attempt);

/* Starts a round of contacts; `done` is that of struct inquiry_request. */
void attempt_inquire(struct attempt *attempt, const struct keys *keys,
	void (*done)(void *context, enum err err), void *context);
