/* SPDX-License-Identifier: MIT */
#include "cli/args/words.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/units.h"
#include "cli/args/advice.h"
#include "cli/args/command.h"
#include "cli/args/literal.h"
#include "client/rumor.h"
#include "os/option.h"

#define PROGRAM_ADVICE "put -- before the program"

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

struct option_parser
words_parser(const struct invocation *invocation)
{
	const struct command *command = invocation->command;

	return (struct option_parser){
		.tables = {command != NULL ? command->options : NULL,
			command != NULL ? shared_options : program_options},
	};
}

static enum rumor_result
store_option(struct invocation *invocation, const struct option_parser *parser)
{
	const char *name = parser->entry->name;
	const char *former = invocation_given(invocation, name);

	if (parser->entry->is_single && former != NULL &&
		strcmp(former, parser->argument) != 0)
		return report_usage(invocation,
			"--%s is given twice, with %s and %s; it takes only one %s",
			name, former, parser->argument, parser->entry->argument);
	if (parser->entry->is_repeatable) {
		json_t *argument = json_string_nocheck(parser->argument);

		if (json_object_get(invocation->options, name) == NULL)
			json_object_set_new(invocation->options, name, json_array());
		json_array_append(json_object_get(invocation->options, name), argument);
		json_array_append_new(
			invocation->sequence, json_pack("[so]", name, argument));
		return RUMOR_OK;
	}

	char *text = parser->entry->is_list && former != NULL
			     ? mem_format("%s,%s", former, parser->argument)
			     : mem_copy_string(parser->argument);

	json_object_set_new(invocation->options, name, json_string_nocheck(text));
	free(text);
	return RUMOR_OK;
}

/* Whether the next operand is the one that can be any text. */
static bool
expects_text(const struct invocation *invocation)
{
	const struct command *command = invocation->command;

	return command != NULL && command->text_operand > 0 &&
	       command->text_operand == invocation->operand_count;
}

/* Whether an unknown option is more likely an operand, such as -5 or a lone -key. */
static bool
may_be_operand(const struct invocation *invocation, const struct option_parser *parser,
	const char *name)
{
	const struct syntax syntax = words_syntax(invocation->command->operands);

	if (invocation->operand_count >= syntax.known && !syntax.repeats)
		return false;
	if (!isalpha((unsigned char)name[name[1] == '-' ? 2 : 1]))
		return true;
	return name[1] != '-' && name[2] != '\0' && parser->next == parser->count &&
	       invocation->operand_count < syntax.needed;
}

/* Returns NULL if there is no advice, or if that of the parser is the best. */
static const char *
advise_on_option(const struct invocation *invocation,
	const struct option_parser *parser, const char *name)
{
	const struct command *command = invocation->command;
	const struct syntax syntax =
		words_syntax(command != NULL ? command->operands : "");
	const char *command_name = command != NULL ? command->name : "";
	const char *advice = advice_for_removed_option(command_name, name);

	if (advice == NULL)
		advice = advice_find(command_name, name);
	if (advice != NULL)
		return advice;
	if (syntax.takes_program && invocation->operand_count > syntax.known) {
		if (!syntax.repeats)
			return PROGRAM_ADVICE;
		if (parser->advice[0] == '\0')
			return "if it belongs to a program, " PROGRAM_ADVICE;
	}
	advice = advice_find(ADVICE_ANY_COMMAND, name);
	if (advice == NULL && option_find(parser, "--json") != NULL)
		advice = advice_find(ADVICE_JSON_COMMAND, name);
	if (advice != NULL || parser->advice[0] != '\0')
		return advice;
	if (command == NULL)
		return "put command options after the command name";
	if (command->subcommands != NULL)
		return "put options after the subcommand";
	return may_be_operand(invocation, parser, name)
		       ? "put -- before a value that begins with -"
		       : NULL;
}

/* Names the whole word: other programs spell long options with one hyphen. */
static enum rumor_result
refuse_option(const struct invocation *invocation, const struct option_parser *parser,
	const char *word)
{
	char name[OPTION_TEXT_SIZE];

	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word, "="), word);

	const char *advice = advise_on_option(invocation, parser, name);

	if (advice != NULL)
		return report_usage(invocation, "unknown option %s; %s", name, advice);
	if (expects_text(invocation))
		return report_usage(invocation,
			"unknown option %s (if it is the value, put -- before %s)%s",
			name, invocation->operands[0], parser->advice);
	return report_usage(invocation, "unknown option %s%s", name, parser->advice);
}

/* Stores the options of the next word. */
static enum rumor_result
read_word(struct invocation *invocation, struct option_parser *parser)
{
	const char *word = parser->words[parser->next];
	enum err err;

	while ((err = option_read(parser)) == ERR_OK) {
		enum rumor_result result = store_option(invocation, parser);

		if (result != RUMOR_OK || parser->letters == NULL)
			return result;
	}
	if (err == ERR_MALFORMED)
		invocation->unfinished = parser->entry;
	if (err != ERR_NOT_FOUND)
		return report_usage(invocation, "%s", parser->error);
	return refuse_option(invocation, parser, word);
}

