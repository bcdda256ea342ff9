/* SPDX-License-Identifier: MIT */
/*
 * Physics: two hosts, exactly 10 ms from one to the other, nothing lost. They hold
 * 40,000 records in common, and each some more that the other lacks.
 */
#include "scene.h"
#include "sim/runs/scenario.h"

#include "run.h"

#define RECORD_COUNT 40000
#define SEED_COUNT 5

struct outcome {
	double metadata; /* bytes beside the records */
	double round_trips;
};

static void
run(struct trial *trial)
{
	scene_fill(trial->world, 2);
	reconcile_scenario.run(trial);
	ck_assert(world_agrees(trial->world, NULL));
	world_check(trial->world);
}

static const struct scenario scenario = {.begins_empty = true, .run = run};

/* What it takes to repair so many differences. */
static struct outcome
reconcile(uint64_t difference, uint64_t seed)
{
	struct options options;
	struct trial trial = {
		.options = &options,
		.strategy = "plumtree",
		.difference = difference,
		.seed = seed,
	};
	struct outcome outcome;

	options_init(&options, COMMAND_RECONCILE);
	options.path.delay = delay_uniform(10 * MS_US, 10 * MS_US);
	options.records = RECORD_COUNT;
	options.writers = 4;
	trial_run(&trial, &scenario);
	ck_assert_double_eq(trial_summary(&trial, "failed"), 0);
	ck_assert_double_le(trial_summary(&trial, "equal_p50_s"), 10);
	outcome.metadata = trial_summary(&trial, "metadata_bytes");
	outcome.round_trips = trial_summary(&trial, "round_trips");
	trial_fini(&trial);
	return outcome;
}

/* At most so many bytes beside the records, whatever the seed, and round trips. */
static void
check_costs(uint64_t difference, double bytes_max, double round_trips_max)
{
	for (uint64_t seed = 1; seed <= SEED_COUNT; seed++) {
		struct outcome outcome = reconcile(difference, seed);

		ck_assert_double_gt(outcome.metadata, 0);
		ck_assert_double_le(outcome.metadata, bytes_max);
		ck_assert_double_le(outcome.round_trips, round_trips_max);
		ck_assert_double_ge(outcome.round_trips, 1);
	}
}

/* Twice, when both ask at the same moment. */
START_TEST(one_difference_costs_a_few_symbols_and_a_question)
{
	check_costs(1, 2 * 180, 1.5);
}
END_TEST

START_TEST(a_hundred_cost_some_fifty_bytes_each)
{
	check_costs(100, 5500, 4);
}
END_TEST

/* Each range of the set is solved by itself, most of them before all of its symbols
 * have come: no record is sent twice even so. */
START_TEST(ten_thousand_are_repaired_in_one_exchange)
{
	check_costs(10000, 450000, 5);
}
END_TEST

/* More than can be solved at all: everything is exchanged. */
START_TEST(more_than_the_symbols_tell_are_repaired_too)
{
	reconcile(60000, 1);
}
END_TEST

START_TEST(a_seed_repeats_what_is_said)
{
	struct outcome first = reconcile(100, 7);
	struct outcome again = reconcile(100, 7);

	ck_assert_double_eq(first.metadata, again.metadata);
	ck_assert_double_eq(first.round_trips, again.round_trips);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("reconcile");
	TCase *tcase = add_case(suite, "reconcile");

	tcase_add_test(tcase, one_difference_costs_a_few_symbols_and_a_question);
	tcase_add_test(tcase, a_hundred_cost_some_fifty_bytes_each);
	tcase_add_test(tcase, ten_thousand_are_repaired_in_one_exchange);
	tcase_add_test(tcase, more_than_the_symbols_tell_are_repaired_too);
	tcase_add_test(tcase, a_seed_repeats_what_is_said);
	return run_suite(suite);
}
