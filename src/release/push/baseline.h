/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "client/rumor.h"
#include "release/bundle/repository.h"
#include "release/bundle/signature.h"
#include "release/format/control_value.h"
#include "release/push/followers.h"

/*
 * Decides which control value a pusher may build on. Whatever it builds on is signed
 * again, so a value that is forged or replayed must not get this far. In its place the
 * pusher can take the newest value that a follower has accepted, verified likewise.
 * A value whose signature has expired since the time of its serial needs --force.
 */
struct baseline {
	struct repository *repository;
	struct followers *followers; /* watching */
	const struct signer *signer;
	bool is_push; /* so a missing value is no error, and a signature can be dropped
		       */
	bool is_forced; /* so an untrusted value is replaced */

	struct control_value
		control;      /* for the caller to keep; all zero if there is none */
	bool is_recovered;    /* it must be written, even if nothing changes */
	uint64_t serial_seen; /* the highest that a follower has plausibly seen */

	char *expiry; /* while loading: why `control` is no longer valid, or NULL */
};

/* Sets the second group of fields. Reports a failure: RUMOR_DENIED if the value is not
 * trusted, or is signed while there is no key to sign with. */
enum rumor_result baseline_load(struct baseline *baseline);
