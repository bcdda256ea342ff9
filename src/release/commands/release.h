/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/command.h"

/* The subcommands of `rumor release`. */
extern const struct command command_release_push;
extern const struct command command_release_follow;
extern const struct command command_release_status;
extern const struct command command_release_log;
extern const struct command command_release_diff;
extern const struct command command_release_rollback;
extern const struct command command_release_resume;
extern const struct command command_release_abort;
extern const struct command command_release_delete;

/* clang-format off */
#define OPTION_ALLOWED_SIGNERS \
	{.name = "allowed-signers", .argument = "FILE", \
		.summary = "trust signatures by the SSH keys in this file", .is_single = true}
#define OPTION_EXCLUDE \
	{.name = "exclude", .argument = "PATTERN", \
		.summary = "omit the matching files of a directory", .is_repeatable = true}
/* clang-format on */
