/* SPDX-License-Identifier: MIT */
#include <assert.h>
#include <inttypes.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/api/control.h"
#include "control/call/call.h"
#include "control/call/item.h"
#include "control/call/selection.h"
#include "control/clients/ephemeral.h"
#include "control/clients/server.h"
#include "control/health/readiness.h"
#include "control/methods/kv.h"
#include "control/methods/methods.h"
#include "control/methods/settle.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

/* --- errors --- */

/* Tells which version the key has, so that the client can decide anew. */
static enum err
fail_conflict(struct call *call)
{
	struct item item;
	char version[VERSION_TEXT_SIZE];

	if (node_get(call_node(call), call->args.key, true, &item) != ERR_OK)
		return failure_set(
			&call->failure, ERR_CONFLICT, "the key does not exist");
	return failure_set(&call->failure, ERR_CONFLICT,
		"the key has version %s, written by %s",
		version_format(item.version, version),
		item.origin[0] != '\0' ? item.origin : "a former member");
}

/* Tells the limit and the setting it comes from. */
static enum err
fail_limit(struct call *call, enum err err)
{
	struct status status;

	node_status(call_node(call), &status);
	if (err == ERR_TOO_LARGE)
		return failure_set(&call->failure, err,
			"key or value too large: the limit is %zu bytes per value "
			"(limits.value_size_max) and %zu per key (limits.key_size_max)",
			status.value_size_max, status.key_size_max);
	if (err == ERR_QUOTA)
		return failure_set(&call->failure, err,
			"the state would exceed %" PRIu64
			" bytes (limits.state_size_max): delete keys, or raise the "
			"limit",
			status.state_size_max);
	return failure_set(&call->failure, err,
		"rate limit of %" PRIu64
		" writes per second exceeded (limits.write_rate_max); try again later",
		status.write_rate_max);
}

enum err
kv_fail(struct call *call, enum err err)
{
	static const char *const texts[ERR_COUNT] = {
		[ERR_NOT_FOUND] = "no such key",
		[ERR_INVALID] =
			"invalid key: expected UTF-8 without control characters, and "
			"\"@NODE/NAME\" if it begins with \"@\"",
		[ERR_NOT_OWNER] = "only the node named after \"@\" may write this key; "
				  "\"@self/\" stands for this node",
		[ERR_LEFT] = "this node is leaving the cluster and rejects writes",
		[ERR_DUPLICATE] = "another live node has the same name; rename one of "
				  "them to write facts",
	};

	if (err == ERR_CONFLICT)
		return fail_conflict(call);
	if (err == ERR_TOO_LARGE || err == ERR_QUOTA || err == ERR_RATE)
		return fail_limit(call, err);
	if (texts[err] != NULL)
		err = failure_set(&call->failure, err, "%s", texts[err]);
	call->failure.is_incomplete =
		err == ERR_NOT_FOUND && !control_is_initialized(call->control);
	return err;
}

/* --- reading --- */

enum err
kv_answer_read(struct call *call)
{
	struct item item;
	enum err err = node_get(call_node(call), call->args.key, call->args.all, &item);

	if (err != ERR_OK)
		return kv_fail(call, err);
	call_begin(call);
	item_write(&item, call->args.keys_only, call->now, call->reply);
	settle_describe(call, call->reply);
	call_end(call);
	return ERR_OK;
}

enum err
kv_get(struct call *call)
{
	if (call->args.wait.data != NULL)
		return settle_run(call, SETTLE_KIND_GET);
	return settle_check_unused(call) == ERR_OK ? kv_answer_read(call) : ERR_INVALID;
}

/* Answers with one page of items. */
static enum err
list_page(struct call *call)
{
	struct walk *walk = call->work;
	struct reply *reply = call_begin(call);
	bool has_more;

	reply_open(reply, "items", '[');
	has_more = walk_tell(walk, call, NULL, reply_len(reply) + LIST_PAGE_SIZE);
	reply_close(reply, ']');
	if (has_more)
		reply_string(reply, "next", walk_last(walk));
	call_mark_incomplete(call);
	call_end(call);
	return ERR_OK;
}

