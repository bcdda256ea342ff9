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

/* How long to wait for silent seeds, and then for the disk. A member that has just
 * started needs up to 5 s to become synced. */
#define LOOK_TIME_US (6 * SECOND_US)
#define COMMIT_TIME_US (10 * SECOND_US)

struct work {
	bool has_bootstrapped;
	uint64_t commit;
};

static enum err
await_disk(struct call *call)
{
	const struct control_host *host = &call->control->host;
	const struct work *work = call->work;
	uint64_t until_us = call->began_us + LOOK_TIME_US + COMMIT_TIME_US;
	struct disk disk;

	host->disk(host->context, &disk);
	if (disk.path == NULL ||
		(disk.is_initialized && disk.committed >= work->commit)) {
		reply_bool(call_begin(call), "bootstrapped", work->has_bootstrapped);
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

static enum err
bootstrap(struct call *call)
{
	const struct control_host *host = &call->control->host;
	char why[READINESS_TEXT_SIZE];
	struct status status;
	enum err err = node_bootstrap(call_node(call), call->now);
	struct work work = {.has_bootstrapped = err == ERR_OK};

	node_status(call_node(call), &status);
	if (err != ERR_OK && err != ERR_DUPLICATE)
		return failure_set(&call->failure, ERR_CONFLICT, "%s; %s",
			err == ERR_BUSY
				? "this host is in a cluster already"
				: "a member of an existing cluster is reachable",
			readiness_explain(&status, why));
	if (work.has_bootstrapped)
		work.commit = host->commit(host->context);
	call->work = mem_copy(&work, sizeof(work));
	call->control->is_changed = true;
	return await_disk(call);
}

static enum err
await_seeds(struct call *call)
{
	uint64_t until_us = call->began_us + LOOK_TIME_US;

	if (!node_is_looking(call_node(call)) || call->now.mono_us >= until_us)
		return bootstrap(call);
	call_wait(call, await_seeds, until_us);
	return ERR_OK;
}

enum err
cluster_bootstrap(struct call *call)
{
	node_look_for_cluster(call_node(call), call->now);
	call->control->is_changed = true;
	call_follow_node(call);
	return await_seeds(call);
}
