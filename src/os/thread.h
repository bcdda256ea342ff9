/* SPDX-License-Identifier: MIT */
#pragma once

#include <pthread.h>
#include <stdint.h>

/* The defaults of C libraries range from 128 KiB (musl) to 8 MiB (glibc), and all of a
 * stack counts against RLIMIT_DATA, whether it is used or not. */
#define THREAD_STACK_SIZE ((size_t)1 << 20)

/* Starts a thread that is not interrupted by signals: these have to reach the thread of
 * the event loop. Returns 0, or an error number like
 * pthread_create(3). */
int thread_start(pthread_t *thread, void *(*run)(void *context), void *context);

/* A condition variable whose timeouts are on CLOCK_MONOTONIC, and
 * pthread_cond_timedwait(3) for it. */
void thread_cond_init(pthread_cond_t *cond);
int thread_wait_until(pthread_cond_t *cond, pthread_mutex_t *mutex, uint64_t until_us);
