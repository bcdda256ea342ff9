/* SPDX-License-Identifier: MIT */
#include "cli/run/child.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/run/descendants.h"
#include "cli/run/guard.h"

#define KILL_INTERVAL_MS 10

static bool
has_children(void)
{
	siginfo_t info;

	return waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0;
}

static void
kill_descendants(void)
{
	bool has_reported = false;

	for (;;) {
		while (waitpid(-1, NULL, WNOHANG) > 0) {
		}
		if (!has_children())
			return;

		pid_t survivor = descendants_signal(SIGKILL, 0, false);

		if (survivor != 0 && !has_reported)
			descendant_report_survivor(survivor, SURVIVOR_OUTLIVES_LOCK);
		has_reported |= survivor != 0;
		poll(NULL, 0, KILL_INTERVAL_MS);
	}
}

static bool
is_executable(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
	       access(path, X_OK) == 0;
}

bool
child_is_runnable(const char *program)
{
	const char *at = getenv("PATH");

	if (strchr(program, '/') != NULL)
		return is_executable(program);
	while (at != NULL) {
		int len = (int)strcspn(at, ":");
		char *path =
			mem_format("%.*s%s%s", len, at, len > 0 ? "/" : "", program);
		bool is_found = is_executable(path);

		free(path);
		if (is_found || at[len] == '\0')
			return is_found;
		at += len + 1;
	}
	return true;
}

void
child_export(const char *name, const char *value)
{
	if (setenv(name, value, 1) != 0)
		mem_fail();
}

void
child_init(struct child *child)
{
	*child = (struct child){.fd = -1};
}

void
child_fini(struct child *child)
{
	if (!child_runs(child))
		return;
	shutdown(child->fd, SHUT_WR);
	child_wait(child);
}

bool
child_try_start(struct child *child, const struct child_setup *setup)
{
	int ends[2];

	assert(!child_runs(child));
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return false;
	child_init(child);
	child->has_lock = setup->rumor != NULL;
	/* Children from before execve(2) could not be told from those of the program.
	 */
	child->adopts_orphans = child->has_lock && !has_children() &&
				prctl(PR_SET_CHILD_SUBREAPER, 1) == 0;
	child->guard = fork();
	if (child->guard == 0) {
		close(ends[0]);
		guard_run(setup, ends[1]);
	}
	close(ends[1]);
	if (child->guard < 0) {
		close(ends[0]);
		child_init(child);
		return false;
	}
	child->fd = ends[0];
	return true;
}

void
child_start(struct child *child, const struct child_setup *setup)
{
	if (!child_try_start(child, setup))
		guard_fail();
}

bool
child_try_shell(struct child *child, const char *command, struct child_setup setup)
{
	const char *const words[] = {"/bin/sh", "-c", command, NULL};

	setup.command_line = child_words(words);
	return child_try_start(child, &setup);
}

bool
child_runs(const struct child *child)
{
	return child->guard > 0;
}

static void
give_order(const struct child *child, struct guard_order order)
{
	if (child_runs(child))
		send(child->fd, &order, sizeof(order), MSG_NOSIGNAL);
}

void
child_signal(const struct child *child, int signal, bool is_group_wide)
{
	give_order(child, (struct guard_order){signal, is_group_wide});
}

void
child_stop(const struct child *child)
{
	give_order(child, (struct guard_order){0});
}

bool
child_receive(struct child *child)
{
	struct guard_notice notice;
	ssize_t got = recv(child->fd, &notice, sizeof(notice), 0);

	/* The guard has exited without reading an order. Its notices are still there.
	 */
	if (got < 0 && errno == ECONNRESET)
		got = recv(child->fd, &notice, sizeof(notice), 0);

	bool is_guard_killed = got != sizeof(notice);

	/* Then so was the program. */
	if (is_guard_killed)
		notice = (struct guard_notice){.has_ended = true, .status = SIGKILL};
	child->is_lock_lost |= notice.is_lock_lost != 0;
	child->is_ending = !notice.has_ended;
	if (!notice.has_ended)
		return false;
	close(child->fd);
	/* In process 1 the kernel reaps the guard, and this only waits for its end. */
	if (!notice.is_lock_kept)
		waitpid(child->guard, NULL, 0);
	if (is_guard_killed && child->adopts_orphans)
		kill_descendants();
	child->guard = 0;
	child->fd = -1;
	child->is_lock_kept = notice.is_lock_kept != 0;
	child->status = WIFSIGNALED(notice.status) ? 128 + WTERMSIG(notice.status)
						   : WEXITSTATUS(notice.status);
	return true;
}

int
child_wait(struct child *child)
{
	while (!child_receive(child)) {
	}
	return child->status;
}
