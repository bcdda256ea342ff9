/* SPDX-License-Identifier: MIT */

/* Watches, and the notification of a lost ephemeral key. */
#include <stddef.h>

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

static void
try_writes(struct rumor *other)
{
	struct rumor *rumor = open_daemon();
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

	rumor_close(rumor);
	report("released", other, call(other, "kv.get", "{\"key\":\"e/held\"}"));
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
try_description(struct rumor *rumor)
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

	rumor_reconnect(rumor);
	printf("connected: %d\n", rumor_watch_describe(rumor, id).is_connected);
	await_handler(rumor, &is_ready);
	rumor_watch_await_peer(rumor, id);
	print_watch(rumor, id);
	rumor_unwatch(rumor, id);
}

static void
print_listed(void *context, const struct rumor_change *change)
{
	(void)context;
	if (change->kind != RUMOR_READY)
		printf("change %d of %s\n", (int)change->kind, change->key);
}

static void
list(struct rumor *rumor, const char *prefix, bool exact)
{
	const struct rumor_watch watch = {.prefixes = &prefix,
		.prefix_count = 1,
		.handler = print_listed,
		.exact = exact};
	unsigned id = 0;

	printf("'%s', exact %d\n", prefix, exact);
	report("watch", rumor, rumor_watch(rumor, &watch, &id));
	if (id != 0)
		rumor_unwatch(rumor, id);
}

static void
try_exact(struct rumor *rumor)
{
	set_text(rumor, "exact/a", "1");
	set_text(rumor, "exact/ab", "1");
	list(rumor, "exact/a", false);
	list(rumor, "exact/a", true);
	list(rumor, "", true);
}

/* A change inside its union leaves the size of the struct as it is. */
static void
print_layout(void)
{
	printf("watch: %zu %zu %zu %zu of %zu\n",
		offsetof(struct rumor_watch, block_ms),
		offsetof(struct rumor_watch, synced_only),
		offsetof(struct rumor_watch, no_hold),
		offsetof(struct rumor_watch, exact), sizeof(struct rumor_watch));
}

int
main(void)
{
	struct rumor *rumor = open_daemon();
	struct rumor *other = open_daemon();

	printf("read-only: %d\n", rumor_is_read_only(rumor));
	try_watches(rumor, other);
	try_writes(other);
	try_description(other);
	try_exact(other);
	print_layout();
	rumor_close(other);
	rumor_close(rumor);
	return 0;
}
