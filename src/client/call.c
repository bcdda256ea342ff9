/* SPDX-License-Identifier: MIT */
#include "client/call.h"

#include <errno.h>
#include <limits.h>
#include <stdcountof.h>
#include <stdio.h>

#include "client/async.h"
#include "client/connection.h"
#include "client/lease.h"
#include "client/lease_calls.h"
#include "client/ownership.h"
#include "client/session.h"
#include "client/standing.h"
#include "os/clock.h"

/* What jansson allocates for an empty object, or for a member with its value. */
#define NODE_SIZE_MAX 256

/* The most that the daemon's wait is shortened for its response to arrive in time. */
#define RESPONSE_MS_MAX 500

/* --- errors --- */

const char *
rumor_error_text(const struct rumor *rumor)
{
	return rumor->error_text;
}

const char *
rumor_error_reason(const struct rumor *rumor)
{
	return rumor->error_reason;
}

/* Copies as many whole characters as fit. */
static void
copy_text(char *copy, size_t size, const char *text)
{
	size_t len = strnlen(text, size - 1);

	while (len > 0 && ((unsigned char)text[len] & 0xc0) == 0x80)
		len--;
	memcpy(copy, text, len);
	copy[len] = '\0';
}

enum rumor_result
fail(struct rumor *rumor, enum rumor_result result, const char *reason,
	const char *text)
{
	copy_text(rumor->error_reason, sizeof(rumor->error_reason), reason);
	copy_text(rumor->error_text, sizeof(rumor->error_text), text);
	return result;
}

void
clear_error(struct rumor *rumor)
{
	rumor->error_reason[0] = rumor->error_text[0] = '\0';
}

enum rumor_result
fail_memory(struct rumor *rumor)
{
	return fail(rumor, RUMOR_REFUSED, "memory", "out of memory");
}

enum rumor_result
fail_forked(struct rumor *rumor)
{
	return fail(rumor, RUMOR_INVALID, "forked",
		"another process has used this connection since fork(); open a new "
		"one");
}

enum rumor_result
fail_timeout(struct rumor *rumor, unsigned timeout_ms, bool is_write)
{
	char text[96];

	snprintf(text, sizeof(text), "no answer within %u ms%s", timeout_ms,
		is_write ? "; the request may still take effect" : "");
	return fail(rumor, RUMOR_TIMEOUT, "timeout", text);
}

enum rumor_result
fail_protocol(struct rumor *rumor, const char *text)
{
	connection_close(rumor, EPROTO);
	return fail(rumor, RUMOR_UNREACHABLE, "protocol", text);
}

enum rumor_result
fail_pack(struct rumor *rumor, const json_error_t *error)
{
	return json_error_code(error) == json_error_invalid_utf8
		       ? fail(rumor, RUMOR_INVALID, "invalid",
				 "the request is not valid UTF-8")
		       : fail_memory(rumor);
}

/* --- requests --- */

static int
append(const char *text, size_t len, void *context)
{
	struct queue *queue = context;
	char *room = queue_reserve(queue, len);

	if (room == NULL)
		return -1;
	memcpy(room, text, len);
	queue->end += len;
	return 0;
}

static bool
is_among(const char *method, const char *const *methods, size_t count)
{
	for (size_t i = 0; method != NULL && i < count; i++)
		if (strcmp(method, methods[i]) == 0)
			return true;
	return false;
}

bool
call_is_write(const char *method)
{
	static const char *const writes[] = {"kv.set", "kv.touch", "kv.delete",
		"history.purge", "lock.acquire", "lock.release", "member.join",
		"member.forget", "member.leave", "cluster.bootstrap", "cluster.accept",
		"cluster.cancel_accept", "keys.rotate", "keys.add", "keys.use",
		"keys.remove", "server.reload"};

	return is_among(method, writes, countof(writes));
}

bool
call_is_watch(const char *method)
{
	return strcmp(method, "kv.watch") == 0 || strcmp(method, "member.watch") == 0;
}

bool
call_changes_held_key(
	const struct rumor *rumor, const char *method, const json_t *params)
{
	const json_t *key = json_object_get(params, "key");

	if (strcmp(method, "kv.set") != 0 && strcmp(method, "kv.delete") != 0)
		return strcmp(method, "lock.acquire") == 0 ||
		       strcmp(method, "lock.release") == 0;
	return json_is_true(json_object_get(params, "ephemeral")) ||
	       ephemeral_is_held(rumor, key) || lease_find_held(rumor, key) != NULL;
}