/* Answers with the next part of a stream: a notification for each item, and after the
 * last one the result. */
static enum err
list_on(struct call *call)
{
	struct walk *walk = call->work;

	if (walk_tell(walk, call, "kv.item", CALL_OUTPUT_SIZE_MAX) &&
		walk->count < walk->count_max) {
		call->next = list_on;
		return ERR_OK;
	}
	reply_uint(call_begin(call), "count", walk->count);
	call_mark_incomplete(call);
	call_end(call);
	return ERR_OK;
}

static void
end_list(struct call *call)
{
	struct walk *walk = call->work;

	free(walk->selection);
}

enum err
kv_list(struct call *call)
{
	const struct args *args = &call->args;
	uint64_t count_max = args->stream ? UINT64_MAX : LIST_LIMIT_DEFAULT;
	struct selection *selection;
	struct walk *walk;
	enum err err = args->stream ? call_allow_notifications(call) : ERR_OK;

	if (err == ERR_OK)
		err = selection_read(call, &selection);
	if (err != ERR_OK)
		return err;
	walk = mem_new(sizeof(*walk));
	walk_init(walk, selection, args->after,
		args->limit != 0 ? args->limit : count_max);
	call->work = walk;
	call->end = end_list;
	return args->stream ? list_on(call) : list_page(call);
}

/* --- writes that are answered when they are on disk --- */

struct commit {
	struct version version; /* of what was written */
	uint64_t number;        /* of the commit to wait for */
};

/* Fails while the disk refuses, before anything is written. */
static enum err
check_disk(struct call *call)
{
	const struct control_host *host = &call->control->host;
	struct disk disk;

	host->disk(host->context, &disk);
	if (disk.path == NULL)
		return failure_set(&call->failure, ERR_INVALID,
			"this node has no disk storage (storage.path = none)");
	if (disk.failing)
		return failure_set(&call->failure, ERR_IO,
			"write rejected: disk error: %s", disk.reason);
	return ERR_OK;
}

static enum err
answer_version(struct call *call, struct version version)
{
	char text[VERSION_TEXT_SIZE];

	reply_text(call_begin(call), "version", version_format(version, text));
	settle_describe(call, call->reply);
	if (call->args.if_absent)
		call_mark_incomplete(call);
	call_end(call);
	return ERR_OK;
}

/* The write itself has succeeded and is on its way to other nodes, so an error says
 * that. */
static enum err
await_commit(struct call *call)
{
	const struct commit *commit = call->work;
	uint64_t end_us = call->began_us + DURABLE_TIMEOUT_MS * MS_US;
	char version[VERSION_TEXT_SIZE];
	const struct control_host *host = &call->control->host;
	struct disk disk;

	host->disk(host->context, &disk);
	version_format(commit->version, version);
	if (disk.committed >= commit->number)
		return answer_version(call, commit->version);
	if (disk.failing)
		return failure_set(&call->failure, ERR_IO,
			"written as %s and broadcast, but not committed to disk: %s",
			version, disk.reason);
	if (call->now.mono_us >= end_us)
		return failure_set(&call->failure, ERR_TIMEOUT,
			"written as %s and broadcast, but not committed to disk within "
			"%d ms",
			version, DURABLE_TIMEOUT_MS);
	call_wait(call, await_commit, end_us);
	return ERR_OK;
}

/* A notification is not answered, so it need not wait for the disk. */
static enum err
answer_from_disk(struct call *call, struct version version)
{
	const struct control_host *host = &call->control->host;
	struct commit commit = {version, host->commit(host->context)};

	if (call->id == NULL)
		return ERR_OK;
	call->work = mem_copy(&commit, sizeof(commit));
	return await_commit(call);
}

