/* SPDX-License-Identifier: MIT */

/* The rumor_view_*() functions, and the thread that runs a view's feed. */
#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/now.h"
#include "client/ownership.h"
#include "client/rumor.h"
#include "client/view_feed.h"
#include "client/view_map.h"
#include "os/clock.h"
#include "os/thread.h"

/* The daemon expands this alias, so a view has no key of that name. */
#define SELF "@self/"

struct rumor_view {
	char *prefix;
	struct view_map *map;
	unsigned fork_depth;
	int change_fd;
	int stop_fd;
	pthread_t thread;

	_Atomic enum rumor_view_state state;
	atomic_uint generation;

	struct view_feed feed; /* belongs to the thread */

	pthread_mutex_t mutex; /* for `report`; reads never take it */
	pthread_cond_t reported;
	struct view_report report;
};

static bool
has_prefix(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool
is_forked(const struct rumor_view *view)
{
	return view->fork_depth != fork_depth();
}

/* --- the thread --- */

static void
publish(struct rumor_view *view, const struct view_report *report)
{
	pthread_mutex_lock(&view->mutex);
	if (report->has_changed || report->state != view->report.state) {
		atomic_store(&view->state, report->state);
		atomic_fetch_add(&view->generation, 1);
		eventfd_write(view->change_fd, 1);
	}
	view->report = *report;
	pthread_cond_broadcast(&view->reported);
	pthread_mutex_unlock(&view->mutex);
}

static void *
run(void *context)
{
	struct rumor_view *view = context;
	struct view_report report;

	pthread_setname_np(pthread_self(), "rumor-view");
	do {
		view_feed_step(&view->feed, &report);
		publish(view, &report);
	} while (view_feed_wait(&view->feed, view->stop_fd));
	return NULL;
}

/* --- opening and closing --- */

static struct rumor_view *
view_new(void)
{
	struct rumor_view *view = calloc(1, sizeof(*view));

	if (view == NULL)
		return NULL;
	view->change_fd = view->stop_fd = -1;
	view->report = (struct view_report){
		.result = RUMOR_TIMEOUT, .text = "connecting to rumord"};
	pthread_mutex_init(&view->mutex, NULL);
	thread_cond_init(&view->reported);
	return view;
}

/* Preserves errno. */
static void
view_free(struct rumor_view *view)
{
	int error = errno;

	view_feed_fini(&view->feed);
	view_map_free(view->map);
	if (view->change_fd >= 0)
		close(view->change_fd);
	if (view->stop_fd >= 0)
		close(view->stop_fd);
	pthread_cond_destroy(&view->reported);
	pthread_mutex_destroy(&view->mutex);
	free(view->prefix);
	free(view);
	errno = error;
}

static enum rumor_result
start(struct rumor_view *view, const char *path, const char *prefix)
{
	view->prefix = strdup(prefix);
	view->map = view_map_new(clock_us(CLOCK_BOOTTIME) ^ (uintptr_t)view);
	view->change_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	view->stop_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (view->prefix == NULL || view->map == NULL || view->change_fd < 0 ||
		view->stop_fd < 0)
		return RUMOR_REFUSED;

	enum rumor_result result = view_feed_init(&view->feed, view->map, path, prefix);

	if (result != RUMOR_OK)
		return result;
	view->fork_depth = fork_depth();
	errno = thread_start(&view->thread, run, view);
	return errno == 0 ? RUMOR_OK : RUMOR_REFUSED;
}

/* Whether the daemon would not take a prefix literally: "@a" means "@a/" there. */
static bool
is_shorthand(const char *prefix)
{
	return has_prefix(prefix, SELF) ||
	       (prefix[0] == '@' && prefix[1] != '\0' && strchr(prefix, '/') == NULL);
}

enum rumor_result
rumor_view_open(const char *path, const char *prefix, struct rumor_view **ret_view)
{
	if (prefix == NULL || is_shorthand(prefix)) {
		errno = EINVAL;
		return RUMOR_INVALID;
	}

	struct rumor_view *view = view_new();

	if (view == NULL)
		return RUMOR_REFUSED;

	enum rumor_result result = start(view, path, prefix);

	if (result == RUMOR_OK)
		*ret_view = view;
	else
		view_free(view);
	return result;
}

void
rumor_view_close(struct rumor_view *view)
{
	/* A child's copy may have been taken in the middle of an update. */
	if (view == NULL || is_forked(view))
		return;
	eventfd_write(view->stop_fd, 1);
	pthread_join(view->thread, NULL);
	view_free(view);
}

/* --- the state --- */

static bool
is_worth_waiting(enum rumor_result result)
{
	return result != RUMOR_OK && result != RUMOR_INVALID && result != RUMOR_DENIED;
}

enum rumor_result
rumor_view_wait(struct rumor_view *view, unsigned timeout_ms)
{
	uint64_t until_us =
		clock_us(CLOCK_MONOTONIC) +
		(uint64_t)(timeout_ms > 0 ? timeout_ms : RUMOR_SYNC_TIMEOUT_MS) * MS_US;
	enum rumor_result result;
	int error = 0;

	if (is_forked(view))
		return RUMOR_INVALID;
	pthread_mutex_lock(&view->mutex);
	while (error == 0 && is_worth_waiting(view->report.result))
		error = thread_wait_until(&view->reported, &view->mutex, until_us);
	result = view->report.result;
	pthread_mutex_unlock(&view->mutex);
	return result;
}

enum rumor_view_state
rumor_view_status(const struct rumor_view *view)
{
	return is_forked(view) ? RUMOR_VIEW_FORKED : view->state;
}

const char *
rumor_view_status_text(struct rumor_view *view, char *buffer, size_t size)
{
	if (is_forked(view)) {
		snprintf(buffer, size,
			"this view was opened before fork(); open a new one");
		return buffer;
	}
	pthread_mutex_lock(&view->mutex);
	snprintf(buffer, size, "%s", view->report.text);
	pthread_mutex_unlock(&view->mutex);
	return buffer;
}

unsigned
rumor_view_generation(const struct rumor_view *view)
{
	/* A fork changes the state, too. */
	return view->generation + (is_forked(view) ? 1U : 0U);
}

int
rumor_view_fd(const struct rumor_view *view)
{
	return is_forked(view) ? -1 : view->change_fd;
}

/* --- reading --- */

static enum rumor_result
check_read(const struct rumor_view *view, const char *key)
{
	if (key == NULL || is_forked(view))
		return RUMOR_INVALID;
	return view->state == RUMOR_VIEW_LOADING ? RUMOR_UNREACHABLE : RUMOR_OK;
}

static bool
covers(const struct rumor_view *view, const char *key)
{
	return has_prefix(key, view->prefix) && !is_shorthand(key);
}

enum rumor_result
rumor_view_get(const struct rumor_view *view, const char *key, void *buffer,
	size_t size, size_t *ret_value_len)
{
	enum rumor_result result = check_read(view, key);

	if (result == RUMOR_OK)
		result = view_map_get(view->map, key, buffer, size, ret_value_len);
	return result == RUMOR_NEGATIVE && !covers(view, key) ? RUMOR_INVALID : result;
}

enum rumor_result
rumor_view_list(const struct rumor_view *view, const char *prefix,
	rumor_item_handler handler, void *context)
{
	enum rumor_result result = check_read(view, prefix);

	if (result != RUMOR_OK)
		return result;
	if (handler == NULL || (prefix[0] != '\0' && !covers(view, prefix)))
		return RUMOR_INVALID;
	view_map_list(view->map, prefix, handler, context);
	return RUMOR_OK;
}
