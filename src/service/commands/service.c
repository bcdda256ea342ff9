/* SPDX-License-Identifier: MIT */
#include "service/commands/service.h"

#include <stddef.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "service/format/instance.h"

enum rumor_result
service_check_arguments(const struct invocation *invocation)
{
	const json_t *tags = json_object_get(invocation->params, "tags");

	if (invocation->operand_count > 0 &&
		!instance_is_label(invocation->operands[0])) {
		return report_usage(invocation,
			"invalid service name \"%s\": expected %s",
			invocation->operands[0], INSTANCE_LABEL_RULE);
	}
	if (json_array_size(tags) > INSTANCE_TAG_COUNT_MAX)
		return report_usage(
			invocation, "more than %d tags", INSTANCE_TAG_COUNT_MAX);
	for (size_t i = 0; i < json_array_size(tags); i++) {
		const char *tag = json_string_value(json_array_get(tags, i));

		if (!instance_is_tag(tag))
			return report_usage(invocation,
				"invalid tag \"%s\": expected %s", tag,
				INSTANCE_TAG_RULE);
	}
	return RUMOR_OK;
}

static const struct command *const subcommands[] = {
	&command_service_register,
	&command_service_list,
	&command_service_disable,
	&command_service_enable,
	NULL,
};

const struct command command_service = {
	.name = "service",
	.operands = "SUBCOMMAND",
	.summary = "register and find health-checked services",
	.examples = "rumor service register web --port 8080 -- web-server\n"
		    "rumor service list web",
	.text = "An instance of a service is an address and a port. `register` lists "
		"one while it is healthy. `list` prints the instances on any host, or "
		"keeps them in a file for DNS, Prometheus or a load balancer. "
		"`disable` and `enable` start and end maintenance. See "
		"rumor-service(1).",
	.subcommands = subcommands,
};
