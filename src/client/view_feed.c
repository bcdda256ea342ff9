/* SPDX-License-Identifier: MIT */
#include "client/view_feed.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/now.h"
#include "client/call.h"
#include "client/connection.h"
#include "client/node_state.h"
#include "client/watch.h"
#include "os/clock.h"

#define PROBE_INTERVAL_MS 1000
#define SILENCE_MS 3000

/* Updates pause while suspended readers hold back this much. The daemon coalesces the
 * changes meanwhile. */
#define GARBAGE_SIZE_MAX ((size_t)64 << 20)
#define PAUSE_MS 10

static void
on_change(void *context, const struct rumor_change *change)
{
	struct view_feed *feed = context;

	if (change->kind == RUMOR_READY) {
		feed->confirmed_ms = feed->probe_ms = 0;
		return;
	}
	feed->has_changed = true;
	if (change->kind == RUMOR_GONE)
		view_map_delete(feed->map, change->key);
	else if (!view_map_set(feed->map, change->key,
			 bytes_of(change->value, change->value_len), change->version))
		watch_repeat(feed->rumor, watch_find(feed->rumor, feed->watch_id),
			change->key);
}

static void
on_status(void *context, const struct rumor_response *response)
{
	struct view_feed *feed = context;

	feed->is_probing = false;
	if (response->result != RUMOR_OK)
		return;
	node_state_parse(&feed->node, response->object);
	feed->confirmed_ms = feed->probe_ms;
}

/* Without a timeout, so that requests do not pile up at a daemon that hangs. */
static void
probe(struct view_feed *feed)
{
	const struct rumor_request request = {
		.method = "cluster.status",
		.timeout_ms = UINT_MAX,
		.handler = on_status,
		.context = feed,
	};

	if (feed->is_probing || clock_boot_ms() < feed->probe_ms + PROBE_INTERVAL_MS)
		return;
	feed->probe_ms = clock_boot_ms();
	if (rumor_watch_status(feed->rumor, feed->watch_id) != RUMOR_WATCH_WAITING)
		feed->is_probing =
			rumor_call_async(feed->rumor, &request, NULL) == RUMOR_OK;
}

/* Like rumor_process(), but also reports a rejected watch while it is being retried. */
static enum rumor_result
process(struct view_feed *feed)
{
	enum rumor_result result = rumor_process(feed->rumor);
	json_t *unused;

	if (result == RUMOR_OK && feed->refusal != NULL &&
		rumor_watch_status(feed->rumor, feed->watch_id) == RUMOR_WATCH_WAITING)
		return answer_read(feed->rumor, feed->refusal, &unused);
	json_decref(feed->refusal);
	feed->refusal = feed->rumor->fd >= 0 ? json_incref(feed->rumor->refusal) : NULL;
	return result;
}

/* Returns why no changes arrive, or NULL. `result` is that of process(). */
static const char *
find_outage(const struct view_feed *feed, enum rumor_result result,
	enum rumor_watch_state watch)
{
	const char *reason = feed->rumor->node.reason;

	if (result != RUMOR_OK)
		return rumor_error_text(feed->rumor);
	if (watch == RUMOR_WATCH_WAITING)
		return reason[0] != '\0' ? reason
					 : "waiting for rumord to list the keys";
	if (feed->is_paused)
		return "updates are paused until a suspended thread finishes its read";
	if (feed->confirmed_ms == 0)
		return "waiting for the status of rumord";
	if (clock_boot_ms() >= feed->confirmed_ms + SILENCE_MS)
		return "rumord does not respond";
	return NULL;
}

void
view_feed_step(struct view_feed *feed, struct view_report *ret_report)
{
	enum rumor_result result = feed->is_paused ? RUMOR_OK : process(feed);
	enum rumor_watch_state watch = rumor_watch_status(feed->rumor, feed->watch_id);
	enum rumor_view_state state = RUMOR_VIEW_CURRENT;
	const char *text = find_outage(feed, result, watch);

	feed->is_loaded |= text == NULL;
	if (text != NULL) {
		state = feed->is_loaded ? RUMOR_VIEW_WAITING : RUMOR_VIEW_LOADING;
	} else if (watch == RUMOR_WATCH_HOLDING) {
		state = RUMOR_VIEW_HOLDING;
		text = "rumord has lost its state and has not synced from a peer";
	} else if (feed->node.is_cut_off) {
		state = RUMOR_VIEW_STALE;
		text = feed->node.is_synced ? "rumord cannot reach any peer"
					    : feed->node.reason;
	}
	if (result == RUMOR_OK)
		result = RUMOR_TIMEOUT;
	ret_report->state = state;
	ret_report->result = feed->is_loaded ? RUMOR_OK : result;
	ret_report->has_changed = feed->has_changed && feed->is_loaded;
	snprintf(ret_report->text, sizeof(ret_report->text), "%s",
		text != NULL ? text : "");
	feed->has_changed = false;
	feed->is_paused = view_map_collect(feed->map) > GARBAGE_SIZE_MAX;
	probe(feed);
}

bool
view_feed_wait(const struct view_feed *feed, int stop_fd)
{
	struct pollfd polls[] = {
		{.fd = stop_fd, .events = POLLIN},
		{.fd = feed->is_paused ? -1 : rumor_fd(feed->rumor), .events = POLLIN},
	};
	uint64_t now_ms = clock_boot_ms();
	uint64_t silent_ms = feed->confirmed_ms + SILENCE_MS;
	uint64_t due_ms =
		(feed->is_probing ? now_ms : feed->probe_ms) + PROBE_INTERVAL_MS;

	if (silent_ms >= now_ms)
		due_ms = earlier_ms(due_ms, silent_ms);
	poll(polls, 2, feed->is_paused ? PAUSE_MS : poll_timeout_ms(due_ms));
	return polls[0].revents == 0;
}

enum rumor_result
view_feed_init(struct view_feed *feed, struct view_map *map, const char *path,
	const char *prefix)
{
	const struct rumor_watch watch = {
		.prefixes = &prefix,
		.prefix_count = 1,
		.handler = on_change,
		.context = feed,
	};

	*feed = (struct view_feed){.map = map};
	if (rumor_open_async(path, 0, &feed->rumor) != RUMOR_OK)
		return RUMOR_REFUSED;

	enum rumor_result result =
		rumor_watch_async(feed->rumor, &watch, &feed->watch_id);

	if (result != RUMOR_OK)
		errno = result == RUMOR_INVALID ? EINVAL : ENOMEM;
	return result;
}

void
view_feed_fini(struct view_feed *feed)
{
	json_decref(feed->refusal);
	rumor_close(feed->rumor);
}
