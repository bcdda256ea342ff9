/* SPDX-License-Identifier: MIT */

/* Uses what release 0.2 added, with the daemon at $RUMOR_SOCKET. */
#include <poll.h>

#include "probe.h"

static void
print_change(void *context, const struct rumor_change *change)
{
	printf("change %d: %s = %s (%zu), version %d, object %d\n", (int)change->kind,
		change->key != NULL ? change->key : "-",
		change->value != NULL ? (const char *)change->value : "-",
		change->value_len, change->version != NULL, change->object != NULL);
	*(bool *)context = true;
}

static void
note_notification(void *context, const char *method, const json_t *params)
{
	char name[] = "notified";

	print_notification(name, method, params);
	*(bool *)context = true;
}

/* Processes events until a handler sets the flag. */
static void
await_handler(struct rumor *rumor, bool *is_called)
{
	struct pollfd ready = {.fd = rumor_fd(rumor), .events = POLLIN};

	*is_called = false;
	while (!*is_called)
		require(poll(&ready, 1, -1) == 1 && rumor_process(rumor) == RUMOR_OK,
			"rumor_process");
}

static void
try_watches(struct rumor *rumor, struct rumor *other)
{
	const char *prefixes[] = {"none/", "w/"};
	bool is_called;
	unsigned id;
	struct rumor_write write = {.key = "w/a", .value = "one", .value_len = 3};
	struct rumor_watch watch = {
		.prefixes = prefixes,
		.prefix_count = 2,
		.handler = print_change,
		.context = &is_called,
	};

	report("watch", rumor, rumor_watch(rumor, &watch, &id));
	report("set", other, rumor_set(other, &write, NULL));
	await_handler(rumor, &is_called);
	report("delete", other, rumor_delete(other, "w/a", NULL));
	await_handler(rumor, &is_called);
	rumor_unwatch(rumor, id);

	report("set", other, rumor_set(other, &write, NULL));
	watch.keys_only = true;
	report("watch keys", rumor, rumor_watch(rumor, &watch, &id));
	rumor_unwatch(rumor, id);

	watch = (struct rumor_watch){
		.members = true, .handler = print_change, .context = &is_called};
	report("watch members", rumor, rumor_watch(rumor, &watch, &id));
	rumor_unwatch(rumor, id);
}

/* Closes `rumor`. */
static void
try_writes(struct rumor *rumor, struct rumor *other)
{
	bool is_called;
	struct rumor_write write = {.key = "e/lost", .ephemeral = true};

	rumor_set_notification_handler(rumor, note_notification, &is_called);
	report("ephemeral", rumor, rumor_set(rumor, &write, NULL));
	write.ephemeral = false;
	report("overwrite", other, rumor_set(other, &write, NULL));
	await_handler(rumor, &is_called);

	write = (struct rumor_write){.key = "quorum", .wait = RUMOR_ALL};
	report("all", rumor, rumor_set(rumor, &write, NULL));
	write = (struct rumor_write){.key = "e/held", .ephemeral = true};
	report("ephemeral", rumor, rumor_set(rumor, &write, NULL));
	report("held", other, call(other, "kv.get", "{\"key\":\"e/held\"}"));

	write = (struct rumor_write){
		.key = "few", .wait = RUMOR_MAJORITY, .members = 3};
	rumor_set_timeout(rumor, 200);
	printf("no quorum: %d\n", (int)rumor_set(rumor, &write, NULL));
	rumor_set_timeout(rumor, 60000);
	rumor_close(rumor);
	report("released", other, call(other, "kv.get", "{\"key\":\"e/held\"}"));
}

int
main(void)
{
	struct rumor *rumor;
	struct rumor *other;

	require(rumor_open(NULL, 60000, &rumor) == RUMOR_OK, "rumor_open");
	require(rumor_open(NULL, 60000, &other) == RUMOR_OK, "rumor_open");
	printf("read-only: %d\n", rumor_is_read_only(rumor));
	try_watches(rumor, other);
	try_writes(rumor, other);
	rumor_close(other);
	return 0;
}
