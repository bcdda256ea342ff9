/* SPDX-License-Identifier: MIT */
#include "sim/runs/sweep.h"

#include <stdcountof.h>

#include "run.h"
#include "scene.h"

/* Physics: by seed; see sim/runs/chaos.h and sim/runs/admin.h. A short one of what
 * `make sweep` does at length.
 */
#define SEED_COUNT 24

/* Seeds that have found faults without the operator. Each of these also has a test of
 * its own, because a seed gives another run when the protocol changes. */
static const uint64_t known_seeds[] = {100328, 900103, 900107, 900369, 900493};

/* Seeds with the operator in which the checks must not report a fault. */
static const uint64_t sound_seeds[] = {
	162, /* a reinstalled host's fact has a lower timestamp than its former one */
	2700786, /* a renamed node writes large facts again as the idle time begins */
	2702465, /* a value expires early */
	2720187, /* a stream ends before it is connected */
	2742239, /* a renamed node with a fact changes its id */
	2740691, /* a wrong clock drops the last copy of a dead member's fact */
	2741270, /* the same with one of several copies */
	2757303, /* a lost write had replaced the last intact copy of a value */
};

static void
expect_healing(uint64_t seed, bool no_operator)
{
	struct options options;
	struct sweep_result result;

	options_init(&options, COMMAND_SWEEP);
	options.no_operator = no_operator;
	scene_log_seed(seed);
	sweep_run(&options, seed, &result);
	ck_assert_msg(result.fault[0] == '\0',
		"%s: repeat it by rumor-sim sweep%s --insecure --seeds 1 --seed %llu",
		result.fault, no_operator ? " --no-operator" : "",
		(unsigned long long)seed);
}

START_TEST(a_random_run_heals)
{
	expect_healing(scene_seed((uint64_t)_i, SEED_COUNT), true);
}
END_TEST

START_TEST(a_random_run_with_an_operator_heals)
{
	expect_healing(scene_seed((uint64_t)_i, SEED_COUNT), false);
}
END_TEST

START_TEST(a_run_that_has_found_a_fault_heals)
{
	expect_healing(known_seeds[_i], true);
}
END_TEST

START_TEST(a_run_that_has_raised_a_false_alarm_heals)
{
	expect_healing(sound_seeds[_i], false);
}
END_TEST

START_TEST(the_same_seed_gives_the_same_random_run)
{
	struct sweep_result results[3];
	struct options options;

	options_init(&options, COMMAND_SWEEP);
	options.duration_us = 20 * SECOND_US;
	sweep_run(&options, 5, &results[0]);
	sweep_run(&options, 5, &results[1]);
	sweep_run(&options, 6, &results[2]);
	ck_assert_uint_eq(results[0].trace, results[1].trace);
	ck_assert_uint_ne(results[0].trace, results[2].trace);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("sweep");
	TCase *tcase = add_case(suite, "sweep");

	tcase_add_loop_test(tcase, a_random_run_heals, 1, SEED_COUNT + 1);
	tcase_add_loop_test(
		tcase, a_run_that_has_found_a_fault_heals, 0, countof(known_seeds));
	tcase_add_loop_test(
		tcase, a_random_run_with_an_operator_heals, 1, SEED_COUNT + 1);
	tcase_add_loop_test(tcase, a_run_that_has_raised_a_false_alarm_heals, 0,
		countof(sound_seeds));
	tcase_add_test(tcase, the_same_seed_gives_the_same_random_run);
	return run_suite(suite);
}
