/* SPDX-License-Identifier: MIT */
#include "cli/run/daemon.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "base/units.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/loop.h"
#include "cli/run/signals.h"
#include "format/field.h"
#include "format/member_states.h"
#include "os/service.h"

/* The time between two attempts to reach a daemon that does not run. */
#define PAUSE_MS 50

/* How long an interrupted pipeline waits for the next response, which needs a flush. */
#define INTERRUPTED_WAIT_MS 2000

/* Longer than the name of every member that is written. */
#define NAME_SIZE 64

/* With its default, librumor gives a node that has just started time to sync. */
static unsigned
chosen_timeout_ms(const struct invocation *invocation)
{
	bool is_chosen = invocation_given(invocation, "timeout") != NULL ||
			 invocation->command->timeout_ms != 0;

	return is_chosen ? invocation->timeout_ms : 0;
}

unsigned
daemon_sync_timeout_ms(const struct invocation *invocation)
{
	unsigned timeout_ms = chosen_timeout_ms(invocation);

	return timeout_ms != 0 ? timeout_ms : RUMOR_SYNC_TIMEOUT_MS;
}

enum rumor_result
daemon_connect(struct invocation *invocation)
{
	const char *path = rumor_socket_path(invocation_option(invocation, "socket"));
	const char *advice = "is it running?";

	if (invocation->rumor != NULL)
		return RUMOR_OK;

	enum rumor_result result =
		rumor_open(path, chosen_timeout_ms(invocation), &invocation->rumor);
	int error = errno;
	struct stat file;

	if (result == RUMOR_OK)
		return RUMOR_OK;
	if (error == ENOMEM)
		mem_fail();
	if (result == RUMOR_DENIED)
		advice = "requires root or the socket's group; try sudo";
	else if (result == RUMOR_TIMEOUT)
		advice = "is it overloaded or stopped?";
	else if (strncmp(path, "unix:", strlen("unix:")) == 0 ||
		 strstr(path, "://") != NULL)
		advice = "give the path of a Unix socket, not a URL";
	else if (stat(path, &file) == 0 && S_ISDIR(file.st_mode))
		advice = "this is a directory; give the socket's path, and mount only "
			 "its directory into a container";
	else if (service_has_systemd())
		advice = "is it running? see systemctl status rumord";
	return report(result, "cannot reach rumord at %s: %s (%s)", path,
		strerror(error), advice);
}

bool
daemon_pause(uint64_t until_ms)
{
	return loop_now() + PAUSE_MS < until_ms && poll(NULL, 0, PAUSE_MS) == 0;
}

enum rumor_result
daemon_await(struct invocation *invocation, unsigned timeout_ms)
{
	uint64_t until_ms = loop_now() + timeout_ms;
	const char *path = invocation_option(invocation, "socket");

	while (invocation->rumor == NULL &&
		rumor_open(path, chosen_timeout_ms(invocation), &invocation->rumor) ==
			RUMOR_UNREACHABLE &&
		(errno == ENOENT || errno == ECONNREFUSED) && daemon_pause(until_ms)) {
	}
	return daemon_connect(invocation);
}

enum rumor_result
daemon_ask(struct invocation *invocation, const char *method, json_t *params,
	json_t **ret_result)
{
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;
	result = rumor_call(invocation->rumor, method, params, ret_result);
	return result == RUMOR_OK || result == RUMOR_NEGATIVE
		       ? result
		       : report_failure(invocation, result, NULL);
}

enum rumor_result
daemon_flush(struct invocation *invocation)
{
	json_auto_t *answer = nullptr;
	enum rumor_result result = daemon_try(invocation->rumor, "kv.flush",
		json_pack("{sO*}", "durable",
			json_object_get(invocation->params, "durable")),
		&answer);

	/* A daemon of 0.7 runs until the upgrade has reloaded it. */
	if (result == RUMOR_OK ||
		strcmp(rumor_error_reason(invocation->rumor), "method_not_found") == 0)
		return RUMOR_OK;
	return report_failure(invocation, result, NULL);
}

