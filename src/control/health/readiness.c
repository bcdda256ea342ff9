/* SPDX-License-Identifier: MIT */
#include "control/health/readiness.h"

#include <assert.h>
#include <stdio.h>

#include "gossip/request.h"
#include "gossip/types.h"

#define UNINITIALIZED "this node is uninitialized"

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
	case SYNC_NO_CLUSTER:
		snprintf(text, READINESS_TEXT_SIZE,
			UNINITIALIZED
			", and in no cluster: to join one, run on a member: sudo "
			"rumor invite | ssh %s sudo rumor accept; to start a new "
			"one, run sudo rumor bootstrap on one host",
			status->name);
		return text;
	case SYNC_NO_SEED:
		return UNINITIALIZED
			", and no seed responds: start or reconnect a member; only if "
			"there is no cluster yet, run rumor bootstrap on one host";
	case SYNC_SEEKING:
		return UNINITIALIZED
			", and no member with the cluster's data responds: start or "
			"reconnect one; only if the data is lost on every host, run "
			"rumor bootstrap on one of them";
	case SYNC_DONE:
		break;
	}
	assert(false);
	return "";
}

bool
readiness_is_blocked(const struct status *status)
{
	return !status->initialized && status->sync_state != SYNC_FETCHING;
}
