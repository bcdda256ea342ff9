/* SPDX-License-Identifier: MIT */
#include "cli/run/child.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/now.h"
#include "cli/args/report.h"
#include "client/rumor.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/pid1.h"

/* The time between SIGTERM and SIGKILL. */
#define GRACE_S 5

/* What the guard is told instead of the number of a signal. */
#define ORDER_STOP 0

static pid_t
start_process(void)
{
	pid_t pid = fork();

	if (pid < 0) {
		report(RUMOR_REFUSED, "cannot start a process: %s", strerror(errno));
		_exit(CHILD_NOT_RUNNABLE);
	}
	return pid;
}

/* --- the program --- */

/* Returns a file with these bytes, from which they are read. A program that does not
 * read does not hold up the command, as it would with a pipe. */
static int
open_input(struct bytes input)
{
	int fd = memfd_create("input", MFD_CLOEXEC);
	bool is_complete =
		fd >= 0 && file_write_all(fd, input) && lseek(fd, 0, SEEK_SET) == 0;

	return is_complete ? fd : -1;
}

static _Noreturn void
become_program(const struct child_setup *setup, pid_t guard)
{
	char *const *command_line = setup->command_line;
	const char *const *variable = setup->environment;
	sigset_t none;

	/* If the guard is killed, at least the program ends with it. */
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != guard)
		_exit(CHILD_NOT_RUNNABLE);
	if ((setup->has_input && dup2(open_input(setup->input), STDIN_FILENO) < 0) ||
		(setup->output > 0 && dup2(setup->output, STDOUT_FILENO) < 0)) {
		report(RUMOR_INVALID, "cannot prepare the input or output of %s: %s",
			command_line[0], strerror(errno));
		_exit(CHILD_NOT_RUNNABLE);
	}
	for (; variable != NULL && *variable != NULL; variable++)
		putenv(mem_copy_string(*variable));
	signal(SIGPIPE, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	execvp(command_line[0], command_line);

	int error = errno;

	report(RUMOR_INVALID, "cannot run %s: %s", command_line[0], strerror(error));
	_exit(error == ENOENT ? CHILD_NOT_FOUND : CHILD_NOT_RUNNABLE);
}

/* --- the guard --- */

struct guard {
	int leash;        /* to the command; closed when that ends */
	pid_t program;    /* 0 once it has ended */
	int status;       /* of the program, as waitpid() returns it */
	bool is_alone;    /* the command has ended */
	time_t kill_at_s; /* on the monotonic clock; 0 unless all are to end */
};

static time_t
now_s(void)
{
	return (time_t)(clock_us(CLOCK_MONOTONIC) / SECOND_US);
}

/* Returns the parent of a process; 0 if the process has gone. */
static pid_t
parent_of(pid_t pid)
{
	char path[64];
	char line[512];

	snprintf(path, sizeof(path), "/proc/%ld/stat", (long)pid);

	FILE *file = fopen(path, "re");
	size_t len = file != NULL ? fread(line, 1, sizeof(line) - 1, file) : 0;

	if (file != NULL)
		fclose(file);
	line[len] = '\0';

	/* "1 (name) S 0 ...": the name can contain any character. */
	const char *after_name = strrchr(line, ')');

	return after_name != NULL && strlen(after_name) > 4
		       ? (pid_t)strtoul(after_name + 4, NULL, 10)
		       : 0;
}

/* Whether this process, or one that it descends from, was started by the program. */
static bool
is_started(pid_t pid, const struct guard *guard)
{
	pid_t parent = parent_of(pid);

	while (parent > 1 && parent != getpid())
		parent = parent_of(parent);
	return parent == getpid() && pid != guard->program;
}

/* Sends a signal to the program and all that it has started, also to those whose own
 * parents have gone: they are children of the guard now. */
static void
signal_all(const struct guard *guard, int number)
{
	DIR *processes = opendir("/proc");
	const struct dirent *entry;

	if (guard->program != 0)
		kill(guard->program, number);
	while (processes != NULL && (entry = readdir(processes)) != NULL) {
		pid_t pid = (pid_t)strtoul(entry->d_name, NULL, 10);

		if (pid > 0 && is_started(pid, guard))
			kill(pid, number);
	}
	if (processes != NULL)
		closedir(processes);
}

