/* SPDX-License-Identifier: MIT */
#include "control/call/call.h"

#include <poll.h>
#include <stdlib.h>

#include "control/api/settings.h"
#include "control/call/access.h"
#include "control/call/audit.h"
#include "control/clients/caller.h"
#include "control/clients/holds.h"
#include "control/clients/seats.h"
#include "control/clients/server.h"
#include "control/rpc/arena.h"
#include "control/rpc/line.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/types.h"

#define ID_LEN_MAX 256

/* --- for methods --- */

struct reply *
call_begin(struct call *call)
{
	reply_begin_answer(call->reply, call->id, "result");
	return call->reply;
}

void
call_end(struct call *call)
{
	reply_end(call->reply);
}

struct reply *
call_notify(struct call *call, const char *method)
{
	reply_begin_notification(call->reply, method);
	reply_id(call->reply, "id", call->id);
	return call->reply;
}

enum err
call_allow_notifications(struct call *call)
{
	if (call->batch == NULL)
		return ERR_OK;
	return failure_set_rpc(&call->failure, RPC_INVALID_REQUEST,
		"%s has a multi-line response and cannot be batched; send it "
		"separately",
		call->method->name);
}

struct node *
call_node(const struct call *call)
{
	return call->control->host.node;
}

bool
call_is_full(const struct call *call)
{
	return reply_len(call->reply) > CALL_OUTPUT_SIZE_MAX;
}

void
call_follow_node(struct call *call)
{
	call->control->wait_count += !call->follows_node;
	call->follows_node = true;
}

void
call_subscribe(struct call *call, enum topic_kind kind, struct bytes text)
{
	subscriber_add(call->subscriber, kind, text);
	call->has_topics = true;
}

void
call_wait(struct call *call, call_step next, uint64_t until_us)
{
	if (!call->has_topics)
		subscriber_add(call->subscriber, TOPIC_ANY, TOPIC_NO_TEXT);
	call->next = next;
	call->waits = true;
	call->until_us = until_us;
}

uint64_t
call_timeout_ms(const struct call *call, uint64_t default_ms)
{
	json_int_t sent_ms =
		json_integer_value(json_object_get(call->request, "timeout_ms"));

	if (call->args.timeout_ms != 0)
		return call->args.timeout_ms;
	if (sent_ms <= 0)
		return default_ms;
	return sent_ms < CALL_TIMEOUT_MS_MAX ? (uint64_t)sent_ms : CALL_TIMEOUT_MS_MAX;
}

void
call_hold(struct call *call, struct version written)
{
	call->control->wants_commit |= call->args.durable;
	call->is_held = call->args.durable && call->id != NULL;
	call->written = written;
}

const char *
call_no_effect_text(const struct call *call)
{
	return call->method->access < ACCESS_WRITE ? "nothing was read"
						   : "nothing was written";
}

enum err
call_bind(struct call *call)
{
	if (seat_add_bond(call->seat))
		return ERR_OK;
	return failure_set(&call->failure, ERR_QUOTA,
		"this user has too many watches and connections with ephemeral keys; "
		"close some, or raise control.connection_count_max");
}

/* --- reading the request --- */

static bool
id_is_valid(const json_t *id)
{
	return id == NULL || json_is_null(id) || json_is_integer(id) ||
	       (json_is_string(id) && json_string_length(id) <= ID_LEN_MAX);
}

/* Checks that it is a request of JSON-RPC. The id is set also when it is not, so that
 * the client can tell which request failed. */
static enum err
check_frame(struct call *call, const json_t *method)
{
	const json_t *request = call->request;
	const json_t *id = json_object_get(request, "id");
	const char *protocol = json_string_value(json_object_get(request, "jsonrpc"));
	const json_t *awaited = json_object_get(request, "awaited");
	const char *wrong = NULL;

	if (json_is_array(request) && call->batch == NULL)
		wrong = "a batch must not be empty";
	else if (!json_is_object(request))
		wrong = "a request must be an object";
	else if (!id_is_valid(id))
		wrong = "\"id\" must be an integer, null or a string of up to 256 "
			"bytes";
	else
		call->id = id;
	call->must_hang_up |= id != NULL && call->id == NULL;
	if (wrong == NULL && (protocol == NULL || strcmp(protocol, "2.0") != 0))
		wrong = "\"jsonrpc\" must be \"2.0\"";
	if (wrong == NULL && !json_is_string(method))
		wrong = "\"method\" must be a string";
	if (wrong == NULL && awaited != NULL && !json_is_boolean(awaited))
		wrong = "\"awaited\" must be true or false";
	if (wrong != NULL)
		return failure_set_rpc(
			&call->failure, RPC_INVALID_REQUEST, "%s", wrong);
	return ERR_OK;
}

