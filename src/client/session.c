/* SPDX-License-Identifier: MIT */
#include "client/session.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/backoff.h"
#include "base/bytes.h"
#include "base/now.h"
#include "client/async.h"
#include "client/call.h"
#include "client/connection.h"
#include "client/lease.h"
#include "client/ownership.h"
#include "client/standing.h"
#include "os/clock.h"

/* The pause before something is tried again for the first time, and the longest. */
#define AGAIN_US_MIN (50 * MS_US)
#define AGAIN_US_MAX (1 * SECOND_US)

/* rumor_process() reads at most this number of lines before it tells what is new. */
#define LINE_COUNT_MAX 1000

/* --- opening and closing --- */

const char *
rumor_socket_path(const char *path)
{
	if (path == NULL || path[0] == '\0')
		path = secure_getenv("RUMOR_SOCKET");
	return path == NULL || path[0] == '\0' ? SOCKET_PATH_DEFAULT : path;
}

static void
session_free(struct rumor *rumor)
{
	connection_fini(rumor);
	async_fini(&rumor->async);
	for (struct standing *it = rumor->standing; it != NULL; it = it->next)
		it->is_ended = true;
	standing_sweep(rumor);
	leases_sweep(rumor);
	json_decref(rumor->refusal);
	ownership_fini(&rumor->ownership);
	free(rumor->path);
	free(rumor);
}

/* Frees a session that could not be opened, and sets errno. */
static void
session_discard(struct rumor *rumor, int error)
{
	session_free(rumor);
	errno = error;
}

/* Returns a session without a connection, or nullptr with errno set. */
static struct rumor *
session_new(const char *path, unsigned timeout_ms)
{
	struct rumor *rumor = calloc(1, sizeof(*rumor));

	if (rumor == nullptr)
		return nullptr;
	rumor_set_timeout(rumor, timeout_ms);
	rumor->fd = rumor->timer_fd = rumor->epoll_fd = -1;
	rumor->path = strdup(rumor_socket_path(path));
	if (rumor->path != nullptr && ownership_init(&rumor->ownership) &&
		connection_init(rumor))
		return rumor;
	session_discard(rumor, errno);
	return nullptr;
}

enum rumor_result
rumor_open(const char *path, unsigned timeout_ms, struct rumor **ret_rumor)
{
	struct rumor *rumor = session_new(path, timeout_ms);

	if (rumor == nullptr)
		return RUMOR_UNREACHABLE;

	enum rumor_result result =
		connection_open(rumor, clock_boot_ms() + rumor->timeout_ms);

	if (result == RUMOR_OK)
		*ret_rumor = rumor;
	else
		session_discard(rumor, rumor->error);
	return result;
}

enum rumor_result
rumor_open_async(const char *path, unsigned timeout_ms, struct rumor **ret_rumor)
{
	struct rumor *rumor = session_new(path, timeout_ms);

	if (rumor == nullptr)
		return RUMOR_UNREACHABLE;
	if (connection_open(rumor, 0) != RUMOR_OK)
		connection_wake(rumor, WAKE_AT_ONCE);
	*ret_rumor = rumor;
	return RUMOR_OK;
}

/* Ends the connection, and waits for the daemon to end it too, which it does after it
 * has deleted the ephemeral keys. */
static void
release_keys(struct rumor *rumor)
{
	struct pollfd end = {.fd = rumor->fd, .events = POLLIN};
	uint64_t deadline_ms = clock_boot_ms() + rumor->timeout_ms;
	int wait_ms;
	char rest[4096];

	shutdown(end.fd, SHUT_WR);
	while ((wait_ms = poll_timeout_ms(deadline_ms)) > 0 &&
		poll(&end, 1, wait_ms) >= 0 &&
		recv(end.fd, rest, sizeof(rest), MSG_DONTWAIT) != 0) {
	}
}

void
rumor_close(struct rumor *rumor)
{
	bool has_keys = false;

	if (rumor == NULL)
		return;
	if (rumor->fd >= 0 && (ownership_is_inherited(&rumor->ownership) ||
				      !ownership_claim(&rumor->ownership)))
		session_disown(rumor);
	for (struct standing *it = rumor->standing; it != NULL; it = it->next) {
		has_keys |= !it->is_ended && it->watch.handler == NULL;
		it->is_ended = true; /* no handler is called any more */
	}
	for (const struct lease *it = rumor->leases; it != NULL; it = it->next)
		has_keys |= it->state == LEASE_HELD && it->is_bound;
	if (has_keys && rumor->fd >= 0)
		release_keys(rumor);
	session_enter(rumor);
	connection_close(rumor, 0);
	rumor->is_closed = true;
	session_leave(rumor);
}

int
rumor_fd(const struct rumor *rumor)
{
	return rumor->epoll_fd;
}

void
session_disown(struct rumor *rumor)
{
	if (rumor->fd >= 0)
		close(rumor->fd);
	rumor->fd = -1;
}

void
rumor_set_timeout(struct rumor *rumor, unsigned timeout_ms)
{
	rumor->timeout_ms = timeout_ms > 0 ? timeout_ms : RUMOR_TIMEOUT_MS;
	rumor->has_timeout = timeout_ms > 0;
}

bool
rumor_is_read_only(const struct rumor *rumor)
{
	return rumor->is_read_only;
}

bool
rumor_is_incomplete(const struct rumor *)
{
	return false;
}

bool
rumor_was_incomplete(const struct rumor *rumor)
{
	return rumor_is_incomplete(rumor);
}

/* --- connecting again --- */

void
rumor_reconnect(struct rumor *rumor)
{
	session_enter(rumor);
	connection_close(rumor, ECONNABORTED);
	session_leave(rumor);
}

