/* SPDX-License-Identifier: MIT */
#include "client/async.h"

#include <stdlib.h>
#include <string.h>

#include "base/now.h"
#include "client/call.h"
#include "client/connection.h"
#include "client/ownership.h"
#include "client/session.h"
#include "os/clock.h"

/* No call is accepted while this much is unsent. */
#define UNSENT_SIZE_MAX ((size_t)16 << 20)

/* rumor_process() pauses at the first size, so only blocking calls reach the second. */
#define BACKLOG_SIZE_PAUSE ((size_t)1 << 20)
#define BACKLOG_SIZE_MAX ((size_t)16 << 20)

enum outcome {
	OUTCOME_PENDING,
	OUTCOME_ANSWERED,
	OUTCOME_DISCONNECTED,
	OUTCOME_TIMEOUT,
	OUTCOME_OVERFLOW,
	OUTCOME_CANCELED,
};

struct async_event {
	struct async_event *next;
	struct async_call *call;
	json_t *message;
	size_t size;
};

struct async_call {
	struct async_call *next;
	unsigned reference_count; /* the list of calls, and the completion */
	uint64_t id;
	json_int_t request_id;
	json_int_t final_id; /* nothing follows its response; 0 for a running watch */
	unsigned timeout_ms;
	bool is_write;
	bool is_idle_timeout; /* progress restarts it */
	uint64_t deadline_ms; /* 0 once a watch is ready */
	rumor_response_handler handler;
	rumor_notification_handler notification_handler;
	void *context;

	enum outcome outcome;
	int error;                     /* for OUTCOME_DISCONNECTED */
	struct async_event completion; /* always the last event of its call */
};

/* --- the lists --- */

static void
release(struct async *async, struct async_call *call)
{
	if (--call->reference_count > 0)
		return;
	async->call_count--;
	free(call);
}

static void
link_call(struct async *async, struct async_call *call)
{
	*(async->calls != NULL ? &async->last_call->next : &async->calls) = call;
	async->last_call = call;
	call->reference_count++;
}

static void
unlink_call(struct async *async, struct async_call *previous, struct async_call *call)
{
	*(previous != NULL ? &previous->next : &async->calls) = call->next;
	if (async->last_call == call)
		async->last_call = previous;
	release(async, call);
}

static void
push_event(struct async *async, struct async_event *event, json_t *message, size_t size)
{
	event->message = json_incref(message);
	event->size = size;
	// NOLINTNEXTLINE(clang-analyzer-unix.Malloc): a completion holds a reference
	*(async->events != NULL ? &async->last_event->next : &async->events) = event;
	async->last_event = event;
	async->backlog_size += size;
}

static struct async_event *
pop_event(struct async *async)
{
	struct async_event *event = async->events;

	async->events = event->next;
	async->backlog_size -= event->size;
	return event;
}

static void
free_event(struct async *async, struct async_event *event)
{
	json_decref(event->message);
	if (event == &event->call->completion)
		release(async, event->call);
	else
		free(event);
}

void
async_fini(struct async *async)
{
	while (async->events != NULL)
		free_event(async, pop_event(async));
}

/* --- completing --- */

static void
complete(struct async *async, struct async_call *call, enum outcome outcome,
	json_t *answer, size_t size)
{
	if (call->outcome != OUTCOME_PENDING)
		return;
	call->outcome = outcome;
	call->deadline_ms = 0;
	push_event(async, &call->completion, answer, size);
}

/* Completes a call that the daemon is still serving. If memory is too short to cancel a
 * watch there, its notifications are ignored. */
static void
abandon(struct rumor *rumor, struct async_call *call, enum outcome outcome)
{
	if (call->outcome == OUTCOME_PENDING && call->final_id == 0 &&
		call_queue_unwatch(rumor, call->request_id))
		call->final_id = rumor->id;
	complete(&rumor->async, call, outcome, NULL, 0);
}

void
async_disconnect(struct async *async, int error)
{
	while (async->calls != NULL) {
		async->calls->error = error;
		complete(async, async->calls, OUTCOME_DISCONNECTED, NULL, 0);
		unlink_call(async, NULL, async->calls);
	}
	async->due_ms = 0;
}

