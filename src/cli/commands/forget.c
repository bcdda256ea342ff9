/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"

static enum rumor_result
show(struct invocation *invocation, const json_t *result)
{
	if (invocation_has(invocation, "json"))
		output_json(result);
	if (field_is_true(result, "key_released"))
		report(RUMOR_OK,
			"old cluster keys are no longer kept for %s, but it can rejoin "
			"while one is kept for another member, or through a host that "
			"is currently down or partitioned; check on every host: rumor "
			"keys list",
			field_text(invocation->params, "node"));
	return RUMOR_OK;
}

/* Tries to forget every node, also after a failure, and returns the first failure. */
static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result = RUMOR_OK;

	for (size_t i = 0; i < invocation->operand_count; i++) {
		enum rumor_result one = invocation_put_operand(invocation, i);

		if (one == RUMOR_OK)
			one = daemon_call(invocation);
		if (one == RUMOR_NEGATIVE)
			report_failure(invocation, one, NULL);
		if (result == RUMOR_OK)
			result = one;
	}
	return result;
}

const struct command command_forget = {
	.name = "forget",
	.operands = "NODE...",
	.operand_param = "node",
	.summary = "remove nodes that will not return",
	.text = "Removes each NODE, given by name or ID, and its facts from all nodes. "
		"It must be dead or have left, and it rejoins if it restarts with a "
		"valid cluster key. The exit status is 1 if NODE is unknown, and 5 if "
		"it may still be alive.",
	.options = only_json,
	.run = run,
	.show = show,
	.method = "member.forget",
};
