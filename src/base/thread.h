/* SPDX-License-Identifier: MIT */
#pragma once

#include <pthread.h>

/* Starts a thread that is not interrupted by signals: these have to reach the thread of
 * the event loop. Its stack has 1 MiB. Returns 0, or an error number like
 * pthread_create(3). */
int thread_start(pthread_t *thread, void *(*run)(void *context), void *context);
