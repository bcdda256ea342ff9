/* SPDX-License-Identifier: MIT */
#include "control/health/readiness.h"

#include <assert.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/api/control.h"
#include "control/call/call.h"
#include "control/call/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

#define UNINITIALIZED "this node is uninitialized"

const char *
readiness_explain(const struct status *status)
{
	switch (status->sync_state) {
	case SYNC_FETCHING:
		return status->initialized ? "this node is syncing from a peer"
					   : UNINITIALIZED
			       " until its first sync from a peer has finished";
	case SYNC_REJECTING:
		return "this node cannot finish its sync, because the cluster's keys "
		       "exceed its limit: raise limits.state_size_max here";
	case SYNC_COLLECTING:
		return "this node has just started, and is looking for peers with "
		       "newer data";
	case SYNC_BOOTSTRAPPING:
		return UNINITIALIZED
			", and looks for an existing cluster for 5 s before "
			"a new one is bootstrapped";
	case SYNC_NO_SEED:
		return UNINITIALIZED
			", and no seed answers: start or reconnect a member; "
			"only if there is no cluster yet, run rumor "
			"bootstrap on one host";
	case SYNC_SEEKING:
		return UNINITIALIZED
			", and no member that has the cluster's data answers: "
			"start or reconnect one; only if the data is lost on "
			"every host, run rumor bootstrap on one of them";
	case SYNC_PASSIVE:
		return UNINITIALIZED
			", has found no cluster, and has cluster.bootstrap = "
			"never: start or reconnect a member; only if there is "
			"no cluster yet, run rumor bootstrap on one host";
	case SYNC_DONE:
		break;
	}
	assert(false);
	return "";
}

bool
readiness_is_blocked(const struct status *status)
{
	return !status->initialized && status->sync_state != SYNC_FETCHING &&
	       status->sync_state != SYNC_BOOTSTRAPPING;
}

/* --- cluster.bootstrap --- */

/* How long to wait for the disk. */
#define COMMIT_TIME_US (10 * SECOND_US)

static void
end(struct call *call)
{
	call->control->wait_count--;
}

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
			disk.failing ? disk.reason : "the disk does not respond");
	call_wait(call, await_disk, until_us);
	return ERR_OK;
}

enum err
cluster_bootstrap(struct call *call)
{
	struct status status;
	bool has_bootstrapped;

	node_status(call_node(call), &status);
	has_bootstrapped = !status.initialized;
	if (node_bootstrap(call_node(call), call->now) != ERR_OK)
		return failure_set(&call->failure, ERR_CONFLICT,
			"a member of an existing cluster answers; %s",
			readiness_explain(&status));
	call->control->is_changed = true;
	call->work = mem_copy(&has_bootstrapped, sizeof(has_bootstrapped));
	call->control->wait_count++;
	call->end = end;
	return await_disk(call);
}
