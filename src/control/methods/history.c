/* SPDX-License-Identifier: MIT */
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include <jansson.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/mem.h"
#include "control/api/control.h"
#include "control/api/history.h"
#include "control/call/call.h"
#include "control/call/gate.h"
#include "control/call/item.h"
#include "control/methods/history.h"
#include "control/methods/kv.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "format/history_query.h"
#include "format/revision.h"
#include "gossip/request.h"
#include "gossip/types.h"

static const struct {
	const char *word;
	const char *text;
} gap_reasons[GAP_REASON_COUNT] = {
	[GAP_STARTED] = {"started", "this node had not begun to record"},
	[GAP_JOINED] = {"joined", "this node had not joined the cluster"},
	[GAP_OFFLINE] = {"offline", "this node was down or not synced"},
	[GAP_APART] = {"apart", "this node was cut off from a member"},
	[GAP_DISABLED] = {"disabled", "rumord ran without history"},
	[GAP_EXCLUDED] = {"excluded", "keys were excluded (history.exclude)"},
	[GAP_PURGED] = {"purged", "changes were purged"},
	[GAP_AGE] = {"age", "changes have expired (history.age_max)"},
	[GAP_SIZE] = {"size", "changes were evicted (history.size_max)"},
	[GAP_VERSIONS] = {"versions",
		"older versions were discarded (history.version_count_max)"},
	[GAP_OVERFLOW] = {"overflow", "changes arrived faster than the disk took them"},
	[GAP_DISK] = {"disk", "the disk was full or failing"},
	[GAP_CRASH] = {"crash",
		"changes were lost to a crash, a full disk or a restore"},
	[GAP_DAMAGE] = {"damage", "the history file was damaged"},
};

struct work {
	struct history_request request;
	struct history_query *query;
	history_answer answer;
};

const char *
gap_reason_text(enum gap_reason reason)
{
	return gap_reasons[reason].text;
}

bool
history_next_revision(struct bytes *queue, struct revision *ret_revision)
{
	enum history_kind kind;
	struct bytes data;

	return history_next(queue, &kind, &data) && revision_read(data, ret_revision);
}

bool
history_next_gap(struct bytes *queue, struct gap *ret_gap)
{
	enum history_kind kind;
	struct bytes data;

	return history_next(queue, &kind, &data) && gap_read(data, ret_gap);
}

void
history_write_version(
	struct reply *reply, const char *name, const struct revision_version *version)
{
	char text[VERSION_TEXT_SIZE];

	reply_text(reply, name,
		version_format((struct version){version->stamp, version->hash}, text));
}

void
history_write_gap(struct reply *reply, const char *name, const struct gap *gap)
{
	reply_open(reply, name, '{');
	reply_text(reply, "reason", gap_reasons[gap->reason].word);
	reply_text(reply, "message", gap_reasons[gap->reason].text);
	if (gap->name.len > 0)
		reply_string(
			reply, gap->scope == GAP_KEY ? "key" : "prefix", gap->name);
	if (gap->from_ms != 0)
		reply_time(reply, "from", gap->from_ms);
	if (gap->until_ms != GAP_OPEN)
		reply_time(reply, "until", gap->until_ms);
	reply_close(reply, '}');
}

/* --- queries --- */

static enum err
await_page(struct call *call)
{
	const struct history_host *host = &call->control->host.history;
	const struct work *work = call->work;
	const struct history_page *page = host->result(host->context, work->query);

	if (page == NULL) {
		call_wait(call, await_page, DEADLINE_NONE);
		return ERR_OK;
	}
	if (page->err != ERR_OK)
		return failure_set(&call->failure, page->err, "%s", page->message);
	return work->answer(call, &work->request, page);
}

static void
end_query(struct call *call)
{
	const struct history_host *host = &call->control->host.history;
	const struct work *work = call->work;

	host->end(host->context, work->query);
}