/* Whether the daemon may hold the request until the node is ready for it, for a time
 * that the params leave open. */
static bool
may_wait(const char *method, const json_t *params)
{
	static const char *const methods[] = {"kv.get", "kv.list", "kv.set", "kv.touch",
		"kv.delete", "kv.watch", "kv.reach", "history.list", "history.get"};

	return is_among(method, methods, countof(methods)) &&
	       json_object_get(params, "timeout_ms") == NULL;
}

/* Returns how long the daemon may wait, or NULL for its default. It has to give up
 * first, since only it can say what it has waited for. */
static json_t *
daemon_timeout(const struct rumor *rumor, const struct rumor_request *request)
{
	unsigned timeout_ms =
		request->timeout_ms > 0 ? request->timeout_ms : rumor->timeout_ms;
	unsigned response_ms =
		timeout_ms / 4 < RESPONSE_MS_MAX ? timeout_ms / 4 : RESPONSE_MS_MAX;

	if ((request->timeout_ms == 0 && !rumor->has_timeout) ||
		!may_wait(request->method, request->params))
		return NULL;
	return json_integer(timeout_ms - response_ms);
}

enum rumor_result
call_queue(struct rumor *rumor, const char *method, json_t *params)
{
	return call_queue_request(
		rumor, &(struct rumor_request){.method = method, .params = params});
}

enum rumor_result
call_queue_request(struct rumor *rumor, const struct rumor_request *request)
{
	struct queue *output = &rumor->output;
	size_t queued = output->end - output->start;
	bool is_under_lock = call_is_write(request->method) &&
			     strncmp(request->method, "lock.", strlen("lock.")) != 0 &&
			     leases_end_ms(rumor) > clock_boot_ms();
	json_error_t error;
	json_auto_t *message = json_pack_ex(&error, 0, "{ss sI so* so* ss sO*}",
		"jsonrpc", "2.0", "id", rumor->id + 1, "awaited",
		request->is_awaited || is_under_lock ? json_true() : NULL, "timeout_ms",
		daemon_timeout(rumor, request), "method", request->method, "params",
		request->params);

	if (message == NULL)
		return fail_pack(rumor, &error);

	bool is_queued =
		json_dump_callback(message, append, output, JSON_COMPACT) == 0 &&
		append("\n", 1, output) == 0;

	if (!is_queued) {
		output->end = output->start + queued;
		return fail_memory(rumor);
	}
	rumor->id++;
	if (is_under_lock)
		rumor->locked_write_id = rumor->id;
	return RUMOR_OK;
}

bool
call_queue_unwatch(struct rumor *rumor, json_int_t id)
{
	json_auto_t *params = json_pack("{sI}", "id", id);

	return params != NULL && call_queue(rumor, "kv.unwatch", params) == RUMOR_OK;
}

unsigned
call_timeout_ms(const struct rumor *rumor, const char *method, const json_t *params)
{
	json_int_t asked_ms = json_integer_value(json_object_get(params, "timeout_ms"));

	if (!rumor->has_timeout && may_wait(method, params))
		asked_ms = RUMOR_SYNC_TIMEOUT_MS;
	return asked_ms > 0 && asked_ms < INT_MAX - CALL_MARGIN_MS &&
			       asked_ms + CALL_MARGIN_MS > rumor->timeout_ms
		       ? (unsigned)asked_ms + CALL_MARGIN_MS
		       : rumor->timeout_ms;
}

enum rumor_result
call_begin(struct rumor *rumor)
{
	return call_begin_until(rumor, clock_boot_ms() + rumor->timeout_ms);
}

enum rumor_result
call_begin_until(struct rumor *rumor, uint64_t deadline_ms)
{
	bool is_idle;

	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);
	/* The daemon may have been restarted since the last call. While answers are
	 * expected they tell whether it was. A failure closes the connection. */
	if (rumor->fd >= 0 && rumor->answered_id == rumor->id)
		(void)connection_exchange(rumor, &is_idle);
	clear_error(rumor);
	return session_connect(rumor, deadline_ms);
}

/* --- answers --- */

/* Translates an error code of the control protocol; an unknown one is RUMOR_REFUSED. */
static enum rumor_result
result_of_code(json_int_t code)
{
	if (code >= RUMOR_NEGATIVE && code <= RUMOR_REFUSED)
		return (enum rumor_result)code;
	switch (code) {
	case -32700: /* not JSON */
	case -32600: /* not a request */
	case -32601: /* no such method */
	case -32602: /* wrong params */
		return RUMOR_INVALID;
	default:
		return RUMOR_REFUSED;
	}
}

