/* SPDX-License-Identifier: MIT */

/* Uses what release 0.3 added, with the daemon at $RUMOR_SOCKET. */
#include <poll.h>

#include "probe.h"

#define TIMEOUT_MS 60000

static void
await_readable(int fd)
{
	require(poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, TIMEOUT_MS) == 1,
		"poll");
}

/* Processes events until a handler sets the flag. */
static void
await_handler(struct rumor *rumor, bool *is_called)
{
	*is_called = false;
	while (!*is_called) {
		await_readable(rumor_fd(rumor));
		rumor_process(rumor);
	}
}

static void
set(struct rumor *rumor, const char *key, const char *value)
{
	const struct rumor_write write = {
		.key = key, .value = value, .value_len = strlen(value)};

	report("set", rumor, rumor_set(rumor, &write, NULL));
}

static void
try_quorum(struct rumor *rumor)
{
	void *value = NULL;
	char *version = NULL;
	size_t len = 0;

	set(rumor, "q", "one");
	report("quorum get", rumor,
		rumor_quorum_get(rumor, "q", RUMOR_MAJORITY, &value, &len, &version));
	require(value != NULL, "rumor_quorum_get");
	printf("value: %s (%zu)\n", (const char *)value, len);
	set(rumor, "q", "two");
	report("outdated", rumor, rumor_quorum_delete(rumor, "q", version, RUMOR_ALL));
	report("delete", rumor, rumor_quorum_delete(rumor, "q", NULL, RUMOR_MAJORITY));
	free(value);
	free(version);
	report("absent", rumor,
		rumor_quorum_get(rumor, "q", RUMOR_ALL, &value, &len, NULL));
	printf("incomplete: %d\n", rumor_is_incomplete(rumor));
}

static void
print_lock(const struct rumor *rumor, unsigned id)
{
	const char *key = rumor_lock_key(rumor, id);

	printf("lock %s: slot %u, token %d, lease %d\n", key != NULL ? key : "-",
		rumor_lock_slot(rumor, id), rumor_lock_token(rumor, id) > 0,
		rumor_lock_remaining_ms(rumor, id) > 0);
}

static void
try_locks(struct rumor *rumor, struct rumor *other)
{
	struct rumor_lock lock = {.key = "l",
		.value = "me",
		.value_len = 2,
		.wait_ms = TIMEOUT_MS,
		.grace_ms = 2000,
		.members = 1};
	unsigned first = 0;
	unsigned second = 0;

	report("lock", rumor, rumor_lock(rumor, &lock, &first));
	print_lock(rumor, first);

	uint64_t token = rumor_lock_token(rumor, first);

	lock.wait_ms = 0;
	report("held", other, rumor_lock(other, &lock, &second));
	lock.limit = 2;
	report("second slot", other, rumor_lock(other, &lock, &second));
	print_lock(other, second);
	report("unlock", other, rumor_unlock(other, second));
	report("unlock", rumor, rumor_unlock(rumor, first));
	print_lock(rumor, first);
	report("again", other, rumor_lock(other, &lock, &second));
	printf("higher token: %d\n", rumor_lock_token(other, second) > token);
	report("unlock", other, rumor_unlock(other, second));
}

static void
print_response(void *context, const struct rumor_response *response)
{
	const char *value =
		json_string_value(json_object_get(response->object, "value"));

	printf("response: id %d, %d, reason '%s', value %s, error %d, text %d, "
	       "incomplete %d\n",
		response->id != 0, (int)response->result, response->error_reason,
		value != NULL ? value : "-", response->error != NULL,
		response->error_text[0] != '\0', response->is_incomplete);
	*(bool *)context = true;
}

static void
print_change(void *context, const struct rumor_change *change)
{
	printf("change %d: %s\n", (int)change->kind,
		change->key != NULL ? change->key : "-");
	*(bool *)context = change->kind == RUMOR_READY;
}

