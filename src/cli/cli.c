/* SPDX-License-Identifier: MIT */
#include "cli/cli.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/args/invocation.h"
#include "cli/args/words.h"
#include "cli/commands/table.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/signals.h"
#include "client/rumor.h"
#include "os/pid1.h"

/* Opens /dev/null in place of each standard file that is closed. Otherwise the
 * connection to the daemon could become standard output, and the daemon would receive
 * what is printed. /dev/null is opened in the wrong mode, so that using it is still an
 * error. */
static void
occupy_standard_files(void)
{
	for (int fd = 0; fd <= 2; fd++) {
		if (fcntl(fd, F_GETFD) < 0) {
			int mode = fd == STDIN_FILENO ? O_WRONLY : O_RDONLY;

			if (open("/dev/null", mode) != fd)
				exit(RUMOR_INVALID);
		}
	}
}

/* Replaces the command by `help`, for this command if there is one. */
static void
turn_into_help(struct invocation *invocation)
{
	invocation->operand_count = 0;
	if (invocation->command != NULL)
		invocation->operands[invocation->operand_count++] =
			invocation->command->name;
	invocation->command = command_find("help");
}

enum rumor_result
invocation_init(struct invocation *invocation, int argc, char **argv)
{
	*invocation = (struct invocation){
		.operands =
			mem_new_array((size_t)argc + 1, sizeof(*invocation->operands)),
		.options = json_object(),
		.sequence = json_array(),
		.params = json_object(),
	};

	char *const *words = words_read(invocation, argv + 1);

	if (words != NULL && invocation_given(invocation, "help") == NULL) {
		if (invocation_given(invocation, "version") != NULL) {
			invocation->command = command_find("version");
			return RUMOR_OK;
		}
		if (*words == NULL)
			return report_usage(
				invocation, "missing command, such as status or list");
		invocation->command = command_find(*words);
		if (invocation->command == NULL)
			return RUMOR_INVALID;
		words = words_read(invocation, words + 1);
	}
	if (words == NULL)
		return RUMOR_INVALID;
	if (invocation_given(invocation, "help") != NULL) {
		turn_into_help(invocation);
		return RUMOR_OK;
	}
	return words_interpret(invocation);
}

/* As in `mirror PREFIX -- PROGRAM`, which lacks its directory. */
static enum rumor_result
check_displaced_program(const struct invocation *invocation)
{
	if (invocation->command_line != NULL || invocation->displaced == NULL ||
		!hint_names_program(invocation->displaced))
		return RUMOR_OK;
	return report_usage(invocation,
		"expected %s; if %s is not the program, omit the -- before it",
		invocation->command->operands, invocation->displaced);
}

int
cli_main(int argc, char **argv)
{
	struct invocation invocation;

	/* jansson does not survive a failed allocation. */
	json_set_alloc_funcs(mem_allocate, free);
	signals_save();
	pid1_init();
	occupy_standard_files();
	signal(SIGPIPE, SIG_IGN);

	enum rumor_result result = invocation_init(&invocation, argc, argv);

	if (result == RUMOR_OK)
		result = check_displaced_program(&invocation);
	if (result == RUMOR_OK)
		result = invocation.command->run != NULL
				 ? invocation.command->run(&invocation)
				 : daemon_call(&invocation);
	invocation_fini(&invocation);
	return (int)output_finish(result);
}
