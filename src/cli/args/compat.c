/* SPDX-License-Identifier: MIT */
#include "cli/args/compat.h"

#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/edit_distance.h"
#include "base/err.h"
#include "base/units.h"
#include "cli/args/report.h"
#include "client/rumor.h"
#include "os/option.h"

/* --- abbreviated options --- */

#define SHARED "socket timeout help"

/* The long options of 0.1. These lists must never change. */
static const char program_names[] = SHARED " version";
static const char *const command_names[][2] = {
	{"get", SHARED " default meta all json"},
	{"set", SHARED " ttl ephemeral if-version if-absent durable json verbose"},
	{"touch", SHARED " ttl if-version durable verbose"},
	{"del", SHARED " prefix if-version durable json"},
	{"list", SHARED " keys values null all json"},
	{"dump", SHARED " output"},
	{"load", SHARED " dry-run overwrite json"},
	{"members", SHARED " state json"},
	{"status", SHARED " json"},
	{"wait", SHARED " synced converged members key value json"},
	{"diff", SHARED " json"},
	{"join", SHARED " json"},
	{"leave", SHARED " json"},
	{"metrics", SHARED},
	{"call", SHARED " json"},
	{"help", SHARED},
	{"version", SHARED},
};

const char *
compat_abbreviable(const struct command *command)
{
	if (command == NULL)
		return program_names;
	for (size_t i = 0; i < sizeof(command_names) / sizeof(command_names[0]); i++)
		if (strcmp(command_names[i][0], command->name) == 0)
			return command_names[i][1];
	return "";
}

/* --- options in place of a value --- */

static bool
is_input_redirected(void)
{
	struct stat input;

	return fstat(STDIN_FILENO, &input) == 0 &&
	       (S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) ||
		       S_ISREG(input.st_mode));
}

/* Whether the word is a misspelled condition of `rumor set`, such as --nonempty, so
 * that storing it would discard the input. Shorter names resemble too many values that
 * scripts store in a loop that reads a file. */
static bool
would_discard_input(const struct invocation *invocation,
	const struct option_parser *parser, const char *word)
{
	const struct option_entry *similar = option_find_similar(parser, word);

	return strcmp(invocation->command->name, "set") == 0 && word[1] == '-' &&
	       similar != NULL && strchr(similar->name, '-') != NULL &&
	       edit_distance(word + 2, similar->name) <= 1 && is_input_redirected();
}

/* Whether these words can follow the value of `rumor set`: unabbreviated options, and a
 * program if the key is ephemeral. The short options of `set` take no argument. */
static bool
can_follow_value(const struct invocation *invocation,
	const struct option_parser *parser, char *const *at)
{
	bool is_ephemeral = json_object_get(invocation->options, "ephemeral") != NULL;

	for (; *at != NULL; at++) {
		const char *word = *at;

		if (strcmp(word, "--") == 0)
			return is_ephemeral && at[1] != NULL;
		if (word[0] != '-' || word[1] == '\0')
			return false;
		if (word[1] != '-')
			continue;

		const struct option_entry *entry = option_find(parser, word);

		if (entry == NULL)
			return false;
		is_ephemeral |= strcmp(entry->name, "ephemeral") == 0;
		if (entry->argument != NULL && strchr(word, '=') == NULL &&
			at[1] != NULL)
			at++;
	}
	return true;
}

bool
compat_is_option(const struct invocation *invocation,
	const struct option_parser *parser, char *const *at)
{
	if (would_discard_input(invocation, parser, *at))
		return true;
	return option_find_abbreviated(parser, *at) != NULL &&
	       (invocation->has_abbreviation ||
		       !can_follow_value(invocation, parser, at + 1));
}

bool
compat_is_value(const struct invocation *invocation, const struct option_parser *parser,
	char *const *at)
{
	const struct option_entry *entry =
		(*at)[1] == '-' ? option_find(parser, *at) : NULL;

	if (entry == NULL || is_input_redirected() ||
		!can_follow_value(invocation, parser, at + 1))
		return false;
	return strcmp(entry->name, "members") == 0 ||
	       strcmp(entry->name, "if-changed") == 0 ||
	       strcmp(entry->name, "non-empty") == 0;
}

/* --- numbers --- */

static bool
is_between(const char *duration, const char *min, const char *max)
{
	struct units_range range = {UNITS_DURATION, min, max};
	uint64_t us;

	return units_parse(&range, duration, &us, NULL) == ERR_OK;
}

/* 0.1 read counts with strtol(3). Its durations ended at 2^31 - 1 and 2^53 - 1 ms. */
const char *
compat_number(const struct option_entry *entry, const char *argument)
{
	switch (entry->kind) {
	case OPTION_COUNT:
		argument += strspn(argument, " \t\n\v\f\r");
		return argument + (*argument == '+');
	case OPTION_TIME:
	case OPTION_WAIT:
		return is_between(argument, "24d", "2147483647ms") ? "24d" : argument;
	case OPTION_TTL:
		return is_between(argument, "100000000d", "9007199254740991ms")
			       ? "100000000d"
			       : argument;
	case OPTION_TEXT:
	case OPTION_PAUSE:
		break;
	}
	return argument;
}

/* --- rumor render --- */

/* Without a service, a prefix has to come before the program. */
static void
read_prefixes(struct invocation *invocation)
{
	char *const *rest = invocation->command_line;

	if (invocation->operand_count > 1 || invocation_has(invocation, "service") ||
		invocation_has(invocation, "all-services"))
		return;
	invocation->displaced = *rest;
	while (*rest != NULL && strcmp(*rest, "--") != 0)
		invocation->operands[invocation->operand_count++] = *rest++;
	invocation->command_line = *rest != NULL ? rest + 1 : NULL;
}

/* --- rumor set --- */

void
compat_read_separator(struct invocation *invocation)
{
	char *const *rest = invocation->command_line;

	if (rest != NULL && strcmp(invocation->command->name, "render") == 0)
		read_prefixes(invocation);
	if (rest == NULL || strcmp(invocation->command->name, "set") != 0)
		return;
	if (invocation_has(invocation, "ephemeral") && invocation->operand_count == 1 &&
		rest[0] != NULL && rest[1] == NULL) {
		invocation->displaced = *rest;
		invocation->operands[invocation->operand_count++] = *rest++;
	}
	if (invocation->operand_count == 2 && *rest == NULL)
		invocation->command_line = NULL;
}

static bool
is_file(const char *path)
{
	struct stat file;

	return stat(path, &file) == 0 && !S_ISDIR(file.st_mode);
}

void
compat_warn_of_literal(const char *value)
{
	bool names_input = strcmp(value, "-") == 0 || strcmp(value, "@-") == 0;

	if (names_input && is_input_redirected())
		report_note(
			"warning: storing the literal \"%s\"; to store standard input "
			"as 0.1 did, omit the value: rumor set KEY; to store the "
			"literal without this warning: printf %%s %s | rumor set KEY",
			value, value);
	else if (strcmp(value, "--if-changed") == 0 ||
		 strcmp(value, "--non-empty") == 0 ||
		 strncmp(value, "--members=", strlen("--members=")) == 0)
		report_note(
			"warning: storing the literal \"%s\"; to use the option, put "
			"it before the key; rumor revert restores the former value",
			value);
	else if (value[0] == '@' && is_file(value + 1))
		report_note(
			"warning: storing the literal \"%s\"; to store the file as 0.1 "
			"did: rumor set KEY <FILE; to store the literal without this "
			"warning: printf %%s @FILE | rumor set KEY",
			value);
}
