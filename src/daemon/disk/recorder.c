/* SPDX-License-Identifier: MIT */
#include "daemon/disk/recorder.h"

#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <syslog.h>
#include <unistd.h>

#include <event2/event.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/mem.h"
#include "base/now.h"
#include "conf/conf.h"
#include "control/api/history.h"
#include "daemon/disk/persistence.h"
#include "format/history_query.h"
#include "gossip/changelog.h"
#include "gossip/node.h"
#include "gossip/settings.h"
#include "os/cgroup.h"
#include "os/clock.h"
#include "os/log.h"
#include "storage/history.h"

#define MIB ((uint64_t)1 << 20)

/* Half of the smallest queue holds the largest revision. */
#define QUEUE_SIZE_MIN (3 * MIB)
#define QUEUE_SIZE_MAX (64 * MIB)
#define FILE_SIZE_MIN (2 * MIB)

/* The shares of a memory limit for the queue, and for the file, whose compaction takes
 * memory in proportion. */
#define QUEUE_SHARE 32
#define FILE_SHARE 4

/* A longer queue is handed over without waiting for a commit. At this size its memory
 * is reused; a larger one would be mapped and faulted in each time. */
#define HANDOVER_SIZE ((size_t)112 << 10)

/* Durable writes can cause thousands of commits a second. */
#define HANDOVER_PAUSE_US (20 * MS_US)

/* Disk space that is left to the state, besides twice its size. */
#define RESERVED_SIZE (8 * MIB)

struct history_query {
	TAILQ_ENTRY(history_query) entry;
	struct history_request request;
	bool is_waiting;
	bool is_done;
	struct history_page page;
};

struct recorder {
	struct persistence *persistence;
	struct node *node;
	struct changelog *changelog; /* NULL if history is disabled */
	struct history *history;     /* NULL until it has started */
	struct event *done;
	struct event *timer;
	struct now now;
	TAILQ_HEAD(, history_query) waiting;
	struct history_query *running; /* NULL if the job has none, or it has ended */
	bool is_busy;
	bool is_due; /* a checkpoint has been queued since the last job */
	bool is_failing;
	uint64_t submitted_us;
};

static uint64_t
share_of_memory(uint64_t share, uint64_t min, uint64_t max)
{
	uint64_t limit = memory_pressure().limit;
	uint64_t size = limit == 0 || limit / share > max ? max : limit / share;

	return size > min ? size : min;
}

static uint64_t
reserved_size(const struct recorder *recorder)
{
	return RESERVED_SIZE + 2 * node_rows_size(recorder->node);
}

static struct buffer
take_queue(struct recorder *recorder)
{
	return recorder->changelog != NULL ? changelog_take(recorder->changelog)
					   : (struct buffer){0};
}

static void
submit(struct recorder *recorder)
{
	struct history_query *query = TAILQ_FIRST(&recorder->waiting);
	struct history_job job = {
		.queue = take_queue(recorder),
		.reserved = reserved_size(recorder),
		.has_request = query != NULL,
	};

	if (query != NULL) {
		TAILQ_REMOVE(&recorder->waiting, query, entry);
		query->is_waiting = false;
		job.request = query->request;
	}
	recorder->running = query;
	recorder->is_busy = true;
	recorder->is_due = false;
	recorder->submitted_us = recorder->now.mono_us;
	history_submit(recorder->history, &job);
}

static void
submit_if_due(struct recorder *recorder)
{
	size_t size =
		recorder->changelog != NULL ? changelog_size(recorder->changelog) : 0;
	uint64_t pause_end_us = recorder->submitted_us + HANDOVER_PAUSE_US;
	bool is_due = recorder->is_due && size > 0;

	if (recorder->is_busy)
		return;
	if (!TAILQ_EMPTY(&recorder->waiting) || size >= HANDOVER_SIZE ||
		(is_due && recorder->now.mono_us >= pause_end_us)) {
		submit(recorder);
	} else if (is_due && !evtimer_pending(recorder->timer, NULL)) {
		struct timeval wait = timeval_of(pause_end_us - recorder->now.mono_us);

		evtimer_add(recorder->timer, &wait);
	}
}

void
recorder_turn(struct recorder *recorder, struct now now)
{
	if (recorder == NULL || recorder->history == NULL)
		return;
	recorder->now = now;
	if (recorder->changelog != NULL && changelog_turn(recorder->changelog)) {
		changelog_checkpoint(recorder->changelog);
		recorder->is_due = true;
	}
	submit_if_due(recorder);
}

static void
on_commit(void *context)
{
	struct recorder *recorder = context;

	changelog_checkpoint(recorder->changelog);
	recorder->is_due = changelog_size(recorder->changelog) > 0;
	submit_if_due(recorder);
}

static void
on_timer(evutil_socket_t fd, short what, void *context)
{
	struct recorder *recorder = context;

	(void)fd;
	(void)what;
	recorder->submitted_us = 0;
	submit_if_due(recorder);
}

static void
log_failure(struct recorder *recorder)
{
	struct history_stats stats;

	history_stats(recorder->history, &stats);
	if (stats.is_failing && !recorder->is_failing)
		log_message(LOG_WARNING, "history is not being recorded: %s",
			stats.message);
	if (!stats.is_failing && recorder->is_failing)
		log_message(LOG_NOTICE, "history is being recorded again");
	recorder->is_failing = stats.is_failing;
}

