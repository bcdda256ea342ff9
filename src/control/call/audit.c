/* SPDX-License-Identifier: MIT */
#include "control/call/audit.h"

#include <stdint.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "control/api/settings.h"
#include "control/call/call.h"
#include "control/clients/caller.h"
#include "control/rpc/reply.h"
#include "gossip/settings.h"

/* Replaces what JSON does not escape, but some terminals obey: DEL, and the control
 * characters from U+0080 to U+009F. */
static struct bytes
defuse(struct bytes text, uint8_t space[KEY_LEN_MAX])
{
	if (text.len == 0 || text.len > KEY_LEN_MAX || !bytes_is_utf8(text))
		return (struct bytes){0};
	memcpy(space, text.data, text.len);
	for (size_t i = 0; i < text.len; i++)
		if (space[i] == 0x7f)
			space[i] = '?';
		else if (space[i] == 0xc2 && space[i + 1] < 0xa0)
			space[i] = space[i + 1] = '?';
	return bytes_of(space, text.len);
}

static void
write_text(struct reply *reply, const char *name, struct bytes text)
{
	uint8_t space[KEY_LEN_MAX];

	if (text.len > 0)
		reply_string(reply, name, defuse(text, space));
}

/* An answer that is not complete is given up with its connection. */
static const char *
result_of(const struct call *call)
{
	if (call->failure.code != 0)
		return call->failure.reason;
	return call->is_dropped ? "dropped" : "ok";
}

void
audit_call(const struct call *call)
{
	const struct control_host *host = &call->control->host;
	const struct caller *caller = call->caller;
	struct buffer line;
	struct reply reply = {.output = &line};

	if (!call->control->settings.audits || call->method == NULL ||
		call->method->access < ACCESS_WRITE)
		return;
	buffer_init(&line, SIZE_MAX / 2);
	reply_open(&reply, NULL, '{');
	reply_uint(&reply, "user", caller->uid);
	reply_uint(&reply, "process", (uint64_t)caller->pid);
	write_text(&reply, "program", bytes_of_string(caller->program));
	reply_text(&reply, "method", call->method->name);
	/* What an administrator calls a key can be a key of the cluster. */
	if (call->method->access == ACCESS_WRITE ||
		strcmp(call->method->name, "history.purge") == 0)
		write_text(&reply, "key", call->args.key);
	if (json_is_string(call->args.prefix))
		write_text(&reply, "prefix",
			bytes_of_string(json_string_value(call->args.prefix)));
	write_text(&reply, "node", call->args.node);
	reply_text(&reply, "result", result_of(call));
	reply_close(&reply, '}');
	host->audit(host->context, buffer_bytes(&line));
	buffer_fini(&line);
}
