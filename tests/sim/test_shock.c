/* SPDX-License-Identifier: MIT */
/*
 * Physics: 100 hosts on a local network, 0.3 to 1 ms one way, where nothing is lost
 * until something breaks. Three seeds each, with ten writes.
 */
#include "sim/runs/scenario.h"

#include "run.h"

#define SEED_COUNT 3

static struct options options;
static struct trial trial;

static void
run_shock(const char *what)
{
	const char *arguments[] = {"--nodes", "100", "--what", what};

	options_init(&options, COMMAND_SHOCK);
	ck_assert(options_parse(&options, 4, arguments));
	trial = (struct trial){.options = &options, .strategy = "plumtree"};
	for (trial.seed = 1; trial.seed <= SEED_COUNT; trial.seed++)
		trial_run(&trial, &shock_scenario);
	ck_assert_double_eq(trial_summary(&trial, "missed"), 0);
}

static void
tear_down(void)
{
	trial_fini(&trial);
}

START_TEST(when_a_quarter_begins_to_be_lost_writes_take_300_ms)
{
	run_shock("loss");
	ck_assert_double_le(trial_summary(&trial, "worst_ms"), 300);
}
END_TEST

START_TEST(a_write_outlives_the_only_node_that_passes_it_on)
{
	run_shock("relay");
	ck_assert_double_le(trial_summary(&trial, "worst_ms"), 300);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("shock");
	TCase *tcase = add_case(suite, "shock");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_test(tcase, when_a_quarter_begins_to_be_lost_writes_take_300_ms);
	tcase_add_test(tcase, a_write_outlives_the_only_node_that_passes_it_on);
	return run_suite(suite);
}