enum rumor_result
daemon_try(struct rumor *rumor, const char *method, json_t *params, json_t **ret_result)
{
	enum rumor_result result = rumor_call(rumor, method, params, ret_result);

	json_decref(params);
	return result;
}

enum rumor_result
daemon_list(struct rumor *rumor, json_t *params, rumor_object_handler handler,
	void *context)
{
	enum rumor_result result = rumor_list_objects(rumor, params, handler, context);

	json_decref(params);
	return result;
}

enum rumor_result
daemon_delete(struct rumor *rumor, const char *key, const char *version)
{
	uint64_t until_ms = loop_now() + RUMOR_TIMEOUT_MS;
	enum rumor_result result;

	do
		result = rumor_delete(rumor, key, version);
	while (result != RUMOR_OK && strcmp(rumor_error_reason(rumor), "rate") == 0 &&
		daemon_pause(until_ms));
	return result;
}

/* The socket stays open during a restart in place, so the first retry needs no pause.
 */
enum rumor_result
daemon_wait(struct rumor *rumor, const char *method, json_t *params, uint64_t until_ms,
	json_t **ret_result)
{
	unsigned failure_count = 0;
	enum rumor_result result;

	do {
		uint64_t now_ms = loop_now();
		uint64_t left_ms = now_ms < until_ms ? until_ms - now_ms : 1;

		json_object_set_new(
			params, "timeout_ms", json_integer((json_int_t)left_ms));
		result = rumor_call(rumor, method, params, ret_result);
	} while (result == RUMOR_UNREACHABLE &&
		 (++failure_count == 1 || daemon_pause(until_ms)));
	return result;
}

struct pipeline {
	pipeline_handler handler;
	void *context;
	size_t response_count;
	enum rumor_result result;
};

static void
on_response(void *context, const struct rumor_response *response)
{
	struct pipeline *pipeline = context;

	if (pipeline->result == RUMOR_OK)
		pipeline->result = pipeline->handler(
			pipeline->context, pipeline->response_count, response);
	pipeline->response_count++;
}

enum rumor_result
daemon_pipeline(struct invocation *invocation, const json_t *requests,
	pipeline_handler handler, void *context)
{
	struct pipeline pipeline = {.handler = handler, .context = context};
	struct pollfd ready = {.fd = rumor_fd(invocation->rumor), .events = POLLIN};
	uint64_t *ids = mem_new_array(json_array_size(requests), sizeof(*ids));
	size_t sent_count = 0;

	while (sent_count < json_array_size(requests) && pipeline.result == RUMOR_OK) {
		const json_t *pair = json_array_get(requests, sent_count);
		const struct rumor_request request = {
			.method = json_string_value(json_array_get(pair, 0)),
			.params = json_array_get(pair, 1),
			.handler = on_response,
			.context = &pipeline,
			.is_awaited = true,
		};
		enum rumor_result result =
			rumor_call_async(invocation->rumor, &request, &ids[sent_count]);

		if (result == RUMOR_OK)
			sent_count++;
		else
			pipeline.result = report_failure(invocation, result, NULL);
	}
	/* The handler also gets the failure of the connection. */
	while (pipeline.response_count < sent_count && pipeline.result == RUMOR_OK)
		if (poll(&ready, 1, INTERRUPTED_WAIT_MS) == 0 &&
			signals_is_exit_pending())
			pipeline.result = report(RUMOR_TIMEOUT,
				"interrupted before rumord responded; unconfirmed "
				"writes may have taken effect");
		else
			(void)rumor_process(invocation->rumor);
	for (size_t i = pipeline.response_count; i < sent_count; i++)
		rumor_cancel(invocation->rumor, ids[i]);
	free(ids);
	return pipeline.result;
}

enum rumor_result
daemon_call(struct invocation *invocation)
{
	const struct command *command = invocation->command;
	json_auto_t *answer = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, command->method, invocation->params, &answer);

	if (result != RUMOR_OK)
		return result;
	if (command->show != NULL)
		result = command->show(invocation, answer);
	else if (invocation_has(invocation, "json"))
		output_json(answer);
	return result;
}

