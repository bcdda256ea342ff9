/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/command.h"
#include "client/rumor.h"

/* A command line that has been read, and the connection to the daemon. */
struct invocation {
	const struct command *command;
	const char **operands;
	size_t operand_count;
	char *const *command_line; /* the program to run, from the words after --; it
				      ends with NULL. NULL if there is no -- */
	json_t *options; /* the argument of each by its name, see invocation_option() */
	const struct option_entry *unfinished; /* the last option, if its argument is
						  missing */
	bool has_abbreviation; /* an option was abbreviated, see cli/args/compat.h */
	json_t *params;        /* of the command's method, from operands and options */
	unsigned timeout_ms;
	struct rumor *rumor; /* NULL until daemon_connect() */
};

/* Reads the command line. --help and --version are turned into the commands of the same
 * names. Reports a mistake and returns RUMOR_INVALID. Call invocation_fini() in any
 * case. */
enum rumor_result invocation_init(struct invocation *invocation, int argc, char **argv);
void invocation_fini(struct invocation *invocation);

/* Returns the argument of an option, "" if it takes none, NULL if it is not given. */
const char *invocation_option(const struct invocation *invocation, const char *name);

/* Whether the option was given. */
bool invocation_has(const struct invocation *invocation, const char *name);

/* Sets the param `operand_param` of the command to an operand. If that is not UTF-8,
 * reports it and returns RUMOR_INVALID. */
enum rumor_result invocation_put_operand(struct invocation *invocation, size_t index);
