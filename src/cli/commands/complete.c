/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/words.h"
#include "cli/commands/candidates.h"
#include "cli/commands/table.h"
#include "cli/io/output.h"
#include "client/rumor.h"
#include "os/option.h"

/* Longer than any placeholder in the help. */
#define PLACEHOLDER_SIZE 32

/* The placeholder of an argument can have more than one word in it: "STATE,..." and
 * "PARAMS|-". The first one counts. */
static void
write_candidates(
	const struct invocation *line, const struct typed *typed, const char *text)
{
	char placeholder[PLACEHOLDER_SIZE];

	text += strspn(text, "[");
	snprintf(placeholder, sizeof(placeholder), "%.*s", (int)strcspn(text, "]|,. "),
		text);
	candidates_write(typed, placeholder,
		json_string_value(json_object_get(line->options, "socket")));
}

/* The COMMAND of an option is one for the shell, not one of rumor. */
static void
complete_argument(const struct invocation *line, const struct typed *typed,
	const struct option_entry *option)
{
	if (strcmp(option->argument, "COMMAND") == 0)
		output_text("\tcommands\n");
	else
		write_candidates(line, typed, option->argument);
}

static void
offer_subcommands(const struct command *command, const struct typed *typed)
{
	const struct command *const *at = command != NULL ? command->subcommands : NULL;

	for (; at != NULL && *at != NULL; at++)
		candidate_offer(typed, subcommand_word(*at), (*at)->summary);
}

static void
complete_operand(const struct invocation *line, const struct typed *typed)
{
	const char *operand = line->command->operands;
	const struct syntax syntax = words_syntax(operand);
	size_t index = line->operand_count;

	if (line->command->subcommands != NULL) {
		offer_subcommands(line->command, typed);
		return;
	}
	if (index == 1 && strcmp(line->command->name, "help") == 0) {
		offer_subcommands(command_find(line->operands[0]), typed);
		return;
	}
	if (index >= syntax.known) {
		if (!syntax.repeats)
			return;
		index = syntax.known - 1;
	}
	for (; index > 0; index--)
		operand = strchr(operand, ' ') + 1;
	write_candidates(line, typed, operand);
}

static void
complete_option(const struct invocation *line, const char *word)
{
	const struct option_parser parser = words_parser(line);
	const char *equals = strchr(word, '=');

	if (equals != NULL) {
		const struct option_entry *option = option_find(&parser, word);
		char lead[PLACEHOLDER_SIZE];
		struct typed typed = {.lead = lead, .text = equals + 1};

		snprintf(lead, sizeof(lead), "%.*s", (int)(equals + 1 - word), word);
		if (option != NULL && option->argument != NULL)
			complete_argument(line, &typed, option);
		return;
	}

	struct typed typed = {.lead = "--", .text = word[1] == '-' ? word + 2 : ""};

	for (size_t i = 0; i < 2; i++)
		for (const struct option_entry *option = parser.tables[i];
			option != NULL && option->name != NULL; option++)
			candidate_offer(&typed, option->name, option->summary);
}

/* Reads the words before the one that is being typed. A mistake among them is reported
 * when the command is run. */
static void
read_line(struct invocation *line, char *const *words)
{
	if (freopen("/dev/null", "w", stderr) == NULL)
		return;
	words = words_read(line, words);
	if (words == NULL || *words == NULL)
		return;
	line->command = command_find(*words);
	if (line->command != NULL)
		words_read(line, words + 1);
}

static enum rumor_result
run(struct invocation *invocation)
{
	char *const *words = invocation->command_line;
	bool options_ended = false;
	size_t last;

	for (last = 0; words[last + 1] != NULL; last++)
		options_ended |= strcmp(words[last], "--") == 0;

	char **former = mem_copy(words, (last + 1) * sizeof(*words));
	struct invocation line = {
		.operands = mem_new_array(last + 1, sizeof(*line.operands)),
		.options = json_object(),
	};
	struct typed typed = {.lead = "", .text = words[last]};

	former[last] = NULL;
	read_line(&line, former);
	typed.has_options = !options_ended && line.unfinished == NULL;
	if (line.unfinished != NULL)
		complete_argument(&line, &typed, line.unfinished);
	else if (line.command_line != NULL)
		output_text(
			line.command_line[0] == NULL ? "\tcommands\n" : "\tfiles\n");
	else if (words[last][0] == '-' && !options_ended)
		complete_option(&line, words[last]);
	else if (line.command == NULL)
		candidates_write(&typed, "COMMAND", NULL);
	else
		complete_operand(&line, &typed);
	invocation_fini(&line);
	free(former);
	return RUMOR_OK;
}

const struct command command_complete = {
	.name = "complete",
	.operands = "-- WORD...",
	.summary = "print shell completions",
	.examples = "rumor complete -- get app/",
	.text = "The WORDs are those after `rumor`, up to and including the one being "
		"completed. Each line is a candidate, a tab and a description. A tab "
		"followed by \"files\" or \"commands\" asks the shell to complete file "
		"or command names itself.",
	.run = run,
};
