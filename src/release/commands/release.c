/* SPDX-License-Identifier: MIT */
#include "release/commands/release.h"

#include <stddef.h>

static const struct command *const subcommands[] = {
	&command_release_push,
	&command_release_follow,
	&command_release_status,
	&command_release_log,
	&command_release_diff,
	&command_release_rollback,
	&command_release_resume,
	&command_release_abort,
	&command_release_delete,
	NULL,
};

const struct command command_release = {
	.name = "release",
	.operands = "SUBCOMMAND",
	.summary = "roll out sets of files in checked stages",
	.examples = "rumor release push site ./site --batch 1\n"
		    "rumor release status site",
	.text = "A release is a set of files that changes as a whole. Each host runs "
		"`follow`, which installs and checks the files and reloads its "
		"service. "
		"`push` admits the hosts in batches, and returns them to the stable "
		"release "
		"if one fails. See rumor-release(1).",
	.subcommands = subcommands,
};