const char *
string_or(const json_t *object, const char *name, const char *otherwise)
{
	const char *string = json_string_value(json_object_get(object, name));

	return string != NULL ? string : otherwise;
}

enum rumor_result
answer_result(const json_t *answer)
{
	const json_t *error = json_object_get(answer, "error");

	return json_is_object(error) ? result_of_code(json_integer_value(
					       json_object_get(error, "code")))
				     : RUMOR_OK;
}

enum rumor_result
answer_read(struct rumor *rumor, const json_t *answer, json_t **ret_result)
{
	const json_t *error = json_object_get(answer, "error");
	json_t *result = json_object_get(answer, "result");

	if (json_is_object(error)) {
		return fail(rumor, answer_result(answer),
			string_or(json_object_get(error, "data"), "reason", "unknown"),
			string_or(error, "message", "rumord gave no reason"));
	}
	if (result == NULL) {
		return fail_protocol(
			rumor, "the response is not from rumord: no result or error");
	}
	*ret_result = json_incref(result);
	/* A handler may have made calls, and left an error. */
	return fail(rumor, RUMOR_OK, "", "");
}

/* Gives an answer to whoever waits for it. If the daemon could not parse a request its
 * answer has no id, but arrives in the order of the requests. */
static void
take_answer(struct rumor *rumor, json_t *answer, size_t size)
{
	const json_t *answered = json_object_get(answer, "id");
	json_int_t id = json_is_integer(answered) ? json_integer_value(answered)
						  : rumor->answered_id + 1;
	struct waiter *waiter = rumor->waiters;

	/* Nobody has asked for this. */
	if (id <= rumor->answered_id || id > rumor->id)
		return;
	rumor->answered_id = id;
	rumor->loss_count = 0;
	while (waiter != NULL && waiter->id != id)
		waiter = waiter->next;
	if (waiter != NULL)
		waiter->answer = json_incref(answer);
	if (!leases_take_answer(rumor, id, answer) && waiter == NULL &&
		!async_take_answer(rumor, id, answer, size))
		standing_take_answer(rumor, id, answer);
}

/* jansson's lexer corrupts the heap if it cannot grow its buffer, and the allocator
 * belongs to the program. So this checks first that the most a line can need is free:
 * each string once, the longest three more times, and a node for each token. */
static bool
has_memory_for(struct bytes line)
{
	uint64_t size = 4 * (uint64_t)line.len + NODE_SIZE_MAX;
	json_malloc_t allocate;
	json_free_t release;

	for (size_t i = 0; i < line.len; i++) {
		uint8_t byte = line.data[i];

		if (byte == '{' || byte == '[' || byte == ',')
			size += NODE_SIZE_MAX;
	}
	json_get_alloc_funcs(&allocate, &release);

	void *memory = size <= SIZE_MAX / 2 ? allocate((size_t)size) : NULL;

	if (memory != NULL)
		release(memory);
	return memory != NULL;
}

enum rumor_result
call_take_line(struct rumor *rumor, struct bytes line)
{
	if (!has_memory_for(line)) {
		connection_close(rumor, ENOMEM);
		return fail_memory(rumor);
	}

	json_auto_t *message = json_loadb((const char *)line.data, line.len, 0, NULL);
	const char *method = string_or(message, "method", NULL);
	json_t *params = json_object_get(message, "params");

	if (!json_is_object(message))
		return fail_protocol(
			rumor, "the response is not from rumord: not a JSON object");
	if (method == NULL)
		take_answer(rumor, message, line.len);
	else if (!standing_take_news(rumor, method, params) &&
		 !async_take_notification(rumor, message, line.len) &&
		 rumor->handler != NULL)
		rumor->handler(rumor->handler_context, method, params);
	return RUMOR_OK;
}

/* Handles what arrives until the request `id` is answered or lost. */
static enum rumor_result
receive_until(struct rumor *rumor, json_int_t id, unsigned timeout_ms, bool is_write)
{
	uint64_t deadline_ms = clock_boot_ms() + timeout_ms;
	enum rumor_result result = RUMOR_OK;
	struct bytes line;

	connection_send(rumor);
	while (result == RUMOR_OK && id > rumor->answered_id) {
		bool is_idle = false;

		if (connection_take_line(rumor, &line)) {
			result = call_take_line(rumor, line);
			/* Also a notification shows that the daemon is working. */
			deadline_ms = clock_boot_ms() + timeout_ms;
			continue;
		}
		result = connection_exchange(rumor, &is_idle);
		if (result == RUMOR_OK && is_idle &&
			!connection_wait(rumor, deadline_ms))
			result = fail_timeout(rumor, timeout_ms, is_write);
	}
	return result;
}

