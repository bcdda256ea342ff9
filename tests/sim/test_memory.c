/* SPDX-License-Identifier: MIT */
#include <fcntl.h>
#include <stdcountof.h>
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

#include "sim/runs/scenario.h"
#include "sim/setup/memory.h"

#include "run.h"

#define GIB ((uint64_t)1 << 30)
#define ARGUMENT_COUNT_MAX 8

static struct options options;

static bool
parse(enum command_id command, int count, const char *const *arguments)
{
	options_init(&options, command);
	return options_parse(&options, count, arguments);
}

/* Runs what the options ask for without its report: the most memory that this process
 * has had. */
static uint64_t
memory_taken(const struct scenario *scenario)
{
	int output = dup(STDOUT_FILENO);
	int nowhere = open("/dev/null", O_WRONLY);
	struct rusage usage;

	fflush(stdout);
	dup2(nowhere, STDOUT_FILENO);
	scenario_run(scenario, &options);
	fflush(stdout);
	dup2(output, STDOUT_FILENO);
	close(nowhere);
	close(output);
	getrusage(RUSAGE_SELF, &usage);
	return (uint64_t)usage.ru_maxrss * 1024;
}

static const struct {
	enum command_id command;
	const struct scenario *scenario;
	const char *arguments[ARGUMENT_COUNT_MAX];
} rows[] = {
	{COMMAND_BROADCAST, &broadcast_scenario,
		{"--seeds", "1", "--nodes", "300", "--updates", "20"}},
	{COMMAND_BROADCAST, &broadcast_scenario,
		{"--seeds", "1", "--nodes", "1200", "--updates", "5"}},
	{COMMAND_BROADCAST, &broadcast_scenario,
		{"--seeds", "1", "--size", "2000", "--interval", "10ms"}},
	{COMMAND_FAILURE, &failure_scenario,
		{"--seeds", "1", "--nodes", "300", "--duration", "5"}},
	{COMMAND_IDLE, &idle_scenario,
		{"--nodes", "300", "--duration", "1", "--skip", "0"}},
	{COMMAND_JOIN, &join_scenario, {"--seeds", "1", "--nodes", "200"}},
	{COMMAND_LOAD, &load_scenario,
		{"--seeds", "1", "--nodes", "50", "--rate", "1000", "--duration", "2"}},
	{COMMAND_PARTITION, &partition_scenario,
		{"--seeds", "1", "--nodes", "30", "--writes", "5000"}},
	{COMMAND_RECONCILE, &reconcile_scenario,
		{"--seeds", "1", "--records", "200000"}},
};

/* Sanitizers take much for themselves. */
START_TEST(the_estimate_is_within_a_third_of_what_is_taken)
{
	int count = 0;
	double needed;
	double taken;

	while (count < ARGUMENT_COUNT_MAX && rows[_i].arguments[count] != NULL)
		count++;
	ck_assert(parse(rows[_i].command, count, rows[_i].arguments));
	needed = (double)memory_needed(&options);
	taken = (double)memory_taken(rows[_i].scenario);
#ifndef SANITIZED
	ck_assert_double_ge(needed, 0.75 * taken);
	ck_assert_double_le(needed, 1.33 * taken);
#else
	ck_assert_double_lt(needed, taken);
#endif
}
END_TEST

START_TEST(large_clusters_are_given_few_views_where_that_changes_nothing)
{
	const char *large[] = {"--nodes", "10000", "--strategy", "push"};
	const char *asked[] = {"--nodes", "10000", "--views", "all"};

	ck_assert(parse(COMMAND_BROADCAST, 2, large));
	ck_assert_int_eq(options.views, VIEWS_FEW);
	ck_assert_uint_lt(memory_needed(&options), 3 * GIB);
	ck_assert(parse(COMMAND_BROADCAST, 4, large));
	ck_assert_int_eq(options.views, VIEWS_ALL);
	ck_assert(parse(COMMAND_BROADCAST, 4, asked));
	ck_assert_int_eq(options.views, VIEWS_ALL);
	ck_assert_uint_gt(memory_needed(&options), 90 * GIB);
}
END_TEST

START_TEST(what_does_not_fit_is_refused_unless_forced)
{
	const char *arguments[] = {"--nodes", "3000", "--force"};

	ck_assert(parse(COMMAND_FAILURE, 2, arguments));
	ck_assert(!memory_suffices(&options, 2 * GIB));
	ck_assert(memory_suffices(&options, 100 * GIB));
	ck_assert(parse(COMMAND_FAILURE, 3, arguments));
	ck_assert(memory_suffices(&options, 2 * GIB));
}
END_TEST

START_TEST(estimates_beyond_the_word_size_do_not_wrap)
{
	const char *above_32_bits[] = {"--records", "4294967297"};
	const char *above_64_bits[] = {"--records", "18446744073709551615"};

	ck_assert(parse(COMMAND_RECONCILE, 2, above_32_bits));
	ck_assert(!memory_suffices(&options, 1000 * GIB));
	ck_assert(parse(COMMAND_RECONCILE, 2, above_64_bits));
	ck_assert_uint_eq(memory_needed(&options), UINT64_MAX);
	ck_assert_uint_lt(memory_available(), SIZE_MAX);
}
END_TEST

START_TEST(a_limit_of_the_process_counts)
{
	struct rlimit usual;
	struct rlimit none;
	uint64_t available;

	ck_assert_uint_gt(memory_available(), 4096);
	getrlimit(RLIMIT_AS, &usual);
	none = usual;
	none.rlim_cur = 4096;
	setrlimit(RLIMIT_AS, &none);
	available = memory_available();
	setrlimit(RLIMIT_AS, &usual);
	ck_assert_uint_le(available, 4096);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("memory");
	TCase *tcase = add_case(suite, "memory");

	tcase_set_timeout(tcase, 120);
	tcase_add_loop_test(tcase, the_estimate_is_within_a_third_of_what_is_taken, 0,
		countof(rows));
	tcase_add_test(
		tcase, large_clusters_are_given_few_views_where_that_changes_nothing);
	tcase_add_test(tcase, what_does_not_fit_is_refused_unless_forced);
	tcase_add_test(tcase, estimates_beyond_the_word_size_do_not_wrap);
	tcase_add_test(tcase, a_limit_of_the_process_counts);
	return run_suite(suite);
}
