/* SPDX-License-Identifier: MIT */

/*
 * librumor.so.0: the binary interface and the behavior of release 0.1, for programs
 * that were linked with it. Deprecated. This file takes the place of current.c, and
 * compat.sym lists the exported functions.
 *
 * A session here is one socket and nothing else. It never reconnects, so it has no
 * standing requests and needs no rumor_process(). Forked processes may take turns.
 */
#include <errno.h>

/* The current declarations get other names, since this file defines those of 0.1. */
#define rumor_write current_write
#define rumor_set current_set
#include "client/call.h"
#include "client/connection.h"
#include "client/keys.h"
#include "client/rumor.h"
#include "client/ownership.h"
#include "client/session.h"
#undef rumor_write
#undef rumor_set

struct rumor_write {
	const char *key;
	const void *value;
	size_t value_len;
	uint64_t ttl_ms;
	const char *if_version;
	bool if_absent;
};

enum rumor_result rumor_set(
	struct rumor *rumor, const struct rumor_write *write, char **ret_version);

/* Does not fall back to the read-only socket. */
static enum rumor_result
open_connection(struct rumor *rumor, uint64_t deadline_ms)
{
	enum rumor_result result =
		connection_open_path(rumor, rumor->path, deadline_ms);

	rumor->error = errno;
	ownership_yield(&rumor->ownership);
	return result;
}

enum rumor_result
rumor_open(const char *path, unsigned timeout_ms, struct rumor **ret_rumor)
{
	return session_open(path, timeout_ms, open_connection, ret_rumor);
}

void
rumor_close(struct rumor *rumor)
{
	if (rumor == NULL)
		return;
	/* No shutdown(2): after fork(2) the other process may still use the socket. */
	session_disown(rumor);
	session_close(rumor);
}

/* The socket itself, and -1 once the connection is lost. */
int
rumor_fd(const struct rumor *rumor)
{
	return rumor->fd;
}

/* Copies member by member: the padding after `if_absent` may hold anything, and the
 * current structure has members there. */
enum rumor_result
rumor_set(struct rumor *rumor, const struct rumor_write *write, char **ret_version)
{
	const struct current_write current = {
		.key = write->key,
		.value = write->value,
		.value_len = write->value_len,
		.ttl_ms = write->ttl_ms,
		.if_version = write->if_version,
		.if_absent = write->if_absent,
	};

	return keys_set(rumor, &current, ret_version);
}

/* All requests pass through here. A lost connection stays lost, and `timeout_ms` in the
 * params does not extend the timeout. */
enum rumor_result
rumor_call(struct rumor *rumor, const char *method, json_t *params, json_t **ret_result)
{
	if (rumor->fd < 0) {
		return fail(rumor, RUMOR_UNREACHABLE, "unreachable",
			"the connection to rumord was lost");
	}
	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);

	bool is_write = call_is_write(method);
	enum rumor_result result = call_queue_request(rumor, method, params, is_write);

	if (result == RUMOR_OK)
		result = call_wait(
			rumor, rumor->id, rumor->timeout_ms, is_write, ret_result);
	if (rumor->answered_id == rumor->id)
		ownership_yield(&rumor->ownership);
	return result;
}