static enum err
check_available(struct call *call, enum history_action action)
{
	const struct control_host *host = &call->control->host;
	struct disk disk;

	if (host->history.context != NULL)
		return ERR_OK;
	host->disk(host->context, &disk);
	return failure_set_as(&call->failure, ERR_BUSY, "no_history",
		"this node has no history (%s)%s",
		disk.path == NULL ? "storage.path = none" : "history.enabled = false",
		disk.path != NULL && action == HISTORY_PURGE
			? ", but old values may remain in state.journal; to erase "
			  "them, enable the history, reload and purge again"
			: "");
}

enum err
history_ask(struct call *call, struct history_request request, history_answer answer)
{
	const struct history_host *host = &call->control->host.history;
	const struct args *args = &call->args;
	enum err err = check_available(call, request.action);
	struct item item;
	struct work *work;

	request.is_prefix = args->prefix != NULL;
	request.key = request.is_prefix ? bytes_of(json_string_value(args->prefix),
						  json_string_length(args->prefix))
					: args->key;
	request.after = args->after;
	if (request.key.len > 0 && request.key.data[0] == '@')
		return failure_set(&call->failure, ERR_INVALID,
			"facts have no history; only permanent shared keys do");
	if (!request.is_prefix &&
		node_get(call_node(call), request.key, true, &item) == ERR_INVALID)
		return kv_fail(call, ERR_INVALID);
	if (err != ERR_OK)
		return err;
	work = mem_new(sizeof(*work));
	*work = (struct work){request, host->begin(host->context, &request), answer};
	call->work = work;
	call->end = end_query;
	return await_page(call);
}

/* --- history.list --- */

static void
open_item(struct reply *reply, struct bytes key, const char *op,
	const struct revision_version *version, uint64_t time_ms)
{
	reply_open(reply, NULL, '{');
	reply_string(reply, "key", key);
	reply_time(reply, "time", time_ms);
	reply_text(reply, "op", op);
	history_write_version(reply, "version", version);
	reply_string(reply, "origin", version->origin);
}

/* The write of that version is not recorded, but the version is known. */
static void
write_unrecorded(struct call *call, struct bytes key,
	const struct revision_version *version, struct bytes value, uint64_t latest_ms)
{
	uint64_t time_ms = version->stamp >> STAMP_COUNTER_BITS;

	open_item(call->reply, key, "set", version,
		time_ms < latest_ms ? time_ms : latest_ms);
	if (call->args.values)
		reply_value(call->reply, value);
	reply_close(call->reply, '}');
}

/* The value that a revision wrote is in the next one, or in the state, unless a gap
 * follows. */
static void
write_new_value(struct call *call, const struct revision *revision, struct bytes later)
{
	struct revision next;
	struct item item;

	if (revision->op == REVISION_DELETE)
		return;
	if (history_next_revision(&later, &next) &&
		bytes_equal(next.key, revision->key) && next.before.stamp != 0 &&
		next.before.hash == revision->after.hash)
		reply_value(call->reply, next.value);
	else if (node_get(call_node(call), revision->key, false, &item) == ERR_OK &&
		 item.version.hash == revision->after.hash)
		reply_value(call->reply, item.value);
}

/* `later` is the rest of the page. */
static void
write_revision(struct call *call, const struct revision *revision, struct bytes later)
{
	static const char *const ops[REVISION_OP_COUNT] = {
		[REVISION_CREATE] = "create",
		[REVISION_CHANGE] = "change",
		[REVISION_DELETE] = "delete",
		[REVISION_TRANSIENT] = "transient",
	};
	struct reply *reply = call->reply;

	open_item(reply, revision->key, ops[revision->op], &revision->after,
		revision->time_ms);
	if (revision->user != REVISION_NO_USER)
		reply_uint(reply, "user", revision->user);
	if (revision->is_cut)
		reply_bool(reply, "oldest_kept", true);
	if (call->args.values)
		write_new_value(call, revision, later);
	reply_close(reply, '}');
}

