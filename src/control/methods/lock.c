/* SPDX-License-Identifier: MIT */
#include "control/methods/lock.h"

#include <inttypes.h>
#include <stdint.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/clients/ephemeral.h"
#include "control/clients/server.h"
#include "control/methods/kv.h"
#include "control/methods/methods.h"
#include "control/methods/settle.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
#include "control/rpc/reply.h"
#include "format/lease_terms.h"
#include "gossip/request.h"
#include "gossip/types.h"

enum err
lock_acquire(struct call *call)
{
	struct args *args = &call->args;

	if (args->token != 0 && args->if_version.stamp == 0)
		return failure_set(&call->failure, ERR_INVALID,
			"\"token\" resumes a lock and requires \"if_version\"");
	if (args->lease_ms != 0 && args->grace_ms != 0 &&
		(args->grace_ms < LOCK_GRACE_MS_MIN ||
			args->grace_ms > LOCK_GRACE_MS_MAX(args->lease_ms)))
		return failure_set(&call->failure, ERR_INVALID,
			"with this lease, \"grace_ms\" must be from %d to %" PRIu64,
			LOCK_GRACE_MS_MIN, LOCK_GRACE_MS_MAX(args->lease_ms));
	args->ephemeral = true;
	if (args->wait == WAIT_DEFAULT)
		args->wait = WAIT_MAJORITY;
	return settle_run(call, SETTLE_KIND_SET);
}

bool
lock_is_held(const struct call *call)
{
	struct lock_view lock = node_lock(call_node(call), call->args.key);

	return lock.state == LOCK_HELD &&
	       ephemeral_holds(call->ephemeral, call->args.key, lock.version);
}

static enum err
find_held(struct call *call, struct lock_view *ret_lock)
{
	*ret_lock = node_lock(call_node(call), call->args.key);
	/* The key ends with this node, but the lease can be resumed. */
	if (call->control->is_ending)
		return kv_fail(call, ERR_LEFT);
	if (lock_is_held(call))
		return ERR_OK;
	return failure_set(&call->failure, ERR_NOT_FOUND,
		"this connection does not hold the lock");
}

enum err
lock_check(struct call *call)
{
	char version[VERSION_TEXT_SIZE];
	struct lock_view lock;
	struct reply *reply;
	enum err err = find_held(call, &lock);

	if (err != ERR_OK)
		return err;
	reply = call_begin(call);
	reply_text(reply, "version", version_format(lock.version, version));
	settle_describe_lock(call, &lock, reply);
	call_end(call);
	return ERR_OK;
}

struct release {
	struct version version; /* of the lock */
	bool is_delete;
};

static void
answer_release(struct call *call)
{
	const struct release *release = call->work;
	struct reply *reply = call_begin(call);
	/* The timestamp of the tombstone; see own_delete(). */
	struct version deleted = {.stamp = release->version.stamp + 1};
	char text[VERSION_TEXT_SIZE];

	if (release->is_delete)
		reply_text(reply, "version", version_format(deleted, text));
	call_end(call);
}

static enum err
await_release(struct call *call)
{
	const struct release *release = call->work;
	struct lock_view lock = node_lock(call_node(call), call->args.key);
	uint64_t timeout_ms = call_timeout_ms(call, SETTLE_TIMEOUT_MS);
	uint64_t until_us = call->began_us + timeout_ms * MS_US;

	if (lock.state == LOCK_NONE || lock.version.hash != release->version.hash) {
		answer_release(call);
		return ERR_OK;
	}
	if (lock.state == LOCK_LOST || call->now.mono_us >= until_us) {
		return failure_set_as(&call->failure, ERR_TIMEOUT, "unknown",
			"no quorum has confirmed the release; the next holder may miss "
			"writes that were made under the lock");
	}
	call_wait(call, await_release, until_us);
	return ERR_OK;
}

static enum err
begin_release(struct call *call, bool is_delete)
{
	struct lock_view lock;
	enum err err = find_held(call, &lock);

	if (err != ERR_OK)
		return err;
	ephemeral_unbind(call->ephemeral, call->args.key);
	node_release(call_node(call), call->args.key, lock.version, call->now);
	call->control->is_changed = true;
	call->work = mem_copy(
		&(struct release){lock.version, is_delete}, sizeof(struct release));
	call_follow_node(call);
	return await_release(call);
}

enum err
lock_release(struct call *call)
{
	return begin_release(call, false);
}

enum err
lock_delete(struct call *call)
{
	return begin_release(call, true);
}
