/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cli/args/invocation.h"
#include "client/rumor.h"
#include "os/option.h"

/*
 * The words of a command line: which of them are options, operands, or the program that
 * the command runs, and what they mean.
 *
 * Options can stand anywhere before the program. The word -- ends them; once the
 * operands that a command needs are there, it begins the program.
 */

/* What the text `operands` of a command says about them. */
struct syntax {
	size_t needed;
	size_t known; /* with those that can be left out */
	bool repeats; /* the last can be given any number of times */
	bool takes_program;
	bool needs_program;
};

struct syntax words_syntax(const char *operands);

/* Reads words up to a NULL into `options`, `operands` and `command_line`. As long as
 * the command is not known this stops at the first operand, which is its name. A
 * command with subcommands is replaced by the one that its operand names. Returns the
 * place where it stopped; NULL after a mistake, which is reported. */
char *const *words_read(struct invocation *invocation, char *const *words);

/* Replaces the command by one of its subcommands. Reports a word that names none. */
enum rumor_result words_select_subcommand(
	struct invocation *invocation, const char *word);

/* Checks the operands and options that words_read() has stored, and sets `params` and
 * `timeout_ms` from them. Reports an error and returns RUMOR_INVALID. */
enum rumor_result words_interpret(struct invocation *invocation);

/* Reads the argument of an option that takes a number. Reports an error. */
enum rumor_result words_read_number(const struct invocation *invocation,
	const struct option_entry *entry, const char *argument, uint64_t *ret_number);

/* Returns a parser, without words, for the options that are valid at this point. */
struct option_parser words_parser(const struct invocation *invocation);
