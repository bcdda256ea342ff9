/* SPDX-License-Identifier: MIT */
#pragma once

#include "client/rumor.h"
#include "os/option.h"

/*
 * The description of a command. It tells how to read the command line, what to print as
 * help, and which options and operands become params of the daemon's method.
 *
 * To add a command, write its file with a `struct command` and add its name to COMMANDS
 * in cli/commands/table.c.
 */

struct invocation;

/* Options that several commands have. */
/* clang-format off */
#define OPTION_ALL \
	{"all", NULL, "include facts of nodes that are not alive", .param = "all"}
#define OPTION_ALLOW_EMPTY \
	{.name = "allow-empty", .summary = "exit with 0 even if nothing matches"}
#define OPTION_DURABLE \
	{"durable", NULL, "wait until the change is on disk", .param = "durable"}
#define OPTION_IF_VERSION \
	{"if-version", "VERSION", "only if the key has this version", .param = "if_version", \
		.is_single = true}
#define OPTION_JSON \
	{.name = "json", .summary = "print JSON, one object per line"}
#define OPTION_VERBOSE \
	{.name = "verbose", .letter = 'v', .summary = "print the new version"}
#define OPTION_WAIT_MODE \
	{"wait", "MODE", "majority or all: by quorum; local: no quorum or sync", \
		.param = "wait"}
#define OPTION_WAIT_LOCAL \
	{"wait", "MODE", "local: do not wait until this node has synced", .param = "wait"}
/* clang-format on */

struct command {
	const char *name;
	/* In the form of help: "NAME [OPTIONAL]" or "NAME...". At the end can stand a
	 * program to run, "-- PROGRAM..." or "[-- PROGRAM...]". */
	const char *operands;
	const char *operand_param; /* as `param`, for the first operand */
	size_t text_operand;  /* the index of one that can be any text, also one that
				 begins with a hyphen; 0 for none */
	const char *summary;  /* one line */
	const char *examples; /* command lines, separated by newlines */
	const char *text;     /* the rest of its help; NULL for none */
	const struct option_entry *options; /* NULL for none */
	unsigned timeout_ms; /* the default of --timeout; 0 for that of librumor */

	/* For a -- that may only end the options. Moves words from `command_line` to
	 * the operands, before those are checked. NULL for none. */
	void (*read_separator)(struct invocation *invocation);

	/* For a command that only groups others; ends with NULL. Its one operand
	 * selects one of them. Their names have both words: "release push". */
	const struct command *const *subcommands;

	/* `run` executes the command. If it is NULL, daemon_call() calls `method` and
	 * passes the result to `show`; if that is NULL, too, the result is printed only
	 * with --json. Both return the exit status, and report the reason for a
	 * failure. */
	enum rumor_result (*run)(struct invocation *invocation);
	const char *method;
	enum rumor_result (*show)(struct invocation *invocation, const json_t *result);
};

/* Returns the second word of the name of a subcommand. */
const char *subcommand_word(const struct command *subcommand);

/* For a command that has no other option. */
extern const struct option_entry only_json[];

/* Options that can stand before the command, and those that can follow any. */
extern const struct option_entry program_options[];
extern const struct option_entry shared_options[];