bool
daemon_may_be_cut_off(const json_t *status)
{
	const char *reach = field_text(status, "reach");

	/* During an upgrade, the daemon may be of 0.7, which reports only the quorum.
	 */
	if (reach[0] == '\0')
		return json_is_false(json_object_get(
			json_object_get(status, "quorum"), "available"));
	return strcmp(reach, "none") == 0 || strcmp(reach, "minority") == 0;
}

enum rumor_result
daemon_check_contact(struct invocation *invocation)
{
	json_auto_t *status = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, "cluster.status", NULL, &status);

	if (result != RUMOR_OK)
		return result;
	if (!field_is_true(status, "synced"))
		return report(RUMOR_TIMEOUT, "this node is not synced, so it may not "
					     "know all members (see rumor status)");
	if (daemon_may_be_cut_off(status))
		return report(RUMOR_TIMEOUT, "this node reaches no majority of its "
					     "cluster, so it may be cut "
					     "off itself (see rumor status)");
	return RUMOR_OK;
}

json_t *
daemon_local_wait(const json_t *info)
{
	bool is_old = strncmp(field_text(info, "version"), "0.7.", strlen("0.7.")) == 0;

	return is_old ? nullptr : json_string("local");
}

enum rumor_result
daemon_show_version(struct invocation *invocation, const json_t *result)
{
	if (invocation_has(invocation, "json")) {
		output_json(result);
	} else if (invocation_has(invocation, "verbose")) {
		fields_write(result, "{version}\n");
		output_flush();
	}
	return RUMOR_OK;
}

void
daemon_set_timeout(struct invocation *invocation)
{
	unsigned timeout_ms = invocation->timeout_ms < METHOD_MS_MAX
				      ? invocation->timeout_ms
				      : METHOD_MS_MAX;

	json_object_set_new(invocation->params, "timeout_ms", json_integer(timeout_ms));
}

enum rumor_result
daemon_member_states(struct rumor *rumor, json_t *states)
{
	json_auto_t *list = nullptr;
	enum rumor_result result = daemon_try(
		rumor, "member.list", json_pack("{sb}", "brief", true), &list);

	member_states_add(states, json_object_get(list, "items"));
	return result;
}

char *
daemon_full_key(const char *key, const char *node)
{
	static const char self[] = "@self/";

	if (strncmp(key, self, strlen(self)) != 0)
		return mem_copy_string(key);
	return mem_format("@%s/%s", node, key + strlen(self));
}

bool
item_value(const json_t *item, void **ret_value, size_t *ret_len)
{
	bool is_valid = rumor_value_get(item, ret_value, ret_len);

	if (!is_valid && errno == ENOMEM)
		mem_fail();
	return is_valid;
}

void
item_put_value(json_t *params, struct bytes value)
{
	if (!rumor_value_put(params, value.data, value.len))
		mem_fail();
}

char *
fact_node(const char *key)
{
	return mem_format("%.*s", (int)strcspn(key, "/") - 1, key + 1);
}

static void
write_field(const json_t *object, const char *name)
{
	char text[UNITS_TEXT_SIZE];

	if (!json_is_number(json_object_get(object, name)))
		output_escaped(bytes_of_string(field_text(object, name)));
	else if (strstr(name, "_ms") != NULL)
		output_text(units_round_duration(field_count(object, name), text));
	else if (strstr(name, "_bytes") != NULL)
		output_text(units_round_size(field_count(object, name), text));
	else
		output_format("%" PRIu64, field_count(object, name));
}

void
fields_write(const json_t *object, const char *text)
{
	while (*text != '\0') {
		size_t text_len = strcspn(text, "{");
		size_t name_len = strcspn(text + text_len, "}");
		char name[NAME_SIZE];

		output_bytes(bytes_of(text, text_len));
		text += text_len;
		if (name_len > 0) {
			snprintf(name, sizeof(name), "%.*s", (int)name_len - 1,
				text + 1);
			write_field(object, name);
			text += name_len + 1;
		}
	}
}
