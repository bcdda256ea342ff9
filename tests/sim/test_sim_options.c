/* SPDX-License-Identifier: MIT */
#include <math.h>

#include "base/now.h"
#include "sim/checks/sample.h"
#include "sim/setup/options.h"

#include "run.h"

static void
expect_delay(const char *text, enum units units, struct delay expected)
{
	struct delay delay;

	ck_assert_int_eq(delay_parse(text, units, &delay), ERR_OK);
	ck_assert_int_eq(delay.kind, expected.kind);
	ck_assert_uint_eq(delay.a_us, expected.a_us);
	ck_assert_uint_eq(delay.b_us, expected.b_us);
}

START_TEST(a_delay_is_uniform_constant_or_exponential)
{
	struct delay delay;

	expect_delay("0.3:1", UNITS_MS, delay_uniform(300, 1000));
	expect_delay("2", UNITS_MS, delay_uniform(2000, 2000));
	expect_delay("exp:2", UNITS_MS, (struct delay){DELAY_EXPONENTIAL, 2000, 2000});
	expect_delay("0.1:5000ms", UNITS_SECONDS, delay_uniform(100000, 5000000));
	ck_assert_int_eq(delay_parse("1:0.3", UNITS_MS, &delay), ERR_INVALID);
	ck_assert_int_eq(delay_parse("exp:", UNITS_MS, &delay), ERR_INVALID);
	ck_assert_int_eq(delay_parse("1:", UNITS_MS, &delay), ERR_INVALID);
}
END_TEST

START_TEST(delays_are_drawn_by_their_law)
{
	struct delay uniform = delay_uniform(300, 1000);
	struct delay exponential = {.kind = DELAY_EXPONENTIAL, .a_us = 2000};
	struct prng prng;
	double sum = 0;

	prng_init(&prng, 1);
	for (int i = 0; i < 10000; i++) {
		uint64_t us = delay_draw(&uniform, &prng);

		ck_assert_uint_ge(us, 300);
		ck_assert_uint_le(us, 1000);
		sum += (double)delay_draw(&exponential, &prng);
	}
	ck_assert_double_gt(sum / 10000, 1900);
	ck_assert_double_lt(sum / 10000, 2100);
}
END_TEST

START_TEST(a_command_line_becomes_options)
{
	const char *arguments[] = {"--nodes", "128", "--stall", "20%", "0.1:5",
		"--crash", "0", "--degraded", "1%:80", "--rtt", "0,80;80,0", "--json"};
	struct options options;

	options_init(&options, COMMAND_FAILURE);
	ck_assert(options_parse(&options, 12, arguments));
	ck_assert_uint_eq(options.nodes, 128);
	ck_assert_double_eq(options.stall_share, 0.2);
	ck_assert_uint_eq(options.stall.b_us, 5 * SECOND_US);
	ck_assert_double_eq(options.degraded_loss, 0.8);
	ck_assert_uint_eq(options.region_count, 2);
	ck_assert_uint_eq(options.region_rtt_us[1], 80000);
	ck_assert(options.json);
}
END_TEST

START_TEST(nodes_that_know_few_others_are_told_their_zones)
{
	const char *arguments[] = {"--rtt", "0,80;80,0", "--views", "few"};
	struct options options;

	options_init(&options, COMMAND_BROADCAST);
	ck_assert(options_parse(&options, 2, arguments));
	ck_assert_uint_eq(options.zones, 0);
	ck_assert(options_have_borders(&options));
	options_init(&options, COMMAND_BROADCAST);
	ck_assert(options_parse(&options, 4, arguments));
	ck_assert_uint_eq(options.zones, 2);
}
END_TEST

static bool
is_taken(enum command_id command, const char *first, const char *second)
{
	const char *arguments[] = {first, second};
	struct options options;
	bool taken;

	options_init(&options, command);
	taken = options_parse(&options, second == NULL ? 1 : 2, arguments);
	return taken;
}

