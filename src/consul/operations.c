/* SPDX-License-Identifier: MIT */
#include "consul/operations.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include <event2/event.h>
#include <jansson.h>

#include "base/mem.h"
#include "base/now.h"
#include "client/rumor.h"
#include "consul/mirror.h"
#include "consul/subscription.h"
#include "format/field.h"
#include "http/channel.h"
#include "http/requester.h"
#include "os/clock.h"

/* For each of the three steps: the queue, the quorum and the mirror. */
#define TIMEOUT_US (5 * SECOND_US)
#define DEADLINE_CHECK_US (100 * MS_US)

#define READ_ONLY_ERROR                                                          \
	"rumor-consul has only rumord's read-only socket; grant it access with " \
	"control.rules, see rumor-consul(8)"

struct operation {
	STAILQ_ENTRY(operation) entry;
	enum operation_kind kind;
	char *key;
	json_t *params;
	struct requester *client;
	struct event *input; /* fires when the client may have gone; or NULL */
	operation_handler handler;
	void *context;
	uint64_t deadline_us;
	struct mirror_renewal renewal;
	bool has_added_condition; /* for the renewal; the client has set none */

	/* What the mirror must show: this version, or that it has been deleted. */
	bool is_answered;
	bool is_absent;
	char version[MIRROR_VERSION_SIZE];
};

/* The daemon responds in order, so each running operation has its own connection. */
struct slot {
	struct operations *operations;
	struct channel *channel;
	struct operation *operation; /* NULL if it is free */
};

struct operations {
	const struct consul_settings *settings;
	struct feed *feed;
	struct event *advance;
	STAILQ_HEAD(, operation) queue;
	struct slot slots[OPERATIONS_RUNNING_MAX];
};

static void
operation_free(struct operation *operation)
{
	if (operation == NULL)
		return;
	if (operation->input != NULL)
		event_free(operation->input);
	json_decref(operation->params);
	free(operation->key);
	free(operation);
}

static enum requester_state
check_client(const struct operation *operation)
{
	return operation->client != NULL ? requester_check(operation->client)
					 : REQUESTER_WAITS;
}

void
operations_note_change(struct operations *operations)
{
	event_active(operations->advance, EV_TIMEOUT, 0);
}

static void
end_renewal(struct slot *slot)
{
	const struct operation *operation = slot->operation;

	feed_end_renewal(slot->operations->feed, operation->key, &operation->renewal,
		operation->is_answered ? operation->version : "");
}

static void
finish(struct slot *slot, struct operation_result result)
{
	struct operation *operation = slot->operation;

	end_renewal(slot);
	slot->operation = NULL;
	operation->handler(operation->context, &result);
	operation_free(operation);
	operations_note_change(slot->operations);
}

/* Never a conflict: a client would take that for proof that nothing was written. */
static void
finish_unknown(struct slot *slot, const char *why)
{
	char *error = mem_format("%s%s", why,
		slot->operation->kind == OPERATION_GET
			? ""
			: "; the write may have been applied");

	finish(slot, (struct operation_result){.status = 500, .error = error});
	free(error);
}

/* --- the daemon --- */

static int
status_of(const struct rumor_response *response)
{
	const char *reason = response->error_reason;

	if (response->result == RUMOR_INVALID)
		return 400;
	if (response->result == RUMOR_DENIED)
		return 403;
	if (strcmp(reason, "too_large") == 0)
		return 413;
	if (strcmp(reason, "rate") == 0 || strcmp(reason, "busy") == 0)
		return 429;
	return 500;
}

/* The daemon skips a write that it has not begun when its connection closes. */
static void
withdraw(struct slot *slot)
{
	channel_close(slot->channel);
	finish_unknown(slot, "the client has not waited for the response");
}

static void call_daemon(struct slot *slot);

