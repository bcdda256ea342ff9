/* SPDX-License-Identifier: MIT */
#include "run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int
run_suite(Suite *suite)
{
	SRunner *runner = srunner_create(suite);

	srunner_set_tap(runner, "-");
	srunner_run_all(runner, CK_SILENT);

	int failed = srunner_ntests_failed(runner);
	int count = srunner_ntests_run(runner);

	srunner_free(runner);
	if (count == 0)
		fputs("no test has run; check ONLY_TEST and CK_RUN_CASE\n", stderr);
	return count > 0 && failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

int
scaled(int limit)
{
	const char *text = getenv("TEST_TIME_FACTOR");

	if (text == NULL || *text == '\0')
		return limit;

	size_t len = strspn(text, "0123456789");

	if (text[len] != '\0' || len > 3 || *text == '0') {
		printf("Bail out! invalid TEST_TIME_FACTOR '%s': "
		       "expected an integer from 1 to 999\n",
			text);
		exit(99);
	}
	return limit * (int)strtol(text, NULL, 10);
}

TCase *
add_case(Suite *suite, const char *name)
{
	char factor[12];

	/* Check reads it when it creates a case, and in tcase_set_timeout(). */
	snprintf(factor, sizeof(factor), "%d", scaled(1));
	setenv("CK_TIMEOUT_MULTIPLIER", factor, 0);

	TCase *tcase = tcase_create(name);

	suite_add_tcase(suite, tcase);
	return tcase;
}

void
add_selected_test(TCase *tcase, const TTest *test, int signal_number, int exit_status,
	int start, int end)
{
	const char *only = getenv("ONLY_TEST");

	if (only == NULL || *only == '\0' || strcmp(only, test->name) == 0)
		(_tcase_add_test)(tcase, test, signal_number, exit_status, start, end);
}
