/* SPDX-License-Identifier: MIT */

/* Uses what release 0.4 added, with the daemon at $RUMOR_SOCKET. */
#include <poll.h>
#include <stddef.h>

#include "probe.h"

#define TIMEOUT_MS 60000

static bool
is_eligible(void *context)
{
	return *(const bool *)context;
}

static void
try_lock(struct rumor *rumor, struct rumor *other)
{
	bool is_healthy = false;
	struct rumor_lock lock = {.key = "short",
		.is_eligible = is_eligible,
		.context = &is_healthy,
		.lease_ms = RUMOR_LOCK_LEASE_MS_MIN};
	unsigned id = 0;

	report("not eligible", rumor, rumor_lock(rumor, &lock, &id));
	is_healthy = true;
	lock.wait_ms = TIMEOUT_MS;
	require(rumor_lock(rumor, &lock, &id) == RUMOR_OK, "rumor_lock");
	printf("short lease: %d, version %d\n",
		rumor_lock_remaining_ms(rumor, id) <= lock.lease_ms,
		json_is_string(
			json_object_get(rumor_lock_object(rumor, id), "version")));

	rumor_reconnect(rumor);
	lock.lease_ms = RUMOR_LOCK_LEASE_MS_MAX;
	report("after a reconnect", other, rumor_lock(other, &lock, &id));
	report("unlock", other, rumor_unlock(other, id));
}

static void
note_ready(void *context, const struct rumor_change *change)
{
	if (change->kind == RUMOR_READY)
		*(bool *)context = true;
}

static void
print_watch(const struct rumor *rumor, unsigned id)
{
	struct rumor_watch_info info = rumor_watch_describe(rumor, id);
	const char *source = rumor_watch_source(rumor, id, "described/a");

	printf("watch on %s: isolated %d, waited %d, listing %d, withheld %zu, "
	       "connected %d, reason '%s'\n",
		info.node, info.was_isolated, info.has_waited, info.is_listing,
		info.withheld_count, info.is_connected, info.wait_reason);
	printf("source: state %d, succeeded %d, another %d\n",
		strcmp(source, info.state_id) == 0,
		rumor_state_succeeds(info.status, source),
		rumor_state_succeeds(info.status, "0123456789abcdef"));
}

static void
try_watch(struct rumor *rumor)
{
	const char *prefixes[] = {"described/"};
	bool is_ready = false;
	const struct rumor_watch watch = {.prefixes = prefixes,
		.prefix_count = 1,
		.handler = note_ready,
		.context = &is_ready,
		.block_ms = TIMEOUT_MS,
		.synced_only = true,
		.no_hold = true};
	unsigned id = 0;

	report("set", rumor,
		call(rumor, "kv.set", "{\"key\":\"described/a\",\"value\":\"1\"}"));
	require(rumor_watch(rumor, &watch, &id) == RUMOR_OK, "rumor_watch");
	print_watch(rumor, id);

	is_ready = false;
	rumor_reconnect(rumor);
	printf("connected: %d\n", rumor_watch_describe(rumor, id).is_connected);
	while (!is_ready) {
		struct pollfd event = {.fd = rumor_fd(rumor), .events = POLLIN};

		require(poll(&event, 1, TIMEOUT_MS) == 1, "poll");
		rumor_process(rumor);
	}
	rumor_watch_await_peer(rumor, id);
	print_watch(rumor, id);
	rumor_unwatch(rumor, id);
}

static void
try_incomplete(void)
{
	const char *responses[] = {
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":{}}\n",
		"{\"jsonrpc\":\"2.0\",\"id\":2,\"result\":{\"incomplete\":true}}\n",
		"{\"jsonrpc\":\"2.0\",\"id\":3,\"result\":{}}\n",
	};
	struct rumor *rumor;
	int fd = open_scripted("", &rumor);

	for (size_t i = 0; i < sizeof(responses) / sizeof(responses[0]); i++) {
		require(write(fd, responses[i], strlen(responses[i])) > 0, "write");
		report("list", rumor, call(rumor, "kv.list", "{}"));
		printf("incomplete: is %d, was %d\n", rumor_is_incomplete(rumor),
			rumor_was_incomplete(rumor));
	}
	rumor_close(rumor);
	close(fd);
}

/* A change inside these unions leaves the size of their structs as it is. */
static void
print_layout(void)
{
	printf("lock: %zu %zu %zu of %zu\n", offsetof(struct rumor_lock, is_eligible),
		offsetof(struct rumor_lock, context),
		offsetof(struct rumor_lock, lease_ms), sizeof(struct rumor_lock));
	printf("watch: %zu %zu %zu of %zu\n", offsetof(struct rumor_watch, block_ms),
		offsetof(struct rumor_watch, synced_only),
		offsetof(struct rumor_watch, no_hold), sizeof(struct rumor_watch));
}

int
main(void)
{
	struct rumor *rumor;
	struct rumor *other;

	require(rumor_open(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK, "rumor_open");
	require(rumor_open(NULL, TIMEOUT_MS, &other) == RUMOR_OK, "rumor_open");
	try_lock(rumor, other);
	try_watch(other);
	try_incomplete();
	print_layout();
	rumor_close(other);
	rumor_close(rumor);
	return 0;
}
