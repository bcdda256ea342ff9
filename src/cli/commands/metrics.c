/* SPDX-License-Identifier: MIT */
#include <stdlib.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "service/format/registry.h"
#include "service/format/service_metrics.h"

static bool
take_item(void *context, const json_t *item)
{
	service_metrics_add(context, item);
	return true;
}

static void
show_services(struct invocation *invocation)
{
	struct service_metrics metrics;

	service_metrics_init(&metrics);

	enum rumor_result result =
		daemon_member_states(invocation->rumor, metrics.member_states);

	if (result == RUMOR_OK)
		result = daemon_list(invocation->rumor,
			json_pack("{ss}", "prefix", SERVICE_ROOT), take_item, &metrics);

	char *text = service_metrics_finish(&metrics);

	if (result == RUMOR_OK)
		output_text(text);
	else if (result != RUMOR_DENIED)
		report_failure(invocation, result, "warning: omitting the services");
	free(text);
}

static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	output_text(field_text(answer, "text"));
	show_services(invocation);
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
