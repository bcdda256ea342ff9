/* SPDX-License-Identifier: MIT */
#pragma once

struct command;

/* The commands in the order of the help; NULL after the last. */
extern const struct command *const commands[];

/* Returns NULL if there is no such command. This is reported, with the name of the
 * command that was probably meant. */
const struct command *command_find(const char *name);
