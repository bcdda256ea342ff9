/* SPDX-License-Identifier: MIT */
#include "cli/run/writer.h"

#include <signal.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "cli/run/signals.h"
#include "format/field.h"

/* A window is also full with this many bytes of values. */
#define WINDOW_SIZE ((size_t)1 << 20)

struct writer {
	struct invocation *invocation;
	writer_handler handler;
	void *context;
	json_t *window;           /* the steps that are being written */
	json_t *retries;          /* those of them that came too fast */
	enum rumor_result result; /* the handler's first failure */
	uint64_t until_ms;        /* when to give up, unless a write gets through */
};

static json_t *
make_request(json_t *step)
{
	bool is_set = strcmp(field_text(step, "action"), "set") == 0;
	json_t *text = json_object_get(step, "value");
	json_t *params = json_copy(step);

	/* Escapes can make a text six times as long, and too long for a request. */
	if (text != NULL) {
		json_object_del(params, "value");
		item_put_value(params,
			bytes_of(json_string_value(text), json_string_length(text)));
	}
	json_object_del(params, "action");
	json_object_del(params, "restores");
	json_object_del(params, "growth_bytes");
	return json_pack("[s o]", is_set ? "kv.set" : "kv.delete", params);
}

static enum rumor_result
take_response(void *context, size_t index, const struct rumor_response *response)
{
	struct writer *writer = context;
	json_t *step = json_array_get(writer->window, index);
	bool is_too_fast = strcmp(response->error_reason, "rate") == 0 ||
			   strcmp(response->error_reason, "busy") == 0;

	if (is_too_fast && loop_now() < writer->until_ms) {
		json_array_append(writer->retries, step);
		return RUMOR_OK;
	}
	if (!is_too_fast)
		writer->until_ms = loop_now() + writer->invocation->timeout_ms;
	if (writer->result == RUMOR_OK)
		writer->result = writer->handler(writer->context, step, response);
	else if (response->result == RUMOR_OK)
		(void)writer->handler(writer->context, step, response);
	/* Each further step could take as long to fail. */
	return response->result == RUMOR_TIMEOUT ? writer->result : RUMOR_OK;
}

static enum rumor_result
exchange(struct writer *writer)
{
	json_auto_t *requests = json_array();
	sigset_t before;

	signals_block_exit(&before);
	for (size_t i = 0; i < json_array_size(writer->window); i++)
		json_array_append_new(
			requests, make_request(json_array_get(writer->window, i)));

	enum rumor_result result =
		daemon_pipeline(writer->invocation, requests, take_response, writer);

	output_flush();
	sigprocmask(SIG_SETMASK, &before, NULL);
	return writer->result != RUMOR_OK ? writer->result : result;
}

/* Returns the index of the first step that is left. */
static size_t
fill_window(json_t *window, const json_t *steps, size_t next)
{
	size_t size = 0;

	while (next < json_array_size(steps) && size < WINDOW_SIZE &&
		json_array_size(window) < WRITER_WINDOW_COUNT) {
		json_t *step = json_array_get(steps, next++);

		json_array_append(window, step);
		size += json_string_length(json_object_get(step, "value")) +
			json_string_length(json_object_get(step, "value_b64"));
	}
	return next;
}

/* A window of steps is sent until none is refused for its rate. */
enum rumor_result
writer_run(struct invocation *invocation, const json_t *steps, writer_handler handler,
	void *context)
{
	struct writer writer = {invocation, handler, context, .retries = json_array(),
		.until_ms = loop_now() + invocation->timeout_ms};
	enum rumor_result result = RUMOR_OK;
	size_t next = 0;

	while (result == RUMOR_OK && (next < json_array_size(steps) ||
					     json_array_size(writer.retries) > 0)) {
		writer.window = writer.retries;
		writer.retries = json_array();
		if (json_array_size(writer.window) > 0)
			daemon_pause(loop_now() + invocation->timeout_ms);
		else
			next = fill_window(writer.window, steps, next);
		result = exchange(&writer);
		json_decref(writer.window);
	}
	json_decref(writer.retries);
	return result;
}
