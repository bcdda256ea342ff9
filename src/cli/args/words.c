/* SPDX-License-Identifier: MIT */
#include "cli/args/words.h"

#include <string.h>

#include "cli/args/command.h"
#include "cli/args/compat.h"
#include "cli/args/report.h"
#include "client/rumor.h"

enum word {
	WORD_OPERAND,
	WORD_OPTION,
	WORD_SEPARATOR, /* -- */
};

struct syntax
words_syntax(const char *operands)
{
	const char *program = strstr(operands, "-- ");
	const char *end = program != NULL ? program : operands + strlen(operands);
	struct syntax syntax = {.takes_program = program != NULL};

	if (program != NULL && program > operands && program[-1] == '[')
		end--;
	else
		syntax.needs_program = program != NULL;
	/* Each word stands for an operand, and one in brackets can be left out. */
	for (const char *at = operands; at < end; at++) {
		bool is_start = at == operands || at[-1] == ' ';

		syntax.needed += is_start && *at != '[';
		syntax.known += is_start;
		syntax.repeats |= strncmp(at, "...", 3) == 0;
	}
	return syntax;
}

/* --- options --- */

static const struct option_entry *
find_in(const struct option_entry *entry, const char *word)
{
	bool is_name = strncmp(word, "--", 2) == 0;
	size_t name_len = is_name ? strcspn(word + 2, "=") : 0;

	for (; entry != NULL && entry->name != NULL; entry++)
		if (is_name ? strlen(entry->name) == name_len &&
					strncmp(entry->name, word + 2, name_len) == 0
			    : entry->letter == word[0])
			return entry;
	return NULL;
}

const struct option_entry *
words_find_option(const struct invocation *invocation, const char *word)
{
	const struct command *command = invocation->command;
	const struct option_entry *found;

	if (command == NULL)
		return find_in(program_options, word);
	found = find_in(command->options, word);
	return found != NULL ? found : find_in(shared_options, word);
}

static enum rumor_result
refuse_option(const struct invocation *invocation, const char *given)
{
	return report_usage(invocation,
		invocation->command == NULL
			? "no option %s before the command; those of a command "
			  "follow it"
			: "no option %s; for a value that begins with - put -- before "
			  "it",
		given);
}

/* Keeps an option. Its argument is in the same word or is the next one. */
static enum rumor_result
take_option(struct invocation *invocation, const struct option_entry *entry,
	const char *argument, char *const **at)
{
	const char *given = **at;

	if (entry->argument != NULL && argument == NULL) {
		if ((*at)[1] == NULL) {
			invocation->unfinished = entry;
			return report_usage(
				invocation, "option %s needs an argument", given);
		}
		argument = *++*at;
	}
	json_object_set_new(invocation->options, entry->name,
		json_string_nocheck(argument != NULL ? argument : ""));
	return RUMOR_OK;
}

/* Reads --name, --name=argument or --name argument. */
static enum rumor_result
read_name(struct invocation *invocation, char *const **at)
{
	const char *given = **at;
	const struct option_entry *entry = words_find_option(invocation, given);
	const char *equals = strchr(given, '=');

	if (entry == NULL) {
		entry = compat_find_option(invocation, given);
		invocation->has_abbreviation = true;
	}
	if (entry == NULL)
		return refuse_option(invocation, given);
	if (entry->argument == NULL && equals != NULL) {
		return report_usage(
			invocation, "option --%s takes no argument", entry->name);
	}
	return take_option(invocation, entry, equals != NULL ? equals + 1 : NULL, at);
}

/* Reads the letters of one word. What follows one that takes an argument is that. */
static enum rumor_result
read_letters(struct invocation *invocation, char *const **at)
{
	enum rumor_result result = RUMOR_OK;

	for (const char *letter = **at + 1; *letter != '\0' && result == RUMOR_OK;
		letter++) {
		const char given[] = {'-', *letter, '\0'};
		const struct option_entry *entry =
			words_find_option(invocation, letter);

		if (entry == NULL)
			return refuse_option(invocation, given);
		if (entry->argument != NULL) {
			return take_option(invocation, entry,
				letter[1] != '\0' ? letter + 1 : NULL, at);
		}
		result = take_option(invocation, entry, NULL, at);
	}
	return result;
}

/* Whether a word that begins with a hyphen consists of known options. */
static bool
is_option(const struct invocation *invocation, const char *word)
{
	const struct option_entry *entry = NULL;

	if (word[1] == '-')
		return words_find_option(invocation, word) != NULL;
	do
		entry = words_find_option(invocation, ++word);
	while (entry != NULL && entry->argument == NULL && word[1] != '\0');
	return entry != NULL;
}

/* --- all words --- */

/* Whether the next operand is the one that can be any text. */
static bool
expects_text(const struct invocation *invocation)
{
	const struct command *command = invocation->command;

	return command != NULL && command->text_operand > 0 &&
	       command->text_operand == invocation->operand_count;
}

static enum word
word_kind(const struct invocation *invocation, char *const *at, bool has_separator)
{
	const char *word = *at;
	bool is_text = expects_text(invocation);

	if (word[0] != '-' || word[1] == '\0')
		return WORD_OPERAND;
	if (strcmp(word, "--") == 0) {
		return is_text && (has_separator || at[1] == NULL) ? WORD_OPERAND
								   : WORD_SEPARATOR;
	}
	if (has_separator || (is_text && !is_option(invocation, word) &&
				     !compat_is_option(invocation, at)))
		return WORD_OPERAND;
	return WORD_OPTION;
}

/* A program that passes on a text which it was given could pass on an option. */
static enum rumor_result
refuse_doubt(const struct invocation *invocation, const char *doubtful)
{
	return report_usage(invocation,
		"%s after %s can be an option or a value; put an option before %s, and "
		"-- before %s if it is a value",
		doubtful, invocation->operands[0], invocation->operands[0],
		invocation->operands[0]);
}

char *const *
words_read(struct invocation *invocation, char *const *words)
{
	const struct command *command = invocation->command;
	const struct syntax syntax =
		words_syntax(command != NULL ? command->operands : "");
	const char *doubtful = NULL; /* an option where a text was expected */
	bool has_separator = false;
	enum rumor_result result = RUMOR_OK;
	char *const *at;

	for (at = words; *at != NULL && result == RUMOR_OK; at++) {
		enum word kind = word_kind(invocation, at, has_separator);

		if (kind == WORD_SEPARATOR && syntax.takes_program &&
			invocation->operand_count >= syntax.needed) {
			invocation->command_line = at + 1;
			break;
		}
		if (kind == WORD_SEPARATOR && !has_separator) {
			has_separator = true;
		} else if (kind != WORD_OPTION) {
			if (command == NULL)
				break;
			invocation->operands[invocation->operand_count++] = *at;
		} else {
			char *const *first = at;

			result = (*at)[1] == '-' ? read_name(invocation, &at)
						 : read_letters(invocation, &at);
			/* A value is one word, an option can be two. */
			if (at == first && expects_text(invocation))
				doubtful = *at;
		}
	}
	if (result == RUMOR_OK && doubtful != NULL && expects_text(invocation) &&
		invocation->command_line == NULL)
		result = refuse_doubt(invocation, doubtful);
	return result == RUMOR_OK ? at : NULL;
}
