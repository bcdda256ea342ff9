/* SPDX-License-Identifier: MIT */

/* Asynchronous calls and watches. */
#include <stddef.h>

#include "probe.h"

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

	set_text(other, "a/1", "one");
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

static void
try_awaited(struct rumor *rumor)
{
	bool is_called;
	const struct rumor_request request = {.method = "kv.set",
		.params = json_pack("{ssss}", "key", "awaited", "value", "1"),
		.timeout_ms = TIMEOUT_MS,
		.handler = print_response,
		.context = &is_called,
		.is_awaited = true};
	uint64_t id = 0;

	report("awaited", rumor, rumor_call_async(rumor, &request, &id));
	json_decref(request.params);
	await_handler(rumor, &is_called);
	/* A change inside its union leaves the size of the struct as it is. */
	printf("request: %zu of %zu\n", offsetof(struct rumor_request, is_awaited),
		sizeof(struct rumor_request));
}

int
main(void)
{
	struct rumor *rumor = open_daemon();

	try_async(rumor);
	try_awaited(rumor);
	rumor_close(rumor);
	return 0;
}
