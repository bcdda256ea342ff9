/* SPDX-License-Identifier: MIT */
#include <jansson.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "client/rumor.h"
#include "format/event_key.h"
#include "os/option.h"

static enum rumor_result
run(struct invocation *invocation)
{
	const json_t *ttl = json_object_get(invocation->params, "ttl_ms");
	char id[EVENT_ID_SIZE];
	enum rumor_result result = event_check_name(invocation);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result != RUMOR_OK)
		return result;
	event_make_id(id);
	return event_write(invocation, EVENT_ROOT, id,
		ttl != NULL ? (uint64_t)json_integer_value(ttl) : EVENT_TTL_MS);
}

static const struct option_entry options[] = {
	{"ttl", "TIME", "lifetime of the event (default 1h)", .param = "ttl_ms",
		.kind = OPTION_TIME},
	{0},
};

const struct command command_event = {
	.name = "event",
	.operands = "NAME [PAYLOAD]",
	.text_operand = 1,
	.summary = "broadcast an event to all hosts",
	.examples = "rumor event deploy 2.1",
	.text = "Every `rumor answer NAME` runs its program once for the event, and "
		"`rumor watch event/NAME/` also shows it. An unreachable host receives "
		"the event if it returns within the TTL; after a reboot, only with "
		"`rumor answer --state`. See rumor-event(1).",
	.options = options,
	.run = run,
};
