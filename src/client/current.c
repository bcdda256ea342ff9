/* SPDX-License-Identifier: MIT */

/*
 * The functions of rumor.h that differ between librumor.so.1 and librumor.so.0, which
 * links compat.c instead of this file. The libraries share all other files.
 */
#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#include "client/call.h"
#include "client/connection.h"
#include "client/keys.h"
#include "client/lease.h"
#include "client/lease_calls.h"
#include "client/ownership.h"
#include "client/rumor.h"
#include "client/session.h"
#include "client/standing.h"
#include "os/clock.h"

static enum rumor_result
open_connection(struct rumor *rumor, uint64_t deadline_ms)
{
	if (connection_init(rumor))
		return connection_open(rumor, deadline_ms);
	rumor->error = errno;
	return RUMOR_UNREACHABLE;
}

enum rumor_result
rumor_open(const char *path, unsigned timeout_ms, struct rumor **ret_rumor)
{
	return session_open(path, timeout_ms, open_connection, ret_rumor);
}

static enum rumor_result
open_if_present(struct rumor *rumor, uint64_t deadline_ms)
{
	(void)deadline_ms;
	if (!connection_init(rumor)) {
		rumor->error = errno;
		return RUMOR_UNREACHABLE;
	}
	if (connection_open(rumor, 0) != RUMOR_OK)
		connection_wake(rumor, WAKE_AT_ONCE);
	return RUMOR_OK;
}

enum rumor_result
rumor_open_async(const char *path, unsigned timeout_ms, struct rumor **ret_rumor)
{
	return session_open(path, timeout_ms, open_if_present, ret_rumor);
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
	session_close(rumor);
}

int
rumor_fd(const struct rumor *rumor)
{
	return rumor->epoll_fd;
}

enum rumor_result
rumor_set(struct rumor *rumor, const struct rumor_write *write, char **ret_version)
{
	return keys_set(rumor, write, ret_version);
}

/* Whether a new connection would lose anything. The library restores its own watches,
 * but a notification handler may serve one that it does not know of. */
static bool
needs_connection(const struct rumor *rumor)
{
	for (const struct standing *it = rumor->standing; it != NULL; it = it->next)
		if (!it->is_ended && it->watch.handler == NULL)
			return true;
	for (const struct lease *it = rumor->leases; it != NULL; it = it->next)
		if (it->state != LEASE_ENDED || it->deadline_ms > clock_boot_ms())
			return true;
	return rumor->async.calls != NULL || rumor->waiters != NULL ||
	       rumor->handler != NULL;
}

enum rumor_result
rumor_call(struct rumor *rumor, const char *method, json_t *params, json_t **ret_result)
{
	bool is_write = call_is_write(method);
	bool is_unanswered = false;
	struct standing *key = NULL;
	struct lease_call call;
	enum rumor_result result;

	session_enter(rumor);
	result = lease_call_begin(rumor, method, params, &call);
	if (result == RUMOR_OK && call.acquired == NULL)
		result = ephemeral_begin(rumor, method, params, &key);
	if (result == RUMOR_OK)
		result = call_queue_request(rumor, method, call.params, is_write);
	if (result == RUMOR_OK) {
		json_int_t id = rumor->id;

		result = call_wait(rumor, id,
			lease_call_timeout_ms(
				rumor, method, params, call_timeout_ms(rumor, params)),
			is_write, ret_result);
		is_unanswered = rumor->answered_id < id;
	}
	ephemeral_end(rumor, method, params, key, result == RUMOR_OK);
	lease_call_end(rumor, &call, result);
	/* Only hanging up tells a stalled daemon not to execute the write later. */
	if (is_write && is_unanswered && !needs_connection(rumor))
		connection_close(rumor, ETIMEDOUT);
	return session_leave(rumor, result);
}
