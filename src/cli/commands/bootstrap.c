/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/io/output.h"
#include "format/field.h"

static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	if (invocation_has(invocation, "json"))
		output_json(answer);
	else if (field_is_true(answer, "bootstrapped"))
		output_line("bootstrapped a new cluster");
	else
		output_line("already initialized; nothing changed");
	return RUMOR_OK;
}

const struct command command_bootstrap = {
	.name = "bootstrap",
	.operands = "",
	.summary = "start a new cluster on an uninitialized node",
	.examples = "rumor bootstrap",
	.text = "Makes this node's data, usually empty, the cluster's data, so that "
		"locks are granted and watches start. Run it on one host, and only if "
		"no other host has the data. On an initialized node, it only makes a "
		"provisional bootstrap permanent; see rumord(8). The exit status is 5 "
		"if a member of an existing cluster responds.",
	.options = only_json,
	.timeout_ms = 15000,
	.method = "cluster.bootstrap",
	.show = show,
};
