/* SPDX-License-Identifier: MIT */
#include "cli/run/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/descendants.h"
#include "cli/run/signals.h"
#include "client/rumor.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/pid1.h"

/* The default time between SIGTERM and SIGKILL. */
#define STOP_MS 5000

/* The longest sleep after the program has exited or was asked to. SIGKILL is repeated
 * at this interval, setsid(2) in a descendant causes no event, and the timeout of
 * poll(2) does not advance while the host is suspended. */
#define TICK_MS 100

/* How long the command waits for descendants to exit or detach before it leaves the
 * lock to them. A daemon often calls setsid(2) after its parent has exited. */
#define DETACH_MS 200

struct guard {
	int command_fd;   /* -1 once the command has exited or need not wait any more */
	int signal_fd;    /* for SIGCHLD */
	pid_t group;      /* the process group of the command */
	pid_t session;    /* and its session */
	pid_t program;    /* 0 once it has exited */
	uint64_t exit_ms; /* when that was */
	bool has_children;
	bool is_interrupted; /* the program was sent a signal that asks it to exit */
	bool stops_descendants;
	bool is_server;
	bool has_reported_survivor;
	unsigned stop_ms;
	uint64_t kill_ms;    /* when SIGKILL is due; 0 until SIGTERM is sent */
	struct rumor *rumor; /* NULL without a lock */
	unsigned lock_id;
	pid_t background; /* a descendant for which the lock is kept, or 0 */
	struct guard_notice notice;
};

void
guard_fail(void)
{
	report_note("cannot start a process: %s", strerror(errno));
	_exit(CHILD_NOT_RUNNABLE);
}

/* --- the program --- */

/* Makes a file with these bytes the standard input. A program that does not read does
 * not hold up the command, as it would with a pipe. */
static bool
redirect_input(struct bytes input)
{
	int fd = memfd_create("input", MFD_CLOEXEC);

	return fd >= 0 && file_write_all(fd, input) && lseek(fd, 0, SEEK_SET) == 0 &&
	       dup2(fd, STDIN_FILENO) >= 0;
}

void
guard_execute(char *const *command_line, char *const *environment)
{
	signals_restore();
	execvpe(command_line[0], command_line, environment);

	int error = errno;

	report_note("cannot run %s: %s%s", command_line[0], strerror(error),
		strchr(command_line[0], ' ') != NULL &&
				access(command_line[0], F_OK) != 0
			? "; give each argument as its own word, or use sh -c"
			: "");
	_exit(error == ENOENT ? CHILD_NOT_FOUND : CHILD_NOT_RUNNABLE);
}

static _Noreturn void
become_program(const struct child_setup *setup, pid_t guard)
{
	char *const *command_line = setup->command_line;
	const char *const *variable = setup->environment;

	/* If the guard is killed, at least the program ends with it. */
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != guard)
		_exit(CHILD_NOT_RUNNABLE);
	if ((setup->has_input && !redirect_input(setup->input)) ||
		(setup->output > 0 && dup2(setup->output, STDOUT_FILENO) < 0) ||
		(setup->merges_errors && dup2(setup->output, STDERR_FILENO) < 0)) {
		report_note("cannot prepare the input or output of %s: %s",
			command_line[0], strerror(errno));
		_exit(CHILD_NOT_RUNNABLE);
	}
	for (; variable != NULL && *variable != NULL; variable++)
		if (putenv(mem_copy_string(*variable)) != 0)
			mem_fail();
	guard_execute(command_line,
		setup->whole_environment != NULL ? setup->whole_environment : environ);
}

/* --- stopping --- */

/* The program gets the signal even if /proc is not mounted. Returns a process that may
 * not be signalled, or 0. */
static pid_t
signal_all(const struct guard *guard, int number)
{
	bool is_denied =
		guard->program != 0 && !descendant_signal(guard->program, number);
	pid_t survivor = 0;

	if (guard->has_children)
		survivor = descendants_signal(
			number, guard->program, guard->is_server && number == SIGTERM);
	return is_denied ? guard->program : survivor;
}

/* The guard reports a survivor itself, since the command may have been killed. While
 * standard error is blocked, that is left to a later attempt. */