void
session_retry_later(struct rumor *rumor, unsigned *failure_count)
{
	uint64_t pause_us = backoff_us(AGAIN_US_MIN, AGAIN_US_MAX, (*failure_count)++);
	uint64_t time_ms = clock_boot_ms() + pause_us / MS_US;

	if (rumor->again_ms == 0 || time_ms < rumor->again_ms)
		rumor->again_ms = time_ms;
}

enum rumor_result
session_connect(struct rumor *rumor, uint64_t deadline_ms)
{
	if (rumor->fd >= 0)
		return RUMOR_OK;
	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);
	if (connection_open(rumor, deadline_ms) != RUMOR_OK)
		return connection_fail(rumor);
	leases_connect(rumor);
	standing_send(rumor);
	return RUMOR_OK;
}

/* Connects if it is time for it, or repeats requests that were refused. */
static void
try_again(struct rumor *rumor)
{
	if (rumor->again_ms == 0 || clock_boot_ms() < rumor->again_ms)
		return;
	rumor->again_ms = 0;
	if (rumor->fd >= 0)
		standing_send(rumor);
	else
		(void)session_connect(rumor, 0); /* see find_trouble() */
}

static uint64_t
next_timer_ms(const struct rumor *rumor)
{
	return leases_wake_ms(rumor, earlier_ms(rumor->again_ms, rumor->async.due_ms));
}

/* Hangs up if a write under a lock is unanswered when the lock ends, since a stalled
 * daemon would execute it after those of the next holder. Returns when that is due, or
 * 0. */
static uint64_t
withdraw_locked_write(struct rumor *rumor)
{
	if (rumor->locked_write_id <= rumor->answered_id)
		return 0;
	if (leases_end_ms(rumor) > clock_boot_ms())
		return leases_end_ms(rumor);
	connection_close(rumor, ETIMEDOUT);
	return 0;
}

/* Chooses when the program is woken. */
static void
plan(struct rumor *rumor)
{
	uint64_t withdrawal_ms = withdraw_locked_write(rumor);

	if (rumor->fd < 0 && rumor->again_ms == 0)
		session_retry_later(rumor, &rumor->loss_count);
	connection_wake(
		rumor, rumor->has_more || standing_has_news(rumor) ||
				       leases_have_news(rumor) ||
				       rumor->async.events != NULL ||
				       connection_has_line(rumor)
			       ? WAKE_AT_ONCE
			       : earlier_ms(next_timer_ms(rumor), withdrawal_ms));
}

/* --- calls and handlers --- */

void
session_enter(struct rumor *rumor)
{
	rumor->depth++;
}

void
session_leave(struct rumor *rumor)
{
	if (--rumor->depth > 0)
		return;
	if (rumor->is_closed) {
		session_free(rumor);
		return;
	}
	standing_sweep(rumor);
	leases_sweep(rumor);
	connection_send(rumor);
	plan(rumor);
}

/* Reads what has arrived, but not for ever. After a failure the connection is closed or
 * belongs to another process, which find_trouble() reports. */
static void
receive(struct rumor *rumor)
{
	bool is_idle = false;
	struct bytes line;

	for (size_t i = 0; i < LINE_COUNT_MAX && rumor->fd >= 0 && !is_idle; i++) {
		if (connection_take_line(rumor, &line))
			(void)call_take_line(rumor, line);
		else
			(void)connection_exchange(rumor, &is_idle);
		if (async_is_congested(&rumor->async))
			break;
	}
	rumor->has_more = rumor->fd >= 0 && !is_idle;
}

static void
advance(struct rumor *rumor)
{
	try_again(rumor);
	receive(rumor);
	leases_advance(rumor);
	async_expire(rumor);
}

void
session_step(struct rumor *rumor, uint64_t until_ms)
{
	uint64_t wake_ms = next_timer_ms(rumor);
	struct pollfd ready = {.fd = rumor->fd, .events = POLLIN};

	connection_send(rumor);
	if (rumor->output.end > rumor->output.start)
		ready.events |= POLLOUT;
	if (wake_ms == 0 || wake_ms > until_ms)
		wake_ms = until_ms;
	if (!connection_has_line(rumor))
		poll(&ready, 1, poll_timeout_ms(wake_ms));
	advance(rumor);
	if (rumor->fd < 0 && rumor->again_ms == 0)
		session_retry_later(rumor, &rumor->loss_count);
}

void
session_tell(struct rumor *rumor)
{
	leases_tell(rumor);
	standing_tell(rumor);
	async_tell(rumor);
}

/* Returns why not all is as it should be. */
static enum rumor_result
find_trouble(struct rumor *rumor)
{
	json_t *result;

	if (ownership_is_lost(&rumor->ownership))
		return fail_forked(rumor);
	if (rumor->fd < 0 && !rumor->is_closed)
		return connection_fail(rumor);
	return rumor->refusal != NULL ? answer_read(rumor, rumor->refusal, &result)
				      : fail(rumor, RUMOR_OK, "", "");
}

enum rumor_result
rumor_process(struct rumor *rumor)
{
	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);
	/* A handler has called this. Whoever has called the handler goes on itself. */
	if (rumor->depth > 0)
		return RUMOR_OK;
	session_enter(rumor);
	/* An edge-triggered event loop is only woken again by another event. */
	if (rumor->wake_ms != 0 && rumor->wake_ms <= clock_boot_ms())
		connection_wake(rumor, 0);
	advance(rumor);
	session_tell(rumor);

	enum rumor_result result = find_trouble(rumor);

	session_leave(rumor);
	return result;
}
