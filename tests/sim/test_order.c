/* SPDX-License-Identifier: MIT */
/*
 * Writes to different keys arrive in any order; docs/consistency.md quotes this test.
 *
 * Physics: five hosts, 0.3 to 1 ms one way. One host writes a data key and, 1 ms later,
 * a flag. The flag overtakes the data if another host ever has it without the data.
 */
#include <stdio.h>

#include "scene.h"

#include "run.h"

#define HOST_COUNT 5
#define ROUND_COUNT 1000
#define SMALL_SIZE 64
#define LARGE_SIZE 100000

/* The keys of the current round, and the hosts on which its flag came first. */
static char data[32];
static char flag[32];
static bool is_overtaken[HOST_COUNT];

static bool
has(const struct host *host, const char *key)
{
	struct item item;

	return node_get(host->node, bytes_of_string(key), false, &item) == ERR_OK;
}

static void
check_order(struct observer *observer, const struct host *host, const struct host *peer,
	enum sight sight, struct bytes bytes)
{
	(void)observer;
	(void)peer;
	(void)bytes;
	if (sight == SIGHT_ENDED && has(host, flag) && !has(host, data))
		is_overtaken[host->index] = true;
}

static bool
all_have_both(const struct world *world, const void *context)
{
	(void)context;
	for (size_t i = 0; i < HOST_COUNT; i++)
		if (!has(world->hosts[i], data) || !has(world->hosts[i], flag))
			return false;
	return true;
}

/* Returns the number of hosts on which the flag overtook the data. */
static unsigned
run_round(struct world *world, unsigned round, size_t data_size)
{
	unsigned count = 0;

	snprintf(data, sizeof(data), "data/%u", round);
	snprintf(flag, sizeof(flag), "flag/%u", round);
	cluster_write(world, 0, data, data_size);
	world_run(world, MS_US);
	scene_write(world, 0, flag, "ready", 0);
	ck_assert(world_run_until(world, all_have_both, NULL, 30 * SECOND_US));
	world_run(world, 100 * MS_US);
	for (size_t i = 0; i < HOST_COUNT; i++) {
		count += is_overtaken[i];
		is_overtaken[i] = false;
	}
	return count;
}

/* Returns the percentage of deliveries in which the flag overtook the data. */
static double
overtaken_percent(struct world *world, unsigned round_count, size_t data_size)
{
	struct observer observer = {.seen = check_order};
	unsigned count = 0;

	world_observe(world, &observer);
	for (unsigned round = 0; round < round_count; round++)
		count += run_round(world, round, data_size);
	world_unobserve(world, &observer);
	return 100.0 * count / (round_count * (HOST_COUNT - 1));
}

START_TEST(a_flag_overtakes_its_data_under_packet_loss)
{
	struct path path = scene_local();

	path.loss = 0.05;

	struct world *world = scene_new(&path, HOST_COUNT, 1);
	double percent = overtaken_percent(world, ROUND_COUNT, SMALL_SIZE);

	printf("# at 5 %% loss the flag arrives first in %.1f %% of deliveries\n",
		percent);
	ck_assert_int_eq(fflush(stdout), 0);
	ck_assert_double_eq_tol(percent, 5, 1);
	world_free(world);
}
END_TEST

/* A value that does not fit in a datagram is fetched over a stream. */
START_TEST(a_flag_overtakes_a_large_value_without_loss)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, HOST_COUNT, 1);

	ck_assert_double_gt(overtaken_percent(world, 10, LARGE_SIZE), 0);
	world_free(world);
}
END_TEST

/* The control: the method finds no reordering where there is none. */
START_TEST(small_writes_arrive_in_order_without_loss)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, HOST_COUNT, 1);

	ck_assert_double_eq(overtaken_percent(world, 100, SMALL_SIZE), 0);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("order");
	TCase *tcase = add_case(suite, "order");

	tcase_add_test(tcase, a_flag_overtakes_its_data_under_packet_loss);
	tcase_add_test(tcase, a_flag_overtakes_a_large_value_without_loss);
	tcase_add_test(tcase, small_writes_arrive_in_order_without_loss);
	return run_suite(suite);
}
