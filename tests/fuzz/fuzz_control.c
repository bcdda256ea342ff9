/* SPDX-License-Identifier: MIT */

/*
 * Feeds bytes to a connection of the control protocol as a client would, in portions of
 * a size that the first byte chooses. Every line that comes back must be JSON-RPC.
 */
#include "control/clients/caller.h"
#include "control/connection.h"

#include <stdlib.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include <event2/buffer.h>
#include <event2/event.h>
#include <jansson.h>

#include "conf/conf.h"
#include "control/api/reload.h"
#include "control/clients/ephemeral.h"
#include "control/clients/feed.h"
#include "control/methods/methods.h"
#include "fuzz.h"
#include "gossip/node.h"

static const struct now start = {
	.mono_us = SECOND_US,
	.wall_ms = UINT64_C(1700000000123),
};

static struct now
now(void *context)
{
	(void)context;
	return start;
}

/* The server under test; `context` is its node. */
static struct control *server;

static void
settle(void *context)
{
	while (node_take_output(context) != NULL) {
	}
	control_node_turned(server);
}

static enum err
join(void *context, const char *address)
{
	(void)context;
	return address[0] == ' ' ? ERR_INVALID : ERR_OK;
}

static void
strain(void *context, struct strain *ret_strain)
{
	(void)context;
	*ret_strain = (struct strain){0};
}

/* What is written is on disk at once. */
static void
disk(void *context, struct disk *ret_disk)
{
	(void)context;
	*ret_disk = (struct disk){
		.path = "/var/lib/rumord",
		.reason = "",
		.committed = UINT64_MAX,
	};
}

static uint64_t
commit(void *context)
{
	(void)context;
	return 1;
}

static uint64_t
turn_us(void *context)
{
	(void)context;
	return 0;
}

static void
leave(void *context)
{
	node_leave(context, start);
}

/* The daemon has no cluster key, and refuses whatever would need one. */
static size_t
list_keys(void *context, struct key_view views[KEY_VIEW_COUNT_MAX])
{
	(void)context;
	(void)views;
	return 0;
}

static uint64_t
heard_with(void *context, uint64_t instance)
{
	(void)context;
	(void)instance;
	return 0;
}

static enum err
refuse(char reason[KEY_REASON_SIZE])
{
	snprintf(reason, KEY_REASON_SIZE, "there is no key");
	return ERR_INVALID;
}

static enum err
change_key(void *context, enum key_change change, const char *text,
	uint64_t *ret_number, char reason[KEY_REASON_SIZE])
{
	(void)context;
	(void)change;
	(void)text;
	(void)ret_number;
	return refuse(reason);
}

static enum err
invite(void *context, char text[INVITATION_SIZE], char reason[KEY_REASON_SIZE])
{
	(void)context;
	(void)text;
	return refuse(reason);
}

static enum err
accept_invitation(void *context, const struct accept_request *request,
	uint64_t *ret_number, char reason[KEY_REASON_SIZE])
{
	(void)context;
	(void)request;
	(void)ret_number;
	return refuse(reason);
}

static bool
cancel_invitation(void *context)
{
	(void)context;
	return false;
}

static void
reload(void *context)
{
	(void)context;
}

static const struct reload_report *
reload_report(void *context)
{
	static const struct reload_report report = {.result = ERR_INVALID};

	(void)context;
	return &report;
}

static struct node *
new_node(void)
{
	struct settings settings = settings_default();

	settings.identity = (struct identity){.id = {1}, .start = 1};
	settings.name = "web1";
	settings.address =
		(struct address){.ip = {127, 0, 0, 1}, .port = 7117, .family = 4};
	settings.value_size_max = 4096;
	settings.state_size_max = 64 * 1024;
	struct node *node = node_new(&settings, start);

	if (node_bootstrap(node, start) != ERR_OK)
		abort();
	return node;
}

