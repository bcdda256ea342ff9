/* SPDX-License-Identifier: MIT */
#include <inttypes.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct diff {
	struct state_diff *diff;
	size_t told_count;
	uint64_t ours_newer;
};

static enum err
fail(struct call *call, enum err err)
{
	const char *node = (const char *)call->args.node.data;

	switch ((int)err) {
	case ERR_NOT_FOUND:
		return failure_set(&call->failure, err,
			"no other live member is named %s; see rumor members", node);
	case ERR_UNREACHABLE:
		return failure_set(&call->failure, err,
			"the TCP connection to %s failed or was interrupted", node);
	case ERR_TOO_LARGE:
		return failure_set(&call->failure, err,
			"too many differences from %s to list", node);
	case ERR_BUSY:
		return failure_set(&call->failure, err,
			"too many streams are open (limits.stream_count_max); try "
			"again");
	default:
		return failure_set(&call->failure, err, "invalid response from %s: %s",
			node, err_text(err));
	}
}

/* --- telling --- */

static void
write_version(struct reply *reply, const char *name, struct version version)
{
	char text[VERSION_TEXT_SIZE];

	if (version.stamp != 0)
		reply_text(reply, name, version_format(version, text));
}

static void
write_item(struct call *call, const struct discrepancy *item)
{
	struct reply *reply = call_notify(call, "cluster.diff.item");

	if (item->member.data == NULL) {
		reply_string(reply, "key", item->key);
	} else {
		reply_open(reply, "member", '{');
		reply_string(reply, "name", item->member);
		reply_hex(reply, "id", item->key);
		reply_close(reply, '}');
	}
	write_version(reply, "ours", item->ours);
	write_version(reply, "theirs", item->theirs);
	reply_text(reply, "newer", item->ours_is_newer ? "ours" : "theirs");
	call_end(call);
}

static enum err
tell(struct call *call)
{
	struct diff *diff = call->work;
	size_t count = diff->diff->count;

	while (!call_is_full(call)) {
		if (diff->told_count == count) {
			struct reply *reply = call_begin(call);

			reply_uint(reply, "count", count);
			reply_uint(reply, "ours_newer", diff->ours_newer);
			reply_uint(reply, "theirs_newer", count - diff->ours_newer);
			call_end(call);
			return ERR_OK;
		}

		const struct discrepancy *item = &diff->diff->items[diff->told_count++];

		write_item(call, item);
		diff->ours_newer += item->ours_is_newer;
	}
	call->next = tell;
	return ERR_OK;
}

/* --- waiting for the other member --- */

static enum err
await_diff(struct call *call)
{
	const struct diff *diff = call->work;
	uint64_t timeout_ms =
		call->args.timeout_ms != 0 ? call->args.timeout_ms : DIFF_TIMEOUT_MS;
	uint64_t until_us = call->began_us + timeout_ms * MS_US;

	switch (diff->diff->state) {
	case DIFF_COMPLETE:
		return tell(call);
	case DIFF_FAILED:
		return fail(call, diff->diff->failure);
	case DIFF_RUNNING:
		break;
	}
	if (call->now.mono_us >= until_us)
		return failure_set(&call->failure, ERR_TIMEOUT,
			"no complete response from %s within %" PRIu64 " ms",
			(const char *)call->args.node.data, timeout_ms);
	call_wait(call, await_diff, until_us);
	return ERR_OK;
}

static void
end(struct call *call)
{
	const struct diff *diff = call->work;

	node_end_diff(call_node(call), diff->diff, call->now);
	call->control->is_changed = true;
}

enum err
cluster_diff(struct call *call)
{
	struct diff diff = {0};
	enum err err = call_allow_notifications(call);

	if (err != ERR_OK)
		return err;
	err = node_diff(call_node(call), call->args.node, call->now, &diff.diff);
	if (err != ERR_OK)
		return fail(call, err);
	call->work = mem_copy(&diff, sizeof(diff));
	call->end = end;
	call->control->is_changed = true;
	call_follow_node(call);
	return await_diff(call);
}
