/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/now.h"
#include "control/api/control.h"
#include "control/clients/server.h"
#include "control/health/quorum.h"
#include "control/health/reason.h"
#include "format/history_query.h"
#include "gossip/request.h"
#include "gossip/types.h"

struct evbuffer;

/* Members for which the same reason holds, see control/health/reason.h. */
#define GROUP_NAMED_MAX 3

struct group {
	size_t count;
	struct member_view named[GROUP_NAMED_MAX]; /* the first of them */
};

static inline size_t
group_named_count(const struct group *group)
{
	return group->count < GROUP_NAMED_MAX ? group->count : GROUP_NAMED_MAX;
}

/*
 * All that a node tells of itself, at one moment. The table in figure_table.c says how
 * cluster.status and server.metrics write each value; verdict.c judges by them.
 */
struct figures {
	struct now now;
	struct status status;
	struct quorum_report quorum;
	struct disk disk;
	struct history_stats history;
	const char *history_message;
	struct strain strain;
	struct control control; /* a copy for its numbers */
	bool is_running;        /* always true, for the metric rumord_info */
	const char *invited_by; /* the seeds of a pending invitation, or NULL */
	bool is_kept;           /* whether the state is on disk */
	struct group groups[REASON_COUNT];
	const char *live_peer; /* the name of any, or NULL */
	struct remembered_peer lost[PEER_COUNT_MAX];
	size_t lost_count;
	struct verdict verdict;
};

/* Fills in everything but `verdict`, and goes through all members for it. The texts are
 * valid until the end of the event loop iteration. */
void figures_take(struct figures *figures, const struct control *control);

/* Counts a member in the groups that it belongs to; figures_take() does so for all. */
void figures_add_member(struct figures *figures, const struct member_view *view);

/* Parts of a Prometheus sample: one label, such as node="web1", and a time in seconds.
 */
void metrics_put_label(struct evbuffer *text, const char *name, const char *value);
void metrics_put_time(struct evbuffer *text, int64_t time_us);
