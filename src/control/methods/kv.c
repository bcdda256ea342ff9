/* SPDX-License-Identifier: MIT */
#include <inttypes.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "control/api/control.h"
#include "control/call/call.h"
#include "control/call/gate.h"
#include "control/call/item.h"
#include "control/call/selection.h"
#include "control/clients/ephemeral.h"
#include "control/clients/holds.h"
#include "control/clients/server.h"
#include "control/methods/kv.h"
#include "control/methods/lock.h"
#include "control/methods/methods.h"
#include "control/methods/settle.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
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
	call_end(call);
	return ERR_OK;
}

enum err
kv_get(struct call *call)
{
	if (call->args.wait >= WAIT_MAJORITY)
		return settle_read(call, SETTLE_KIND_GET, kv_answer_read);
	return gate_pass_for_key(call, kv_answer_read);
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
	call_end(call);
	return ERR_OK;
}

static void
end_list(struct call *call)
{
	struct walk *walk = call->work;

	free(walk->selection);
}

static enum err
list(struct call *call)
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

enum err
kv_list(struct call *call)
{
	if (call->args.wait == WAIT_MAJORITY)
		return settle_read(call, SETTLE_KIND_FETCH, list);
	return gate_pass(call, list);
}

/* --- responding to a write --- */

enum err
kv_answer_write(struct call *call, struct version version)
{
	const struct args *args = &call->args;
	char text[VERSION_TEXT_SIZE];

	if (args->ephemeral)
		ephemeral_bind(call->ephemeral, args->key, version);
	else
		ephemeral_unbind(call->ephemeral, args->key);
	/* Another node may have written it before this answer. */
	ephemeral_compare(call->ephemeral->all, args->key, call_node(call));
	call_hold(call, version);
	call->holds->has_binding |=
		args->ephemeral && (call->is_held || !holds_are_empty(call->holds));
	reply_text(call_begin(call), "version", version_format(version, text));
	settle_describe(call, call->reply);
	call_end(call);
	return ERR_OK;
}

/* --- writing --- */

static bool
is_fact(const struct call *call)
{
	return call->args.key.data[0] == '@';
}

static bool
has_condition(const struct call *call)
{
	return call->args.if_absent || call->args.if_version.stamp != 0;
}

/* Fails while the disk refuses, before anything is written. Facts and deletes are
 * written anyway: a fact may be how this host reports its full disk, and deletes make
 * room. */
static enum err
check_disk(struct call *call)
{
	const struct control_host *host = &call->control->host;
	struct disk disk;

	host->disk(host->context, &disk);
	if (disk.path == NULL)
		return failure_set(&call->failure, ERR_INVALID,
			"this node has no disk storage (storage.path = none)");
	if (disk.failing && call->method->handler != kv_flush &&
		call->method->handler != kv_delete && !is_fact(call))
		return failure_set(&call->failure, ERR_IO,
			"write rejected: disk error: %s", disk.reason);
	return ERR_OK;
}

static enum err
check_ephemeral(struct call *call)
{
	const struct args *args = &call->args;

	if (args->ttl_ms != 0)
		return failure_set(&call->failure, ERR_INVALID,
			"an ephemeral key lasts as long as its connection; omit "
			"\"ttl_ms\"");
	if (is_fact(call))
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
	enum err err = call->args.durable ? check_disk(call) : ERR_OK;

	return err == ERR_OK && call->args.ephemeral ? check_ephemeral(call) : err;
}

typedef enum err (*writer)(struct call *call, struct version *ret_version);

static enum err
run_write(struct call *call, writer write)
{
	enum err err = kv_check_write(call);
	struct version version;

	if (err != ERR_OK)
		return err;
	err = write(call, &version);
	/* The client relies on the write that has made its own unnecessary. */
	if (err == ERR_NOT_FOUND || err == ERR_CONFLICT)
		call_hold(call, (struct version){0});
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
		.restores = args->restores,
		.if_absent = args->if_absent,
		.is_ephemeral = args->ephemeral,
	};
}

