/* SPDX-License-Identifier: MIT */
#include "cli/args/literal.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/edit_distance.h"
#include "cli/args/report.h"
#include "os/option.h"

static bool
is_input_redirected(void)
{
	struct stat input;

	return fstat(STDIN_FILENO, &input) == 0 &&
	       (S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) ||
		       S_ISREG(input.st_mode));
}

/* The conditions are the options with a hyphen in their name. Shorter names resemble
 * too many values that scripts store in a loop that reads a file. */
bool
literal_would_discard_input(const struct option_parser *parser, const char *word)
{
	const struct option_entry *similar = option_find_similar(parser, word);

	return word[1] == '-' && similar != nullptr &&
	       strchr(similar->name, '-') != nullptr &&
	       edit_distance(word + 2, similar->name) <= 1 && is_input_redirected();
}

static bool
is_file(const char *path)
{
	struct stat file;

	return stat(path, &file) == 0 && !S_ISDIR(file.st_mode);
}

void
literal_warn_of_source(const char *value)
{
	bool names_input = strcmp(value, "-") == 0 || strcmp(value, "@-") == 0;

	if (names_input && is_input_redirected())
		report_note(
			"warning: storing the literal \"%s\"; to store standard input, "
			"omit the value: rumor set KEY; to store the literal without "
			"this warning: printf %%s %s | rumor set KEY",
			value, value);
	else if (value[0] == '@' && is_file(value + 1))
		report_note(
			"warning: storing the literal \"%s\"; to store the file: rumor "
			"set KEY <FILE; to store the literal without this warning: "
			"printf %%s @FILE | rumor set KEY",
			value);
}
