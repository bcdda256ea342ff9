/* SPDX-License-Identifier: MIT */
#include "control/api/invitation.h"

#include <string.h>

#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"

/* Shorter than the 30 s that clients wait by default, so that they get the reason. */
#define ACCEPT_TIMEOUT_MS 25000

enum err
cluster_invite(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;
	char text[INVITATION_SIZE];
	char reason[KEY_REASON_SIZE];
	enum err err = host->invite(host->context, text, reason);

	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	reply_text(call_begin(call), "invitation", text);
	call_end(call);
	explicit_bzero(text, sizeof(text));
	return ERR_OK;
}

static void
end_accept(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;
	const uint64_t *number = call->work;
	char reason[KEY_REASON_SIZE];

	host->abandon(host->context, *number, reason);
}

static enum err
await_accepted(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;
	const uint64_t *number = call->work;
	uint64_t timeout_ms =
		call->args.timeout_ms != 0 ? call->args.timeout_ms : ACCEPT_TIMEOUT_MS;
	uint64_t end_us = call->began_us + timeout_ms * MS_US;
	char reason[KEY_REASON_SIZE] = "";
	json_t *result = NULL;
	enum err err = host->outcome(host->context, *number, &result, reason);
	const char *name;
	json_t *value;

	if (err == ERR_BUSY && call->now.mono_us < end_us) {
		call_wait(call, await_accepted, end_us);
		return ERR_OK;
	}
	if (err == ERR_BUSY) {
		host->abandon(host->context, *number, reason);
		err = ERR_TIMEOUT;
	}
	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	call_begin(call);
	json_object_foreach(result, name, value)
	{
		reply_json(call->reply, name, json_incref(value));
	}
	call_end(call);
	return ERR_OK;
}

enum err
cluster_accept(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;
	const struct accept_request request = {
		.invitation = (const char *)call->args.invitation.data,
		.merge = call->args.merge,
		.force = call->args.force,
	};
	char reason[KEY_REASON_SIZE];
	uint64_t number;
	enum err err;

	if (request.merge && request.force)
		return failure_set_rpc(&call->failure, RPC_INVALID_PARAMS,
			"\"merge\" and \"force\" are mutually exclusive");
	err = host->accept(host->context, &request, &number, reason);
	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	call->work = mem_copy(&number, sizeof(number));
	call->end = end_accept;
	return await_accepted(call);
}

enum err
cluster_cancel_accept(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;

	if (!host->cancel(host->context))
		return failure_set(
			&call->failure, ERR_NOT_FOUND, "no invitation is pending");
	call_begin(call);
	call_end(call);
	return ERR_OK;
}
