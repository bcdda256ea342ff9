/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdbool.h>

/*
 * What a shell can offer for a word that is being typed. Each candidate is a line:
 * the whole word and, if there is more to say, a tab and a description. A line that
 * begins with a tab names what the shell has to look up itself: "files" or "commands".
 */

struct rumor;

/* The word as far as it was typed. */
struct typed {
	const char *lead; /* what comes before in the same word, "--key=" */
	const char *text;
	bool has_options; /* a word that begins with a hyphen is an option here */
};

/* Writes the candidate if it begins with what was typed, unless it would be taken for
 * an option. `description` may be NULL. */
void candidate_offer(
	const struct typed *typed, const char *word, const char *description);

/* Writes the candidates for an operand or argument, which help calls `placeholder`:
 * KEY, NODE and so on. Writes nothing if it can be anything. `socket` is that of the
 * daemon that is asked, or NULL; if it does not answer there are no candidates. */
void candidates_write(
	const struct typed *typed, const char *placeholder, const char *socket);
