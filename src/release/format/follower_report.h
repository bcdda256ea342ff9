/* SPDX-License-Identifier: MIT */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "release/format/control_value.h"
#include "release/format/sha256.h"

/* What a follower has done with a control value, and its state as others see it. */
enum follower_status {
	/* The outcomes that a follower reports. */
	FOLLOWER_OK,
	FOLLOWER_WAITING,  /* for a release, or for its bundle */
	FOLLOWER_FAILED,   /* at `stage` */
	FOLLOWER_REJECTED, /* the control value is missing or not trusted */

	FOLLOWER_PENDING, /* it has not reported on the current control value */
	FOLLOWER_STOPPED,
	FOLLOWER_OFF, /* its host is down or unreachable */
};

const char *follower_status_name(enum follower_status status);

/* A report does not own its strings or `accepted`. */
struct follower_report {
	const char *instance; /* differs for each run of the follower */
	const char *directory;
	uint64_t serial;      /* the highest that it has accepted */
	struct sha256 digest; /* of the files in place */
	enum follower_status outcome;
	bool verifies; /* it has --allowed-signers */
	const char *stage;
	const char *output;
	const char *warning; /* about the files in place */

	/* If rejected: the serial of that value, or 0, and the last accepted value,
	 * from which the owner of the signing key can recover; may be NULL. */
	uint64_t rejected;
	json_t *accepted;
};

/* The strings must be UTF-8; `stage`, `output` and `warning` may be NULL. */
json_t *follower_report_encode(const struct follower_report *fact);

/* Returns the state of a running follower on `node` that has written this report:
 * its outcome, or FOLLOWER_PENDING. */
enum follower_status follower_report_status(const struct follower_report *fact,
	const struct control_value *control, const char *node);

/* The result borrows from `document`, which may be NULL. Missing strings are empty. */
[[nodiscard]] bool follower_report_parse(
	const json_t *document, struct follower_report *ret_fact);
