/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"

#include <string.h>

#include "os/option.h"

/* clang-format off */
#define SHARED_OPTIONS \
	{.name = "socket", .argument = "PATH", .summary = "path of the daemon's control socket"}, \
	{.name = "timeout", .argument = "TIME", .kind = OPTION_TIME, \
		.summary = "response timeout (5s for most; 10s for a sync)"}, \
	{.name = "help", .letter = 'h', .summary = "show this help and exit"}
/* clang-format on */

const struct option_entry only_json[] = {OPTION_JSON, {0}};

const struct option_entry shared_options[] = {SHARED_OPTIONS, {0}};

const struct option_entry program_options[] = {
	SHARED_OPTIONS,
	{.name = "version", .summary = "print the version and exit"},
	{0},
};

const char *
subcommand_word(const struct command *subcommand)
{
	return subcommand->name + strcspn(subcommand->name, " ") + 1;
}
