/* SPDX-License-Identifier: MIT */
/*
 * Physics: hosts that can send 1 Mbit/s each, one way 0.3 to 1 ms, nothing lost, with a
 * byte budget just below that unless a case has none. Each write has 300 bytes, so to
 * bring 280 of them a second to everybody takes nine tenths of what all can send
 * together.
 */
#include "sim/runs/scenario.h"

#include "run.h"

#define BANDWIDTH 125000
#define BUDGET 123000

static struct options options;
#define SLOW_SEED_COUNT 8

static struct trial trial;
static size_t budget = BUDGET;

static void
run(struct trial *checked)
{
	load_scenario.run(checked);
	world_check(checked->world);
}

static const struct scenario scenario = {.run = run};

static void
run_load(uint64_t nodes, uint64_t rate, uint64_t span_us, uint64_t slow, uint64_t seed)
{
	options_init(&options, COMMAND_LOAD);
	options.nodes = nodes;
	options.rate = rate;
	options.duration_us = span_us;
	options.bytes_per_s = BANDWIDTH;
	options.slow = slow;
	options.slow_bytes_per_s = BANDWIDTH / 10;
	options.settings.byte_budget = budget;
	trial = (struct trial){
		.options = &options, .strategy = "plumtree", .seed = seed};
	trial_run(&trial, &scenario);
	/* So every write is on all hosts in the end. */
	ck_assert_double_eq(trial_summary(&trial, "unequal"), 0);
	ck_assert_double_eq(trial_summary(&trial, "false_deaths"), 0);
}

static void
tear_down(void)
{
	trial_fini(&trial);
	budget = BUDGET;
}

START_TEST(a_hundred_hosts_take_280_writes_a_second_and_stay_fresh)
{
	run_load(100, 287, 5 * SECOND_US, 0, 1);
	ck_assert_double_ge(trial_summary(&trial, "written_per_s"), 280);
	ck_assert_double_le(trial_summary(&trial, "stale_p99_ms"), 250);
	ck_assert_double_le(trial_summary(&trial, "copies"), 1.02);
	ck_assert_double_le(trial_summary(&trial, "equal_max_s"), 1);
}
END_TEST

/* Twice a quarter of a second of the budget may wait at each. */
START_TEST(three_times_too_much_is_borne_and_made_up_for)
{
	run_load(30, 900, 3 * SECOND_US, 0, 1);
	ck_assert_double_ge(trial_summary(&trial, "arrived_per_s"), 200);
	ck_assert_double_le(trial_summary(&trial, "backlog_max"), BUDGET / 2);
	ck_assert_double_gt(trial_summary(&trial, "left_out"), 0);
	ck_assert_double_le(trial_summary(&trial, "equal_max_s"), 30);
}
END_TEST

START_TEST(a_host_that_cannot_keep_up_does_not_slow_the_others)
{
	double sum = 0;

	/* Which writes pass the slow host is chance. */
	for (uint64_t seed = 1; seed <= SLOW_SEED_COUNT; seed++) {
		run_load(50, 140, 5 * SECOND_US, 1, seed);
		sum += trial_summary(&trial, "stale_p99_ms");
		trial_fini(&trial);
	}
	trial = (struct trial){0};
	ck_assert_double_le(sum / SLOW_SEED_COUNT, 750);
}
END_TEST

/* The inner nodes of the tree would have to send five times what they can. */
START_TEST(without_a_budget_an_overloaded_tree_does_not_multiply_traffic)
{
	budget = 0;
	run_load(100, 280, 5 * SECOND_US, 0, 1);
	ck_assert_double_le(trial_summary(&trial, "copies"), 3);
	ck_assert_double_le(trial_summary(&trial, "equal_max_s"), 15);
}
END_TEST

/* With the warm-up, the links need 11 s for the writes of 7 s. */
START_TEST(without_a_budget_a_mesh_catches_up_after_a_burst)
{
	budget = 0;
	run_load(10, 600, 5 * SECOND_US, 0, 1);
	ck_assert_double_le(trial_summary(&trial, "copies"), 2);
	ck_assert_double_le(trial_summary(&trial, "equal_max_s"), 20);
}
END_TEST

START_TEST(random_loss_at_a_high_rate_is_not_taken_for_an_overload)
{
	options_init(&options, COMMAND_LOAD);
	options.nodes = 50;
	options.rate = 2000;
	options.duration_us = SECOND_US;
	options.path.loss = 0.25;
	trial = (struct trial){.options = &options, .strategy = "plumtree", .seed = 1};
	trial_run(&trial, &scenario);
	ck_assert_double_le(trial_summary(&trial, "stale_p99_ms"), 200);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("load");
	TCase *tcase = add_case(suite, "load");

	tcase_set_timeout(tcase, 300);
	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_test(tcase, a_hundred_hosts_take_280_writes_a_second_and_stay_fresh);
	tcase_add_test(tcase, three_times_too_much_is_borne_and_made_up_for);
	tcase_add_test(tcase, a_host_that_cannot_keep_up_does_not_slow_the_others);
	tcase_add_test(
		tcase, without_a_budget_an_overloaded_tree_does_not_multiply_traffic);
	tcase_add_test(tcase, without_a_budget_a_mesh_catches_up_after_a_burst);
	tcase_add_test(tcase, random_loss_at_a_high_rate_is_not_taken_for_an_overload);
	return run_suite(suite);
}
