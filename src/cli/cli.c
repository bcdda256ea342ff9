/* SPDX-License-Identifier: MIT */
#include "cli/cli.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/args/invocation.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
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

int
cli_main(int argc, char **argv)
{
	struct invocation invocation;

	pid1_init();
	occupy_standard_files();
	signal(SIGPIPE, SIG_IGN);

	enum rumor_result result = invocation_init(&invocation, argc, argv);

	if (result == RUMOR_OK) {
		result = invocation.command->run != NULL
				 ? invocation.command->run(&invocation)
				 : daemon_call(&invocation);
	}
	daemon_warn_if_incomplete(&invocation);
	invocation_fini(&invocation);
	return (int)output_finish(result);
}
