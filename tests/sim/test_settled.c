/* SPDX-License-Identifier: MIT */
/* Physics: by seed; see sim/runs/quorum_faults.h. A short version of
 * `make quorum-sweep`, and proof that its checks reject what they should. */
#include "scene.h"
#include "sim/checks/lock_check.h"
#include "sim/checks/register_check.h"
#include "sim/runs/quorum_run.h"

#include "run.h"

#define SEED_COUNT 24

static struct sweep_result
run(uint64_t seed)
{
	struct options options;
	struct sweep_result result;

	options_init(&options, COMMAND_QUORUM);
	scene_log_seed(seed);
	quorum_run(&options, seed, &result);
	ck_assert_msg(result.fault[0] == '\0',
		"%s: repeat it by rumor-sim quorum --insecure --seeds 1 --seed %llu",
		result.fault, (unsigned long long)seed);
	return result;
}

START_TEST(random_runs_violate_nothing)
{
	uint64_t totals[SWEEP_COUNT_COUNT] = {0};

	for (uint64_t number = 1; number <= SEED_COUNT; number++) {
		struct sweep_result result = run(scene_seed(number, SEED_COUNT));

		for (size_t i = 0; i < SWEEP_COUNT_COUNT; i++)
			totals[i] += result.counts[i];
	}
	for (size_t i = 0; i < SWEEP_COUNT_COUNT; i++)
		ck_assert_uint_gt(totals[i], 0);
	ck_assert_uint_gt(totals[SWEEP_CHANGES], SEED_COUNT);
}
END_TEST

START_TEST(the_same_seed_gives_the_same_run)
{
	ck_assert_uint_eq(run(5).trace, run(5).trace);
}
END_TEST

/* --- the checks --- */

static struct world world;
static struct run_log run_log;

static void
expect_violation(bool is_expected)
{
	ck_assert_int_eq(run_log_is_clean(&run_log), !is_expected);
	run_log.fault[0] = '\0';
}

static struct version
add_write(struct register_check *check, uint64_t stamp, uint64_t base, bool is_delete)
{
	const struct register_write write = {
		.version = {stamp, stamp},
		.is_delete = is_delete,
		.is_conditional = true,
		.base = base,
	};

	register_check_write(check, &write);
	return write.version;
}

START_TEST(lost_writes_and_stale_reads_are_violations)
{
	struct register_check check = {.log = &run_log, .key = "key"};
	struct version first = add_write(&check, 10, 0, false);
	struct version second = add_write(&check, 20, 10, false);

	register_check_acknowledge(&check, first);
	add_write(&check, 30, 10, false);
	register_check_read(&check, first, 10);
	expect_violation(false);
	register_check_acknowledge(&check, second);
	expect_violation(true);
	add_write(&check, 40, 0, false);
	expect_violation(true);
	register_check_read(&check, first, 20);
	expect_violation(true);
	register_check_read(&check, (struct version){0}, 20);
	expect_violation(true);
	register_check_read(&check, (struct version){99, 99}, 0);
	expect_violation(true);
	add_write(&check, 50, 20, true);
	add_write(&check, 60, 0, false);
	register_check_read(&check, (struct version){0}, 20);
	expect_violation(false);
	register_check_fini(&check);
}
END_TEST

START_TEST(two_holders_low_tokens_and_missed_writes_are_violations)
{
	struct lock_check check = {.log = &run_log, .key = "lock"};

	run_log.world = &world;
	lock_check_grant(&check, 10, 0);
	lock_check_hold(&check, 10, 100);
	expect_violation(false);
	lock_check_grant(&check, 20, 0);
	expect_violation(true);
	world.network.now_us = 100;
	lock_check_hold(&check, 10, 200);
	expect_violation(true);
	lock_check_hand_over(&check, 10, 5, true);
	expect_violation(true);
	lock_check_grant(&check, 30, 4);
	expect_violation(true);
	lock_check_grant(&check, 25, 5);
	expect_violation(true);
	lock_check_grant(&check, 40, 5);
	expect_violation(false);
	lock_check_fini(&check);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("settled");
	TCase *core = add_case(suite, "core");

	tcase_add_test(core, random_runs_violate_nothing);
	tcase_add_test(core, the_same_seed_gives_the_same_run);
	tcase_add_test(core, lost_writes_and_stale_reads_are_violations);
	tcase_add_test(core, two_holders_low_tokens_and_missed_writes_are_violations);
	return run_suite(suite);
}