void
async_expire(struct rumor *rumor)
{
	struct async *async = &rumor->async;
	uint64_t now_ms = clock_boot_ms();

	/* The response may be among what has not been read yet. */
	if (async->due_ms == 0 || now_ms < async->due_ms || rumor->has_more)
		return;
	async->due_ms = 0;
	for (struct async_call *it = async->calls; it != NULL; it = it->next) {
		uint64_t idle_ms = async->progress_ms + it->timeout_ms;

		if (it->is_idle_timeout && it->deadline_ms != 0 &&
			it->deadline_ms < idle_ms)
			it->deadline_ms = idle_ms;
		if (it->deadline_ms != 0 && it->deadline_ms <= now_ms)
			abandon(rumor, it, OUTCOME_TIMEOUT);
		async->due_ms = earlier_ms(async->due_ms, it->deadline_ms);
	}
}

/* --- receiving --- */

static void
notify(struct rumor *rumor, struct async_call *call, json_t *message, size_t size)
{
	struct async_event *event = NULL;

	if (call->outcome != OUTCOME_PENDING || call->notification_handler == NULL)
		return;
	if (rumor->async.backlog_size < BACKLOG_SIZE_MAX)
		event = calloc(1, sizeof(*event));
	if (event == NULL) {
		abandon(rumor, call, OUTCOME_OVERFLOW);
		return;
	}
	event->call = call;
	push_event(&rumor->async, event, message, size);
}

bool
async_take_notification(struct rumor *rumor, json_t *message, size_t size)
{
	json_t *params = json_object_get(message, "params");
	json_int_t id = json_integer_value(json_object_get(params, "id"));
	struct async_call *call = rumor->async.calls;

	while (call != NULL && call->request_id < id)
		call = call->next;
	if (call == NULL || call->request_id != id)
		return false;
	if (call->deadline_ms != 0)
		rumor->async.progress_ms = clock_boot_ms();
	json_object_del(params, "id");
	notify(rumor, call, message, size);
	return true;
}

bool
async_take_answer(struct rumor *rumor, json_int_t id, json_t *answer, size_t size)
{
	struct async_call *previous = NULL;
	struct async_call *call = rumor->async.calls;

	while (call != NULL && call->request_id != id && call->final_id != id) {
		previous = call;
		call = call->next;
	}
	if (call == NULL)
		return false;
	rumor->async.progress_ms = clock_boot_ms();
	if (call->final_id != id && json_object_get(answer, "result") != NULL) {
		call->deadline_ms = 0;
		notify(rumor, call, answer, size);
	} else {
		complete(&rumor->async, call, OUTCOME_ANSWERED, answer, size);
		unlink_call(&rumor->async, previous, call);
	}
	return true;
}

bool
async_is_congested(const struct async *async)
{
	return async->backlog_size >= BACKLOG_SIZE_PAUSE;
}

/* --- delivering --- */

static enum rumor_result
read_outcome(struct rumor *rumor, const struct async_call *call, json_t **ret_result)
{
	if (call->outcome == OUTCOME_ANSWERED)
		return answer_read(rumor, call->completion.message, ret_result);
	if (call->outcome == OUTCOME_DISCONNECTED)
		return connection_fail_with(rumor, call->error);
	if (call->outcome == OUTCOME_TIMEOUT)
		return fail_timeout(rumor, call->timeout_ms, call->is_write);
	return fail(rumor, RUMOR_REFUSED, "overflow",
		"too many notifications are waiting for rumor_process()");
}

static void
deliver_completion(struct rumor *rumor, const struct async_call *call)
{
	char text[ERROR_TEXT_SIZE];
	char reason[ERROR_REASON_SIZE];
	json_auto_t *object = NULL;
	struct rumor_response response = {
		.id = call->id,
		.error = json_object_get(call->completion.message, "error"),
	};

	response.result = read_outcome(rumor, call, &object);
	response.object = object;
	/* The handler's own calls overwrite those of the connection. */
	response.error_text = memcpy(text, rumor->error_text, sizeof(text));
	response.error_reason = memcpy(reason, rumor->error_reason, sizeof(reason));
	call->handler(call->context, &response);
}

static void
deliver(struct rumor *rumor, const struct async_event *event)
{
	const struct async_call *call = event->call;
	const char *method = string_or(event->message, "method", NULL);

	if (event == &call->completion)
		deliver_completion(rumor, call);
	else
		call->notification_handler(call->context,
			method != NULL ? method : "watch.ready",
			json_object_get(
				event->message, method != NULL ? "params" : "result"));
}

