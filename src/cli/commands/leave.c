/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"

const struct command command_leave = {
	.name = "leave",
	.operands = "",
	.summary = "leave the cluster and stop the daemon",
	.text = "The other members are told, so that they do not consider this node "
		"dead.",
	.options = only_json,
	.method = "member.leave",
};
