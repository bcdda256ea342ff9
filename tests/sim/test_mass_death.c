/* SPDX-License-Identifier: MIT */
/*
 * Physics: hosts on a local network, 0.3 to 1 ms one way, most of which crash at the
 * same instant or are cut off from the rest: a rack, a power feed, a switch. The others
 * write on, ten times a second.
 */
#include "scene.h"

#include <stdcountof.h>
#include <stdio.h>

#include "run.h"

#define WRITE_COUNT 50
#define WRITE_INTERVAL_US (100 * MS_US)
#define KEY_SIZE 16

/* The first hosts survive. */
struct disaster {
	size_t host_count;
	size_t survivor_count;
	double loss;
	size_t stalled_count;    /* of the survivors, each other second */
	uint64_t all_written_us; /* so soon every write is on all survivors */
	uint64_t all_known_us;   /* so soon all deaths are known */
};

/* Deaths of hosts that run, as the others see them. */
struct wrong {
	struct observer observer;
	const struct disaster *disaster;
	size_t count;
};

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	struct wrong *wrong = (struct wrong *)observer;
	size_t survivor_count = wrong->disaster->survivor_count;

	if (notice->kind == NOTICE_MEMBER_DEAD)
		wrong->count += (world_index(notice->member) < survivor_count) ==
				(host->index < survivor_count);
}

static struct bytes
key_of(unsigned number, char key[KEY_SIZE])
{
	(void)snprintf(key, KEY_SIZE, "k%u", number);
	return bytes_of_string(key);
}

static void
write_on(struct world *world, size_t host, unsigned number)
{
	char key[KEY_SIZE];

	key_of(number, key);
	scene_write(world, host, key, "v", 0);
}

static bool
have_all_writes(const struct world *world, const void *context)
{
	const struct disaster *disaster = context;
	char key[KEY_SIZE];
	struct item item;

	for (size_t host = 0; host < disaster->survivor_count; host++)
		for (unsigned i = 0; i < WRITE_COUNT; i++)
			if (node_get(world->hosts[host]->node, key_of(i, key), false,
				    &item) != ERR_OK)
				return false;
	return true;
}

/* One survivor after the other writes, and some stand still now and then. */
static void
write_all(struct world *world, const struct disaster *disaster)
{
	for (unsigned i = 0; i < WRITE_COUNT; i++) {
		bool stands = i / 10 % 2 == 1;

		for (size_t host = 0; host < disaster->stalled_count; host++)
			if (stands && !world->hosts[host]->stalled)
				host_stall(world->hosts[host]);
			else if (!stands && world->hosts[host]->stalled)
				host_resume(world->hosts[host]);
		write_on(world, i % disaster->survivor_count, i);
		world_run(world, WRITE_INTERVAL_US);
	}
}

static void
expect_survivors_work_on(const struct disaster *disaster, uint64_t seed)
{
	struct path path = scene_local();
	struct wrong wrong = {.observer = {.noticed = on_notice}, .disaster = disaster};
	struct world *world;
	uint64_t begin_us;

	path.loss = disaster->loss;
	world = scene_new(&path, disaster->host_count, seed);
	world_observe(world, &wrong.observer);
	begin_us = world->network.now_us;
	for (size_t host = disaster->survivor_count; host < disaster->host_count;
		host++)
		host_crash(world->hosts[host]);
	write_all(world, disaster);
	ck_assert(world_run_until(world, have_all_writes, disaster,
		begin_us + disaster->all_written_us - world->network.now_us));
	ck_assert(world_run_until(world, world_knows_all, NULL,
		begin_us + disaster->all_known_us - world->network.now_us));
	ck_assert_uint_eq(wrong.count, 0);
	world_check(world);
	world_free(world);
}

static const struct disaster disasters[] = {
	{50, 5, 0, 0, 5100 * MS_US, 7 * SECOND_US},
	{50, 5, 0.1, 0, 8 * SECOND_US, 12 * SECOND_US},
	{50, 5, 0, 1, 7 * SECOND_US, 12 * SECOND_US},
	{50, 2, 0, 0, 5100 * MS_US, 15 * SECOND_US},
	{100, 50, 0, 0, 5100 * MS_US, 7 * SECOND_US},
	{100, 5, 0, 0, 6 * SECOND_US, 10 * SECOND_US},
	{16, 4, 0, 0, 5100 * MS_US, 7 * SECOND_US},
	{4, 1, 0, 0, 5100 * MS_US, 10 * SECOND_US},
};

#define DISASTER_COUNT ((int)countof(disasters))
#define SEED_COUNT 4

START_TEST(survivors_work_on)
{
	expect_survivors_work_on(
		&disasters[_i / SEED_COUNT], (uint64_t)(_i % SEED_COUNT) + 1);
}
END_TEST

/* The first of them reach each other alone, for so many seconds. */
START_TEST(a_part_that_was_cut_off_works_on_and_heals)
{
	const struct disaster cut = {.host_count = 50, .survivor_count = 5};
	struct path path = scene_local();
	struct world *world = scene_new(&path, cut.host_count, 1);
	struct wrong wrong = {.observer = {.noticed = on_notice}, .disaster = &cut};

	world_observe(world, &wrong.observer);
	for (size_t host = 0; host < cut.survivor_count; host++)
		world->hosts[host]->side = 1;
	write_all(world, &cut);
	world_run(world, (uint64_t)_i * SECOND_US);
	ck_assert(have_all_writes(world, &cut));
	for (size_t host = 0; host < cut.survivor_count; host++)
		world->hosts[host]->side = 0;
	ck_assert(world_run_until(world, world_knows_all, NULL, 3 * SECOND_US));
	ck_assert(world_run_until(world, world_agrees, NULL, SECOND_US));
	ck_assert_uint_eq(wrong.count, 0);
	world_check(world);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("mass death");
	TCase *tcase = add_case(suite, "mass death");

	tcase_add_loop_test(tcase, survivors_work_on, 0, DISASTER_COUNT * SEED_COUNT);
	tcase_add_loop_test(tcase, a_part_that_was_cut_off_works_on_and_heals, 0, 8);
	return run_suite(suite);
}
