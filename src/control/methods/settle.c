/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "base/size.h"
#include "control/call/call.h"
#include "control/methods/methods.h"
#include "control/health/readiness.h"
#include "control/methods/kv.h"
#include "control/rpc/failure.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct work {
	struct settling *settling;
	uint64_t timeout_ms;
};

/* --- errors --- */

static enum err
fail_held(struct call *call, const char *holder)
{
	if (holder[0] == '\0')
		holder = "a former member";
	failure_set(&call->failure, ERR_CONFLICT,
		"%s holds this lock; it expires 15 s after its last renewal, unless "
		"released",
		holder);
	call->failure.reason = "held";
	return ERR_CONFLICT;
}

static enum err
fail_conflict(struct call *call, const struct settled *settled)
{
	struct item item;

	if (settled->holder_id != 0)
		return fail_held(call, settled->holder);
	if (call->args.ephemeral &&
		node_get(call_node(call), call->args.key, false, &item) == ERR_OK &&
		item.is_ephemeral)
		return fail_held(call, item.origin);
	return kv_fail(call, ERR_CONFLICT);
}

static enum err
fail_unsettled(struct call *call, const struct settled *settled)
{
	const struct work *work = call->work;
	struct status status;

	node_status(call_node(call), &status);
	if (!status.synced)
		failure_set(&call->failure, ERR_TIMEOUT, "nothing was written: %s",
			readiness_explain(&status));
	else if (status.members[MEMBER_ALIVE] < settled->enough)
		failure_set(&call->failure, ERR_TIMEOUT,
			"nothing was written: no quorum (%zu members needed, %zu "
			"reachable); dead members count until they are removed with "
			"rumor forget",
			settled->enough, status.members[MEMBER_ALIVE]);
	else
		failure_set(&call->failure, ERR_TIMEOUT,
			"nothing was written: no quorum (%zu members needed, %zu "
			"agreed within %" PRIu64 " ms)%s",
			settled->enough, settled->count, work->timeout_ms,
			call->args.ephemeral
				? "; a node grants no locks for 15 s after it starts"
				: "");
	call->failure.reason = "unsettled";
	return ERR_TIMEOUT;
}

/* It took too long, or cannot succeed any more. An ephemeral key is deleted then. */
static enum err
fail_late(struct call *call, const struct settled *settled)
{
	char version[VERSION_TEXT_SIZE];

	if (settled->version.stamp == 0 || call->args.ephemeral)
		return fail_unsettled(call, settled);
	failure_set(&call->failure, ERR_TIMEOUT,
		"written as %s, but confirmed by only %zu of the %zu required members: "
		"read the key before you retry",
		version_format(settled->version, version), settled->count,
		settled->enough);
	call->failure.reason = "unknown";
	return ERR_TIMEOUT;
}

/* --- waiting for the members --- */

static void
end(struct call *call)
{
	const struct work *work = call->work;

	node_end_settle(call_node(call), work->settling, call->now);
	call->control->is_changed = true;
}

static enum err
answer(struct call *call, struct version version)
{
	end(call);
	free(call->work);
	call->work = NULL;
	call->end = NULL;
	return kv_answer_write(call, version);
}

static enum err
await_members(struct call *call)
{
	const struct work *work = call->work;
	struct settled settled = node_settled(call_node(call), work->settling);
	uint64_t until_us = call->began_us + work->timeout_ms * MS_US;

	if (settled.is_done)
		return answer(call, settled.version);
	if (settled.failure == ERR_CONFLICT)
		return fail_conflict(call, &settled);
	if (settled.failure == ERR_TIMEOUT || call->now.mono_us >= until_us)
		return fail_late(call, &settled);
	if (settled.failure != ERR_OK)
		return kv_fail(call, settled.failure);
	call_wait(call, await_members, until_us);
	return ERR_OK;
}

enum err
kv_settle(struct call *call)
{
	const struct args *args = &call->args;
	struct settle settle = {
		.write = kv_write_of(call),
		.asks_all = bytes_equal(args->wait, bytes_of_string("all")),
		.member_count = size_clamp(args->members),
	};
	struct work work = {
		.timeout_ms =
			args->timeout_ms != 0 ? args->timeout_ms : SETTLE_TIMEOUT_MS,
	};
	enum err err = kv_check_write(call);

	if (err != ERR_OK)
		return err;
	err = node_settle(call_node(call), &settle, call->now, &work.settling);
	if (err != ERR_OK)
		return kv_fail(call, err);
	call->work = mem_copy(&work, sizeof(work));
	call->end = end;
	call_follow_node(call);
	return await_members(call);
}
