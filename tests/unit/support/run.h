/* SPDX-License-Identifier: MIT */
#pragma once

#include <check.h>

/* Runs the suite with TAP on standard output; what main() returns. Every test file has
 * one suite, named after the module it tests. Fails if no test has run. */
int run_suite(Suite *suite);

/* Multiplies a limit in real time, in any unit, by $TEST_TIME_FACTOR; see
 * tests/waits.sh. Exits if that is invalid. Check's own timeouts are multiplied without
 * this. */
int scaled(int limit);

/* Adds a case of one or more tests to the suite, with an optional fixture. */
TCase *add_case(Suite *suite, const char *name);

/* Check's CK_RUN_CASE selects a whole TCase. So that ONLY_TEST=NAME can select one test
 * function, all tcase_add_*test*() macros call this, which leaves out the others. */
void add_selected_test(TCase *tcase, const TTest *test, int signal_number,
	int exit_status, int start, int end);
#define _tcase_add_test(...) add_selected_test(__VA_ARGS__)
