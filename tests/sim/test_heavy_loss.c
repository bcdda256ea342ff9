/* SPDX-License-Identifier: MIT */
/*
 * Physics: 45 % of all datagrams are lost, one way 0.3 to 1 ms. A question and its
 * answer both arrive three times in ten. Writes follow each other by 100 ms on hosts
 * drawn by chance.
 */
#include "scene.h"
#include "sim/runs/spread.h"

#include "run.h"

#define WRITE_COUNT 100

/* States are compared each second, and again after 0.2 s; then the repair itself may
 * get lost. */
#define MISSED_MAX_MS 3000

static void
expect_no_write_is_missed_for_long(size_t host_count, uint64_t seed)
{
	struct path path = {
		.delay = delay_uniform(300, 1 * MS_US),
		.loss = 0.45,
	};
	struct world *world = scene_new(&path, host_count, seed);
	struct spread spread;
	struct sample pairs = {0};
	struct prng prng;

	prng_init(&prng, seed);
	spread_init(&spread, world, 0);
	for (size_t i = 0; i < WRITE_COUNT; i++) {
		spread_write(&spread, (size_t)prng_below(&prng, host_count), 64);
		world_run(world, 100 * MS_US);
	}
	world_run_until(world, spread_is_complete, &spread, 30 * SECOND_US);
	spread_pairs(&spread, &pairs);
	ck_assert_uint_eq(spread_missed(&spread), 0);
	ck_assert_double_le(sample_quantile(&pairs, 1), MISSED_MAX_MS);
	sample_fini(&pairs);
	spread_fini(&spread);
	world_free(world);
}

START_TEST(few_miss_no_write_for_long)
{
	expect_no_write_is_missed_for_long(8, (uint64_t)_i + 1);
}
END_TEST

START_TEST(many_miss_no_write_for_long)
{
	expect_no_write_is_missed_for_long(60, (uint64_t)_i + 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("heavy loss");
	TCase *tcase = add_case(suite, "heavy loss");

	tcase_set_timeout(tcase, 120);
	tcase_add_loop_test(tcase, few_miss_no_write_for_long, 0, 10);
	tcase_add_loop_test(tcase, many_miss_no_write_for_long, 0, 3);
	return run_suite(suite);
}