/* Whether a word that begins with a hyphen consists of known options. */
static bool
is_option(const struct option_parser *parser, const char *word)
{
	const struct option_entry *entry = NULL;

	if (word[1] == '-')
		return option_find(parser, word) != NULL;
	do
		entry = option_find(parser, ++word);
	while (entry != NULL && entry->argument == NULL && word[1] != '\0');
	return entry != NULL;
}

/* --- all words --- */

static enum word
word_kind(const struct invocation *invocation, const struct option_parser *parser,
	char *const *at)
{
	const char *word = *at;
	bool has_separator = invocation->has_separator;
	bool is_text = expects_text(invocation);

	if (word[0] != '-' || word[1] == '\0')
		return WORD_OPERAND;
	if (strcmp(word, "--") == 0) {
		return is_text && (has_separator || at[1] == NULL) ? WORD_OPERAND
								   : WORD_SEPARATOR;
	}
	if (has_separator)
		return WORD_OPERAND;
	return !is_text || is_option(parser, word) || literal_is_long_option(word)
		       ? WORD_OPTION
		       : WORD_OPERAND;
}

/* A program that passes on a text which it was given could pass on an option. */
static enum rumor_result
refuse_doubt(const struct invocation *invocation, const char *doubtful)
{
	return report_usage(invocation,
		"ambiguous argument %s after %s; put options before %s, or -- before "
		"%s if it is the value",
		doubtful, invocation->operands[0], invocation->operands[0],
		invocation->operands[0]);
}

