/* SPDX-License-Identifier: MIT */
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/call/gate.h"
#include "control/methods/methods.h"
#include "control/methods/kv.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

/* What the steps remember. */
struct work {
	struct version version; /* which one is looked for; stamp 0 = none yet */
	uint64_t until_us;
};

static enum err
answer(struct call *call, const struct reached *reached)
{
	struct reply *reply = call_begin(call);
	const struct work *work = call->work;
	char text[VERSION_TEXT_SIZE];
	size_t named_count = reached->missing_count < REACH_NAMED_MAX
				     ? reached->missing_count
				     : REACH_NAMED_MAX;

	reply_string(reply, "key", call->args.key);
	reply_text(reply, "version", version_format(work->version, text));
	reply_uint(reply, "members", reached->member_count);
	reply_uint(reply, "have", reached->member_count - reached->missing_count);
	if (reached->is_timed) {
		reply_us_as_ms(reply, "took_ms", reached->took_us);
		reply_text(reply, "last", reached->last);
	}
	reply_open(reply, "missing", '[');
	for (size_t i = 0; i < named_count; i++)
		reply_text(reply, NULL, reached->missing[i]);
	reply_close(reply, ']');
	call_end(call);
	return ERR_OK;
}

static enum err
await_members(struct call *call)
{
	const struct work *work = call->work;
	struct reached reached;

	if (!node_reached(call_node(call), &reached))
		return failure_set(&call->failure, ERR_CONFLICT,
			"the key was overwritten or deleted during the query");
	if (reached.missing_count == 0 || call->now.mono_us >= work->until_us)
		return answer(call, &reached);
	call_wait(call, await_members, work->until_us);
	return ERR_OK;
}

/* The node looks for one key at a time. */
static enum err
ask(struct call *call)
{
	struct work *work = call->work;
	struct item item;
	enum err err = node_reach(call_node(call), call->args.key, call->now, &item);

	if (err == ERR_BUSY && call->now.mono_us < work->until_us) {
		call_wait(call, ask, work->until_us);
		return ERR_OK;
	}
	if (err == ERR_BUSY)
		return failure_set(&call->failure, ERR_TIMEOUT,
			"busy with reach queries for other keys; try again");
	if (err != ERR_OK)
		return kv_fail(call, err);
	work->version = item.version;
	call->control->is_changed = true;
	return await_members(call);
}

static void
end(struct call *call)
{
	const struct work *work = call->work;

	if (work->version.stamp != 0)
		node_end_reach(call_node(call));
	/* Somebody else may wait for this to end. */
	call->control->is_changed = true;
}

static enum err
reach(struct call *call)
{
	uint64_t timeout_ms =
		call->args.timeout_ms != 0 ? call->args.timeout_ms : REACH_TIMEOUT_MS;
	struct work work = {.until_us = call->began_us + timeout_ms * MS_US};

	call->work = mem_copy(&work, sizeof(work));
	call->end = end;
	call_follow_node(call);
	return ask(call);
}

enum err
kv_reach(struct call *call)
{
	return gate_pass_for_key(call, reach);
}
