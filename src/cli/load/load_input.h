/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdio.h>

#include "cli/load/load_entries.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_rules.h"
#include "client/rumor.h"

/* Reads the whole input of `load` into entries, applies --strip and --prefix, and
 * decides whether the input is fit for --mirror. It writes nothing to the daemon. */
struct load_input {
	/* These members are set by the caller. */
	const char *name; /* of the file, for messages */
	enum load_format format;
	bool expands;
	const char *strip; /* only keys under this prefix are read, without it; or "" */
	const char *prefix; /* is put before each key; "" for none */
	const char *mirror; /* only keys under this prefix are kept; NULL for all */
	bool overwrites;
	const struct load_rules *rules;
	struct load_entries entries; /* empty */

	char *scope; /* the input has only keys with this prefix, by its own account */
};

void load_input_fini(struct load_input *input);

/* Reports errors, and else warnings. Returns RUMOR_REFUSED for an entry that is too
 * long, and RUMOR_INVALID for other errors. */
enum rumor_result load_input_read(struct load_input *input, FILE *file);

/* Reports the warnings about the parsed text of the file with this name. */
void load_input_warn(const char *name, const struct load_parser *parser);