static _Noreturn void
guard_end(const struct guard *guard)
{
	send(guard->leash, &guard->status, sizeof(guard->status), MSG_NOSIGNAL);
	_exit(0);
}

static void
guard_stop(struct guard *guard)
{
	if (guard->kill_at_s != 0)
		return;
	guard->kill_at_s = now_s() + GRACE_S;
	signal_all(guard, SIGTERM);
}

static void
guard_note_end(struct guard *guard, pid_t pid, int status)
{
	if (pid != guard->program)
		return;
	guard->program = 0;
	guard->status = status;
	if (WIFSIGNALED(status))
		guard_stop(guard);
}

/* What is started meanwhile is killed in the next round. */
static _Noreturn void
guard_kill_all(struct guard *guard)
{
	int status;
	pid_t pid;

	do {
		signal_all(guard, SIGKILL);
		pid = wait(&status);
		guard_note_end(guard, pid, status);
	} while (pid > 0);
	guard_end(guard);
}

/* Takes note of the processes that have ended. */
static void
guard_reap(struct guard *guard)
{
	int status;
	pid_t pid;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
		guard_note_end(guard, pid, status);
	if (pid < 0 || (guard->program == 0 && guard->kill_at_s == 0))
		guard_end(guard);
}

/* Follows an order of the command. Without one, the command has ended. */
static void
guard_obey(struct guard *guard)
{
	int order;

	if (recv(guard->leash, &order, sizeof(order), 0) != sizeof(order)) {
		guard->is_alone = true;
		order = ORDER_STOP;
	}
	if (order == ORDER_STOP)
		guard_stop(guard);
	else if (guard->program != 0)
		kill(guard->program, order);
}

static _Noreturn void
become_guard(const struct child_setup *setup, int leash)
{
	struct guard guard = {.leash = leash};
	sigset_t signals;
	pid_t self = getpid();

	/* Another name, so that `killall rumor` leaves somebody to clean up. */
	prctl(PR_SET_NAME, "rumor-guard");
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	pid1_pause_reaping();
	sigfillset(&signals);
	sigprocmask(SIG_SETMASK, &signals, NULL);
	sigemptyset(&signals);
	sigaddset(&signals, SIGCHLD);

	struct pollfd polls[] = {
		{.fd = leash, .events = POLLIN},
		{.fd = signalfd(-1, &signals, SFD_CLOEXEC), .events = POLLIN},
	};

	guard.program = start_process();
	if (guard.program == 0)
		become_program(setup, self);
	for (;;) {
		struct signalfd_siginfo info;
		time_t left_s = guard.kill_at_s - now_s();

		if (guard.kill_at_s != 0 && left_s <= 0)
			guard_kill_all(&guard);
		polls[0].fd = guard.is_alone ? -1 : leash;
		poll(polls, 2, guard.kill_at_s != 0 ? (int)left_s * 1000 : -1);
		if (polls[0].revents != 0)
			guard_obey(&guard);
		if (polls[1].revents != 0 &&
			read(polls[1].fd, &info, sizeof(info)) == sizeof(info))
			guard_reap(&guard);
	}
}

/* --- the command --- */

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

void
child_start(struct child *child, const struct child_setup *setup)
{
	int ends[2];

	assert(!child_runs(child));
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		abort();
	child->guard = start_process();
	if (child->guard == 0) {
		close(ends[0]);
		become_guard(setup, ends[1]);
	}
	close(ends[1]);
	child->fd = ends[0];
}

bool
child_runs(const struct child *child)
{
	return child->guard > 0;
}

static void
give_order(const struct child *child, int order)
{
	if (child_runs(child))
		send(child->fd, &order, sizeof(order), MSG_NOSIGNAL);
}

void
child_signal(const struct child *child, int signal)
{
	give_order(child, signal);
}

void
child_stop(const struct child *child)
{
	give_order(child, ORDER_STOP);
}

int
child_wait(struct child *child)
{
	int status;

	/* If the guard was killed, so was the program. */
	if (recv(child->fd, &status, sizeof(status), 0) != sizeof(status))
		status = SIGKILL;
	close(child->fd);
	/* In process 1 the kernel reaps the guard, and this only waits for its end. */
	waitpid(child->guard, NULL, 0);
	child_init(child);
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}
