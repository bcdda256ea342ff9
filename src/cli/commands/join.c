/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/wait.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "format/field.h"

/* Reports the addresses that were refused. */
static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	const json_t *items = json_object_get(answer, "items");
	enum rumor_result result = RUMOR_OK;

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);

		if (invocation_has(invocation, "json"))
			output_json(item);
		if (json_object_get(item, "reason") != NULL) {
			result = report(RUMOR_NEGATIVE, "cannot join %s: %s",
				field_text(item, "address"),
				field_text(item, "reason"));
		}
	}
	return result;
}

/* A daemon that was installed a moment ago has a key of its own, and hears nobody. */
static enum rumor_result
await_answer(struct invocation *invocation)
{
	json_t *joined = json_pack("{s:i}", "members", 2);
	enum rumor_result result = wait_for(invocation, joined, NULL);

	json_decref(joined);
	if (result == RUMOR_TIMEOUT)
		report(result, "hosts with a different cluster key do not respond; see "
			       "\"Hosts with another key\" in rumord(8)");
	return result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_t *addresses = json_array();

	json_object_set_new(invocation->params, "addresses", addresses);
	for (size_t i = 0; i < invocation->operand_count; i++) {
		const char *address = invocation->operands[i];

		if (json_array_append_new(addresses, json_string(address)) != 0)
			return report_usage(
				invocation, "%s is not valid UTF-8", address);
	}

	enum rumor_result result = daemon_call(invocation);

	return result == RUMOR_OK ? await_answer(invocation) : result;
}

const struct command command_join = {
	.name = "join",
	.operands = "ADDRESS...",
	.summary = "contact members at the given addresses",
	.text = "ADDRESS is a host name or IP address with an optional :PORT (default "
		"7117). The members must have this host's cluster key; a new host "
		"obtains it through `rumor invite`. The exit status is 1 if some "
		"addresses were rejected, 2 if all were, and 4 if no member responds.",
	.options = only_json,
	.run = run,
	.method = "member.join",
	.show = show,
};
