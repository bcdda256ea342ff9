/* SPDX-License-Identifier: MIT */
#include "control/call/gate.h"

#include <stdlib.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/api/control.h"
#include "control/clients/topics.h"
#include "control/health/readiness.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
#include "gossip/request.h"

bool
gate_is_open(const struct call *call)
{
	return call->args.wait == WAIT_LOCAL || control_is_synced(call->control);
}

/* No peer knows more about this node's facts, or about an invalid key. */
bool
gate_is_open_for_key(const struct call *call)
{
	const struct node *node = call_node(call);
	uint8_t key_space[FULL_KEY_SIZE];
	uint8_t own_space[FULL_KEY_SIZE];
	struct item item;

	return gate_is_open(call) ||
	       bytes_has_prefix(node_full_key(node, call->args.key, key_space),
		       node_full_key(node, bytes_of_string("@self/"), own_space)) ||
	       node_get(node, call->args.key, false, &item) == ERR_INVALID;
}

/* The time counts from the arrival, or the waits of a pipeline would add up. */
static uint64_t
deadline_of(const struct call *call, const struct status *status)
{
	uint64_t default_ms = status->initialized ? GATE_UNSYNCED_TIMEOUT_MS
						  : GATE_UNINITIALIZED_TIMEOUT_MS;

	return call->received_us + call_timeout_ms(call, default_ms) * MS_US;
}

static enum err
await_node(struct call *call)
{
	call_step step = *(const call_step *)call->work;
	char why[READINESS_TEXT_SIZE];
	struct status status;
	uint64_t until_us;

	if (gate_is_open(call)) {
		free(call->work);
		call->work = NULL;
		return call_resume(call, step);
	}
	node_status(call_node(call), &status);
	until_us = deadline_of(call, &status);
	if (call->now.mono_us >= until_us)
		return failure_set_as(&call->failure, ERR_TIMEOUT, "not_ready",
			"%s: %s", call_no_effect_text(call),
			readiness_explain(&status, why));
	call_subscribe(call, TOPIC_SYNCED, TOPIC_NO_TEXT);
	call_wait(call, await_node, until_us);
	return ERR_OK;
}

enum err
gate_pass(struct call *call, call_step step)
{
	if (gate_is_open(call))
		return step(call);
	call->work = mem_copy(&step, sizeof(step));
	call_follow_node(call);
	return await_node(call);
}

enum err
gate_pass_for_key(struct call *call, call_step step)
{
	return gate_is_open_for_key(call) ? step(call) : gate_pass(call, step);
}