static void
write_current(struct call *call, struct bytes key, const struct revision *last)
{
	struct item item;

	if (node_get(call_node(call), key, false, &item) != ERR_OK ||
		item.is_ephemeral || item.life_ms != 0 ||
		item.version.hash == last->after.hash)
		return;
	write_unrecorded(call, key,
		&(struct revision_version){item.version.stamp, item.version.hash,
			bytes_of_string(item.origin)},
		item.value, call->now.wall_ms);
}

static enum err
answer_list(struct call *call, const struct history_request *request,
	const struct history_page *page)
{
	struct bytes revisions = buffer_bytes(&page->revisions);
	struct bytes gaps = buffer_bytes(&page->gaps);
	struct reply *reply = call_begin(call);
	struct revision last = {0};
	struct revision revision;
	struct gap gap;

	reply_open(reply, "items", '[');
	for (; history_next_revision(&revisions, &revision); last = revision) {
		if (revision.before.stamp != 0 &&
			revision.before.hash != last.after.hash)
			write_unrecorded(call, revision.key, &revision.before,
				revision.value, revision.time_ms);
		write_revision(call, &revision, revisions);
	}
	if (!request->is_prefix && bytes_compare(request->key, request->after) > 0)
		write_current(call, request->key, &last);
	reply_close(reply, ']');
	reply_open(reply, "gaps", '[');
	while (history_next_gap(&gaps, &gap))
		history_write_gap(reply, NULL, &gap);
	reply_close(reply, ']');
	if (page->next_len > 0)
		reply_string(reply, "next", bytes_of(page->next, page->next_len));
	call_end(call);
	return ERR_OK;
}

static enum err
list(struct call *call)
{
	return history_ask(call,
		(struct history_request){
			.action = HISTORY_LIST, .has_values = call->args.values},
		answer_list);
}

enum err
history_list(struct call *call)
{
	return gate_pass(call, list);
}

/* --- history.get --- */

static enum err
answer_get(struct call *call, const struct history_request *request,
	const struct history_page *page)
{
	struct bytes revisions = buffer_bytes(&page->revisions);
	char origin[REVISION_ORIGIN_LEN_MAX + 1];
	struct revision revision;

	if (!history_next_revision(&revisions, &revision))
		return failure_set(&call->failure, ERR_NOT_FOUND,
			"the history of this node has no value of the key with this "
			"version");
	snprintf(origin, sizeof(origin), "%.*s", (int)revision.before.origin.len,
		(const char *)revision.before.origin.data);
	item_write(
		&(struct item){
			.key = request->key,
			.value = revision.value,
			.version = call->args.version,
			.origin = origin,
			.modified_ms = revision.before.stamp >> STAMP_COUNTER_BITS,
		},
		false, call->now, call_begin(call));
	call_end(call);
	return ERR_OK;
}

static enum err
get(struct call *call)
{
	struct version version = call->args.version;
	struct item item;

	if (node_get(call_node(call), call->args.key, false, &item) == ERR_OK &&
		item.version.stamp == version.stamp &&
		item.version.hash == version.hash)
		return kv_answer_read(call);
	return history_ask(call,
		(struct history_request){.action = HISTORY_GET,
			.version = {.stamp = version.stamp, .hash = version.hash}},
		answer_get);
}

enum err
history_get(struct call *call)
{
	return gate_pass_for_key(call, get);
}

/* --- history.purge --- */

static enum err
answer_purge(struct call *call, const struct history_request *request,
	const struct history_page *page)
{
	(void)request;
	reply_uint(call_begin(call), "count", page->purged_count);
	call_end(call);
	return ERR_OK;
}

enum err
history_purge(struct call *call)
{
	return history_ask(
		call, (struct history_request){.action = HISTORY_PURGE}, answer_purge);
}
