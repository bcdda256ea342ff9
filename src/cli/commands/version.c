/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/io/output.h"

static enum rumor_result
run(struct invocation *invocation)
{
	(void)invocation;
	output_line("rumor " PACKAGE_VERSION);
	return RUMOR_OK;
}

const struct command command_version = {
	.name = "version",
	.operands = "",
	.summary = "print the version",
	.examples = "rumor version",
	.run = run,
};
