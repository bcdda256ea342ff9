/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

/*
 * The option parser of all programs. It reads --name, --name=value, --name value, -x,
 * -xvalue, -x value and groups such as -ab. Unlike getopt_long(3), it keeps no global
 * state, lets the caller decide which words are operands, and accepts no
 * abbreviations, which a new option could make ambiguous.
 */

enum option_kind {
	OPTION_TEXT,  /* a string; `true` for an option without argument */
	OPTION_COUNT, /* a number from 1 on */
	OPTION_TIME,  /* how long to wait, in milliseconds */
	OPTION_PAUSE, /* the same, but it may be 0 */
	OPTION_WAIT,  /* as OPTION_TIME, or OPTION_FOREVER_MS for "forever" */
	OPTION_TTL,   /* a time to live in milliseconds; 0 for "none" */
};

#define OPTION_FOREVER_MS (UINT64_C(1) << 53) /* a JSON number is still exact */

struct option_entry {
	const char *name;     /* without the hyphens; NULL ends a table */
	const char *argument; /* its placeholder in the help; NULL if it takes none */
	const char *summary;
	char letter; /* the short form; 0 for none */

	/* The parser leaves these to the program. */
	const char *param; /* the parameter or setting that it sets; NULL for none */
	enum option_kind kind;
	/* A repeated option keeps its last argument, unless it has one of the next
	 * three flags. Every condition, check, filter and list needs one. */
	bool is_list;         /* all count, and commas separate several arguments */
	bool is_repeatable;   /* the same, but commas are part of the argument */
	bool is_single;       /* a different second argument is an error */
	const char *excludes; /* an option that cannot be given as well */
	const char *needed;   /* the error if it is missing; NULL if it is optional */
};

#define OPTION_TEXT_SIZE 256

/* Set the first group of fields, and leave the others zero. */
struct option_parser {
	const struct option_entry *tables[2]; /* either may be NULL */
	const char *const *words;
	size_t count;

	size_t next;         /* the index of the next word */
	const char *letters; /* the rest of a group; NULL outside of one */
	const char *operand; /* the first one that option_next() has skipped */

	const struct option_entry *entry; /* the last option */
	const char *argument;             /* "" if it takes none; NULL after an error */
	char error[OPTION_TEXT_SIZE];     /* "" if there is none */
	char advice[OPTION_TEXT_SIZE];    /* "; did you mean --name?" or "" */
};

/* Looks up "--name", "--name=value", or else the letter that `word` begins with.
 * Returns NULL if there is no such option. */
const struct option_entry *option_find(
	const struct option_parser *parser, const char *word);

/* Returns the option whose name is nearest to that in "--name", "-name" or either with
 * "=value", by option_distance(); NULL if none is near. */
const struct option_entry *option_find_similar(
	const struct option_parser *parser, const char *word);

/* Returns the number of typing errors between two names of options or commands. A name
 * that is cut short or has something added counts as one error. */
size_t option_distance(const char *typed, const char *name);

/* Reads the next option of a group, or else of the next word, which must begin with a
 * hyphen and be neither "-" nor "--". Returns ERR_NOT_FOUND for an unknown option,
 * ERR_MALFORMED for a missing argument and ERR_INVALID for an unexpected one. */
enum err option_read(struct option_parser *parser);

/* Reads the next option of a program that takes no operands. Returns false at the end
 * and after an error. An operand is reported last, so that a later --help works. */
bool option_next(struct option_parser *parser);

/* Writes "-x, --name ARGUMENT", aligned for the help, and returns `text`. */
const char *option_format(
	const struct option_entry *entry, char text[OPTION_TEXT_SIZE]);

/* Prints a line of help for each option on standard output. */
void option_print_table(const struct option_entry *table, int column_width);
