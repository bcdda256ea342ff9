/* SPDX-License-Identifier: MIT */
#include "cli/args/literal.h"

#include <ctype.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text.h"

#define LITERAL_ADVICE "to store this text, put -- before the key"

bool
literal_is_long_option(const char *word)
{
	return strncmp(word, "--", 2) == 0 && isalpha((unsigned char)word[2]) &&
	       strpbrk(word, " \t\n") == nullptr;
}

static bool
is_input_redirected(void)
{
	struct stat input;

	return fstat(STDIN_FILENO, &input) == 0 &&
	       (S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) ||
		       S_ISREG(input.st_mode));
}

static bool
is_file(const char *path)
{
	struct stat file;

	return stat(path, &file) == 0 && !S_ISDIR(file.st_mode);
}

/* As in `rumor set A=1 B=2`. */
static bool
is_assignment(const char *word)
{
	size_t len = strspn(word, ENV_VARIABLE_CHARACTERS "./-");

	return len > 0 && word[len] == '=' && word[len + 1] != '=' &&
	       word[len + 1] != '\0';
}

enum rumor_result
literal_check_value(const struct invocation *invocation)
{
	const char *key = invocation->operands[0];
	const char *value = invocation->operands[1];
	bool names_input = strcmp(value, "-") == 0 || strcmp(value, "@-") == 0;

	if (is_assignment(key) && is_assignment(value))
		return report_usage(invocation,
			"this would set the single key %s; to set several, use rumor "
			"load --format env; " LITERAL_ADVICE,
			key);
	/* The input may be for the program. */
	if (names_input && invocation->command_line == nullptr && is_input_redirected())
		return report_usage(invocation,
			"%s does not mean standard input, which is read if you omit "
			"the value; " LITERAL_ADVICE,
			value);
	if (value[0] == '@' && is_file(value + 1))
		return report_usage(invocation,
			"%s does not read the file, for which use rumor set KEY "
			"<FILE; " LITERAL_ADVICE,
			value);
	return RUMOR_OK;
}
