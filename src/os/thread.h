/* SPDX-License-Identifier: MIT */
#pragma once

#include <pthread.h>

/* The defaults of C libraries range from 128 KiB (musl) to 8 MiB (glibc), and all of a
 * stack counts against RLIMIT_DATA, whether it is used or not. */
#define THREAD_STACK_SIZE ((size_t)1 << 20)

/* Starts a thread that is not interrupted by signals: these have to reach the thread of
 * the event loop. Returns 0, or an error number like
 * pthread_create(3). */
int thread_start(pthread_t *thread, void *(*run)(void *context), void *context);
