/* SPDX-License-Identifier: MIT */
/* Physics: 5 or 1000 hosts on links of 1 ms one way that all know each other. The first
 * five have disks. */
#include <stdio.h>

#include "voting.h"

#include "run.h"

/* The broadcast of a record is not counted. The read comes first, since a write reads
 * unless it has just heard the voters. */
static void
count_operations(size_t host_count, size_t counts[OPERATION_KIND_COUNT])
{
	struct message_counter counter = {.observer = {.seen = count_messages}};
	struct path path = {.delay = delay_uniform(1000, 1000)};
	struct world *world = world_new(&path, 1);
	struct host *host;

	grow(world, 5);
	host = world->hosts[1];
	world->settings.keeps = false;
	world->settings.seed_count = 0;
	scene_fill(world, host_count);
	ck_assert_uint_eq(host->node->members.live_count, host_count);
	world_observe(world, &counter.observer);
	for (size_t i = 0; i < OPERATION_KIND_COUNT; i++) {
		counter.count = 0;
		if (i == OPERATION_WRITE)
			ck_assert_int_eq(
				quorum_write(host, "value", SECOND_US), ERR_OK);
		else if (i == OPERATION_READ)
			ck_assert_int_eq(quorum_read(host), ERR_OK);
		else
			ck_assert_int_eq(try_lock(host, "lock"), ERR_OK);
		if (i == OPERATION_LOCK)
			unlock(host, "lock");
		world_run(world, 100 * MS_US);
		counts[i] = counter.count;
	}
	printf("# %zu nodes: write %zu, read %zu, lock and release %zu messages\n",
		host_count, counts[OPERATION_WRITE], counts[OPERATION_READ],
		counts[OPERATION_LOCK]);
	world_free(world);
}

START_TEST(a_decision_takes_as_many_messages_at_1000_nodes_as_at_5)
{
	size_t small[OPERATION_KIND_COUNT];
	size_t large[OPERATION_KIND_COUNT];

	count_operations(5, small);
	count_operations(1000, large);
	for (size_t i = 0; i < OPERATION_KIND_COUNT; i++) {
		ck_assert_uint_gt(small[i], 0);
		ck_assert_uint_eq(large[i], small[i]);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("quorum_cost");

	tcase_add_test(add_case(suite, "core"),
		a_decision_takes_as_many_messages_at_1000_nodes_as_at_5);
	return run_suite(suite);
}