void
async_tell(struct rumor *rumor)
{
	struct async *async = &rumor->async;
	/* A handler that repeats a failed call must not keep this loop running. */
	const struct async_event *last = async->last_event;
	bool is_done = async->events == NULL;

	if (async->is_telling)
		return;
	async->is_telling = true;
	while (!is_done && !rumor->is_closed) {
		struct async_event *event = pop_event(async);

		is_done = event == last;
		if (event->call->outcome != OUTCOME_CANCELED)
			deliver(rumor, event);
		free_event(async, event);
	}
	async->is_telling = false;
}

/* --- calls --- */

/* Returns why a request is invalid, or NULL. */
static const char *
find_fault(const struct rumor *rumor, const struct rumor_request *request)
{
	if (request->method == NULL || request->handler == NULL)
		return "a request requires a method and a handler";
	if (call_is_watch(request->method) && request->notification_handler == NULL)
		return "a watch requires a notification handler";
	if (strcmp(request->method, "kv.unwatch") == 0)
		return "use rumor_cancel() or rumor_unwatch() to end a watch";
	/* The library restores these after a restart, for which it must know the
	 * outcome of each write before it sends the next. */
	if (call_changes_held_key(rumor, request->method, request->params))
		return "ephemeral keys and locks require blocking calls";
	return NULL;
}

static enum rumor_result
submit(struct rumor *rumor, const struct rumor_request *request)
{
	struct async *async = &rumor->async;
	bool is_connected = call_begin_until(rumor, 0) == RUMOR_OK;

	if (async->call_count >= RUMOR_ASYNC_COUNT_MAX ||
		rumor->output.end - rumor->output.start >= UNSENT_SIZE_MAX)
		return fail(rumor, RUMOR_REFUSED, "queue_full",
			"too many calls are outstanding; retry after rumor_process()");

	struct async_call *call = malloc(sizeof(*call));

	if (call == NULL)
		return fail_memory(rumor);

	enum rumor_result result =
		is_connected ? call_queue_request(rumor, request) : RUMOR_OK;

	if (result != RUMOR_OK) {
		free(call);
		return result;
	}
	*call = (struct async_call){
		.reference_count = 1,
		.id = ++async->id,
		.request_id = rumor->id,
		.final_id = call_is_watch(request->method) ? 0 : rumor->id,
		.timeout_ms = request->timeout_ms > 0
				      ? request->timeout_ms
				      : call_timeout_ms(rumor, request->method,
						request->params),
		.is_write = call_is_write(request->method),
		.is_idle_timeout = request->timeout_ms == 0,
		.handler = request->handler,
		.notification_handler = request->notification_handler,
		.context = request->context,
		.completion = {.call = call},
	};
	call->deadline_ms = clock_boot_ms() + call->timeout_ms;
	async->due_ms = earlier_ms(async->due_ms, call->deadline_ms);
	async->call_count++;
	link_call(async, call);
	if (!is_connected)
		async_disconnect(async, rumor->error);
	return fail(rumor, RUMOR_OK, "", "");
}

enum rumor_result
rumor_call_async(
	struct rumor *rumor, const struct rumor_request *request, uint64_t *ret_id)
{
	if (!ownership_claim(&rumor->ownership))
		return fail_forked(rumor);
	session_enter(rumor);

	const char *fault = find_fault(rumor, request);
	enum rumor_result result =
		fault != NULL ? fail(rumor, RUMOR_INVALID, "invalid", fault)
			      : submit(rumor, request);

	if (result == RUMOR_OK && ret_id != NULL)
		*ret_id = rumor->async.id;
	session_leave(rumor);
	return result;
}

static struct async_call *
find_call(const struct async *async, uint64_t id)
{
	for (struct async_call *it = async->calls; it != NULL; it = it->next)
		if (it->id == id)
			return it;
	for (const struct async_event *it = async->events; it != NULL; it = it->next)
		if (it->call->id == id)
			return it->call;
	return NULL;
}

void
rumor_cancel(struct rumor *rumor, uint64_t id)
{
	struct async_call *call = find_call(&rumor->async, id);

	if (call == NULL)
		return;
	session_enter(rumor);
	abandon(rumor, call, OUTCOME_CANCELED);
	call->outcome = OUTCOME_CANCELED; /* even if it was complete already */
	session_leave(rumor);
}
