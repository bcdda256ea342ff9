/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/bytes.h"
#include "cli/args/invocation.h"
#include "client/rumor.h"

/*
 * Finds the writes that `load` and `revert` must leave out for releases to keep
 * working. Followers reject a control value with a lower serial than they have seen,
 * and a report from another run of a follower leaves it pending.
 */
struct release_guard {
	struct invocation *invocation;
	/* By name: true if the control value is kept, else the new document or null.
	 * The caller provides an empty object. */
	json_t *plans;
	enum rumor_result result; /* of the first read that failed, which is reported */
};

/* Whether `current` is a report, or a control value that `wanted` would set back. */
bool release_guard_keeps_value(
	const char *key, struct bytes current, struct bytes wanted);

/* Notes an intended write; a delete has an empty value. */
void release_guard_plan(
	struct release_guard *guard, const char *key, struct bytes value);

/* Whether to leave out a write, once all are noted. A release loses no key if its
 * control value is kept, and otherwise no bundle that it refers to. */
bool release_guard_keeps(struct release_guard *guard, const char *key, bool is_delete);

/* Reports how many writes were left out, if any. */
void release_guard_report(uint64_t count);
