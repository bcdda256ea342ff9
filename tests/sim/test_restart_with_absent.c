/* SPDX-License-Identifier: MIT */
/* Physics: a local network. All daemons restart together, while the last hosts have
 * long been gone. */
#include "voting.h"

#include <stdcountof.h>

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static void
crash(size_t first, size_t end)
{
	for (size_t i = first; i < end; i++) {
		disk_commit(&world->hosts[i]->disk);
		host_crash(world->hosts[i]);
	}
}

/* No host is a seed, so they find only the members that they look for. */
static void
restart(size_t first, size_t end)
{
	world->settings.seed_count = 0;
	for (size_t i = first; i < end; i++) {
		world->hosts[i]->settings.seed_count = 0;
		host_restart(world->hosts[i]);
	}
}

static void
start(size_t count, size_t dead_count, uint64_t forget_after_ms)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	if (forget_after_ms != 0)
		world->settings.forget_after_ms = forget_after_ms;
	grow(world, count);
	crash(count - dead_count, count);
	world_run(world, 30 * SECOND_US);
}

static size_t
synced_count(void)
{
	size_t count = 0;

	for (size_t i = 0; i < world->count; i++)
		count += host_is_synced(world->hosts[i]);
	return count;
}

static const struct {
	size_t count;
	size_t dead_count;
	bool is_clean;
} clusters[] = {
	{3, 1, false}, {5, 1, true}, {5, 2, false}, {12, 1, true}, {50, 20, false}};

START_TEST(a_majority_is_synced_after_a_second)
{
	size_t live_count = clusters[_i].count - clusters[_i].dead_count;

	start(clusters[_i].count, clusters[_i].dead_count, 0);
	for (size_t i = 0; clusters[_i].is_clean && i < live_count; i++)
		stop_cleanly(world, i, 1);
	if (!clusters[_i].is_clean)
		crash(0, live_count);
	restart(0, live_count);
	world_run(world, 900 * MS_US);
	ck_assert_uint_eq(synced_count(), 0);
	world_run(world, 600 * MS_US);
	ck_assert_uint_eq(synced_count(), live_count);
	for (size_t i = 0; i < live_count; i++) {
		struct member_view view;

		ck_assert(node_get_member(world->hosts[i]->node,
			world->hosts[live_count]->disk.identity.id, &view));
		ck_assert_msg(view.is_missed, "n%zu does not say what it may lack", i);
	}
}
END_TEST

/* The others may be running on the other side of a partition. In the second case,
 * their records have expired. */
START_TEST(a_minority_waits_as_long_as_ever)
{
	start(5, 3, _i == 0 ? 0 : 10 * SECOND_MS);
	crash(0, 2);
	restart(0, 2);
	world_run(world, 4900 * MS_US);
	ck_assert_uint_eq(synced_count(), 0);
	world_run(world, SECOND_US);
	ck_assert_uint_eq(synced_count(), 2);
}
END_TEST

/* It is declared dead before it starts. */
START_TEST(a_majority_waits_for_a_host_that_was_alive)
{
	start(5, 1, 0);
	world->hosts[3]->side = 1;
	scene_write(world, 3, "key", "last", 0);
	world_run(world, 100 * MS_US);
	crash(0, 4);
	world->hosts[3]->side = 0;
	restart(0, 3);
	world_run(world, 4500 * MS_US);
	ck_assert_uint_eq(synced_count(), 0);
	restart(3, 4);
	ck_assert(world_run_until(world, world_is_synced, NULL, 2 * SECOND_US));
	expect_value(world->hosts[0], "key", "last");
}
END_TEST

/* The first hosts become synced within that time, and none without the new value. */
static void
expect_synced_with_key(size_t count, unsigned limit_ms)
{
	for (unsigned ms = 0; ms < limit_ms; ms++) {
		world_run(world, MS_US);
		for (size_t i = 0; i < count; i++)
			if (host_is_synced(world->hosts[i]))
				expect_value(world->hosts[i], "key", "new");
	}
	ck_assert_uint_eq(synced_count(), count + 1);
}

/* It looks for the others too, so its probes are held back. */
START_TEST(nobody_is_synced_without_the_writes_of_a_dead_host_that_has_returned)
{
	size_t last = clusters[_i].count - 1;
	size_t live_count = clusters[_i].count - clusters[_i].dead_count;

	start(clusters[_i].count, clusters[_i].dead_count, 0);
	crash(0, live_count);
	restart(last, last + 1);
	world_run(world, 120 * SECOND_US);
	scene_write(world, last, "key", "new", 0);
	world->hosts[last]->node->probes.round_at_us += 10 * SECOND_US;
	restart(0, live_count);
	expect_synced_with_key(live_count, 2000);
}
END_TEST

START_TEST(a_majority_waits_for_a_dead_host_that_is_far_away)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)_i);
	world->is_encrypted = true;
	for (size_t i = 0; i < 2; i++)
		paths_own(&world->paths, i, 2)->delay =
			paths_own(&world->paths, 2, i)->delay =
				delay_uniform(200 * MS_US, 200 * MS_US);
	grow(world, 3);
	world_run(world, 60 * SECOND_US);
	crash(2, 3);
	world_run(world, 60 * SECOND_US);
	crash(0, 2);
	restart(2, 3);
	world_run(world, 60 * SECOND_US);
	scene_write(world, 2, "key", "new", 0);
	restart(0, 2);
	expect_synced_with_key(2, 5000);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("restart with absent members");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(
		core, a_majority_is_synced_after_a_second, 0, countof(clusters));
	tcase_add_loop_test(core, a_minority_waits_as_long_as_ever, 0, 2);
	tcase_add_test(core, a_majority_waits_for_a_host_that_was_alive);
	tcase_add_loop_test(core,
		nobody_is_synced_without_the_writes_of_a_dead_host_that_has_returned, 0,
		countof(clusters));
	tcase_add_loop_test(
		core, a_majority_waits_for_a_dead_host_that_is_far_away, 1, 9);
	return run_suite(suite);
}
