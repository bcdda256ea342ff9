/* SPDX-License-Identifier: MIT */
#include "consul/writes.h"

#include <stdlib.h>

#include <event2/buffer.h>
#include <event2/http.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "consul/mirror.h"
#include "consul/subscription.h"
#include "http/requester.h"
#include "http/response.h"

/* Of one recursive delete, so that other requests get their turn. */
#define DELETES_RUNNING_MAX (OPERATIONS_RUNNING_MAX / 2)

/* Of a cas that keeps losing to identical writes. It then gives false. */
#define CAS_ATTEMPT_COUNT_MAX 16

struct pending_write {
	LIST_ENTRY(pending_write) entry;
	struct writes *writes;
	struct requester client;
	size_t running_count;
	bool is_conflict;
	int status;
	char *error; /* the first one; or NULL */

	/* Of a single key. The value is the body of the request. */
	enum operation_kind kind;
	char *key;
	bool if_absent;
	uint64_t cas; /* 0 for none */
	unsigned attempt_count;

	/* Of a recursive delete. */
	char *prefix;
	char *last_key; /* NULL before the first */
	bool is_flushed;
};

static void
respond_bool(struct requester *client, bool value)
{
	requester_respond(
		client, 200, HTTP_JSON, bytes_of_string(value ? "true" : "false"));
}

static struct pending_write *
write_new(struct writes *writes, struct evhttp_request *request)
{
	struct pending_write *write = mem_new(sizeof(*write));

	write->writes = writes;
	write->client.request = request;
	LIST_INSERT_HEAD(&writes->pending, write, entry);
	return write;
}

static void
write_free(struct pending_write *write)
{
	LIST_REMOVE(write, entry);
	free(write->error);
	free(write->key);
	free(write->prefix);
	free(write->last_key);
	free(write);
}

static void on_result(void *context, const struct operation_result *result);

static void
start_operation(struct pending_write *write, struct operation_request request)
{
	request.is_plain = write->writes->settings->has_plain_writes;
	if (request.handler == NULL)
		request.handler = on_result;
	request.context = write;
	request.client = &write->client;
	write->running_count++;
	operations_start(write->writes->operations, &request);
}

static void
delete_more(struct pending_write *write)
{
	const struct mirror_entry *entry = mirror_first(
		&write->writes->feed->mirror, write->prefix, write->last_key);

	for (; entry != NULL && write->running_count < DELETES_RUNNING_MAX;
		entry = mirror_next(entry, write->prefix)) {
		/* It belongs to a running program, and may be a lock. */
		if (entry->is_ephemeral)
			continue;
		start_operation(
			write, (struct operation_request){
				       .kind = OPERATION_DELETE, .key = entry->key});
		free(write->last_key);
		write->last_key = mem_copy_string(entry->key);
	}
	/* The deletes of the keys that were already gone may not be on disk yet. */
	if (write->running_count == 0 && !write->is_flushed) {
		write->is_flushed = true;
		start_operation(
			write, (struct operation_request){.kind = OPERATION_FLUSH,
				       .key = OPERATION_PROBE_KEY});
	}
}

/* Starts further deletes, or responds once nothing runs. */
static void
advance(struct pending_write *write)
{
	if (write->prefix != NULL && write->error == NULL)
		delete_more(write);
	if (write->running_count > 0)
		return;
	if (write->error != NULL)
		requester_respond(&write->client, write->status, HTTP_TEXT,
			bytes_of_string(write->error));
	else
		respond_bool(&write->client, !write->is_conflict);
	write_free(write);
}

static void
on_result(void *context, const struct operation_result *result)
{
	struct pending_write *write = context;

	write->running_count--;
	write->is_conflict |= result->is_conflict;
	if (result->error != NULL && write->error == NULL) {
		/* Other statuses promise that nothing was written. */
		write->status = write->last_key != NULL ? 500 : result->status;
		write->error = mem_format("%s%s",
			write->last_key != NULL ? "some keys may remain: " : "",
			result->error);
	}
	advance(write);
}

