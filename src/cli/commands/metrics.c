/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/io/output.h"
#include "format/field.h"

static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	(void)invocation;
	output_text(field_text(answer, "text"));
	return RUMOR_OK;
}

const struct command command_metrics = {
	.name = "metrics",
	.operands = "",
	.summary = "print the daemon's metrics for Prometheus",
	.text = "The output is in the Prometheus text format, version 0.0.4, which "
		"node_exporter also reads. Each metric has a HELP line.",
	.method = "server.metrics",
	.show = show,
};
