/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/commands/addons.h"
#include "cli/io/output.h"
#include "client/rumor.h"
#include "format/field.h"

static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	output_text(field_text(answer, "text"));
	addons_show_metrics(invocation);
	/* The metrics say whether the node is initialized, so that needs no warning. */
	rumor_close(invocation->rumor);
	invocation->rumor = NULL;
	return RUMOR_OK;
}

const struct command command_metrics = {
	.name = "metrics",
	.operands = "",
	.summary = "print the daemon's metrics for Prometheus",
	.examples = "rumor metrics | grep rumord_members",
	.text = "The output is in the Prometheus text format, version 0.0.4, which "
		"node_exporter also reads. Each metric has a HELP line.",
	.method = "server.metrics",
	.show = show,
};
