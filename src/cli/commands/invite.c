/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"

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
	.summary = "print what another host needs to join",
	.text = "Prints one line for `rumor accept`. `rumor invite | ssh HOST sudo "
		"rumor accept` brings HOST into this cluster. The line contains the "
		"key of the cluster, so whoever reads it can enter.",
	.method = "cluster.invite",
	.show = show,
};
