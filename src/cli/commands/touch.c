/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/commands/quorum.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "client/rumor.h"
#include "os/option.h"

static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result = quorum_read_local_option(invocation);

	if (result == RUMOR_OK)
		result = daemon_call(invocation);
	return result != RUMOR_NEGATIVE ? result
					: hint_report_absent(invocation, HINT_KEY,
						  invocation->operands[0]);
}

static const struct option_entry options[] = {
	{"ttl", "TIME|none", "expire the key after TIME, or never", .param = "ttl_ms",
		.kind = OPTION_TTL,
		.needed = "expected --ttl TIME, or --ttl none for no expiry"},
	OPTION_IF_VERSION,
	{"wait", "MODE", "local: no quorum for --if-version, and no sync",
		.param = "wait"},
	OPTION_DURABLE,
	OPTION_VERBOSE,
	OPTION_JSON,
	{0},
};

const struct command command_touch = {
	.name = "touch",
	.operands = "KEY",
	.operand_param = "key",
	.summary = "change when a key expires",
	.examples = "rumor touch --ttl 10min session/7",
	.text = "The value does not change. The exit status is 1 if the key does not "
		"exist, and 5 if its version does not match --if-version.",
	.options = options,
	.run = run,
	.method = "kv.touch",
	.show = daemon_show_version,
};
