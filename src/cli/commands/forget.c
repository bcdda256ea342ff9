/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/addons.h"
#include "cli/commands/keys.h"
#include "cli/commands/quorum.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "format/member_states.h"
#include "os/option.h"

static void
show(const struct invocation *invocation, const json_t *result)
{
	if (invocation_has(invocation, "json"))
		output_json(result);
	if (field_is_true(result, "key_released") &&
		json_object_get(result, "kept_keys") == NULL)
		report_note(
			"old cluster keys are no longer kept for %s, but it can rejoin "
			"while one is kept for another member, or through a host that "
			"is currently down or partitioned; check on every host: rumor "
			"keys list",
			field_text(invocation->params, "node"));
	if (json_object_get(result, "warning") != NULL)
		report_note("warning: %s", field_text(result, "warning"));
}

static void
warn_of_keys(const json_t *numbers)
{
	for (size_t i = 0; i < json_array_size(numbers); i++)
		keys_warn_of_kept(
			(uint64_t)json_integer_value(json_array_get(numbers, i)));
}

/* Records of the dead are not synced, so a host that misses their delete keeps them. */
static void
warn_of_absent(const struct invocation *invocation)
{
	json_auto_t *states = json_object();
	enum rumor_result result = daemon_member_states(invocation->rumor, states);
	const char *name;
	json_t *state;

	if (result != RUMOR_OK)
		report_note_failure(invocation, result,
			"warning: cannot check for hosts that are down");
	json_object_foreach(states, name, state)
	{
		if (member_state_is_live(field_text(states, name)))
			continue;
		report_note(
			"warning: hosts that are down, such as %s, may still list the "
			"forgotten nodes when they return; then repeat this command "
			"there",
			name);
		break;
	}
}

/* Tries to forget every node, also after a failure, and returns the first failure. */
static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;

	json_auto_t *nodes = json_object();
	json_t *last = NULL;

	/* A daemon that has yet to be reloaded after an upgrade has another default. */
	if (!invocation_has(invocation, "force"))
		json_object_set_new(invocation->params, "safe", json_true());
	/* An operand can be an ID. */
	result = daemon_member_states(invocation->rumor, nodes);
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	for (size_t i = 0; i < invocation->operand_count; i++) {
		enum rumor_result one = invocation_put_operand(invocation, i);
		json_t *answer = NULL;

		if (one == RUMOR_OK)
			one = daemon_ask(invocation, "member.forget",
				invocation->params, &answer);
		if (one == RUMOR_OK) {
			show(invocation, answer);
			json_object_set_new(
				nodes, invocation->operands[i], json_null());
			json_decref(last);
			last = answer;
		}
		if (one == RUMOR_NEGATIVE)
			report_note_failure(invocation, one, NULL);
		if (result == RUMOR_OK)
			result = one;
	}
	warn_of_keys(json_object_get(last, "kept_keys"));
	quorum_warn_of_loss(json_object_get(last, "quorum"));
	if (last != NULL) {
		warn_of_absent(invocation);
		addons_forget(invocation, nodes);
	}
	json_decref(last);
	return result;
}

static const struct option_entry options[] = {
	{.name = "force",
		.summary = "without a quorum, override the voters",
		.param = "force"},
	{.name = "safe",
		.summary = "change nothing without a quorum; the default",
		.excludes = "force"},
	OPTION_JSON,
	{0},
};

const struct command command_forget = {
	.name = "forget",
	.operands = "NODE...",
	.operand_param = "node",
	.summary = "remove nodes that will not return",
	.examples = "rumor forget web3",
	.text = "Removes each NODE, given by name or ID, and its facts from all nodes. "
		"It must be dead or have left, and it rejoins if it restarts with a "
		"valid cluster key. The exit status is 1 if NODE is unknown, 5 if it "
		"may still be alive, and 4 if there is no quorum. --force then "
		"overrides the voters: if they are only cut off, a lock can have two "
		"holders.",
	.options = options,
	.run = run,
};