/* --- writing --- */

static bool
is_durable(const struct call *call)
{
	return call->args.durable || call->control->host.is_always_durable;
}

enum err
kv_answer_write(struct call *call, struct version version)
{
	struct bytes key = call->args.key;

	if (call->args.ephemeral)
		ephemeral_bind(call->ephemeral, key, version);
	else
		ephemeral_unbind(call->ephemeral, key);
	/* Another node may have written it before this answer. */
	ephemeral_compare(call->ephemeral->all, key, call_node(call));
	return is_durable(call) ? answer_from_disk(call, version)
				: answer_version(call, version);
}

static enum err
check_ephemeral(struct call *call)
{
	const struct args *args = &call->args;

	if (args->ttl_ms != 0)
		return failure_set(&call->failure, ERR_INVALID,
			"an ephemeral key lasts as long as its connection; omit "
			"\"ttl_ms\"");
	if (args->key.data[0] == '@')
		return failure_set(&call->failure, ERR_INVALID,
			"a fact cannot be ephemeral or a lock: it disappears with its "
			"node; use a key without \"@\"");
	if (!ephemeral_has_room(call->ephemeral, args->key))
		return failure_set(&call->failure, ERR_QUOTA,
			"a connection can hold at most %zu ephemeral keys "
			"(control.ephemeral_count_max)",
			call->ephemeral->count_max);
	return call->ephemeral->count > 0 ? ERR_OK : call_bind(call);
}

enum err
kv_check_write(struct call *call)
{
	enum err err = is_durable(call) ? check_disk(call) : ERR_OK;

	return err == ERR_OK && call->args.ephemeral ? check_ephemeral(call) : err;
}

typedef enum err (*writer)(struct call *call, struct version *ret_version);

static enum err
run_write(struct call *call, writer write)
{
	enum err err = settle_check_unused(call);
	struct version version;

	if (err == ERR_OK)
		err = kv_check_write(call);
	if (err != ERR_OK)
		return err;
	err = write(call, &version);
	return err == ERR_OK ? kv_answer_write(call, version) : kv_fail(call, err);
}

struct write
kv_write_of(const struct call *call)
{
	const struct args *args = &call->args;

	return (struct write){
		.key = args->key,
		.value = args->value_b64.data != NULL ? args->value_b64 : args->value,
		.ttl_ms = args->ttl_ms,
		.if_version = args->if_version,
		.if_absent = args->if_absent,
		.is_ephemeral = args->ephemeral,
	};
}

static enum err
set(struct call *call, struct version *ret_version)
{
	struct write write = kv_write_of(call);

	/* Others need not hear of a client that connects again. */
	if (write.is_ephemeral && !write.if_absent && write.if_version.stamp == 0 &&
		ephemeral_returns(&call->control->returning, call_node(call), &write,
			ret_version))
		return ERR_OK;
	return node_set(call_node(call), &write, call->now, ret_version);
}

static enum err
touch(struct call *call, struct version *ret_version)
{
	struct touch touch = {
		.key = call->args.key,
		.ttl_ms = call->args.ttl_ms,
		.if_version = call->args.if_version,
	};

	return node_touch(call_node(call), &touch, call->now, ret_version);
}

static enum err
erase(struct call *call, struct version *ret_version)
{
	return node_delete(call_node(call), call->args.key, call->args.if_version,
		call->now, ret_version);
}

enum err
kv_set(struct call *call)
{
	if (call->args.wait.data != NULL)
		return settle_run(call, SETTLE_KIND_SET);
	return run_write(call, set);
}

enum err
kv_touch(struct call *call)
{
	return run_write(call, touch);
}

enum err
kv_delete(struct call *call)
{
	if (call->args.wait.data != NULL)
		return settle_run(call, SETTLE_KIND_DELETE);
	return run_write(call, erase);
}
