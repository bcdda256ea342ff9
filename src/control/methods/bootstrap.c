/* SPDX-License-Identifier: MIT */
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/api/control.h"
#include "control/call/call.h"
#include "control/health/readiness.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

/* How long to wait for the disk. */
#define COMMIT_TIME_US (10 * SECOND_US)

static enum err
await_disk(struct call *call)
{
	const struct control_host *host = &call->control->host;
	const bool *has_bootstrapped = call->work;
	uint64_t until_us = call->began_us + COMMIT_TIME_US;
	struct disk disk;

	host->disk(host->context, &disk);
	if (disk.path == NULL || disk.is_initialized) {
		reply_bool(call_begin(call), "bootstrapped", *has_bootstrapped);
		call_end(call);
		return ERR_OK;
	}
	if (disk.failing || call->now.mono_us >= until_us)
		return failure_set(&call->failure, ERR_IO,
			"the node is initialized, but only in memory: %s",
			disk.failing ? disk.reason : "the disk is not responding");
	call_wait(call, await_disk, until_us);
	return ERR_OK;
}

enum err
cluster_bootstrap(struct call *call)
{
	struct status status;
	bool has_bootstrapped;
	char why[READINESS_TEXT_SIZE];

	node_status(call_node(call), &status);
	has_bootstrapped = !status.initialized;
	if (node_bootstrap(call_node(call), call->now) != ERR_OK)
		return failure_set(&call->failure, ERR_CONFLICT,
			"a member of an existing cluster is reachable; %s",
			readiness_explain(&status, why));
	call->control->is_changed = true;
	call->work = mem_copy(&has_bootstrapped, sizeof(has_bootstrapped));
	call_follow_node(call);
	return await_disk(call);
}