static void
kill_all(struct guard *guard)
{
	struct pollfd log = {.fd = STDERR_FILENO, .events = POLLOUT};
	pid_t survivor = signal_all(guard, SIGKILL);
	const char *consequence = "waiting until it exits";

	if (survivor == 0 || guard->has_reported_survivor || poll(&log, 1, 0) != 1)
		return;
	if (guard->notice.is_lock_lost)
		consequence = SURVIVOR_OUTLIVES_LOCK;
	else if (guard->rumor != NULL)
		consequence = "the lock is not released until it exits";
	descendant_report_survivor(survivor, consequence);
	guard->has_reported_survivor = true;
}

static void
stop(struct guard *guard)
{
	if (guard->kill_ms != 0)
		return;
	guard->kill_ms = clock_boot_ms() + guard->stop_ms;
	signal_all(guard, SIGTERM);
	/* A suspended process cannot handle SIGTERM. */
	signal_all(guard, SIGCONT);
}

/* --- the lock --- */

static void
notify(const struct guard *guard)
{
	if (guard->command_fd >= 0)
		send(guard->command_fd, &guard->notice, sizeof(guard->notice),
			MSG_NOSIGNAL);
}

/* The command prints the message: a blocked standard error must not delay SIGKILL. */
static void
on_notification(void *context, const char *method, const json_t *params)
{
	struct guard *guard = context;
	unsigned left_ms = rumor_lock_remaining_ms(guard->rumor, guard->lock_id);
	uint64_t kill_ms =
		clock_boot_ms() +
		(left_ms > CHILD_KILL_MARGIN_MS ? left_ms - CHILD_KILL_MARGIN_MS : 0);

	(void)params;
	if (strcmp(method, "kv.lost") != 0)
		return;
	stop(guard);
	if (kill_ms < guard->kill_ms)
		guard->kill_ms = kill_ms;
	guard->notice.is_lock_lost = true;
	notify(guard);
}

/* Lets the command exit. Whoever reads its output must see the end of that. */
static void
keep_lock(struct guard *guard)
{
	int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);

	for (int fd = STDIN_FILENO; null_fd >= 0 && fd <= STDERR_FILENO; fd++)
		dup2(null_fd, fd);
	guard->notice.has_ended = guard->notice.is_lock_kept = true;
	notify(guard);
	guard->command_fd = -1;
}

static void
release_lock(struct guard *guard)
{
	bool has_expired = rumor_lock_remaining_ms(guard->rumor, guard->lock_id) == 0;
	enum rumor_result result = rumor_unlock(guard->rumor, guard->lock_id);

	if (result == RUMOR_CONFLICT || (result != RUMOR_OK && has_expired)) {
		guard->notice.is_lock_lost = true;
	} else if (result != RUMOR_OK) {
		report_note(
			"warning: the release of the lock was not confirmed, so its "
			"next "
			"holder may have to wait or miss recent writes: %s",
			rumor_error_text(guard->rumor));
	}
}

/* --- events --- */

static void
reap(struct guard *guard)
{
	struct signalfd_siginfo info;
	bool is_aborted = false;
	int status;
	pid_t pid;

	if (read(guard->signal_fd, &info, sizeof(info)) != sizeof(info))
		return;
	while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
		if (pid == guard->program) {
			guard->program = 0;
			guard->exit_ms = clock_boot_ms();
			guard->notice.status = status;
			is_aborted = WIFSIGNALED(status) || guard->is_interrupted ||
				     guard->stops_descendants;
		}
	}
	guard->has_children = pid == 0;
	if (is_aborted && guard->is_server)
		notify(guard);
	if (is_aborted)
		stop(guard);
}

static void
forward(struct guard *guard, struct guard_order order)
{
	int number = order.signal;
	bool asks_to_exit =
		number != SIGUSR1 && number != SIGUSR2 && !signals_is_disabled(number);

	guard->is_interrupted |= asks_to_exit;
	if (guard->program == 0) {
		if (asks_to_exit)
			stop(guard);
	} else if (!order.is_group_wide || getpgid(guard->program) != guard->group) {
		kill(guard->program, number);
		if (asks_to_exit)
			kill(guard->program, SIGCONT);
	}
}