/* Stops at the name of a command or subcommand. */
static char *const *
read_words(struct invocation *invocation, char *const *words)
{
	const struct command *command = invocation->command;
	const struct syntax syntax =
		words_syntax(command != NULL ? command->operands : "");
	const char *doubtful = NULL; /* an option where a text was expected */
	enum rumor_result result = RUMOR_OK;
	struct option_parser parser = words_parser(invocation);
	char *const *at;

	invocation->has_separator = false;
	parser.words = (const char *const *)words;
	while (words[parser.count] != NULL)
		parser.count++;
	for (at = words; *at != NULL && result == RUMOR_OK; at++) {
		enum word kind = word_kind(invocation, &parser, at);

		if (kind == WORD_SEPARATOR && syntax.takes_program &&
			invocation->operand_count >= syntax.needed) {
			invocation->command_line = at + 1;
			break;
		}
		if (kind == WORD_SEPARATOR && !invocation->has_separator) {
			invocation->has_separator = true;
			if (syntax.takes_program && invocation->operand_count > 0)
				invocation->displaced = at[1];
		} else if (kind != WORD_OPTION) {
			if (command == NULL || command->subcommands != NULL)
				break;
			invocation->operands[invocation->operand_count++] = *at;
		} else {
			char *const *first = at;

			invocation->early_count = invocation->operand_count;
			parser.next = (size_t)(at - words);
			result = read_word(invocation, &parser);
			at = words + parser.next - 1;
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

enum rumor_result
words_select_subcommand(struct invocation *invocation, const char *word)
{
	const struct command *const *at = invocation->command->subcommands;

	for (; at != NULL && *at != NULL; at++) {
		if (strcmp(subcommand_word(*at), word) == 0) {
			invocation->command = *at;
			return RUMOR_OK;
		}
	}

	const char *advice = advice_find(invocation->command->name, word);

	return advice != NULL ? report_usage(invocation, "unknown subcommand %s; %s",
					word, advice)
			      : report_usage(invocation, "unknown subcommand %s", word);
}

char *const *
words_read(struct invocation *invocation, char *const *words)
{
	char *const *at = read_words(invocation, words);

	if (at == NULL || *at == NULL || invocation->command == NULL ||
		invocation->command->subcommands == NULL)
		return at;
	if (words_select_subcommand(invocation, *at) != RUMOR_OK)
		return NULL;
	return read_words(invocation, at + 1);
}

/* --- what the words mean --- */

enum rumor_result
words_read_number(const struct invocation *invocation, const struct option_entry *entry,
	const char *argument, uint64_t *ret_number)
{
	static const struct units_range ranges[] = {
		[OPTION_COUNT] = {UNITS_COUNT, "1", "1000000"},
		/* poll(2) takes an int of milliseconds. */
		[OPTION_TIME] = {UNITS_DURATION, "1ms", "24d"},
		[OPTION_WAIT] = {UNITS_DURATION, "1ms", "24d"},
		[OPTION_PAUSE] = {UNITS_DURATION, "0s", "24d"},
		/* A larger number of milliseconds would not be exact in every JSON
		   reader. */
		[OPTION_TTL] = {UNITS_DURATION, "1ms", "100000000d"},
	};
	char reason[UNITS_REASON_SIZE];
	uint64_t number = 0;

	if (entry->kind == OPTION_WAIT && strcmp(argument, "forever") == 0) {
		*ret_number = OPTION_FOREVER_MS;
		return RUMOR_OK;
	}
	if ((entry->kind != OPTION_TTL || strcmp(argument, "none") != 0) &&
		units_parse(&ranges[entry->kind], argument, &number, reason) != ERR_OK)
		return report_usage(invocation, "--%s: %s", entry->name, reason);
	*ret_number = entry->kind == OPTION_COUNT ? number : number / 1000;
	return RUMOR_OK;
}

/* Returns NULL if the text is not UTF-8. */
static json_t *
split_list(const char *text)
{
	json_t *list = json_array();

	do {
		size_t len = strcspn(text, ",");

		if (json_array_append_new(list, json_stringn(text, len)) != 0) {
			json_decref(list);
			return NULL;
		}
		text += len;
	} while (*text++ == ',');
	return list;
}

static enum rumor_result
put_option(struct invocation *invocation, const struct option_entry *entry,
	const char *argument)
{
	uint64_t number = 0;
	json_t *param;

	if (entry->kind != OPTION_TEXT) {
		enum rumor_result result =
			words_read_number(invocation, entry, argument, &number);

		if (result != RUMOR_OK)
			return result;
		param = json_integer((json_int_t)number);
	} else if (entry->is_list) {
		param = split_list(argument);
	} else {
		param = entry->argument == NULL ? json_true() : json_string(argument);
	}
	return json_object_set_new(invocation->params, entry->param, param) == 0
		       ? RUMOR_OK
		       : report_usage(invocation, "%s is not valid UTF-8", argument);
}

static enum rumor_result
read_options(struct invocation *invocation)
{
	const struct option_parser parser = words_parser(invocation);
	const char *timeout = invocation_given(invocation, "timeout");
	uint64_t timeout_ms = invocation->command->timeout_ms != 0
				      ? invocation->command->timeout_ms
				      : RUMOR_TIMEOUT_MS;
	enum rumor_result result = RUMOR_OK;

	if (timeout != NULL) {
		result = words_read_number(invocation,
			option_find(&parser, "--timeout"), timeout, &timeout_ms);
	}
	invocation->timeout_ms = (unsigned)timeout_ms;
	for (const struct option_entry *entry = invocation->command->options;
		entry != NULL && entry->name != NULL && result == RUMOR_OK; entry++) {
		const char *argument = invocation_given(invocation, entry->name);

		if (argument == NULL && entry->needed != NULL)
			return report_usage(invocation, "%s", entry->needed);
		if (argument == NULL)
			continue;
		if (entry->excludes != NULL &&
			invocation_given(invocation, entry->excludes) != NULL) {
			return report_usage(invocation,
				"--%s and --%s are mutually exclusive", entry->excludes,
				entry->name);
		}
		if (entry->param != NULL)
			result = put_option(invocation, entry, argument);
	}
	return result;
}

static enum rumor_result
refuse_operand(const struct invocation *invocation, struct syntax syntax)
{
	const char *operand = invocation->operands[syntax.known];
	const char *advice = advice_find(invocation->command->name, operand);

	if (invocation->displaced != NULL)
		return report_usage(
			invocation, "expected %s", invocation->command->operands);
	/* Only with --ephemeral does `set` run a program. */
	if (advice == NULL && invocation_given(invocation, "ephemeral") == NULL)
		advice = advice_find(invocation->command->name, ADVICE_OPERAND);
	if (advice == NULL && syntax.takes_program && invocation->command_line == NULL)
		advice = PROGRAM_ADVICE;
	return advice != NULL
		       ? report_usage(invocation, "unexpected argument %s; %s", operand,
				 advice)
		       : report_usage(invocation, "unexpected argument %s", operand);
}

static enum rumor_result
read_operands(struct invocation *invocation)
{
	const struct command *command = invocation->command;
	const struct syntax syntax = words_syntax(command->operands);
	char *const *program = invocation->command_line;

	if (invocation->operand_count < syntax.needed ||
		(program == NULL && syntax.needs_program &&
			invocation->operand_count <= syntax.known))
		return report_usage(invocation, "expected %s", command->operands);
	if (invocation->operand_count > syntax.known && !syntax.repeats)
		return refuse_operand(invocation, syntax);
	if (program == NULL && syntax.needs_program)
		return report_usage(
			invocation, "expected %s; " PROGRAM_ADVICE, command->operands);
	if (program != NULL && program[0] == NULL)
		return report_usage(invocation, "expected a program after --");
	return command->operand_param != NULL && invocation->operand_count > 0
		       ? invocation_put_operand(invocation, 0)
		       : RUMOR_OK;
}

enum rumor_result
words_interpret(struct invocation *invocation)
{
	if (invocation->command_line != NULL &&
		invocation->command->read_separator != NULL)
		invocation->command->read_separator(invocation);

	enum rumor_result result = read_operands(invocation);

	return result == RUMOR_OK ? read_options(invocation) : result;
}
