/* SPDX-License-Identifier: MIT */
#include "control/health/figures.h"

#include <inttypes.h>
#include <string.h>

#include <event2/buffer.h>

#include "base/address.h"

static void
add_if(struct group *group, bool is_one, const struct member_view *view)
{
	if (!is_one)
		return;
	if (group->count < GROUP_NAMED_MAX)
		group->named[group->count] = *view;
	group->count++;
}

/* Who was heard after it had sent with another key, or open, has been brought in. */
static void
forget_stray(struct stray *stray, const struct member_view *view)
{
	if (view->heard_us > stray->at_us &&
		address_host(&view->address) == address_host(&stray->from))
		stray->at_us = 0;
}

void
figures_add_member(struct figures *figures, const struct member_view *view)
{
	struct group *groups = figures->groups;
	bool is_live = member_view_is_live(view);
	bool is_dead = member_view_state(view) == MEMBER_DEAD;
	bool is_too_old = member_view_is_too_old(view);

	add_if(&groups[REASON_DEAD_MEMBERS], is_dead, view);
	add_if(&groups[REASON_SUSPECTS],
		view->state == MEMBER_SUSPECT && !view->by_streams, view);
	add_if(&groups[REASON_NO_UDP], is_live && view->by_streams, view);
	add_if(&groups[REASON_NO_TCP], is_live && view->no_streams, view);
	/* REASON_DISK says more about this host's own disk. */
	add_if(&groups[REASON_MEMBER_DISK],
		is_live && view->has_failing_disk &&
			!(view->is_self && figures->disk.failing),
		view);
	add_if(&groups[REASON_PACKET_LOSS], is_live && view->is_lossy, view);
	add_if(&groups[REASON_INDIRECT], view->via != NULL, view);
	add_if(&groups[REASON_DISAGREEMENT],
		is_live && view->differs_us >= VERDICT_DIFFERENT_US, view);
	add_if(&groups[REASON_SAME_NAME], view->name_conflict, view);
	add_if(&groups[REASON_TOO_OLD], is_too_old, view);
	if (is_live && !view->is_self)
		figures->live_peer = view->name;
	forget_stray(&figures->strain.other_key, view);
	forget_stray(&figures->strain.open, view);
	/* It has been upgraded. */
	if (!is_too_old) {
		forget_stray(&figures->strain.legacy, view);
		forget_stray(&figures->status.outdated, view);
	}
	/* Such a daemon closes a handshake whatever its key is. */
	if (is_too_old && address_host(&view->address) ==
				  address_host(&figures->strain.other_key.from))
		figures->strain.other_key.at_us = 0;
}

/* A peer that counts towards the quorum is a dead member, also without a record. */
static void
add_lost_peers(struct figures *figures, const struct node *node)
{
	struct remembered_peer peer;
	struct member_view view;
	size_t cursor = 0;

	while (node_next_peer(node, &cursor, &peer)) {
		if (peer.state == PEER_LIVE)
			continue;
		figures->lost[figures->lost_count] = peer;
		add_if(&figures->groups[REASON_DEAD_MEMBERS],
			figures->status.synced && peer.state == PEER_MISSING &&
				!node_get_member(node, peer.id, &view),
			&(struct member_view){
				.name = figures->lost[figures->lost_count].name,
				.gone_ms = peer.lost_ms});
		figures->lost_count++;
	}
}

void
figures_take(struct figures *figures, const struct control *control)
{
	const struct control_host *host = &control->host;
	struct member_view view;
	size_t cursor = 0;

	*figures = (struct figures){
		.now = host->now(host->context),
		.control = *control,
		.is_running = true,
	};
	node_status(host->node, &figures->status);
	quorum_report_take(&figures->quorum, host->node);
	host->disk(host->context, &figures->disk);
	host->strain(host->context, &figures->strain);
	if (host->history.context != NULL)
		host->history.stats(host->history.context, &figures->history);
	figures->history_message = figures->history.message;
	if (host->invitations.pending != NULL)
		figures->invited_by =
			host->invitations.pending(host->invitations.context);
	figures->is_kept = figures->disk.path != NULL;
	if (figures->status.synced)
		figures->disk.stale_since_ms = 0;
	for (int drop = 0; drop < DROP_COUNT; drop++)
		figures->status.drops[drop] += figures->strain.drops[drop];
	while (node_next_member(host->node, &cursor, &view)) {
		figures_add_member(figures, &view);
		figures->status.members[view.state]--;
		figures->status.members[member_view_state(&view)]++;
	}
	add_lost_peers(figures, host->node);
}

void
metrics_put_label(struct evbuffer *text, const char *name, const char *value)
{
	evbuffer_add_printf(text, "%s=\"", name);
	for (; *value != '\0'; value++) {
		if (strchr("\\\"\n", *value) != NULL)
			evbuffer_add(text, "\\", 1);
		evbuffer_add(text, *value == '\n' ? "n" : value, 1);
	}
	evbuffer_add(text, "\"", 1);
}

void
metrics_put_time(struct evbuffer *text, int64_t time_us)
{
	uint64_t size_us = time_us < 0 ? -(uint64_t)time_us : (uint64_t)time_us;

	evbuffer_add_printf(text, "%s%" PRIu64 ".%06" PRIu64, time_us < 0 ? "-" : "",
		size_us / SECOND_US, size_us % SECOND_US);
}
