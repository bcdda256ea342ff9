/* SPDX-License-Identifier: MIT */
#include <jansson.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

/* Whether no other host shares this node's data, not even one that is down. */
static bool
is_alone(const json_t *status)
{
	const json_t *counts = json_object_get(status, "members");
	const json_t *quorum = json_object_get(status, "quorum");
	uint64_t count = field_count(counts, "alive") + field_count(counts, "suspect") +
			 field_count(counts, "dead") + field_count(counts, "left");

	return !field_is_true(status, "initialized") ||
	       (count <= 1 && !field_is_true(status, "stale") &&
		       json_array_size(json_object_get(quorum, "voters")) <= 1);
}

static enum rumor_result
replicate(struct invocation *invocation)
{
	json_auto_t *status = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, "cluster.status", nullptr, &status);

	if (result != RUMOR_OK || is_alone(status))
		return result;

	json_auto_t *params = json_object();
	json_auto_t *answer = nullptr;

	result = daemon_wait(invocation->rumor, "cluster.replicate", params,
		loop_now() + invocation->timeout_ms, &answer);
	if (result == RUMOR_OK)
		return result;
	report_note_failure(invocation, result, nullptr);
	return report(result,
		"the daemon keeps running, since it may have the only copy of a write; "
		"see rumor status, or add --force");
}

static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result =
		invocation_has(invocation, "force") ? RUMOR_OK : replicate(invocation);

	return result == RUMOR_OK ? daemon_call(invocation) : result;
}

static const struct option_entry options[] = {
	{.name = "force",
		.summary = "leave even if no other host has this node's data"},
	OPTION_JSON,
	{0},
};

const struct command command_leave = {
	.name = "leave",
	.operands = "",
	.summary = "leave the cluster and stop the daemon",
	.examples = "rumor leave",
	.text = "First waits until a majority of the voters has saved this node's "
		"data, as wait --replicated does, and otherwise exits with 4. The "
		"other members are notified, so they do not declare this node dead.",
	.options = options,
	.timeout_ms = 30000,
	.run = run,
	.method = "member.leave",
};
