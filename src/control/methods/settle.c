/* SPDX-License-Identifier: MIT */
#include "control/methods/settle.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/health/quorum.h"
#include "control/health/readiness.h"
#include "control/methods/kv.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct work {
	struct settling *settling;
	enum settle_kind kind;
	uint64_t timeout_ms;
	call_step after_read;
};

/* --- errors --- */

static enum err
fail_held(struct call *call, const char *holder)
{
	if (holder[0] == '\0')
		holder = "a former member";
	return failure_set_as(&call->failure, ERR_CONFLICT, "held",
		"%s holds this lock; it expires at most 15 s after its last renewal, "
		"unless "
		"released",
		holder);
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

/* Returns why a quorum that is present may not have agreed, or NULL. */
static const char *
obstacle_of(const struct call *call, const struct settled *settled)
{
	struct quorum_view quorum;

	node_quorum(call_node(call), &quorum);
	if (settled->is_syncing)
		return "the voters' state could not be fetched: TCP is blocked or "
		       "slow, or "
		       "the state exceeds the limits of this node";
	if (quorum.is_merging)
		return "two clusters are merging their voters";
	if (quorum.is_changing || quorum.is_stranded)
		return "a change of the voters is not complete; see rumor status";
	if (call->args.ephemeral && quorum.lock_wait_ms != 0)
		return "no locks are granted for 15 s after an upgrade or an override";
	if (settled->is_queued)
		return "earlier writes of the key on this host have not finished; too "
		       "many clients may compete for it";
	return NULL;
}

/* The same for a replication, which takes more than a quorum. */
static const char *
replication_obstacle_of(const struct quorum_view *quorum)
{
	if (quorum->voter_count == 1 && quorum->is_voter)
		return "no other host is a voter; see rumor status";
	return "too few voters have saved this node's data in time; check rumor status "
	       "on them, and that they reach this host by TCP";
}

static enum err
explain_unsettled(struct call *call, const struct settled *settled)
{
	const struct work *work = call->work;
	const char *what = call_no_effect_text(call);
	const char *who = settled->counts_voters ? "voter" : "member";
	const char *plural = settled->enough == 1 ? "" : "s";
	const char *obstacle = obstacle_of(call, settled);
	char loss[QUORUM_TEXT_SIZE];
	struct quorum_report quorum;
	struct status status;
	size_t reachable;
	char why[READINESS_TEXT_SIZE];

	node_status(call_node(call), &status);
	quorum_report_take(&quorum, call_node(call));
	quorum_explain_loss(&quorum, loss);
	if (work->kind == SETTLE_KIND_REPLICATE) {
		what = "replication is not confirmed";
		if (obstacle == NULL)
			obstacle = replication_obstacle_of(&quorum.view);
	}
	reachable = settled->counts_voters ? quorum.view.present_count
					   : status.members[MEMBER_ALIVE];
	if (!status.initialized || (!status.synced && !settled->counts_voters))
		return failure_set(&call->failure, ERR_TIMEOUT, "%s: %s", what,
			readiness_explain(&status, why));
	if (quorum.view.voter_count == 0 ||
		(quorum.has_too_old && !quorum.is_available))
		return failure_set(&call->failure, ERR_TIMEOUT,
			"%s: no quorum: %s; see rumor status", what, loss);
	if (reachable < settled->enough)
		return failure_set(&call->failure, ERR_TIMEOUT,
			"%s: no quorum (%zu %s%s needed, %zu reachable); %s until they "
			"return; see rumor status",
			what, settled->enough, who, plural, reachable,
			settled->counts_voters ? "absent voters count"
					       : "dead members count");
	if (settled->counts_voters && quorum_awaits_repair(&quorum.view))
		return failure_set(
			&call->failure, ERR_TIMEOUT, "%s: no quorum: %s", what, loss);
	if (obstacle != NULL)
		return failure_set(
			&call->failure, ERR_TIMEOUT, "%s: %s", what, obstacle);
	return failure_set(&call->failure, ERR_TIMEOUT,
		"%s: no quorum (%zu %s%s needed, %zu agreed within %" PRIu64 " ms)",
		what, settled->enough, who, plural, settled->count, work->timeout_ms);
}

static enum err
fail_unsettled(struct call *call, const struct settled *settled)
{
	enum err err = explain_unsettled(call, settled);

	call->failure.reason = "unsettled";
	return err;
}

/* It took too long, or cannot succeed any more. An ephemeral key is deleted then. */
static enum err
fail_late(struct call *call, const struct settled *settled)
{
	char version[VERSION_TEXT_SIZE];

	if (settled->version.stamp == 0 || call->args.ephemeral)
		return fail_unsettled(call, settled);
	return failure_set_as(&call->failure, ERR_TIMEOUT, "unknown",
		"written as %s, but confirmed by only %zu of the %zu required %s: "
		"read the key before you retry",
		version_format(settled->version, version), settled->count,
		settled->enough, settled->counts_voters ? "voters" : "members");
}

/* --- waiting for the members --- */

static void
end(struct call *call)
{
	const struct work *work = call->work;

	node_end_settle(call_node(call), work->settling, call->now);
	call->is_ready = NULL;
	call->control->is_changed = true;
}

/* A lock may have been granted in the turn in which its client has gone. */
static void
abandon(struct call *call)
{
	const struct work *work = call->work;
	struct settled settled = node_settled(call_node(call), work->settling);

	end(call);
	if (settled.is_done && call->args.ephemeral && call->args.token == 0)
		node_release(
			call_node(call), call->args.key, settled.version, call->now);
	else if (settled.is_done && call->args.ephemeral)
		node_abandon_lock(call_node(call), call->args.key, call->now);
}

static enum err
answer(struct call *call, struct version version)
{
	const struct work *work = call->work;
	enum settle_kind kind = work->kind;
	call_step after_read = work->after_read;

	end(call);
	free(call->work);
	call->work = NULL;
	call->end = NULL;
	if (kind == SETTLE_KIND_REPLICATE) {
		reply_uint(call_begin(call), "waited_ms",
			(call->now.mono_us - call->began_us) / MS_US);
		call_end(call);
		return ERR_OK;
	}
	return after_read != NULL ? after_read(call) : kv_answer_write(call, version);
}

/* Hundreds may wait for their turn at one key, and each packet would wake them all. */
static bool
has_result(const struct call *call)
{
	const struct work *work = call->work;
	struct settled settled = node_settled(call_node(call), work->settling);

	return settled.is_done || settled.failure != ERR_OK;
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

static enum err
begin(struct call *call, enum settle_kind kind, call_step after_read)
{
	const struct args *args = &call->args;
	struct settle settle = {
		.kind = kind,
		.asks_all = args->wait == WAIT_ALL,
		.token = args->token,
		.lease_ms = args->lease_ms,
		.grace_ms = args->grace_ms,
	};
	struct work work = {
		.kind = kind,
		.timeout_ms = call_timeout_ms(call, SETTLE_TIMEOUT_MS),
		.after_read = after_read,
	};
	bool is_write = kind == SETTLE_KIND_SET || kind == SETTLE_KIND_DELETE;
	enum err err = is_write ? kv_check_write(call) : ERR_OK;

	if (err != ERR_OK)
		return err;
	settle.write = is_write ? kv_write_of(call) : (struct write){.key = args->key};
	err = node_settle(call_node(call), &settle, call->now, &work.settling);
	if (err == ERR_INVALID && args->token != 0 && args->lease_ms != 0)
		return failure_set(&call->failure, err,
			"cannot resume the lock: the key is invalid, or \"lease_ms\" "
			"is "
			"shorter than when it was acquired");
	if (err != ERR_OK)
		return kv_fail(call, err);
	call->work = mem_copy(&work, sizeof(work));
	call->end = abandon;
	call->is_ready = has_result;
	call->control->is_changed = true;
	call_follow_node(call);
	return await_members(call);
}

enum err
settle_run(struct call *call, enum settle_kind kind)
{
	return begin(call, kind, NULL);
}

enum err
settle_read(struct call *call, enum settle_kind kind, call_step step)
{
	return begin(call, kind, step);
}

enum err
cluster_replicate(struct call *call)
{
	return settle_run(call, SETTLE_KIND_REPLICATE);
}

/* --- results --- */

void
settle_describe_lock(
	const struct call *call, const struct lock_view *lock, struct reply *reply)
{
	char token[24];

	snprintf(token, sizeof(token), "%" PRIu64, lock->token);
	reply_text(reply, "token", token);
	reply_uint(reply, "lease_ms",
		lock->until_us > call->began_us
			? (lock->until_us - call->began_us) / MS_US
			: 0);
}

void
settle_describe(const struct call *call, struct reply *reply)
{
	struct lock_view lock;

	if (call->args.wait < WAIT_MAJORITY || !call->args.ephemeral)
		return;
	lock = node_lock(call_node(call), call->args.key);
	settle_describe_lock(call, &lock, reply);
}
