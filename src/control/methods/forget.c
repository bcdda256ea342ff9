/* SPDX-License-Identifier: MIT */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/api/keys.h"
#include "control/call/call.h"
#include "control/health/quorum.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

/* Less than the default timeout of clients. */
#define NEW_LIST_TIMEOUT_MS 4000

/* Without "force": how long a quorum may take to respond, and which key it is asked
 * for. */
#define PROOF_TIMEOUT_MS 2000
#define PROOF_KEY "quorum"

struct work {
	size_t count;
	bool had_key;
	struct quorum_view before; /* just after the member was forgotten */
};

/* Whether the voters have a quorum, and have yet to drop one that is forgotten. */
static bool
is_dropping(const struct quorum_report *quorum)
{
	if (!quorum->is_available)
		return false;
	for (size_t i = 0; i < quorum->view.voter_count; i++)
		if (quorum->view.voters[i].is_forgotten)
			return true;
	return false;
}

/* An override is withdrawn if the quorum returns first, and the list then stays. */
static bool
was_overridden(const struct quorum_view *before, const struct quorum_view *after)
{
	bool is_same = before->epoch == after->epoch &&
		       before->voter_count == after->voter_count;

	for (size_t i = 0; is_same && i < before->voter_count; i++)
		is_same = memcmp(before->voters[i].id, after->voters[i].id,
				  sizeof(before->voters[i].id)) == 0;
	return before->is_overriding && !is_same;
}

/* Lists the old keys with too many absent members, which forgetting cannot revoke. */
static void
write_kept_keys(const struct key_host *host, struct reply *reply)
{
	struct key_view keys[KEY_VIEW_COUNT_MAX];
	size_t count = host->forget != NULL ? host->list(host->context, keys) : 0;
	bool is_open = false;

	for (size_t i = 0; i < count; i++) {
		if (keys[i].grace_ms == 0 || !keys[i].has_more_absent)
			continue;
		if (!is_open)
			reply_open(reply, "kept_keys", '[');
		is_open = true;
		reply_uint(reply, NULL, keys[i].number);
	}
	if (is_open)
		reply_close(reply, ']');
}

static enum err
answer(struct call *call, const struct quorum_report *quorum)
{
	const struct work *work = call->work;
	bool is_overridden = was_overridden(&work->before, &quorum->view);
	struct reply *reply = call_begin(call);

	reply_uint(reply, "count", work->count);
	if (work->had_key)
		reply_bool(reply, "key_released", true);
	write_kept_keys(&call->control->host.keys, reply);
	if (is_overridden) {
		reply_bool(reply, "overridden", true);
		reply_text(reply, "warning",
			"the voters were overridden without a quorum: recent quorum "
			"writes may be lost, no new locks are granted for 15 s, and "
			"forgotten voters that still run can grant the same locks");
	} else if (is_dropping(quorum)) {
		reply_text(reply, "warning",
			"a forgotten voter still counts until the voter list has "
			"changed; see rumor status");
	}
	quorum_report_write(quorum, reply);
	call_end(call);
	return ERR_OK;
}

static enum err
await_list(struct call *call)
{
	uint64_t until_us = call->began_us + NEW_LIST_TIMEOUT_MS * MS_US;
	struct quorum_report quorum;

	quorum_report_take(&quorum, call_node(call));
	if (call->now.mono_us < until_us &&
		(quorum.view.is_overriding || is_dropping(&quorum))) {
		call_wait(call, await_list, until_us);
		return ERR_OK;
	}
	if (!quorum.view.is_overriding)
		return answer(call, &quorum);
	return failure_set(&call->failure, ERR_TIMEOUT,
		"%.*s is forgotten, but the override of the voters was not complete "
		"within %d ms and continues; see rumor status",
		(int)call->args.node.len, (const char *)call->args.node.data,
		NEW_LIST_TIMEOUT_MS);
}

static enum err
forget(struct call *call)
{
	struct bytes member = call->args.node;
	const struct key_host *keys = &call->control->host.keys;
	/* An old key may be kept for a member that this node has never known. */
	bool had_key = keys->forget != NULL && keys->forget(keys->context, member);
	size_t count = had_key;
	enum err err = node_forget(call_node(call), member, call->now, &count);

	if (err == ERR_NOT_FOUND && count > 0)
		err = ERR_OK;
	if (err == ERR_NOT_FOUND)
		return failure_set(&call->failure, err,
			"no member is named %.*s; if it died before this host joined, "
			"run this on a host that lists it as dead",
			(int)member.len, (const char *)member.data);
	if (err == ERR_UNREACHABLE)
		return failure_set(&call->failure, ERR_NOT_FOUND,
			"the voter %.*s was not forgotten, because this host has never "
			"known it: run this on a host that lists it as dead "
			"or left; if none does, the voters drop it once they have a "
			"quorum",
			(int)member.len, (const char *)member.data);
	if (err != ERR_OK)
		return failure_set(&call->failure, err,
			"%.*s is not known to be dead: stop rumord there, or wait "
			"until it is declared dead",
			(int)member.len, (const char *)member.data);

	struct work work = {.count = count, .had_key = had_key};

	node_quorum(call_node(call), &work.before);
	call->work = mem_copy(&work, sizeof(work));
	call->control->is_changed = true;
	call_follow_node(call);
	return await_list(call);
}

/* --- without "force" --- */

static enum err
fail_unsafe(struct call *call)
{
	char cause[QUORUM_TEXT_SIZE] =
		"it may be cut off; only if the absent hosts are switched off for "
		"good, repeat the command with --force";
	struct quorum_report quorum;

	quorum_report_take(&quorum, call_node(call));
	if (quorum.has_too_old || quorum.view.voter_count == 0 ||
		quorum_awaits_repair(&quorum.view))
		quorum_explain_loss(&quorum, cause);
	return failure_set_as(&call->failure, ERR_TIMEOUT, "unsettled",
		"%.*s was not forgotten, because this host has no quorum: %s",
		(int)call->args.node.len, (const char *)call->args.node.data, cause);
}

struct proof {
	struct settling *read;
};

static void
end_proof(struct call *call)
{
	const struct proof *proof = call->work;

	node_end_settle(call_node(call), proof->read, call->now);
}

static enum err
await_proof(struct call *call)
{
	const struct proof *proof = call->work;
	uint64_t until_us = call->began_us + PROOF_TIMEOUT_MS * MS_US;
	struct quorum_report quorum;

	if (!node_settled(call_node(call), proof->read).is_done) {
		if (call->now.mono_us >= until_us)
			return fail_unsafe(call);
		call_wait(call, await_proof, until_us);
		return ERR_OK;
	}
	end_proof(call);
	free(call->work);
	call->work = NULL;
	call->end = NULL;
	quorum_report_take(&quorum, call_node(call));
	return quorum.is_available ? forget(call) : fail_unsafe(call);
}

/* Failure detection declares the other side of a partition dead one by one, so it still
 * sees a quorum when the first of them can be forgotten. A quorum read does not. */
static enum err
forget_safely(struct call *call)
{
	const struct settle read = {
		.kind = SETTLE_KIND_GET, .write.key = bytes_of_string(PROOF_KEY)};
	struct proof proof;

	if (node_settle(call_node(call), &read, call->now, &proof.read) != ERR_OK)
		return fail_unsafe(call);
	call->work = mem_copy(&proof, sizeof(proof));
	call->end = end_proof;
	call->control->is_changed = true;
	call_follow_node(call);
	return await_proof(call);
}

enum err
member_forget(struct call *call)
{
	return call->args.force && !call->args.safe ? forget(call)
						    : forget_safely(call);
}
