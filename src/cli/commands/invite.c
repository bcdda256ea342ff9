/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/io/output.h"
#include "format/field.h"

static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	(void)invocation;
	output_line("%s", field_text(answer, "invitation"));
	return RUMOR_OK;
}

const struct command command_invite = {
	.name = "invite",
	.operands = "",
	.summary = "print an invitation for another host to join",
	.examples = "rumor invite | ssh web2 sudo rumor accept",
	.text = "Prints a one-line invitation for `rumor accept`. The invitation "
		"contains the cluster key: anyone who obtains it can join, and read "
		"and write all data. See rumor-accept(1).",
	.method = "cluster.invite",
	.show = show,
};
