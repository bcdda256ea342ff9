/* SPDX-License-Identifier: MIT */
#include "control/invitation.h"

#include <string.h>

#include "base/now.h"
#include "control/call.h"
#include "control/failure.h"
#include "control/methods.h"
#include "control/reply.h"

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

static enum err
await_accepted(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;
	uint64_t end_us = call->began_us + DURABLE_TIMEOUT_MS * MS_US;
	char reason[KEY_REASON_SIZE];
	enum err err = host->outcome(host->context, reason);

	if (err == ERR_BUSY && call->now.mono_us >= end_us)
		return failure_set(&call->failure, ERR_TIMEOUT,
			"the disk takes long: rumor keys list tells whether it is "
			"done");
	if (err == ERR_BUSY) {
		call_wait(call, await_accepted, end_us);
		return ERR_OK;
	}
	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	/* An invitation that was accepted counts from the next start on. */
	return server_reload(call);
}

enum err
cluster_accept(struct call *call)
{
	const struct invitation_host *host = &call->control->host.invitations;
	char reason[KEY_REASON_SIZE];
	enum err err = host->accept(
		host->context, (const char *)call->args.invitation.data, reason);

	if (err != ERR_OK)
		return failure_set(&call->failure, err, "%s", reason);
	return await_accepted(call);
}
