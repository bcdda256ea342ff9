/* SPDX-License-Identifier: MIT */
/*
 * Physics: hosts on a local network, 0.3 to 1 ms one way, that join through the first
 * and keep their state on disk. Machines are copied, and put back with their memory.
 * How many seeds are tried is in SEEDS, 10 by default.
 */
#include <stdio.h>
#include <stdlib.h>

#include "scene.h"

#include "run.h"

#define HOST_COUNT 5

static struct world *world;

static void
set_up(uint64_t seed)
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->records = true;
	world->settings.keeps = true;
	scene_join(world, HOST_COUNT);
}

static void
tear_down(void)
{
	world_check(world);
	world_check_disks(world);
	world_free(world);
}

/* Half of the copies get a new name before they start for the first time. */
static void
clone_disk(size_t host, size_t from)
{
	host_replace_disk(world->hosts[host], &world->hosts[from]->disk);
	if (prng_below(&world->network.prng, 2) == 0)
		host_rename(world->hosts[host]);
}

static void
write_number(size_t host, unsigned number)
{
	char key[16];

	snprintf(key, sizeof(key), "key/%u", number);
	scene_write(world, host, key, "1", 0);
}

static void
check_numbers(unsigned count)
{
	char key[16];
	struct item item;

	ck_assert(world_run_until(world, world_knows_all, NULL, 60 * SECOND_US));
	ck_assert(world_run_until(world, world_agrees, NULL, 60 * SECOND_US));
	for (unsigned i = 0; i < count; i++) {
		snprintf(key, sizeof(key), "key/%u", i);
		ck_assert_int_eq(node_get(world->hosts[i % HOST_COUNT]->node,
					 bytes_of_string(key), false, &item),
			ERR_OK);
	}
}

/* One host, or two together, write all the time, are put back, and go on; in every
 * other run without a network at first. What the others had heard by then must not be
 * lost. */
START_TEST(memory_that_is_put_back_loses_nothing)
{
	size_t together = 1 + (size_t)_i / 2 % 2;
	bool waits = _i % 2 != 0;
	unsigned count = 0;

	set_up((uint64_t)_i);
	for (unsigned turn = 0; turn < 200; turn++) {
		for (size_t host = 1; host <= together; host++) {
			if (turn == 50)
				host_remember(world->hosts[host]);
			if (turn == 100)
				host_put_back(world->hosts[host]);
			if (turn == 100 && waits)
				world->hosts[host]->side = 1;
			if (turn == 150)
				world->hosts[host]->side = 0;
			write_number(host, count++);
		}
		world_run(world, turn == 99 ? SECOND_US : 20 * MS_US);
	}
	check_numbers(count);
	tear_down();
}
END_TEST

static bool
all_have_ids(const struct world *unused, const void *context)
{
	struct status a;
	struct status b;

	(void)unused;
	(void)context;
	for (size_t i = 0; i < world->count; i++) {
		for (size_t j = 0; j < i; j++) {
			node_status(world->hosts[i]->node, &a);
			node_status(world->hosts[j]->node, &b);
			if (memcmp(a.id, b.id, NODE_ID_SIZE) == 0)
				return false;
		}
	}
	return true;
}

/* All but the first get copies of the disk of the second one and start at once, as
 * machines made from one image do. */
START_TEST(clones_started_in_one_second_become_different)
{
	set_up((uint64_t)_i);
	write_number(1, 0);
	world_run(world, 3 * SECOND_US);
	for (size_t i = 1; i < HOST_COUNT; i++)
		host_crash(world->hosts[i]);
	for (size_t i = 2; i < HOST_COUNT; i++)
		clone_disk(i, 1);
	for (size_t i = 1; i < HOST_COUNT; i++)
		host_restart(world->hosts[i]);
	for (unsigned i = 1; i < HOST_COUNT; i++)
		write_number(i, i);
	ck_assert(world_run_until(world, all_have_ids, NULL, 5 * SECOND_US));
	check_numbers(HOST_COUNT);
	tear_down();
}
END_TEST

/* What the original tells of itself stays, though whoever has a copy of it takes over
 * its id, or finds facts on its disk that are under another name. */
START_TEST(the_facts_of_the_original_outlive_its_copies)
{
	struct item item;

	set_up((uint64_t)_i);
	scene_write(world, 1, "@self/role", "db", 0);
	world_run(world, 3 * SECOND_US);
	for (size_t i = 2; i < HOST_COUNT; i++) {
		host_crash(world->hosts[i]);
		clone_disk(i, 1);
		host_restart(world->hosts[i]);
	}
	world_run(world, 90 * SECOND_US);
	check_numbers(0);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert_int_eq(node_get(world->hosts[i]->node,
					 bytes_of_string("@n1/role"), false, &item),
			ERR_OK);
	tear_down();
}
END_TEST

static bool
has_new_id(const struct world *unused, const void *old)
{
	(void)unused;
	return memcmp(scene_status(world, 2).id, old, NODE_ID_SIZE) != 0 ||
	       memcmp(scene_status(world, 3).id, old, NODE_ID_SIZE) != 0;
}

/* Two hosts start from one renamed copy while the original is cut off, so one of them
 * changes its id again. */
START_TEST(a_second_new_id_does_not_hasten_the_takeover)
{
	struct status first;
	struct item item;

	set_up((uint64_t)_i);
	scene_write(world, 1, "@n1/role", "web", 0);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[2]);
	host_crash(world->hosts[3]);
	host_replace_disk(world->hosts[2], &world->hosts[1]->disk);
	host_rename(world->hosts[2]);
	host_replace_disk(world->hosts[3], &world->hosts[2]->disk);
	world->hosts[1]->side = 1;
	host_restart(world->hosts[2]);
	first = scene_status(world, 2);
	host_restart(world->hosts[3]);
	ck_assert(world_run_until(world, has_new_id, first.id, 10 * SECOND_US));
	world_run(world, 10 * SECOND_US);
	for (size_t i = 2; i <= 3; i++)
		ck_assert_int_eq(
			node_get(world->hosts[i]->node,
				bytes_of_string(i == 2 ? "@n2/role" : "@n3/role"), true,
				&item),
			ERR_NOT_FOUND);
	tear_down();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("copies");
	TCase *tcase = add_case(suite, "copies");
	const char *seeds = getenv("SEEDS");
	int count = seeds == NULL ? 10 : (int)strtol(seeds, NULL, 10);

	tcase_add_loop_test(tcase, memory_that_is_put_back_loses_nothing, 0, count);
	tcase_add_loop_test(
		tcase, clones_started_in_one_second_become_different, 0, count);
	tcase_add_loop_test(
		tcase, the_facts_of_the_original_outlive_its_copies, 0, count);
	tcase_add_loop_test(
		tcase, a_second_new_id_does_not_hasten_the_takeover, 0, count);
	return run_suite(suite);
}
