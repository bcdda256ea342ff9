/* SPDX-License-Identifier: MIT */
#pragma once

#include "cli/args/command.h"
#include "client/rumor.h"

/* A command line that has been read, and the connection to the daemon. */
struct invocation {
	const struct command *command;
	const char **operands;
	size_t operand_count;
	size_t early_count;        /* of the operands that precede the last option */
	char *const *command_line; /* the program to run, from the words after --; it
				      ends with NULL. NULL if there is no -- */
	const char *displaced; /* an operand after --, where a program could stand */
	bool has_separator;    /* a -- has ended the options before the last operand */
	json_t *options; /* the argument of each by its name, see invocation_option() */
	json_t *sequence; /* the repeatable ones in their order, as [name, argument] */
	const struct option_entry *unfinished; /* the last option, if its argument is
						  missing */
	json_t *params; /* of the command's method, from operands and options */
	unsigned timeout_ms;
	struct rumor *rumor; /* NULL until daemon_connect() */
};

void invocation_fini(struct invocation *invocation);

/* Returns the argument of an option, "" if it takes none, NULL if it is not given. */
const char *invocation_option(const struct invocation *invocation, const char *name);

/* The same for an option that the command, if there is one yet, need not list. */
const char *invocation_given(const struct invocation *invocation, const char *name);

/* Returns the arguments of an option that `is_repeatable`, which need not be UTF-8, or
 * NULL. The other functions see only the last one. */
json_t *invocation_arguments(const struct invocation *invocation, const char *name);

/* Whether one of those arguments is empty or white space. As a shell command it would
 * always succeed. */
bool invocation_has_blank(const struct invocation *invocation, const char *name);

/* Whether the option was given. */
bool invocation_has(const struct invocation *invocation, const char *name);

/* Returns the param of a numeric option, or `otherwise` if that was not given. */
uint64_t invocation_number(
	const struct invocation *invocation, const char *param, uint64_t otherwise);

/* Sets the param `operand_param` of the command to an operand. If that is not UTF-8,
 * reports it and returns RUMOR_INVALID. */
enum rumor_result invocation_put_operand(struct invocation *invocation, size_t index);

/* Reports a mistake in the command line, with a pointer to the help of the command.
 * Returns RUMOR_INVALID. */
enum rumor_result report_usage(const struct invocation *invocation, const char *format,
	...) __attribute__((format(printf, 2, 3)));

/* Reports that nothing matched and returns RUMOR_NEGATIVE. If --allow-empty was given
 * it returns RUMOR_OK instead. */
enum rumor_result report_nothing(const struct invocation *invocation,
	const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Reports why the last call on the connection failed. `about`, such as a key, is
 * printed before the reason unless it is NULL. Returns `result`. */
enum rumor_result report_failure(const struct invocation *invocation,
	enum rumor_result result, const char *about);

/* The same where the failure does not decide the exit status. */
void report_note_failure(const struct invocation *invocation, enum rumor_result result,
	const char *about);