START_TEST(settings_are_set_by_their_names)
{
	const char *arguments[] = {"--set", "failure.probe_interval=600ms", "--set",
		"gossip.packet_size_max=1KiB", "--set", "failure.forget_after=2s"};
	struct options options;

	options_init(&options, COMMAND_IDLE);
	ck_assert(options_parse(&options, 6, arguments));
	ck_assert_uint_eq(options.settings.probe_interval_us, 600 * MS_US);
	ck_assert_uint_eq(options.settings.packet_size_max, 1024);
	ck_assert_uint_eq(options.settings.forget_after_ms, 2000);
	ck_assert(!is_taken(COMMAND_IDLE, "--set", "failure.probe_interval=soon"));
	ck_assert(!is_taken(COMMAND_IDLE, "--set", "failure.probe_interval=100ms"));
	ck_assert(!is_taken(COMMAND_IDLE, "--set", "failure.probe_interval"));
	ck_assert(!is_taken(COMMAND_IDLE, "--set", "failure.probe=1s"));
	ck_assert(!is_taken(COMMAND_IDLE, "--set", "node.name=a"));
	ck_assert(!is_taken(COMMAND_IDLE, "--set", "storage.interval=1s"));
}
END_TEST

START_TEST(shares_are_percents_up_to_a_hundred)
{
	ck_assert(is_taken(COMMAND_FAILURE, "--loss", "2.5%"));
	ck_assert(is_taken(COMMAND_FAILURE, "--loss", "100"));
	ck_assert(!is_taken(COMMAND_FAILURE, "--loss", "101"));
	ck_assert(!is_taken(COMMAND_FAILURE, "--loss", "1%%"));
	ck_assert(!is_taken(COMMAND_FAILURE, "--loss", "x"));
}
END_TEST

START_TEST(what_a_command_does_not_know_is_refused)
{
	ck_assert(is_taken(COMMAND_BROADCAST, "--updates", "10"));
	ck_assert(!is_taken(COMMAND_FAILURE, "--updates", "10"));
	ck_assert(!is_taken(COMMAND_BROADCAST, "--updates", "0"));
	ck_assert(!is_taken(COMMAND_BROADCAST, "--updates", NULL));
	ck_assert(!is_taken(COMMAND_BROADCAST, "--strategy", "telepathy"));
	ck_assert(!is_taken(COMMAND_BROADCAST, "--strategy", "plumtree,"));
	ck_assert(!is_taken(COMMAND_BROADCAST, "--rtt", "0,80;80"));
	ck_assert(!is_taken(COMMAND_JOIN, "--nodes", "3"));
	ck_assert(!is_taken(COMMAND_FAILURE, "--crash", "99"));
	ck_assert(!is_taken(COMMAND_LOAD, "--slow", "101:1000"));
	ck_assert(!is_taken(COMMAND_LOAD, "--size", "4GiB"));
}
END_TEST

START_TEST(counts_whose_sum_wraps_are_refused)
{
	const char *arguments[] = {
		"--writers", "2", "--slow", "18446744073709551615:1"};
	struct options options;

	options_init(&options, COMMAND_LOAD);
	ck_assert(!options_parse(&options, 4, arguments));
}
END_TEST

START_TEST(quantiles_are_values_of_the_sample)
{
	struct sample sample = {0};

	ck_assert(isnan(sample_quantile(&sample, 0.5)));
	for (int i = 10; i >= 1; i--)
		sample_add(&sample, i);
	ck_assert_double_eq(sample_quantile(&sample, 0.5), 5);
	ck_assert_double_eq(sample_quantile(&sample, 0.99), 10);
	ck_assert_double_eq(sample_quantile(&sample, 0), 1);
	ck_assert_double_eq(sample_quantile(&sample, 1), 10);
	sample_fini(&sample);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sim options");
	TCase *tcase = add_case(suite, "sim options");

	tcase_add_test(tcase, a_delay_is_uniform_constant_or_exponential);
	tcase_add_test(tcase, delays_are_drawn_by_their_law);
	tcase_add_test(tcase, settings_are_set_by_their_names);
	tcase_add_test(tcase, a_command_line_becomes_options);
	tcase_add_test(tcase, shares_are_percents_up_to_a_hundred);
	tcase_add_test(tcase, nodes_that_know_few_others_are_told_their_zones);
	tcase_add_test(tcase, what_a_command_does_not_know_is_refused);
	tcase_add_test(tcase, counts_whose_sum_wraps_are_refused);
	tcase_add_test(tcase, quantiles_are_values_of_the_sample);
	return run_suite(suite);
}
