/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"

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
	.summary = "print the metrics of the daemon for Prometheus",
	.text = "Prints the text format that Prometheus and node_exporter read, "
		"version 0.0.4. Each metric is explained in the line before it.",
	.method = "server.metrics",
	.show = show,
};
