/* SPDX-License-Identifier: MIT */
#include "os/pid1.h"

#include <errno.h>
#include <signal.h>
#include <stdcountof.h>
#include <stddef.h>
#include <sys/wait.h>
#include <unistd.h>

static void
set_action(int number, void (*handler)(int), int flags)
{
	struct sigaction action = {.sa_handler = handler, .sa_flags = flags};

	sigemptyset(&action.sa_mask);
	sigaction(number, &action, NULL);
}

void
pid1_init(void)
{
	static const int fatal[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM};

	if (getpid() != 1)
		return;
	for (size_t i = 0; i < countof(fatal); i++) {
		struct sigaction inherited;

		if (sigaction(fatal[i], NULL, &inherited) == 0 &&
			inherited.sa_handler == SIG_DFL)
			set_action(fatal[i], pid1_exit_by_signal, 0);
	}
	pid1_resume_reaping();
}

void
pid1_pause_reaping(void)
{
	set_action(SIGCHLD, SIG_DFL, 0);
}

void
pid1_resume_reaping(void)
{
	int error = errno;

	if (getpid() != 1)
		return;
	/* Unlike SIG_IGN, the flag does not survive execve(2). */
	set_action(SIGCHLD, SIG_DFL, SA_NOCLDWAIT);
	while (waitpid(-1, NULL, WNOHANG) > 0) {
	}
	errno = error;
}

void
pid1_exit_by_signal(int number)
{
	sigset_t signals;

	sigemptyset(&signals);
	sigaddset(&signals, number);
	set_action(number, SIG_DFL, 0);
	raise(number);
	sigprocmask(SIG_UNBLOCK, &signals, NULL);
	_exit(128 + number);
}
