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
	.text = "Prints a one-line invitation for `rumor accept`. To add HOST to this "
		"cluster, run `rumor invite | ssh HOST sudo rumor accept`. The "
		"invitation contains the cluster key: anyone who obtains it can join, "
		"and read and write all data.",
	.method = "cluster.invite",
	.show = show,
};
