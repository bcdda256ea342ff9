/* SPDX-License-Identifier: MIT */

/*
 * Lists the commands of rumor and their options, one a line, with tabs between the
 * fields. The options of the program itself belong to the command "rumor".
 *
 *   command  COMMAND
 *   option   COMMAND  --NAME or -LETTER  if repeated: last, combine or error
 */

#include <stdio.h>

#include "cli/args/command.h"
#include "cli/commands/table.h"

static const char *
repetition(const struct option_entry *option)
{
	if (option->is_single)
		return "error";
	return option->is_list || option->is_repeatable ? "combine" : "last";
}

static void
print_options(const char *command, const struct option_entry *option)
{
	for (; option != NULL && option->name != NULL; option++) {
		printf("option\t%s\t--%s\t%s\n", command, option->name,
			repetition(option));
		if (option->letter != 0)
			printf("option\t%s\t-%c\t%s\n", command, option->letter,
				repetition(option));
	}
}

static void
print_command(const struct command *command)
{
	printf("command\t%s\n", command->name);
	print_options(command->name, command->options);
}

int
main(void)
{
	print_options("rumor", program_options);
	for (size_t i = 0; commands[i] != NULL; i++) {
		const struct command *const *subcommands = commands[i]->subcommands;

		print_command(commands[i]);
		for (; subcommands != NULL && *subcommands != NULL; subcommands++)
			print_command(*subcommands);
	}
	return 0;
}