static void
on_response(void *context, const struct rumor_response *response)
{
	struct slot *slot = context;
	struct operation *operation = slot->operation;
	bool is_missing = response->result == RUMOR_NEGATIVE;
	bool is_conflict = response->result == RUMOR_CONFLICT ||
			   (is_missing && json_object_get(operation->params,
						  "if_version") != NULL);

	channel_close(slot->channel);
	if (is_conflict && operation->has_added_condition &&
		check_client(operation) != REQUESTER_WAITS) {
		withdraw(slot);
	} else if (is_conflict && operation->has_added_condition) {
		end_renewal(slot);
		operation->has_added_condition = false;
		json_object_del(operation->params, "if_version");
		call_daemon(slot);
	} else if (is_conflict) {
		finish(slot, (struct operation_result){200, .is_conflict = true});
	} else if (strcmp(response->error_reason, "read_only") == 0) {
		finish(slot, (struct operation_result){403, .error = READ_ONLY_ERROR});
	} else if (response->result != RUMOR_OK && !is_missing) {
		finish(slot, (struct operation_result){status_of(response),
				     .error = response->error_text});
	} else if (operation->kind == OPERATION_FLUSH) {
		finish(slot, (struct operation_result){.status = 200});
	} else {
		operation->is_answered = true;
		operation->is_absent =
			is_missing || operation->kind == OPERATION_DELETE;
		operation->deadline_us = clock_us(CLOCK_MONOTONIC) + TIMEOUT_US;
		if (!is_missing)
			snprintf(operation->version, sizeof(operation->version), "%s",
				field_text(response->object, "version"));
		operations_note_change(slot->operations);
	}
}

static void
on_loss(void *context, const char *why)
{
	finish_unknown(context, why);
}

static void
call_daemon(struct slot *slot)
{
	static const char *const methods[] = {[OPERATION_GET] = "kv.get",
		[OPERATION_SET] = "kv.set",
		[OPERATION_DELETE] = "kv.delete",
		[OPERATION_FLUSH] = "kv.flush"};

	channel_call(
		slot->channel, (struct rumor_request){
				       .method = methods[slot->operation->kind],
				       .params = json_incref(slot->operation->params),
				       .handler = on_response,
				       .context = slot,
				       .is_awaited = true,
			       });
}

/* Makes a write of the value that the mirror has conditional on its version there. */
static void
begin_renewal(struct mirror *mirror, struct operation *operation)
{
	json_t *params = operation->params;
	const char *condition = field_text(params, "if_version");
	bool has_condition = condition[0] != '\0';
	void *value;
	size_t len;

	if (operation->kind != OPERATION_SET || field_is_true(params, "if_absent"))
		return;
	if (!rumor_value_get(params, &value, &len))
		mem_fail();
	if (mirror_begin_renewal(mirror, operation->key, bytes_of(value, len),
		    has_condition ? condition : operation->version,
		    &operation->renewal) &&
		!has_condition) {
		json_object_set_new(
			params, "if_version", json_string(operation->version));
		operation->has_added_condition = true;
	}
	free(value);
}

static void
send_next(struct slot *slot)
{
	struct operations *operations = slot->operations;
	struct operation *operation = STAILQ_FIRST(&operations->queue);

	while (operation != NULL && check_client(operation) != REQUESTER_WAITS)
		operation = STAILQ_NEXT(operation, entry);
	if (operation == NULL)
		return;

	const struct mirror_entry *entry =
		mirror_find(&operations->feed->mirror, operation->key);

	STAILQ_REMOVE(&operations->queue, operation, operation, entry);
	slot->operation = operation;
	if (entry != NULL) {
		/* If the daemon finds no key, this version has been deleted. */
		memcpy(operation->version, entry->version, sizeof(operation->version));
		begin_renewal(&operations->feed->mirror, operation);
	}
	call_daemon(slot);
}

/* --- progress --- */

static bool
is_mirrored(const struct mirror *mirror, const struct operation *operation)
{
	const struct mirror_entry *entry = mirror_find(mirror, operation->key);

	if (operation->is_absent)
		return entry == NULL || strcmp(entry->version, operation->version) > 0;
	return mirror_has_seen(mirror, operation->key, operation->version);
}

/* A watch omits a key that was created and deleted in quick succession. So if the
 * mirror is current at the deadline, it has the later state. */
static void
await_mirror(struct slot *slot, uint64_t now_us)
{
	const struct feed *feed = slot->operations->feed;
	const char *problem = subscription_problem(&feed->keys);
	bool is_late = now_us >= slot->operation->deadline_us;

	if (slot->operation->renewal.held_version[0] != '\0')
		end_renewal(slot);
	if (is_mirrored(&feed->mirror, slot->operation) || (is_late && problem == NULL))
		finish(slot, (struct operation_result){.status = 200});
	else if (is_late)
		finish_unknown(slot, problem);
}

static void
expire_next(struct operations *operations)
{
	struct operation *operation = STAILQ_FIRST(&operations->queue);
	const char *problem = subscription_problem(&operations->feed->keys);
	char *error = mem_format("the request was not sent to rumord: %s",
		problem != NULL ? problem : "too many earlier ones wait for a quorum");

	STAILQ_REMOVE_HEAD(&operations->queue, entry);
	operation->handler(operation->context,
		&(struct operation_result){.status = 503, .error = error});
	operation_free(operation);
	free(error);
}

