/* SPDX-License-Identifier: MIT */
#include "os/thread.h"

#include <signal.h>

#include "base/now.h"

int
thread_start(pthread_t *thread, void *(*run)(void *context), void *context)
{
	pthread_attr_t attributes;
	sigset_t blocked;
	sigset_t before;
	int error;

	/* A new thread inherits the mask. Faults of its own still have to end the
	 * process in the usual way. */
	sigfillset(&blocked);
	sigdelset(&blocked, SIGBUS);
	sigdelset(&blocked, SIGSEGV);
	pthread_sigmask(SIG_SETMASK, &blocked, &before);
	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, THREAD_STACK_SIZE);
	error = pthread_create(thread, &attributes, run, context);
	pthread_attr_destroy(&attributes);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return error;
}

void
thread_cond_init(pthread_cond_t *cond)
{
	pthread_condattr_t attributes;

	pthread_condattr_init(&attributes);
	pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
	pthread_cond_init(cond, &attributes);
	pthread_condattr_destroy(&attributes);
}

int
thread_wait_until(pthread_cond_t *cond, pthread_mutex_t *mutex, uint64_t until_us)
{
	const struct timespec time = {
		.tv_sec = (time_t)(until_us / SECOND_US),
		.tv_nsec = (long)(until_us % SECOND_US * 1000),
	};

	return pthread_cond_timedwait(cond, mutex, &time);
}
