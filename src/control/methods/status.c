/* SPDX-License-Identifier: MIT */
#include <event2/buffer.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/err.h"
#include "control/api/control.h"
#include "control/call/access.h"
#include "control/call/call.h"
#include "control/health/figure_table.h"
#include "control/health/figures.h"
#include "control/health/quorum.h"
#include "control/health/reason.h"
#include "control/health/verdict.h"
#include "control/methods/methods.h"
#include "control/rpc/params.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

#define PROTOCOL 1

/* --- cluster.status --- */

static void
write_verdict(const struct verdict *verdict, struct reply *reply)
{
	reply_open(reply, "verdict", '{');
	reply_bool(reply, "ok", verdict->is_ok);
	reply_open(reply, "reasons", '[');
	for (int i = 0; i < REASON_COUNT; i++) {
		if (verdict->texts[i][0] == '\0')
			continue;
		reply_open(reply, NULL, '{');
		reply_text(reply, "reason", reasons[i].word);
		reply_bool(reply, "problem", reasons[i].is_problem);
		reply_text(reply, "message", verdict->texts[i]);
		if (reasons[i].follows_isolation && verdict->isolation != NULL &&
			verdict->isolation != reasons[i].word)
			reply_text(reply, "cause", verdict->isolation);
		reply_close(reply, '}');
	}
	reply_close(reply, ']');
	reply_close(reply, '}');
}

static void
write_node(const struct figures *figures, struct reply *reply)
{
	const struct control_host *host = &figures->control.host;
	const struct status *status = &figures->status;
	uint64_t now_ms = figures->now.wall_ms;
	char address[ADDRESS_TEXT_SIZE];

	reply_open(reply, "node", '{');
	reply_text(reply, "name", status->name);
	reply_hex(reply, "id", bytes_of(status->id, sizeof(status->id)));
	reply_hex(reply, "state_id", figures->disk.state_id);
	if (figures->disk.created_ms != 0)
		reply_time(reply, "state_created", figures->disk.created_ms);
	reply_text(reply, "address", address_format(&status->address, address));
	reply_word(reply, "start", status->start);
	reply_text(reply, "cluster", status->cluster);
	reply_text(reply, "version", host->software);
	reply_uint(reply, "uptime_ms",
		now_ms > host->started_ms ? now_ms - host->started_ms : 0);
	reply_close(reply, '}');
}

/* The members that did not answer when this node took the state of all at its start. */
static void
write_missed(const struct node *node, struct reply *reply)
{
	struct member_view view;
	size_t cursor = 0;

	reply_open(reply, "missed", '[');
	while (node_next_member(node, &cursor, &view))
		if (view.is_missed)
			reply_text(reply, NULL, view.name);
	reply_close(reply, ']');
}

static void
write_parts(
	const struct figures *figures, const char *const *parts, struct reply *reply)
{
	for (; *parts != NULL; parts++)
		figures_write_part(figures, *parts, reply);
}

enum err
cluster_status(struct call *call)
{
	static const char *const first[] = {
		"members", ".keys", ".node", ".clock", NULL};
	static const char *const rest[] = {".past", "storage", "history", "traffic",
		"repair", "drops", "limits", "control", NULL};
	struct reply *reply = call_begin(call);
	struct figures figures;

	verdict_assess(&figures, call->control);
	if (!access_may_read_all(call))
		figures.status.fingerprint = node_blinded_fingerprint(call_node(call));
	write_verdict(&figures.verdict, reply);
	write_node(&figures, reply);
	write_parts(&figures, first, reply);
	write_missed(call_node(call), reply);
	quorum_report_write(&figures.quorum, reply);
	write_parts(&figures, rest, reply);
	call_end(call);
	return ERR_OK;
}

/* --- the server --- */

enum err
server_metrics(struct call *call)
{
	struct evbuffer *text = evbuffer_new();
	struct reply *reply = call_begin(call);
	struct figures figures;

	verdict_assess(&figures, call->control);
	figures_write_metrics(&figures, text);
	reply_text(reply, "content_type", METRICS_CONTENT_TYPE);
	reply_string(reply, "text",
		bytes_of(evbuffer_pullup(text, -1), evbuffer_get_length(text)));
	call_end(call);
	evbuffer_free(text);
	return ERR_OK;
}

enum err
server_info(struct call *call)
{
	const struct control_host *host = &call->control->host;
	struct figures figures = {.control = *call->control};
	struct reply *reply = call_begin(call);

	/* Many clients ask this first, so it does not go through all figures. */
	node_status(host->node, &figures.status);
	reply_text(reply, "version", host->software);
	reply_uint(reply, "protocol", PROTOCOL);
	reply_text(reply, "node", figures.status.name);
	reply_bool(reply, "initialized", figures.status.initialized);
	reply_bool(reply, "synced", control_is_synced(call->control));
	reply_time(reply, "started", host->started_ms);
	reply_int(reply, "clock_error_ms", figures.status.clock_error_ms);
	reply_bool(reply, "reload_failed", host->reload_has_failed);
	if (host->credentials != NULL)
		reply_text(reply, "credentials", host->credentials);
	reply_open(reply, "methods", '[');
	for (const struct method *method = method_table; method->name != NULL; method++)
		reply_text(reply, NULL, method->name);
	reply_close(reply, ']');
	access_write(call, reply);
	figures_write_part(&figures, "limits", reply);
	call_end(call);
	return ERR_OK;
}

enum err
rpc_describe(struct call *call)
{
	struct reply *reply = call_begin(call);

	reply_open(reply, "methods", '[');
	for (const struct method *method = method_table; method->name != NULL;
		method++) {
		reply_open(reply, NULL, '{');
		reply_text(reply, "name", method->name);
		reply_text(reply, "access",
			access_name(access_required(&call->control->settings, method)));
		reply_text(reply, "description", method->summary);
		reply_json(reply, "params", params_schema(method->params));
		reply_close(reply, '}');
	}
	reply_close(reply, ']');
	call_end(call);
	return ERR_OK;
}
