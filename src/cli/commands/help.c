/* SPDX-License-Identifier: MIT */
#include <stdio.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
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
write_program_help(void)
{
	output_text("Usage: rumor [OPTION...] COMMAND [ARGUMENT...]\n\n"
		    "Read and write a replicated key-value store, and manage its "
		    "cluster, through the\nlocal rumord.\n\nCommands:\n");
	for (size_t i = 0; commands[i] != NULL; i++) {
		const struct command *command = commands[i];
		char left[64];

		snprintf(left, sizeof(left), "%s %s", command->name, command->operands);
		write_row(left, command->summary);
	}
	output_text("\nOptions:\n");
	write_options(program_options);
	output_text("\nExit status: 0 success; 1 not found or false; 2 invalid usage "
		    "or input;\n"
		    "3 daemon unreachable; 4 timeout; 5 conflict; 6 permission denied; "
		    "7 rejected.\n\n"
		    "See `rumor help COMMAND` or rumor(1) for details.\n");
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
write_command_help(const struct command *command)
{
	output_line("Usage: rumor %s [OPTION...]%s%s", command->name,
		command->operands[0] != '\0' ? " " : "", command->operands);
	output_text("\n");
	output_line("%c%s.", command->summary[0] - 'a' + 'A', command->summary + 1);
	if (command->text != NULL) {
		output_text("\n");
		write_wrapped(command->text);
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
	const struct command *command;

	if (invocation->operand_count == 0) {
		write_program_help();
		return RUMOR_OK;
	}
	command = command_find(invocation->operands[0]);
	if (command == NULL)
		return RUMOR_INVALID;
	write_command_help(command);
	return RUMOR_OK;
}

const struct command command_help = {
	.name = "help",
	.operands = "[COMMAND]",
	.summary = "print help for a command, or list the commands",
	.run = run,
};
