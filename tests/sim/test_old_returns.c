/* SPDX-License-Identifier: MIT */
/*
 * Physics: five hosts on a local network. Two are cut off, and one of these, the
 * subject, restarts. Only the other, the witness, has its new record when the
 * partition ends half a minute later.
 */
#include "scene.h"

#include "run.h"

#define HOST_COUNT 5
#define SEED_COUNT 5
#define HOUR_MS INT64_C(3600000)

static struct world *world;
static struct host *subject;
static struct host *witness;
static struct observer observer;
static size_t return_count;

static void
on_notice(struct observer *by, const struct host *host, const struct notice *notice)
{
	(void)by;
	(void)host;
	return_count += notice->kind == NOTICE_MEMBER_JOINED &&
			strcmp(notice->member, subject->name) == 0;
}

/* `lead_ms` is by how much a clock was once ahead, which the timestamps then keep. */
static void
restart_apart(int seed, int64_t lead_ms)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)seed);
	world->settings.keeps = true;
	scene_join(world, HOST_COUNT);
	host_set_clock(world->hosts[0], lead_ms);
	scene_write(world, 0, "key", "value", 0);
	host_set_clock(world->hosts[0], 0);
	world_run(world, 3 * SECOND_US);
	subject = world->hosts[4];
	witness = world->hosts[3];
	subject->side = witness->side = 1;
	world_run(world, 15 * SECOND_US);
	host_stop(subject);
	host_restart(subject);
	world_run(world, 10 * SECOND_US);
	observer = (struct observer){.noticed = on_notice};
	world_observe(world, &observer);
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

START_TEST(a_paused_host_does_not_bring_back_a_dead_member)
{
	restart_apart(_i / 2, _i % 2 == 0 ? 0 : HOUR_MS);
	ck_assert_uint_eq(scene_live_count(subject), 1);
	host_stall(witness);
	host_crash(subject);
	world_run(world, 20 * SECOND_US);
	witness->side = 0;
	host_resume(witness);
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(return_count, 0);
	ck_assert_uint_eq(scene_live_count(subject), 0);
}
END_TEST

/* With the wrong clocks, even its refutation looks old to the others. */
START_TEST(a_live_member_returns_although_only_the_witness_reaches_it)
{
	restart_apart(_i / 2, 0);
	world_run(world, 20 * SECOND_US);
	subject->side = witness->side = 0;
	for (size_t i = 0; i < witness->index; i++) {
		paths_own(&world->paths, i, subject->index)->cut = true;
		paths_own(&world->paths, subject->index, i)->cut = true;
		host_set_clock(world->hosts[i], _i % 2 == 0 ? 0 : HOUR_MS);
	}
	for (unsigned i = 0; i < 100 && scene_live_count(subject) < HOST_COUNT - 1; i++)
		world_run(world, 100 * MS_US);
	ck_assert_uint_eq(scene_live_count(subject), HOST_COUNT - 1);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("old returns");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core, a_paused_host_does_not_bring_back_a_dead_member, 0,
		2 * SEED_COUNT);
	tcase_add_loop_test(core,
		a_live_member_returns_although_only_the_witness_reaches_it, 0,
		2 * SEED_COUNT);
	return run_suite(suite);
}
