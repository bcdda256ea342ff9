/* SPDX-License-Identifier: MIT */
#pragma once

struct command;

/* The commands in the order of the help; NULL after the last. */
extern const struct command *const commands[];

/* The commands for one task: those from `first` up to the next group. */
struct command_group {
	const struct command *first; /* NULL after the last group */
	const char *heading;
};

extern const struct command_group command_groups[];

/* Returns NULL if there is no such command. This is reported, with the name of the
 * command that was probably meant. */
const struct command *command_find(const char *name);
