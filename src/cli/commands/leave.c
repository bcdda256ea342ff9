/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"

const struct command command_leave = {
	.name = "leave",
	.operands = "",
	.summary = "leave the cluster and stop the daemon",
	.examples = "rumor wait --replicated && rumor leave",
	.text = "The other members are notified, so they do not declare this node "
		"dead.",
	.options = only_json,
	.method = "member.leave",
};
