/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <jansson.h>
#include <stdbool.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "client/rumor.h"
#include "format/field.h"

static void
print(const json_t *answer)
{
	uint64_t member_count = field_count(answer, "members");
	uint64_t have_count = field_count(answer, "have");
	const json_t *took_ms = json_object_get(answer, "took_ms");
	const char *last = field_text(answer, "last");
	const json_t *missing = json_object_get(answer, "missing");
	size_t named_count = json_array_size(missing);

	output_format(
		"on %" PRIu64 " of %" PRIu64 " members", have_count, member_count);
	if (took_ms != NULL && member_count > 1)
		output_format(
			" after %.1f ms, last on %s", json_number_value(took_ms), last);
	for (size_t i = 0; i < named_count; i++)
		output_format("%s %s", i == 0 ? ", not on" : ",",
			json_string_value(json_array_get(missing, i)));
	if (member_count - have_count > named_count)
		output_text(", ...");
	output_text("\n");
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_auto_t *answer = nullptr;
	enum rumor_result result;

	daemon_set_timeout(invocation);
	result = daemon_ask(invocation, "kv.reach", invocation->params, &answer);
	if (result == RUMOR_NEGATIVE)
		return hint_report_absent(
			invocation, HINT_KEY, invocation->operands[0]);
	if (result != RUMOR_OK)
		return result;
	if (invocation_has(invocation, "json"))
		output_json(answer);
	else
		print(answer);
	output_flush();
	result = daemon_check_contact(invocation);
	if (result == RUMOR_OK &&
		field_count(answer, "have") < field_count(answer, "members"))
		return RUMOR_NEGATIVE;
	return result;
}

const struct command command_reach = {
	.name = "reach",
	.operands = "KEY",
	.operand_param = "key",
	.summary = "check that a write has reached all members",
	.examples = "rumor reach app/db",
	.text = "Waits up to --timeout until all live members have this node's version "
		"of KEY, then prints how many have it and how long the write took to "
		"reach them. The exit status is 1 if a member lacks the write or the "
		"key does not exist, and 4 if this host is cut off.",
	.options = only_json,
	.run = run,
};