/* Without the probe, a node that is cut off would report success for keys that it has
 * not received. */
static void
delete_tree(struct writes *writes, struct evhttp_request *request, const char *prefix)
{
	struct pending_write *write = write_new(writes, request);

	write->prefix = mem_copy_string(prefix);
	start_operation(write, (struct operation_request){.kind = OPERATION_GET,
				       .key = OPERATION_PROBE_KEY});
}

/* Returns NULL unless the key has this index. */
static const char *
version_at(const struct writes *writes, const char *key, uint64_t index)
{
	const struct mirror_entry *entry = mirror_find(&writes->feed->mirror, key);

	return entry != NULL && entry->modify_index == index ? entry->version : NULL;
}

static void attempt(struct pending_write *write);

static void
on_reread(void *context, const struct operation_result *result)
{
	struct pending_write *write = context;

	write->running_count--;
	if (result->error == NULL &&
		version_at(write->writes, write->key, write->cas) != NULL)
		attempt(write);
	else
		write->is_conflict = true;
	advance(write);
}

/* A renewal changes the version, but leaves the client's index valid. A quorum read
 * brings it into the mirror. */
static void
on_attempt(void *context, const struct operation_result *result)
{
	struct pending_write *write = context;

	if (!result->is_conflict || write->attempt_count == CAS_ATTEMPT_COUNT_MAX ||
		version_at(write->writes, write->key, write->cas) == NULL) {
		on_result(write, result);
		return;
	}
	write->running_count--;
	start_operation(write, (struct operation_request){.kind = OPERATION_GET,
				       .key = write->key,
				       .handler = on_reread});
}

static void
attempt(struct pending_write *write)
{
	struct evbuffer *body = evhttp_request_get_input_buffer(write->client.request);
	size_t len = evbuffer_get_length(body);
	const struct operation_request operation = {
		.kind = write->kind,
		.key = write->key,
		.value = len > 0 ? bytes_of(evbuffer_pullup(body, -1), len)
				 : bytes_of_string(""),
		.if_version = version_at(write->writes, write->key, write->cas),
		.if_absent = write->if_absent,
		.handler = on_attempt,
	};

	write->attempt_count++;
	start_operation(write, operation);
	if (write->cas == 0)
		evbuffer_drain(body, len);
}

static void
write_key(struct writes *writes, struct evhttp_request *request,
	const struct query *query)
{
	bool if_absent =
		query->has_cas && query->cas == 0 && query->method == QUERY_PUT;

	if (query->has_cas && !if_absent &&
		version_at(writes, query->name, query->cas) == NULL) {
		respond_bool(&(struct requester){.request = request}, false);
		return;
	}

	struct pending_write *write = write_new(writes, request);

	write->kind = query->method == QUERY_PUT ? OPERATION_SET : OPERATION_DELETE;
	write->key = mem_copy_string(query->name);
	write->if_absent = if_absent;
	write->cas = query->cas;
	attempt(write);
}

void
writes_handle(struct writes *writes, struct evhttp_request *request,
	const struct query *query)
{
	const struct subscription *keys = &writes->feed->keys;

	if (query->has_cas && writes->settings->has_plain_writes)
		http_respond_text(request, 501,
			"cas needs quorum writes, which --plain-writes turns off");
	else if (keys->is_denied)
		http_respond_text(request, 403, subscription_problem(keys));
	else if (query->has_cas && !writes->feed->has_keys)
		http_respond_text(request, 503, subscription_problem(keys));
	else if (query->is_recursive)
		delete_tree(writes, request, query->name);
	else
		write_key(writes, request, query);
}

void
writes_fini(struct writes *writes)
{
	struct pending_write *next;

	for (struct pending_write *it = LIST_FIRST(&writes->pending); it != NULL;
		it = next) {
		next = LIST_NEXT(it, entry);
		write_free(it);
	}
}
