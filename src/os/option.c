/* SPDX-License-Identifier: MIT */
#include "os/option.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/edit_distance.h"

/* Finds an option by `name`, or by `letter` if that is not 0. */
static const struct option_entry *
find(const struct option_parser *parser, char letter, const char *name, size_t len)
{
	for (size_t i = 0; i < 2; i++)
		for (const struct option_entry *entry = parser->tables[i];
			entry != NULL && entry->name != NULL; entry++)
			if (letter != '\0'
					? entry->letter == letter
					: strlen(entry->name) == len &&
						  strncmp(entry->name, name, len) == 0)
				return entry;
	return NULL;
}

const struct option_entry *
option_find(const struct option_parser *parser, const char *word)
{
	if (strncmp(word, "--", 2) == 0)
		return find(parser, '\0', word + 2, strcspn(word + 2, "="));
	return find(parser, word[0], "", 0);
}

size_t
option_distance(const char *typed, const char *name)
{
	size_t typed_len = strlen(typed);
	size_t len = strlen(name) < typed_len ? strlen(name) : typed_len;

	return len >= 3 && strncasecmp(typed, name, len) == 0
		       ? 1
		       : edit_distance(typed, name);
}

const struct option_entry *
option_find_similar(const struct option_parser *parser, const char *word)
{
	const struct option_entry *nearest = NULL;
	char typed[OPTION_TEXT_SIZE];

	word += strspn(word, "-");
	snprintf(typed, sizeof(typed), "%.*s", (int)strcspn(word, "="), word);
	if (strlen(typed) < 3)
		return NULL;

	/* Two errors turn a short word into an unrelated one. */
	size_t limit = strlen(typed) < 6 ? 2 : 3;

	for (size_t i = 0; i < 2; i++) {
		for (const struct option_entry *entry = parser->tables[i];
			entry != NULL && entry->name != NULL; entry++) {
			size_t distance = option_distance(typed, entry->name);

			if (strcmp(typed, entry->name) == 0)
				return entry;
			if (distance < limit) {
				nearest = entry;
				limit = distance;
			}
		}
	}
	return nearest;
}

static enum err
fail(struct option_parser *parser, enum err err, const char *given, const char *problem)
{
	if (err == ERR_NOT_FOUND)
		snprintf(parser->error, sizeof(parser->error), "%s %s", problem, given);
	else
		snprintf(parser->error, sizeof(parser->error), "option %s %s", given,
			problem);
	parser->argument = NULL;
	return err;
}

/* `attached` is what follows the option in its word, or NULL. */
static enum err
read_argument(struct option_parser *parser, const char *given, const char *attached)
{
	if (parser->entry == NULL) {
		const struct option_entry *similar =
			option_find_similar(parser, parser->words[parser->next - 1]);

		if (similar != NULL)
			snprintf(parser->advice, sizeof(parser->advice),
				"; did you mean --%s?", similar->name);
		return fail(parser, ERR_NOT_FOUND, given, "unknown option");
	}
	if (parser->entry->argument == NULL && attached != NULL)
		return fail(parser, ERR_INVALID, given, "takes no argument");
	if (parser->entry->argument == NULL)
		parser->argument = "";
	else if (attached != NULL)
		parser->argument = attached;
	else if (parser->next < parser->count)
		parser->argument = parser->words[parser->next++];
	else
		return fail(parser, ERR_MALFORMED, given, "requires an argument");
	return ERR_OK;
}

static enum err
read_letter(struct option_parser *parser, const char *letters)
{
	const char given[] = {'-', letters[0], '\0'};
	const char *rest = letters[1] != '\0' ? letters + 1 : NULL;

	parser->entry = find(parser, letters[0], "", 0);

	bool takes_rest = parser->entry != NULL && parser->entry->argument != NULL;

	parser->letters = takes_rest ? NULL : rest;
	return read_argument(parser, given, takes_rest ? rest : NULL);
}

enum err
option_read(struct option_parser *parser)
{
	if (parser->letters != NULL)
		return read_letter(parser, parser->letters);

	const char *word = parser->words[parser->next++];
	const char *equals = strchr(word, '=');
	char given[OPTION_TEXT_SIZE / 2];

	if (word[1] != '-')
		return read_letter(parser, word + 1);
	parser->entry = option_find(parser, word);
	snprintf(given, sizeof(given), "%.*s", (int)strcspn(word, "="), word);
	return read_argument(parser, given, equals != NULL ? equals + 1 : NULL);
}

bool
option_next(struct option_parser *parser)
{
	bool has_separator = false;

	if (parser->letters != NULL)
		return option_read(parser) == ERR_OK;
	for (; parser->next < parser->count; parser->next++) {
		const char *word = parser->words[parser->next];

		if (!has_separator && strcmp(word, "--") == 0)
			has_separator = true;
		else if (!has_separator && word[0] == '-' && word[1] != '\0')
			return option_read(parser) == ERR_OK;
		else if (parser->operand == NULL)
			parser->operand = word;
	}
	if (parser->operand != NULL)
		snprintf(parser->error, sizeof(parser->error),
			"unexpected argument '%s'", parser->operand);
	return false;
}

const char *
option_format(const struct option_entry *entry, char text[OPTION_TEXT_SIZE])
{
	const char letter[] = {'-', entry->letter, ',', ' ', '\0'};

	snprintf(text, OPTION_TEXT_SIZE, "%s--%s%s%s",
		entry->letter != '\0' ? letter : "    ", entry->name,
		entry->argument != NULL ? " " : "",
		entry->argument != NULL ? entry->argument : "");
	return text;
}

void
option_print_table(const struct option_entry *table, int column_width)
{
	char text[OPTION_TEXT_SIZE];

	for (; table->name != NULL; table++)
		printf("  %-*s %s\n", column_width, option_format(table, text),
			table->summary);
}