static void
on_done(evutil_socket_t fd, short what, void *context)
{
	struct recorder *recorder = context;
	struct persistence *persistence = recorder->persistence;
	struct history_query *query = recorder->running;
	struct history_page page;
	bool is_done = history_poll(recorder->history, &page);

	(void)fd;
	(void)what;
	log_failure(recorder);
	if (!is_done)
		return;
	recorder->is_busy = false;
	recorder->running = NULL;
	if (query == NULL) {
		history_page_fini(&page);
		submit_if_due(recorder);
		return;
	}
	query->page = page;
	query->is_done = true;
	/* The journal of the state has old values too, until it is compacted. */
	if (query->request.action == HISTORY_PURGE)
		persistence_compact(persistence);
	persistence->changed(persistence->context);
}

/* --- starting and ending --- */

struct recorder *
recorder_new(struct persistence *persistence, struct node *node)
{
	const struct conf *conf = persistence->conf;
	char *path = mem_format("%s/" HISTORY_FILE, persistence->path);
	bool is_needed = persistence->storage != NULL &&
			 (conf->history.enabled || access(path, F_OK) == 0);
	struct recorder *recorder;

	free(path);
	if (!is_needed)
		return NULL;
	recorder = mem_new(sizeof(*recorder));
	recorder->persistence = persistence;
	recorder->node = node;
	TAILQ_INIT(&recorder->waiting);
	if (conf->history.enabled)
		recorder->changelog = changelog_new(node,
			&(struct changelog_settings){
				.queue_size_max = (size_t)share_of_memory(
					QUEUE_SHARE, QUEUE_SIZE_MIN, QUEUE_SIZE_MAX),
				.excluded = conf->history.exclude.items,
				.excluded_count = conf->history.exclude.count,
			});
	return recorder;
}

static uint64_t
id_in_cluster(const struct conf *conf, const uint8_t id[NODE_ID_SIZE])
{
	return hash_bytes(bytes_of(id, NODE_ID_SIZE),
		hash_bytes(bytes_of_string(conf->settings.cluster), 0));
}

void
recorder_start(struct recorder *recorder, struct event_base *base)
{
	struct persistence *persistence;
	struct history_settings settings;
	const struct conf *conf;

	if (recorder == NULL)
		return;
	persistence = recorder->persistence;
	conf = persistence->conf;
	settings = (struct history_settings){
		.directory = persistence->path,
		.is_enabled = conf->history.enabled,
		.flushes = conf->storage.sync != STORAGE_SYNC_NEVER,
		.version_count_max = conf->history.version_count_max,
		.age_max_ms = conf->history.age_max_ms,
		.size_max = share_of_memory(
			FILE_SHARE, FILE_SIZE_MIN, conf->history.size_max),
		.reserved = reserved_size(recorder),
		.excluded = conf->history.exclude.items,
		.excluded_count = conf->history.exclude.count,
		.state_id = id_in_cluster(conf, persistence->state_id),
		.node_id = id_in_cluster(conf, persistence->identity.id),
		.is_new_state = persistence->is_new,
		.saved_ms = persistence->stale_since_ms,
		.start_ms = persistence->now.wall_ms,
	};
	if (recorder->changelog != NULL)
		changelog_start(recorder->changelog, &settings.state);
	if (history_open(&settings, &recorder->history) != ERR_OK) {
		log_message(LOG_ERR, "cannot start the history thread: %s",
			strerror(errno));
		changelog_free(recorder->changelog);
		recorder->changelog = NULL;
		return;
	}
	recorder->timer = evtimer_new(base, on_timer, recorder);
	recorder->done = event_new(base, history_fd(recorder->history),
		EV_READ | EV_PERSIST, on_done, recorder);
	event_add(recorder->done, NULL);
	if (recorder->changelog != NULL) {
		persistence->committing = on_commit;
		persistence->committing_context = recorder;
	}
}

void
recorder_close(struct recorder *recorder)
{
	if (recorder == NULL)
		return;
	recorder->persistence->committing = NULL;
	if (recorder->history != NULL) {
		event_free(recorder->done);
		event_free(recorder->timer);
		if (!history_close(recorder->history, take_queue(recorder),
			    node_up_ms(recorder->node)))
			log_message(LOG_WARNING, "timed out saving the history");
	}
	changelog_free(recorder->changelog);
	free(recorder);
}

/* --- for the control protocol --- */

static struct history_query *
query_begin(void *context, const struct history_request *request)
{
	struct recorder *recorder = context;
	struct history_query *query = mem_new(sizeof(*query));

	query->request = *request;
	query->is_waiting = true;
	TAILQ_INSERT_TAIL(&recorder->waiting, query, entry);
	submit_if_due(recorder);
	return query;
}

static const struct history_page *
query_result(void *context, const struct history_query *query)
{
	const struct recorder *recorder = context;

	if (query->request.action == HISTORY_PURGE &&
		persistence_is_compacting(recorder->persistence))
		return NULL;
	return query->is_done ? &query->page : NULL;
}

static void
query_end(void *context, struct history_query *query)
{
	struct recorder *recorder = context;

	if (query->is_waiting)
		TAILQ_REMOVE(&recorder->waiting, query, entry);
	if (recorder->running == query)
		recorder->running = NULL;
	history_page_fini(&query->page);
	free(query);
}

static void
read_stats(void *context, struct history_stats *ret_stats)
{
	const struct recorder *recorder = context;

	history_stats(recorder->history, ret_stats);
	if (recorder->changelog != NULL)
		ret_stats->dropped_count +=
			changelog_dropped_count(recorder->changelog);
}

struct history_host
recorder_host(struct recorder *recorder)
{
	return (struct history_host){
		.context =
			recorder != NULL && recorder->history != NULL ? recorder : NULL,
		.begin = query_begin,
		.result = query_result,
		.end = query_end,
		.stats = read_stats,
	};
}
