/* SPDX-License-Identifier: MIT */
#include "control/api/reload.h"

#include "base/heap.h"
#include "control/api/control.h"
#include "control/call/call.h"
#include "control/methods/methods.h"
#include "control/rpc/reply.h"

static void
write_report(const struct reload_report *report, struct reply *reply)
{
	reply_bool(reply, "taken", report->result == ERR_OK);
	reply_open(reply, "messages", '[');
	for (size_t i = 0; i < report->message_count; i++)
		reply_text(reply, NULL, report->messages[i]);
	reply_close(reply, ']');
	reply_open(reply, "changes", '[');
	for (size_t i = 0; i < report->change_count; i++) {
		const struct reload_change *change = &report->changes[i];

		reply_open(reply, NULL, '{');
		reply_text(reply, "key", change->key);
		reply_text(reply, "before", change->before);
		reply_text(reply, "after", change->after);
		reply_close(reply, '}');
	}
	reply_close(reply, ']');
}

static enum err
await_result(struct call *call)
{
	const struct control_host *host = &call->control->host;
	const struct reload_report *report = host->reload_report(host->context);

	if (report->result == ERR_BUSY) {
		call_wait(call, await_result, DEADLINE_NONE);
		return ERR_OK;
	}
	write_report(report, call_begin(call));
	call_end(call);
	return ERR_OK;
}

enum err
server_reload(struct call *call)
{
	const struct control_host *host = &call->control->host;

	host->reload(host->context);
	return await_result(call);
}
