/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "format/field.h"

static enum rumor_result
show(struct invocation *invocation, const json_t *answer)
{
	if (invocation_has(invocation, "json"))
		output_json(answer);
	else if (field_is_true(answer, "bootstrapped"))
		output_line("bootstrapped a new cluster");
	else
		output_line("this host is in a cluster already; nothing changed");
	return RUMOR_OK;
}

/* Installers run this right after they have started the daemon. */
static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result = daemon_await(invocation, invocation->timeout_ms);

	return result == RUMOR_OK ? daemon_call(invocation) : result;
}

const struct command command_bootstrap = {
	.name = "bootstrap",
	.operands = "",
	.summary = "start a new cluster",
	.examples = "rumor bootstrap",
	.text = "Makes this host the first member and voter of a new cluster. Run it "
		"once, on one host, and only if no other host has the cluster's data; "
		"the others join with rumor invite. On a member it changes nothing. "
		"The exit status is 5 if a seed with data responds.",
	.options = only_json,
	.timeout_ms = 20000,
	.run = run,
	.method = "cluster.bootstrap",
	.show = show,
};