static void
on_advance(evutil_socket_t fd, short what, void *context)
{
	struct operations *operations = context;
	struct timeval delay = timeval_of(DEADLINE_CHECK_US);
	uint64_t now_us = clock_us(CLOCK_MONOTONIC);
	bool is_busy = false;

	(void)fd;
	(void)what;
	for (size_t i = 0; i < OPERATIONS_RUNNING_MAX; i++) {
		struct slot *slot = &operations->slots[i];

		if (slot->operation != NULL && slot->operation->is_answered)
			await_mirror(slot, now_us);
		else if (slot->operation != NULL &&
			 check_client(slot->operation) == REQUESTER_GONE)
			withdraw(slot);
		if (slot->operation == NULL && !STAILQ_EMPTY(&operations->queue) &&
			subscription_problem(&operations->feed->keys) == NULL)
			send_next(slot);
		is_busy |= slot->operation != NULL;
	}
	while (!STAILQ_EMPTY(&operations->queue) &&
		(STAILQ_FIRST(&operations->queue)->deadline_us <= now_us ||
			check_client(STAILQ_FIRST(&operations->queue)) ==
				REQUESTER_GONE))
		expire_next(operations);
	/* Adding a timeout would cancel an activation by one of the handlers. */
	if ((is_busy || !STAILQ_EMPTY(&operations->queue)) &&
		!event_pending(operations->advance, EV_TIMEOUT, NULL))
		event_add(operations->advance, &delay);
}

/* --- starting --- */

static json_t *
params_of(
	const struct consul_settings *settings, const struct operation_request *request)
{
	if (request->kind == OPERATION_FLUSH)
		return json_object();

	json_t *params = json_pack("{ss+ ss* so*}", "key", settings->root, request->key,
		"if_version", request->if_version, "if_absent",
		request->if_absent ? json_true() : NULL);

	if (request->kind == OPERATION_SET &&
		!rumor_value_put(params, request->value.data, request->value.len))
		mem_fail();
	if (!request->is_plain) {
		json_object_set_new(params, "wait", json_string("majority"));
		json_object_set_new(params, "timeout_ms",
			json_integer((json_int_t)(TIMEOUT_US / MS_US)));
	} else {
		/* Also for the condition of a renewal. The mirror shows that the node
		 * has synced. */
		json_object_set_new(params, "wait", json_string("local"));
	}
	return params;
}

void
operations_start(struct operations *operations, const struct operation_request *request)
{
	struct operation *operation = mem_new(sizeof(*operation));

	*operation = (struct operation){
		.kind = request->kind,
		.key = mem_copy_string(request->key),
		.params = params_of(operations->settings, request),
		.client = request->client,
		.handler = request->handler,
		.context = request->context,
		.deadline_us = clock_us(CLOCK_MONOTONIC) + TIMEOUT_US,
	};
	if (request->client != NULL) {
		operation->input = event_new(event_get_base(operations->advance),
			requester_fd(request->client), EV_READ, on_advance, operations);
		event_add(operation->input, NULL);
	}
	STAILQ_INSERT_TAIL(&operations->queue, operation, entry);
	operations_note_change(operations);
}

struct operations *
operations_new(struct event_base *base, const struct consul_settings *settings,
	struct feed *feed)
{
	struct operations *operations = mem_new(sizeof(*operations));

	operations->settings = settings;
	operations->feed = feed;
	operations->advance = evtimer_new(base, on_advance, operations);
	STAILQ_INIT(&operations->queue);
	for (size_t i = 0; i < OPERATIONS_RUNNING_MAX; i++) {
		struct slot *slot = &operations->slots[i];

		slot->operations = operations;
		slot->channel = channel_new(base, settings->socket_path, on_loss, slot);
	}
	return operations;
}

void
operations_free(struct operations *operations)
{
	while (!STAILQ_EMPTY(&operations->queue)) {
		struct operation *operation = STAILQ_FIRST(&operations->queue);

		STAILQ_REMOVE_HEAD(&operations->queue, entry);
		operation_free(operation);
	}
	for (size_t i = 0; i < OPERATIONS_RUNNING_MAX; i++) {
		channel_free(operations->slots[i].channel);
		operation_free(operations->slots[i].operation);
	}
	event_free(operations->advance);
	free(operations);
}