static enum err
find_method(struct call *call, const json_t *name)
{
	struct bytes text = bytes_of(json_string_value(name), json_string_length(name));

	for (const struct method *method = call->control->methods; method->name != NULL;
		method++) {
		if (bytes_equal(bytes_of_string(method->name), text)) {
			call->method = method;
			return ERR_OK;
		}
	}
	return failure_set_rpc(&call->failure, RPC_METHOD_NOT_FOUND,
		"no such method; see server.info");
}

/* --- running the method --- */

/* Prepares for another request of the same connection and line. */
static void
renew(struct call *call)
{
	*call = (struct call){
		.control = call->control,
		.fd = call->fd,
		.ephemeral = call->ephemeral,
		.watches = call->watches,
		.holds = call->holds,
		.subscriber = call->subscriber,
		.seat = call->seat,
		.caller = call->caller,
		.read_only = call->read_only,
		.must_hang_up = call->must_hang_up,
		.is_unheard = call->is_unheard,
		.size = call->size,
		.arena = call->arena,
		.batch = call->batch,
		.batch_pos = call->batch_pos,
		.batch_has_answer = call->batch_has_answer,
		.received_us = call->received_us,
	};
}

static void
end(struct call *call)
{
	audit_call(call);
	if (call->end != NULL)
		call->end(call);
	call->control->wait_count -= call->follows_node;
	call->follows_node = false;
	call->is_ready = NULL;
	subscriber_clear(call->subscriber);
	free(call->work);
	args_fini(&call->args);
	call->request = NULL;
	call->work = NULL;
	call->end = NULL;
	call->next = NULL;
}

static void
refuse(struct call *call, struct reply *reply)
{
	call->control->counters.requests_failed++;
	failure_reply(&call->failure, call->id, reply);
}

/* Holds the response that begins at offset `start` of the output. */
static void
add_hold(struct call *call, size_t start, bool follows_element)
{
	uint64_t timeout_ms = call_timeout_ms(call, 0);
	struct held_write write = {
		.version = call->written,
		.until_us = timeout_ms != 0
				    ? call->began_us + timeout_ms * MS_US
				    : call->now.mono_us + DURABLE_TIMEOUT_MS * MS_US,
		.is_element = call->batch != NULL,
		.follows_element = follows_element,
	};

	holds_add(call->holds, call->id, start, &write);
}

static void
run_step(struct call *call, struct reply *reply)
{
	struct control_host *host = &call->control->host;
	struct reply silent = {0};
	call_step step = call->next;
	size_t start = reply_len(reply);
	bool follows_element = call->batch != NULL && call->batch_has_answer;
	enum err err;

	call->now = host->now(host->context);
	if (call->began_us == 0)
		call->began_us = call->now.mono_us;
	call->reply = call->id != NULL ? reply : &silent;
	call->next = NULL;
	call->waits = false;
	call->has_topics = false;
	subscriber_clear(call->subscriber);
	node_set_user(host->node, (struct user){true, call->caller->uid});
	err = step(call);
	node_set_user(host->node, (struct user){0});
	if (err != ERR_OK && call->failure.code == 0)
		err = failure_set(&call->failure, err, "%s", err_text(err));
	if (err != ERR_OK && call->id != NULL)
		refuse(call, reply);
	if (call->is_held)
		add_hold(call, start, follows_element);
	if (call->next == NULL)
		end(call);
}

bool
call_has_lost_client(const struct call *call)
{
	struct pollfd look = {.fd = call->fd};

	return poll(&look, 1, 0) == 1 && (look.revents & (POLLHUP | POLLERR)) != 0;
}

/* A write that its client has given up may be old, and would replace later ones. Other
 * clients send and close on purpose. */
static bool
is_abandoned(const struct call *call)
{
	return call->method->access >= ACCESS_WRITE &&
	       json_is_true(json_object_get(call->request, "awaited")) &&
	       call_has_lost_client(call);
}

enum err
call_resume(struct call *call, call_step step)
{
	call->is_dropped = is_abandoned(call);
	if (call->is_dropped)
		return ERR_OK;
	call->control->is_changed |= call->method->access >= ACCESS_WRITE;
	return step(call);
}

