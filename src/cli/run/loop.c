/* SPDX-License-Identifier: MIT */
#include "cli/run/loop.h"

#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdcountof.h>
#include <string.h>
#include <sys/random.h>
#include <sys/signalfd.h>
#include <time.h>
#include <unistd.h>

#include "base/now.h"
#include "os/clock.h"
#include "os/pid1.h"

#include "cli/args/report.h"
#include "cli/run/signals.h"

/* For how long the daemon can be away, as in a restart, without a word about it. */
#define SILENCE_MS 5000

static const int caught[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2};

static void
on_notification(void *context, const char *method, const json_t *params)
{
	struct loop *loop = context;

	(void)params;
	loop->is_lost |= strcmp(method, "kv.lost") == 0;
}

void
loop_init(struct loop *loop, const struct invocation *invocation)
{
	*loop = (struct loop){.rumor = invocation->rumor, .signals = -1};
	rumor_set_notification_handler(loop->rumor, on_notification, loop);
	child_init(&loop->child);
	child_init(&loop->check);
	child_export("RUMOR_SOCKET",
		rumor_socket_path(invocation_option(invocation, "socket")));
}

void
loop_fini(struct loop *loop)
{
	rumor_set_notification_handler(loop->rumor, NULL, NULL);
	child_fini(&loop->child);
	child_fini(&loop->check);
	capture_close(&loop->output);
	if (loop->signals >= 0)
		close(loop->signals);
}

uint64_t
loop_now(void)
{
	return clock_us(CLOCK_MONOTONIC) / MS_US;
}

uint64_t
loop_random_ms(uint64_t max_ms)
{
	uint64_t number;

	if (getrandom(&number, sizeof(number), GRND_NONBLOCK) != sizeof(number))
		number = loop_now();
	return number % (max_ms + 1);
}

static void
on_early_signal(int number)
{
	(void)number;
	_exit(RUMOR_OK);
}

void
loop_exit_at_signals(void)
{
	for (size_t i = 0; i < countof(caught); i++)
		if (!signals_is_disabled(caught[i]))
			signal(caught[i], on_early_signal);
}

static void
catch_signals(struct loop *loop, bool includes_disabled)
{
	sigset_t signals;

	sigemptyset(&signals);
	for (size_t i = 0; i < countof(caught); i++)
		if (includes_disabled || !signals_is_disabled(caught[i]))
			sigaddset(&signals, caught[i]);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	loop->signals = signalfd(-1, &signals, SFD_CLOEXEC);
}

void
loop_catch_signals(struct loop *loop)
{
	catch_signals(loop, false);
}

void
loop_catch_signals_to_pass(struct loop *loop)
{
	catch_signals(loop, true);
}

/* Returns how long to wait, in the form that poll(2) takes. */
static int
left_ms(uint64_t until_ms)
{
	uint64_t now_ms = loop_now();

	if (until_ms == 0)
		return -1;
	if (until_ms <= now_ms)
		return 0;
	return until_ms - now_ms < INT_MAX ? (int)(until_ms - now_ms) : INT_MAX;
}

static void
take_signal(struct loop *loop)
{
	struct signalfd_siginfo info = {0};

	if (read(loop->signals, &info, sizeof(info)) == sizeof(info)) {
		loop->signal = (int)info.ssi_signo;
		/* A terminal that hangs up signals only the session leader. */
		loop->is_group_wide = info.ssi_code == SI_KERNEL &&
				      (loop->signal != SIGHUP || getsid(0) != getpid());
	}
}

static void
take_news(struct loop *loop)
{
	loop->result = rumor_process(loop->rumor);
	if (loop->result != RUMOR_UNREACHABLE) {
		loop->away_since_ms = 0;
		loop->has_complained = false;
	} else if (loop->away_since_ms == 0) {
		loop->away_since_ms = loop_now();
	} else if (!loop->has_complained &&
		   loop_now() - loop->away_since_ms > SILENCE_MS) {
		report_note("lost contact with rumord; waiting to reconnect");
		loop->has_complained = true;
	}
}

enum event
loop_next(struct loop *loop, uint64_t until_ms)
{
	struct pollfd polls[] = {
		{.fd = loop->signals, .events = POLLIN},
		/* Without events this tells only that the other end was closed. */
		{.fd = loop->has_output ? STDOUT_FILENO : -1},
		{.fd = loop->child.fd, .events = POLLIN},
		{.fd = loop->check.fd, .events = POLLIN},
		{.fd = loop->output.writer != 0 ? loop->output.reader : -1,
			.events = POLLIN},
		{.fd = loop->child.has_lock ? -1 : rumor_fd(loop->rumor),
			.events = POLLIN},
	};

	while (poll(polls, countof(polls), left_ms(until_ms)) < 0) {
	}
	if (polls[0].revents != 0) {
		take_signal(loop);
		return EVENT_SIGNAL;
	}
	if (polls[1].revents != 0)
		return EVENT_UNREAD;
	/* A program that has ended may have written more since poll(2) returned. */
	capture_read(&loop->output);
	if (polls[2].revents != 0) {
		if (!child_receive(&loop->child))
			return EVENT_LOST;
		loop->status = loop->child.status;
		return EVENT_END;
	}
	if (polls[3].revents != 0 && child_receive(&loop->check))
		return EVENT_CHECK;
	if (left_ms(until_ms) == 0)
		return EVENT_TIME;
	take_news(loop);
	return EVENT_DAEMON;
}

void
loop_pass_signal(const struct loop *loop)
{
	child_signal(&loop->child, loop->signal, loop->is_group_wide);
}

bool
loop_is_shutdown(const struct loop *loop)
{
	return (loop->signal == SIGTERM || loop->signal == SIGINT) &&
	       !signals_is_disabled(loop->signal);
}

void
loop_pass_shutdown(const struct loop *loop)
{
	if (loop_is_shutdown(loop) && loop->status == 128 + loop->signal)
		pid1_exit_by_signal(loop->signal);
}

void
loop_pass_interrupt(const struct loop *loop)
{
	if (loop->signal == SIGINT && loop->is_group_wide &&
		loop->status == 128 + SIGINT && !signals_is_disabled(SIGINT))
		pid1_exit_by_signal(SIGINT);
}

void
loop_end_by_signal(struct loop *loop)
{
	child_fini(&loop->check);
	if (child_runs(&loop->child)) {
		child_stop(&loop->child);
		child_wait(&loop->child);
	}
	pid1_exit_by_signal(loop->signal);
}