static void
check_answer(const json_t *answer)
{
	const char *protocol = json_string_value(json_object_get(answer, "jsonrpc"));
	const json_t *error = json_object_get(answer, "error");
	bool has_result = json_is_object(json_object_get(answer, "result"));
	bool has_params = json_is_object(json_object_get(answer, "params"));
	bool has_id = json_object_get(answer, "id") != NULL;

	MUST(protocol != NULL && strcmp(protocol, "2.0") == 0);
	MUST(has_id != has_params);
	MUST(has_id == ((error != NULL) != has_result));
	if (error != NULL) {
		MUST(json_integer_value(json_object_get(error, "code")) != 0);
		MUST(json_is_string(
			json_object_get(json_object_get(error, "data"), "reason")));
	}
}

static void
check_line(const char *line, size_t len)
{
	json_t *answer = json_loadb(line, len, JSON_REJECT_DUPLICATES, NULL);

	if (!json_is_array(answer))
		check_answer(answer);
	MUST(!json_is_array(answer) || json_array_size(answer) > 0);
	for (size_t i = 0; i < json_array_size(answer); i++) {
		check_answer(json_array_get(answer, i));
		MUST(json_object_get(json_array_get(answer, i), "id") != NULL);
	}
	json_decref(answer);
}

/* Checks the lines that are complete. */
static void
check_output(struct evbuffer *output)
{
	size_t len;
	char *line;

	while ((line = evbuffer_readln(output, &len, EVBUFFER_EOL_LF)) != NULL) {
		check_line(line, len);
		free(line);
	}
}

/* Lets the connection work until it has nothing more to say. */
static void
hear_out(struct event_base *base, int client, struct evbuffer *output)
{
	for (int silent_count = 0; silent_count < 4; silent_count++) {
		event_base_loop(base, EVLOOP_NONBLOCK);
		while (evbuffer_read(output, client, -1) > 0)
			silent_count = 0;
		check_output(output);
	}
}

static void
feed(struct event_base *base, int client, const uint8_t *data, size_t size)
{
	struct evbuffer *output = evbuffer_new();
	size_t portion_max = size > 0 ? 1 + (size_t)data[0] * 4 : 1;
	size_t pos = size > 0 ? 1 : 0;

	while (pos < size) {
		size_t left = size - pos;
		ssize_t len = send(client, data + pos,
			left < portion_max ? left : portion_max, MSG_NOSIGNAL);

		/* A request that waits for ever lets nothing more in. */
		if (len < 0)
			break;
		hear_out(base, client, output);
		pos += (size_t)len;
	}
	MUST(shutdown(client, SHUT_WR) == 0);
	hear_out(base, client, output);
	/* Only a batch in which a request waits has half a line. */
	MUST(evbuffer_get_length(output) == 0 ||
		evbuffer_search(output, "[", 1, NULL).pos == 0);
	evbuffer_free(output);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct event_base *base = event_base_new();
	struct node *node = new_node();
	struct control control = {
		.base = base,
		.settings =
			{
				.ephemeral_count_max = 4,
				.line_size_max = 8192,
				.pending_count_max = 4,
			},
		.methods = method_table,
		.stall_ms = CONTROL_STALL_MS,
		.look_ms = CONTROL_LOOK_MS,
		.host =
			{
				.context = node,
				.node = node,
				.now = now,
				.flush = settle,
				.join = join,
				.leave = leave,
				.strain = strain,
				.disk = disk,
				.commit = commit,
				.turn_us = turn_us,
				.reload = reload,
				.reload_report = reload_report,
				.keys = {.list = list_keys,
					.heard_with = heard_with,
					.change = change_key},
				.invitations = {.invite = invite,
					.accept = accept_invitation,
					.cancel = cancel_invitation},
				.software = "0.0.1",
			},
	};
	int ends[2];

	MUST(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
	control.listeners[0] = (struct listener){
		.control = &control, .seats = {.count_max = 8, .size_max = SIZE_MAX}};
	connections_init(&control);
	ephemeral_init_all(&control.ephemeral);
	feed_init(&control.feed);
	node_watch(node);
	server = &control;
	connection_new(
		&control.listeners[0], ends[0], (struct caller){.may_all = true});
	feed(base, ends[1], data, size);
	connections_close(&control);
	feed_fini(&control.feed);
	close(ends[1]);
	event_base_free(base);
	node_check(node);
	node_free(node);
	return 0;
}
