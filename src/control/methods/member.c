/* SPDX-License-Identifier: MIT */
#include "base/address.h"
#include "base/bytes.h"
#include "control/call/call.h"
#include "control/call/item.h"
#include "control/health/quorum.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"

static bool
is_wanted(const struct call *call, const struct member_view *view)
{
	struct bytes state = call->args.state;

	return state.data == NULL ||
	       bytes_equal(state,
		       bytes_of_string(member_state_name(member_view_state(view))));
}

static void
write_brief(const struct member_view *view, struct reply *reply)
{
	reply_open(reply, NULL, '{');
	reply_text(reply, "name", view->name);
	reply_text(reply, "state", member_state_name(member_view_state(view)));
	reply_close(reply, '}');
}

enum err
member_list(struct call *call)
{
	struct reply *reply = call_begin(call);
	struct member_view view;
	struct quorum_report quorum;
	size_t cursor = 0;

	quorum_report_take(&quorum, call_node(call));
	reply_open(reply, "items", '[');
	while (node_next_member(call_node(call), &cursor, &view)) {
		if (!is_wanted(call, &view))
			continue;
		if (call->args.brief)
			write_brief(&view, reply);
		else
			member_write(&view, &quorum.view, call->now, NULL, reply);
	}
	reply_close(reply, ']');
	quorum_report_write(&quorum, reply);
	call_end(call);
	return ERR_OK;
}

/* Starts to join every address. False when none of them has the form of one. */
static bool
join_all(struct call *call, enum err *errors, size_t count)
{
	struct control_host *host = &call->control->host;
	bool is_any_valid = false;

	for (size_t i = 0; i < count; i++) {
		const json_t *address = json_array_get(call->args.addresses, i);

		errors[i] = host->join(host->context, json_string_value(address));
		is_any_valid |= errors[i] != ERR_INVALID;
	}
	return is_any_valid;
}

enum err
member_join(struct call *call)
{
	enum err errors[JOIN_COUNT_MAX];
	size_t count = json_array_size(call->args.addresses);

	if (!join_all(call, errors, count)) {
		return failure_set(&call->failure, ERR_INVALID,
			"invalid address: expected HOST, HOST:PORT or [IPV6]:PORT");
	}

	struct reply *reply = call_begin(call);

	reply_open(reply, "items", '[');
	for (size_t i = 0; i < count; i++) {
		const json_t *address = json_array_get(call->args.addresses, i);

		reply_open(reply, NULL, '{');
		reply_text(reply, "address", json_string_value(address));
		if (errors[i] != ERR_OK)
			reply_text(reply, "reason", err_name(errors[i]));
		reply_close(reply, '}');
	}
	reply_close(reply, ']');
	call_end(call);
	return ERR_OK;
}

enum err
member_leave(struct call *call)
{
	struct control_host *host = &call->control->host;

	call_begin(call);
	call_end(call);
	host->leave(host->context);
	return ERR_OK;
}
