/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/words.h"
#include "cli/commands/table.h"
#include "cli/io/output.h"
#include "client/rumor.h"
#include "os/option.h"

#define WIDTH 80
#define COLUMN_WIDTH_MAX 24

/* Writes two columns; if the first is too wide, the second on the next line. */
static void
write_row(const char *left, const char *right)
{
	if (strlen(left) > COLUMN_WIDTH_MAX) {
		output_line("  %s", left);
		left = "";
	}
	output_line("  %-*s  %s", COLUMN_WIDTH_MAX, left, right);
}

static void
write_options(const struct option_entry *entry)
{
	char left[OPTION_TEXT_SIZE];

	for (; entry != NULL && entry->name != NULL; entry++)
		write_row(option_format(entry, left), entry->summary);
}

static void
write_commands(const struct command *const *list, bool are_subcommands)
{
	const struct command_group *group = command_groups;

	for (; *list != NULL; list++) {
		const struct command *command = *list;
		char left[64];

		if (command == group->first) {
			output_text("\n");
			output_line("%s:", group->heading);
			group++;
		}
		snprintf(left, sizeof(left), "%s %s",
			are_subcommands ? subcommand_word(command) : command->name,
			command->operands);
		write_row(left, command->summary);
	}
}

static void
write_program_help(void)
{
	output_text("Usage: rumor [OPTION...] COMMAND [ARGUMENT...]\n\n"
		    "Read and write a replicated key-value store, and manage its "
		    "cluster, through the\nlocal rumord.\n");
	write_commands(commands, false);
	output_text("\nOptions:\n");
	write_options(program_options);
	output_text(
		"\nExit status: 0 success; 1 not found or false; 2 invalid usage "
		"or input;\n"
		"3 daemon unreachable; 4 timeout; 5 conflict; 6 permission denied; "
		"7 rejected;\n8 out of memory.\n\n"
		"See `rumor help COMMAND` for examples and options, or rumor(1).\n");
}

/* Writes a text in lines of at most WIDTH characters. */
static void
write_wrapped(const char *text)
{
	while (*text != '\0') {
		size_t len = strlen(text);

		if (len > WIDTH) {
			len = WIDTH;
			while (text[len] != ' ')
				len--;
		}
		output_bytes(bytes_of(text, len));
		output_text("\n");
		text += len + (text[len] == ' ');
	}
}

static void
write_examples(const char *lines)
{
	output_text(strchr(lines, '\n') != NULL ? "\nExamples:\n" : "\nExample:\n");
	while (*lines != '\0') {
		size_t len = strcspn(lines, "\n");

		output_line("  %.*s", (int)len, lines);
		lines += len + (lines[len] == '\n');
	}
}

static void
write_command_help(const struct command *command)
{
	output_line("Usage: rumor %s [OPTION...]%s%s", command->name,
		command->operands[0] != '\0' ? " " : "", command->operands);
	output_text("\n");
	output_line("%c%s.", command->summary[0] - 'a' + 'A', command->summary + 1);
	write_examples(command->examples);
	if (command->text != NULL) {
		output_text("\n");
		write_wrapped(command->text);
	}
	if (command->subcommands != NULL) {
		output_text("\nSubcommands:\n");
		write_commands(command->subcommands, true);
	}
	output_text("\nOptions:\n");
	write_options(command->options);
	write_options(shared_options);
	if (command->timeout_ms != 0) {
		output_text("\n");
		output_line("The default --timeout for this command is %us.",
			command->timeout_ms / 1000);
	}
}

static enum rumor_result
run(struct invocation *invocation)
{
	if (invocation->operand_count == 0) {
		write_program_help();
		return RUMOR_OK;
	}

	/* --help passes the name of a subcommand, which has both words. */
	const char *first = invocation->operands[0];
	size_t len = strcspn(first, " ");
	const char *second =
		invocation->operand_count > 1 ? invocation->operands[1] : NULL;
	char *name = mem_format("%.*s", (int)len, first);
	struct invocation topic = {.command = command_find(name)};

	free(name);
	if (topic.command == NULL)
		return RUMOR_INVALID;
	if (first[len] == ' ')
		second = first + len + 1;
	if (second != NULL && topic.command->subcommands == NULL)
		return report_usage(invocation, "unexpected argument %s", second);
	if (second != NULL && words_select_subcommand(&topic, second) != RUMOR_OK)
		return RUMOR_INVALID;
	write_command_help(topic.command);
	return RUMOR_OK;
}

const struct command command_help = {
	.name = "help",
	.operands = "[COMMAND] [SUBCOMMAND]",
	.summary = "print help for a command, or list the commands",
	.examples = "rumor help release push",
	.run = run,
};
