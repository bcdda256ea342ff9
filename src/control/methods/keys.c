/* SPDX-License-Identifier: MIT */
#include "control/api/keys.h"

#include "base/bytes.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

static const struct key_host *
key_host(const struct call *call)
{
	return &call->control->host.keys;
}

/* --- looking --- */

/* The best key that a member was heard with, or 0. */
static uint64_t
key_of(const struct call *call, const struct member_view *member, uint64_t best)
{
	const struct key_host *host = key_host(call);

	return member->is_self ? best : host->heard_with(host->context, member->start);
}

/* Names the members that were not heard with the best key. */
static void
write_lacking(struct call *call, uint64_t best)
{
	struct reply *reply = call->reply;
	struct member_view member;
	size_t cursor = 0;

	reply_open(reply, "lacking", '[');
	while (node_next_member(call_node(call), &cursor, &member))
		if (key_of(call, &member, best) != best)
			reply_text(reply, NULL, member.name);
	reply_close(reply, ']');
}

static void
write_grace(struct call *call, const struct key_view *key)
{
	struct reply *reply = call->reply;

	reply_open(reply, "grace", '{');
	reply_uint(reply, "remaining_ms", key->grace_ms);
	reply_time(reply, "until", call->now.wall_ms + key->grace_ms);
	reply_open(reply, "absent", '[');
	for (size_t i = 0; i < key->absent_count; i++)
		reply_text(reply, NULL, key->absent[i]);
	reply_close(reply, ']');
	reply_bool(reply, "more", key->has_more_absent);
	reply_close(reply, '}');
}

static void
write_key(struct call *call, const struct key_view *key, uint64_t best)
{
	struct reply *reply = call->reply;
	struct member_view member;
	uint64_t count = 0;
	size_t cursor = 0;

	while (node_next_member(call_node(call), &cursor, &member))
		count += key_of(call, &member, best) == key->name;
	reply_open(reply, NULL, '{');
	reply_uint(reply, "number", key->number);
	reply_word(reply, "name", key->name);
	reply_text(reply, "kind", key->kind);
	reply_bool(reply, "best", key->name == best);
	reply_uint(reply, "members", count);
	if (key->name == best)
		write_lacking(call, best);
	if (key->grace_ms != 0)
		write_grace(call, key);
	reply_close(reply, '}');
}

enum err
keys_list(struct call *call)
{
	const struct key_host *host = key_host(call);
	struct key_view keys[KEY_VIEW_COUNT_MAX];
	size_t count = host->list(host->context, keys);
	uint64_t best = 0;

	for (size_t i = 0; i < count; i++)
		if (keys[i].is_best)
			best = keys[i].name;
	call_begin(call);
	reply_open(call->reply, "items", '[');
	for (size_t i = 0; i < count; i++)
		write_key(call, &keys[i], best);
	reply_close(call->reply, ']');
	call_end(call);
	return ERR_OK;
}

/* --- changes, which are answered when they are on disk --- */

static enum err
await_change(struct call *call)
{
	const struct key_host *host = key_host(call);
	const uint64_t *number = call->work;
	uint64_t end_us = call->began_us + DURABLE_TIMEOUT_MS * MS_US;
	char reason[KEY_REASON_SIZE];
	enum err err = host->outcome(host->context, *number, reason);

	if (err == ERR_BUSY && call->now.mono_us >= end_us)
		return failure_set(&call->failure, ERR_TIMEOUT,
			"timed out waiting for the disk; check the result with rumor "
			"keys list");
	if (err == ERR_BUSY) {
		call_wait(call, await_change, end_us);
		return ERR_OK;
	}
	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	return keys_list(call);
}

static enum err
change(struct call *call, enum key_change change, struct bytes text)
{
	const struct key_host *host = key_host(call);
	char reason[KEY_REASON_SIZE];
	uint64_t number;
	enum err err = host->change(
		host->context, change, (const char *)text.data, &number, reason);

	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	call->work = mem_copy(&number, sizeof(number));
	return await_change(call);
}

enum err
keys_rotate(struct call *call)
{
	return change(call, KEY_CHANGE_ROTATE, bytes_of_string(""));
}

enum err
keys_add(struct call *call)
{
	return change(call, KEY_CHANGE_ADD, call->args.key);
}

enum err
keys_use(struct call *call)
{
	return change(call, call->args.exclusive ? KEY_CHANGE_USE_ONLY : KEY_CHANGE_USE,
		call->args.key);
}

enum err
keys_remove(struct call *call)
{
	return change(call, KEY_CHANGE_REMOVE, call->args.key);
}
