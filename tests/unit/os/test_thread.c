/* SPDX-License-Identifier: MIT */
#include "os/thread.h"

#include <signal.h>

#include "run.h"

static void *
read_mask(void *context)
{
	pthread_sigmask(SIG_SETMASK, NULL, context);
	return context;
}

START_TEST(only_faults_interrupt_a_thread)
{
	pthread_t thread;
	sigset_t mask;

	ck_assert_int_eq(thread_start(&thread, read_mask, &mask), 0);
	ck_assert_int_eq(pthread_join(thread, NULL), 0);
	ck_assert_int_eq(sigismember(&mask, SIGTERM), 1);
	ck_assert_int_eq(sigismember(&mask, SIGHUP), 1);
	ck_assert_int_eq(sigismember(&mask, SIGSEGV), 0);
	ck_assert_int_eq(sigismember(&mask, SIGBUS), 0);
}
END_TEST

START_TEST(who_starts_it_still_gets_signals)
{
	pthread_t thread;
	sigset_t mask;

	ck_assert_int_eq(thread_start(&thread, read_mask, &mask), 0);
	ck_assert_int_eq(pthread_join(thread, NULL), 0);
	read_mask(&mask);
	ck_assert_int_eq(sigismember(&mask, SIGTERM), 0);
}
END_TEST

static void *
use_stack(void *context)
{
	volatile char frame[512 * 1024];

	for (size_t i = sizeof(frame); i > 0; i--)
		frame[i - 1] = 1;
	return context;
}

START_TEST(a_thread_has_more_stack_than_musl_would_give_it)
{
	pthread_t thread;
	void *result;

	ck_assert_int_eq(thread_start(&thread, use_stack, &thread), 0);
	ck_assert_int_eq(pthread_join(thread, &result), 0);
	ck_assert_ptr_eq(result, &thread);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("thread");
	TCase *tcase = add_case(suite, "thread");

	tcase_add_test(tcase, only_faults_interrupt_a_thread);
	tcase_add_test(tcase, who_starts_it_still_gets_signals);
	tcase_add_test(tcase, a_thread_has_more_stack_than_musl_would_give_it);
	return run_suite(suite);
}