static void
take_order(struct guard *guard)
{
	struct guard_order order;

	// NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): poll() ignores -1
	if (recv(guard->command_fd, &order, sizeof(order), 0) != sizeof(order)) {
		guard->command_fd = -1;
		stop(guard);
	} else if (order.signal == 0) {
		stop(guard);
	} else {
		forward(guard, order);
	}
}

/* Waits for events and handles them. */
static void
step(struct guard *guard)
{
	struct pollfd polls[] = {
		{.fd = guard->command_fd, .events = POLLIN},
		{.fd = guard->signal_fd, .events = POLLIN},
		{.fd = guard->rumor != NULL ? rumor_fd(guard->rumor) : -1,
			.events = POLLIN},
	};
	int timeout_ms = guard->program != 0 ? -1 : TICK_MS;

	if (guard->kill_ms != 0) {
		uint64_t now_ms = clock_boot_ms();

		timeout_ms = TICK_MS;
		if (now_ms >= guard->kill_ms)
			kill_all(guard);
		else if (guard->kill_ms - now_ms < TICK_MS)
			timeout_ms = (int)(guard->kill_ms - now_ms);
	}
	poll(polls, countof(polls), timeout_ms);
	if (polls[0].revents != 0)
		take_order(guard);
	if (polls[1].revents != 0)
		reap(guard);
	/* The library reconnects, and notifies of a lock that it could not keep. */
	if (polls[2].revents != 0 && guard->has_children)
		(void)rumor_process(guard->rumor);
}

/* --- the guard --- */

static void
start(struct guard *guard, const struct child_setup *setup)
{
	pid_t self = getpid();
	sigset_t signals;

	/* Another name, so that `killall rumor` leaves somebody to clean up. */
	prctl(PR_SET_NAME, GUARD_NAME);
	prctl(PR_SET_CHILD_SUBREAPER, 1);
	pid1_pause_reaping();
	sigfillset(&signals);
	sigprocmask(SIG_SETMASK, &signals, NULL);
	sigemptyset(&signals);
	sigaddset(&signals, SIGCHLD);
	guard->signal_fd = signalfd(-1, &signals, SFD_CLOEXEC);
	if (guard->signal_fd < 0)
		guard_fail();
	guard->group = getpgrp();
	guard->session = getsid(0);
	guard->program = fork();
	if (guard->program < 0)
		guard_fail();
	if (guard->program == 0)
		become_program(setup, self);
	guard->has_children = true;
	/* The program stays in the command's job. The guard leaves it, to survive
	 * SIGKILL and SIGSTOP for the job. In a mere process group of its own it would
	 * keep the job from being orphaned, and Ctrl-Z could suspend that for ever. */
	setsid();
}

/* Whether there is a process left to wait for. */
static bool
is_needed(struct guard *guard)
{
	if (guard->program != 0 || (guard->has_children && guard->kill_ms != 0))
		return true;
	if (guard->rumor == NULL || !guard->has_children)
		return false;
	/* A process that forks and exits during a search hides its child from it. */
	guard->background = descendants_find(guard->session, guard->background);
	if (guard->background == 0)
		guard->background = descendants_find(guard->session, 0);
	return guard->background != 0;
}

void
guard_run(const struct child_setup *setup, int command_fd)
{
	struct guard guard = {
		.command_fd = command_fd,
		.stops_descendants = setup->stops_descendants,
		.stop_ms = setup->stop_ms != 0 ? setup->stop_ms : STOP_MS,
		.is_server = setup->is_server,
		.rumor = setup->rumor,
		.lock_id = setup->lock_id,
	};

	if (guard.rumor != NULL)
		rumor_set_notification_handler(guard.rumor, on_notification, &guard);
	rumor_close(setup->unshared);
	start(&guard, setup);
	/* A connection belongs to the first process that uses it after a fork. */
	if (guard.rumor != NULL)
		(void)rumor_process(guard.rumor);
	while (is_needed(&guard)) {
		if (guard.program == 0 && guard.kill_ms == 0 &&
			!guard.notice.is_lock_kept &&
			clock_boot_ms() >= guard.exit_ms + DETACH_MS)
			keep_lock(&guard);
		step(&guard);
	}
	if (guard.rumor != NULL)
		release_lock(&guard);
	guard.notice.has_ended = true;
	notify(&guard);
	_exit(0);
}