static uint64_t
start_get(struct rumor *rumor, const char *key, void *context)
{
	const struct rumor_request request = {.method = "kv.get",
		.params = json_pack("{ss}", "key", key),
		.timeout_ms = TIMEOUT_MS,
		.handler = print_response,
		.context = context};
	uint64_t id = 0;

	report("call", rumor, rumor_call_async(rumor, &request, &id));
	json_decref(request.params);
	return id;
}

static void
try_async(struct rumor *other)
{
	const char *prefixes[] = {"a/"};
	struct rumor *rumor;
	bool is_called;
	unsigned id;
	const struct rumor_watch watch = {.prefixes = prefixes,
		.prefix_count = 1,
		.handler = print_change,
		.context = &is_called};

	set(other, "a/1", "one");
	require(rumor_open_async(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK, "open");
	rumor_cancel(rumor, start_get(rumor, "a/cancelled", &is_called));
	start_get(rumor, "a/1", &is_called);
	await_handler(rumor, &is_called);
	start_get(rumor, "a/none", &is_called);
	await_handler(rumor, &is_called);
	report("watch", rumor, rumor_watch_async(rumor, &watch, &id));
	printf("watch: %d\n", (int)rumor_watch_status(rumor, id));
	await_handler(rumor, &is_called);
	printf("watch: %d\n", (int)rumor_watch_status(rumor, id));
	rumor_unwatch(rumor, id);
	printf("watch: %d\n", (int)rumor_watch_status(rumor, id));
	rumor_close(rumor);

	require(rumor_open_async("absent.sock", 0, &rumor) == RUMOR_OK, "open");
	start_get(rumor, "a/1", &is_called);
	await_handler(rumor, &is_called);
	rumor_close(rumor);
}

static bool
print_item(void *context, const char *key, const void *value, size_t value_len,
	const char *version)
{
	(void)context;
	printf("item: %s = %s (%zu), version %d\n", key, (const char *)value, value_len,
		version != NULL);
	return true;
}

static void
print_value(const struct rumor_view *view, const char *key, size_t size)
{
	char value[16] = "";
	size_t len = 0;
	enum rumor_result result = rumor_view_get(view, key, value, size, &len);

	printf("view %s: %d, '%s' (%zu)\n", key, (int)result, value, len);
}

static void
try_view(struct rumor *other)
{
	struct rumor_view *view;
	char text[256];
	uint64_t count;

	set(other, "v/1", "one");
	require(rumor_view_open(NULL, "v/", &view) == RUMOR_OK, "rumor_view_open");
	printf("wait: %d\n", (int)rumor_view_wait(view, TIMEOUT_MS));
	printf("status: %d, '%s'\n", (int)rumor_view_status(view),
		rumor_view_status_text(view, text, sizeof(text)));
	print_value(view, "v/1", 16);
	print_value(view, "v/1", 3);
	print_value(view, "v/none", 16);
	print_value(view, "outside", 16);

	unsigned generation = rumor_view_generation(view);

	set(other, "v/2", "two");
	do {
		await_readable(rumor_view_fd(view));
		require(read(rumor_view_fd(view), &count, sizeof(count)) > 0, "read");
	} while (rumor_view_get(view, "v/2", text, sizeof(text), NULL) != RUMOR_OK);
	while (rumor_view_generation(view) == generation)
		await_readable(rumor_view_fd(view));
	printf("list: %d\n", (int)rumor_view_list(view, "", print_item, NULL));
	rumor_view_close(view);
}

int
main(void)
{
	struct rumor *rumor;
	struct rumor *other;

	require(rumor_open(NULL, TIMEOUT_MS, &rumor) == RUMOR_OK, "rumor_open");
	require(rumor_open(NULL, TIMEOUT_MS, &other) == RUMOR_OK, "rumor_open");
	try_quorum(rumor);
	try_locks(rumor, other);
	try_async(other);
	try_view(other);
	rumor_close(other);
	rumor_close(rumor);
	return 0;
}
