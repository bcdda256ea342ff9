/* SPDX-License-Identifier: MIT */
#include "cli/run/signals.h"

#include <signal.h>
#include <stdcountof.h>
#include <stddef.h>

/* The real-time signals follow; the command leaves their dispositions alone. */
#define STANDARD_SIGNAL_MAX 31

static const int exit_signals[] = {SIGHUP, SIGINT, SIGTERM};
#define EXIT_SIGNAL_COUNT countof(exit_signals)

static sigset_t ignored;
static sigset_t blocked;

void
signals_save(void)
{
	sigprocmask(SIG_BLOCK, NULL, &blocked);
	sigemptyset(&ignored);
	for (int number = 1; number <= STANDARD_SIGNAL_MAX; number++) {
		struct sigaction action;

		if (sigaction(number, NULL, &action) == 0 &&
			action.sa_handler == SIG_IGN)
			sigaddset(&ignored, number);
	}
}

void
signals_restore(void)
{
	for (int number = 1; number <= STANDARD_SIGNAL_MAX; number++)
		signal(number, sigismember(&ignored, number) == 1 ? SIG_IGN : SIG_DFL);
	sigprocmask(SIG_SETMASK, &blocked, NULL);
}

bool
signals_is_disabled(int number)
{
	return sigismember(&ignored, number) == 1 || sigismember(&blocked, number) == 1;
}

void
signals_block_exit(sigset_t *ret_before)
{
	sigset_t set;

	sigemptyset(&set);
	for (size_t i = 0; i < EXIT_SIGNAL_COUNT; i++)
		sigaddset(&set, exit_signals[i]);
	sigprocmask(SIG_BLOCK, &set, ret_before);
}

bool
signals_is_exit_pending(void)
{
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < EXIT_SIGNAL_COUNT; i++)
		if (sigismember(&pending, exit_signals[i]) == 1 &&
			!signals_is_disabled(exit_signals[i]))
			return true;
	return false;
}