static enum err
set(struct call *call, struct version *ret_version)
{
	struct write write = kv_write_of(call);

	/* Others need not hear of a client that connects again. */
	if (write.is_ephemeral && !has_condition(call) &&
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

/* Fills in what the request leaves open, and returns whether a quorum decides it. Only
 * a quorum gives a condition one winner, and its voters flush the write. An ephemeral
 * key does not outlast the daemon, so it needs no flush. */
static bool
apply_defaults(struct call *call, bool is_ephemeral)
{
	struct args *args = &call->args;

	if (args->wait == WAIT_DEFAULT && has_condition(call) && !is_ephemeral &&
		!is_fact(call))
		args->wait = WAIT_MAJORITY;
	if (args->wait >= WAIT_MAJORITY)
		return true;
	args->durable |= call->control->host.is_always_durable && !is_ephemeral;
	return false;
}

/* Facts and ephemeral keys follow their node into a cluster, so they need not wait for
 * one, unless a condition depends on the current value. */
static enum err
write_when_ready(struct call *call, call_step step)
{
	if (is_fact(call) || (call->args.ephemeral && !has_condition(call)))
		return step(call);
	return gate_pass_for_key(call, step);
}

static enum err
set_locally(struct call *call)
{
	return run_write(call, set);
}

enum err
kv_set(struct call *call)
{
	const struct args *args = &call->args;

	if (args->restores.stamp != 0 && (!args->ephemeral || has_condition(call) ||
						 args->wait >= WAIT_MAJORITY))
		return failure_set(&call->failure, ERR_INVALID,
			"\"restores\" requires \"ephemeral\", and excludes conditions "
			"and a quorum");
	if (apply_defaults(call, args->ephemeral))
		return settle_run(call, SETTLE_KIND_SET);
	return write_when_ready(call, set_locally);
}

static enum err
touch_locally(struct call *call)
{
	return run_write(call, touch);
}

static bool
meets_condition(const struct call *call, const struct item *item)
{
	struct version wanted =
		node_resolve_version(call_node(call), item->key, call->args.if_version);

	return wanted.stamp == 0 || (wanted.stamp == item->version.stamp &&
					    wanted.hash == item->version.hash);
}

/* Writes the value again that a quorum read has found. */
static enum err
touch_by_quorum(struct call *call)
{
	struct args *args = &call->args;
	struct item item;
	enum err err = node_get(call_node(call), args->key, false, &item);

	if (err == ERR_OK && !meets_condition(call, &item))
		err = ERR_CONFLICT;
	if (err != ERR_OK)
		return kv_fail(call, err);
	args->decoded = mem_copy(item.value.data, item.value.len);
	args->value = bytes_of(args->decoded, item.value.len);
	return settle_run(call, SETTLE_KIND_SET);
}

enum err
kv_touch(struct call *call)
{
	if (apply_defaults(call, false))
		return settle_read(call, SETTLE_KIND_GET, touch_by_quorum);
	return write_when_ready(call, touch_locally);
}

static enum err
delete_locally(struct call *call)
{
	return run_write(call, erase);
}

enum err
kv_delete(struct call *call)
{
	struct item item;
	bool exists = node_get(call_node(call), call->args.key, false, &item) == ERR_OK;
	bool is_ephemeral = exists && item.is_ephemeral;

	if (is_ephemeral && lock_is_held(call))
		return meets_condition(call, &item) ? lock_delete(call)
						    : kv_fail(call, ERR_CONFLICT);
	if (apply_defaults(call, is_ephemeral))
		return settle_run(call, SETTLE_KIND_DELETE);
	/* A connection can always take back what it has set. */
	if (is_ephemeral && ephemeral_holds(call->ephemeral, item.key, item.version))
		return delete_locally(call);
	return write_when_ready(call, delete_locally);
}

enum err
kv_flush(struct call *call)
{
	call->args.durable |= call->control->host.is_always_durable;

	enum err err = kv_check_write(call);

	if (err != ERR_OK)
		return err;
	call_hold(call, (struct version){0});
	call_begin(call);
	call_end(call);
	return ERR_OK;
}