/* Checks `call->request` and runs the first step of its method. */
static void
begin(struct call *call, struct reply *reply)
{
	const json_t *name = json_object_get(call->request, "method");
	enum err err = check_frame(call, name);

	if (err != ERR_OK) {
		call->control->counters.lines_malformed++;
		refuse(call, reply);
		end(call);
		return;
	}
	if (call->is_unheard)
		call->id = NULL;
	call->control->counters.requests++;
	err = find_method(call, name);
	/* The keys of the cluster may be in it. */
	if (err == ERR_OK && call->method->access == ACCESS_ADMIN)
		reply->output->is_secret = true;
	if (err == ERR_OK)
		err = params_read(call->method->params, call->request, &call->args,
			&call->failure);
	if (err == ERR_OK)
		err = access_check(call);
	if (err != ERR_OK && call->id != NULL)
		refuse(call, reply);
	call->is_dropped = err == ERR_OK && is_abandoned(call);
	/* A notification is not answered, so one that only reads has no effect. */
	if (err != ERR_OK || call->is_dropped ||
		(call->id == NULL && call->method->access < ACCESS_WRITE)) {
		end(call);
		return;
	}
	call->control->is_changed |= call->method->access >= ACCESS_WRITE;
	call->next = call->method->handler;
	run_step(call, reply);
}

/* --- lines --- */

static void
end_line(struct call *call)
{
	arena_release(call->arena, &call->control->spare_arena);
	call->arena = NULL;
	call->batch = NULL;
	call->size = 0;
}

/* Goes on with the requests of an array. Their answers are the elements of another. */
static void
continue_batch(struct call *call, struct reply *reply)
{
	struct reply elements = {
		.output = reply->output,
		.has_element = &call->batch_has_answer,
	};

	if (call->next != NULL) {
		run_step(call, &elements);
	} else {
		renew(call);
		call->request = json_array_get(call->batch, call->batch_pos++);
		begin(call, &elements);
	}
	if (call->next == NULL && call->batch_pos == json_array_size(call->batch)) {
		reply_end_array(&elements);
		end_line(call);
	}
}

/* Client libraries ignore an error without their ID, and would wait for ever. */
static void
refuse_line(struct call *call, struct bytes line, bool is_cut, struct reply *reply)
{
	json_t *id = line_find_id(line);

	call->id = id_is_valid(id) ? id : NULL;
	call->must_hang_up |= call->id == NULL && line_may_have_id(line, is_cut);
	refuse(call, reply);
	call->id = NULL;
	json_decref(id);
}

void
call_start(
	struct call *call, struct bytes line, uint64_t received_us, struct reply *reply)
{
	enum err err;

	renew(call);
	call->size = line.len;
	call->received_us = received_us;
	call->arena = arena_begin(&call->control->spare_arena);
	err = line_parse(line, &call->request, &call->failure);
	arena_end(call->arena, call->request);
	if (err != ERR_OK) {
		call->control->counters.lines_malformed++;
		refuse_line(call, line, false, reply);
		end_line(call);
	} else if (json_array_size(call->request) > 0) {
		call->batch = call->request;
		call->batch_pos = 0;
		call->batch_has_answer = false;
		continue_batch(call, reply);
	} else {
		begin(call, reply);
		if (call->next == NULL)
			end_line(call);
	}
}

bool
call_is_open(const struct call *call)
{
	return call->next != NULL || call->batch != NULL;
}

void
call_continue(struct call *call, struct reply *reply)
{
	if (call->batch != NULL) {
		continue_batch(call, reply);
		return;
	}
	run_step(call, reply);
	if (call->next == NULL)
		end_line(call);
}

void
call_cancel(struct call *call)
{
	struct control_host *host = &call->control->host;

	if (call->next != NULL) {
		call->now = host->now(host->context);
		call->is_dropped = true;
		end(call);
		host->flush(host->context);
	}
	call->waits = false;
	if (call->batch_pos >= json_array_size(call->batch))
		end_line(call);
}

void
call_drop(struct call *call)
{
	call_cancel(call);
	end_line(call);
}

void
call_refuse_long(struct call *call, struct bytes line, struct reply *reply)
{
	size_t size_max = call->control->settings.line_size_max;

	renew(call);
	call->control->counters.lines_too_long++;
	failure_set_limit(&call->failure, "line_bytes", size_max);
	(void)failure_set(&call->failure, ERR_TOO_LARGE,
		"request or batch too large: the limit is %zu bytes per line "
		"(control.line_size_max); nothing was executed",
		size_max);
	refuse_line(call, bytes_of(line.data, size_max), true, reply);
}

void
call_refuse_displaced(struct call *call, struct reply *reply)
{
	size_t size_max = call->seat->seats->size_max;

	renew(call);
	failure_set_limit(&call->failure, "socket_bytes", size_max);
	(void)failure_set(&call->failure, ERR_BUSY,
		"the clients of this socket exceed its buffer limit of %zu bytes (see "
		"control.line_size_max); this request was not executed: reconnect and "
		"retry",
		size_max);
	refuse(call, reply);
}
