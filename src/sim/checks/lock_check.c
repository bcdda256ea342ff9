/* SPDX-License-Identifier: MIT */
#include "sim/checks/lock_check.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/mem.h"
#include "sim/checks/rules.h"

struct lock_grant {
	uint64_t token;
	uint64_t data;
};

void
lock_check_fini(struct lock_check *check)
{
	free(check->grants);
}

static uint64_t
last_token(const struct lock_check *check)
{
	return check->count == 0 ? 0 : check->grants[check->count - 1].token;
}

/* Counts a case, and returns whether it is a violation. */
static bool
violates(struct lock_check *check, bool holds)
{
	return !run_log_check(check->log, RULE_LOCK, holds);
}

static void
fail_with_two(struct lock_check *check, uint64_t token)
{
	run_log_fail(check->log,
		"%s: two holders, with tokens %" PRIx64 " and %" PRIx64, check->key,
		last_token(check), token);
}

static void
check_data(struct lock_check *check, const struct lock_grant *grant, uint64_t data,
	uint64_t flushed)
{
	if (violates(check, grant->data >= data) &&
		!run_log_excuse(
			check->log, EXEMPT_LOCK_UNFLUSHED, grant->data >= flushed))
		run_log_fail(check->log,
			"%s: holder %" PRIx64 " misses write %" PRIx64
			" of an earlier holder",
			check->key, grant->token, flushed);
}

void
lock_check_grant(struct lock_check *check, uint64_t token, uint64_t data)
{
	const struct lock_grant grant = {token, data};

	if (violates(check, check->until_us <= check->log->world->network.now_us))
		fail_with_two(check, token);
	if (violates(check, token > last_token(check)))
		run_log_fail(check->log, "%s: token %" PRIx64 " follows %" PRIx64,
			check->key, token, last_token(check));
	check_data(check, &grant, check->handed_over, check->flushed);
	check->grants = mem_grow(
		check->grants, check->count, &check->size, sizeof(*check->grants));
	check->grants[check->count++] = grant;
}

void
lock_check_hold(struct lock_check *check, uint64_t token, uint64_t until_us)
{
	if (token == last_token(check))
		check->until_us = until_us;
	else if (violates(check, until_us <= check->log->world->network.now_us))
		fail_with_two(check, token);
}

void
lock_check_hand_over(
	struct lock_check *check, uint64_t token, uint64_t data, bool is_flushed)
{
	/* The next holder may know of the release before the last one does. */
	for (size_t i = check->count; i-- > 0 && check->grants[i].token > token;)
		check_data(check, &check->grants[i], data, is_flushed ? data : 0);
	if (data > check->handed_over)
		check->handed_over = data;
	if (is_flushed && data > check->flushed)
		check->flushed = data;
}