enum rumor_result
call_wait(struct rumor *rumor, json_int_t id, unsigned timeout_ms, bool is_write,
	json_t **ret_result)
{
	struct waiter waiter = {.next = rumor->waiters, .id = id};

	rumor->waiters = &waiter;

	enum rumor_result result = receive_until(rumor, id, timeout_ms, is_write);

	rumor->waiters = waiter.next;
	if (waiter.answer != NULL)
		result = answer_read(rumor, waiter.answer, ret_result);
	else if (result == RUMOR_OK && rumor->fd < 0 && rumor->error == ENOMEM)
		result = fail_memory(rumor);
	else if (result == RUMOR_OK)
		result = fail(rumor, RUMOR_UNREACHABLE, "unreachable",
			"the connection to rumord was lost");
	json_decref(waiter.answer);
	return result;
}

/* --- calls --- */

/* Whether a new connection would lose anything. The library restores its watches. */
static bool
needs_connection(const struct rumor *rumor)
{
	for (const struct standing *it = rumor->standing; it != NULL; it = it->next)
		if (!it->is_ended && it->watch.handler == NULL)
			return true;
	return leases_end_ms(rumor) > clock_boot_ms() || rumor->async.calls != NULL ||
	       rumor->waiters != NULL || rumor->has_generic_watch;
}

static enum rumor_result
send_and_wait(struct rumor *rumor, const struct rumor_request *request,
	unsigned timeout_ms, json_t **ret_result)
{
	enum rumor_result result = call_queue_request(rumor, request);

	if (result != RUMOR_OK)
		return result;
	rumor->has_generic_watch |= call_is_watch(request->method);
	return call_wait(rumor, rumor->id, timeout_ms, request->is_awaited, ret_result);
}

/* Writes on a second connection, which ends with the call. The earlier requests are
 * answered first, or the write could overtake them. */
static enum rumor_result
write_separately(struct rumor *rumor, const struct rumor_request *request,
	unsigned timeout_ms, json_t **ret_result)
{
	enum rumor_result result = receive_until(rumor, rumor->id, timeout_ms, false);
	struct rumor *second;

	if (result != RUMOR_OK)
		return result;
	if (rumor_open(rumor->path, rumor->has_timeout ? rumor->timeout_ms : 0,
		    &second) != RUMOR_OK)
		return connection_fail_with(rumor, errno);
	result = send_and_wait(second, request, timeout_ms, ret_result);
	result = fail(rumor, result, second->error_reason, second->error_text);
	rumor_close(second);
	return result;
}

enum rumor_result
rumor_call(struct rumor *rumor, const char *method, json_t *params, json_t **ret_result)
{
	bool is_write = call_is_write(method);
	bool is_unanswered = false;
	struct standing *key = NULL;
	struct lease_call call;
	enum rumor_result result;

	session_enter(rumor);
	result = lease_call_begin(rumor, method, params, &call);
	if (result == RUMOR_OK && call.acquired == NULL)
		result = ephemeral_begin(rumor, method, params, &key);

	const struct rumor_request request = {
		.method = method, .params = call.params, .is_awaited = is_write};
	unsigned timeout_ms = lease_call_timeout_ms(
		rumor, method, params, call_timeout_ms(rumor, method, params));

	if (result == RUMOR_OK && is_write && needs_connection(rumor) &&
		!call_changes_held_key(rumor, method, params)) {
		result = write_separately(rumor, &request, timeout_ms, ret_result);
	} else if (result == RUMOR_OK) {
		json_int_t id = rumor->id + 1;

		result = send_and_wait(rumor, &request, timeout_ms, ret_result);
		is_unanswered = result == RUMOR_TIMEOUT && rumor->answered_id < id;
	}
	ephemeral_end(
		rumor, method, params, key, result == RUMOR_OK ? *ret_result : NULL);
	lease_call_end(rumor, &call, result);
	/* Only hanging up tells a stalled daemon not to execute the write later. */
	if (is_write && is_unanswered && !needs_connection(rumor))
		connection_close(rumor, ETIMEDOUT);
	session_leave(rumor);
	return result;
}

void
rumor_set_notification_handler(
	struct rumor *rumor, rumor_notification_handler handler, void *context)
{
	rumor->handler = handler;
	rumor->handler_context = context;
}
