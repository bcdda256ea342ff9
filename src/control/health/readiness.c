/* SPDX-License-Identifier: MIT */
#include "control/health/readiness.h"

#include <assert.h>
#include <stdio.h>

#include "base/address.h"
#include "control/clients/server.h"
#include "gossip/request.h"
#include "gossip/types.h"

#define UNINITIALIZED "this node is uninitialized"

static const char *
explain_busy_seed(const struct address *seed, char text[READINESS_TEXT_SIZE])
{
	char address[ADDRESS_TEXT_SIZE];

	snprintf(text, READINESS_TEXT_SIZE,
		UNINITIALIZED
		", and waits for the seed %s, which accepted a "
		"connection but has not responded: it may have the "
		"cluster's data, and be overloaded, stopped or down; only "
		"if there is no cluster yet, run rumor bootstrap on one host",
		address_format(seed, address));
	return text;
}

const char *
readiness_explain(const struct status *status, char text[READINESS_TEXT_SIZE])
{
	switch (status->sync_state) {
	case SYNC_FETCHING:
		return status->initialized ? "this node is syncing from a peer"
					   : UNINITIALIZED
			       " until its first sync from a peer completes";
	case SYNC_REJECTING:
		return "this node cannot finish its sync because the cluster's data "
		       "exceeds its limit: raise limits.state_size_max here";
	case SYNC_COLLECTING:
		return "this node has just started and is looking for peers with newer "
		       "data";
	case SYNC_BOOTSTRAPPING:
		return UNINITIALIZED " and looks for an existing cluster for 5 s "
				     "before it bootstraps a new one";
	case SYNC_NO_SEED:
		if (!address_is_none(&status->busy_seed))
			return explain_busy_seed(&status->busy_seed, text);
		return UNINITIALIZED
			", and no seed responds: start or reconnect a member; only if "
			"there is no cluster yet, run rumor bootstrap on one host";
	case SYNC_SEEKING:
		return UNINITIALIZED
			", and no member with the cluster's data responds: start or "
			"reconnect one; only if the data is lost on every host, run "
			"rumor bootstrap on one of them";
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

bool
control_is_initialized(struct control *control)
{
	struct status status;

	if (!control->is_initialized) {
		node_status(control->host.node, &status);
		control->is_initialized = status.initialized;
	}
	return control->is_initialized;
}
