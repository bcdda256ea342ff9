/* SPDX-License-Identifier: MIT */
#include "cli/args/command.h"

#include "os/option.h"

/* clang-format off */
#define SHARED_OPTIONS \
	{.name = "socket", .argument = "PATH", .summary = "the daemon's control socket"}, \
	{.name = "timeout", .argument = "TIME", .kind = OPTION_TIME, \
		.summary = "how long to wait for an answer, usually 5s"}, \
	{.name = "help", .letter = 'h', .summary = "print this help"}
/* clang-format on */

const struct option_entry only_json[] = {OPTION_JSON, {0}};

const struct option_entry shared_options[] = {SHARED_OPTIONS, {0}};

const struct option_entry program_options[] = {
	SHARED_OPTIONS,
	{.name = "version", .summary = "print the version of this program"},
	{0},
};
