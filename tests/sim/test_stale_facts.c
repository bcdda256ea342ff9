/* SPDX-License-Identifier: MIT */
/*
 * Physics: four hosts on a local network, 0.3 to 1 ms one way, that join through the
 * first and keep their state on disk. The second writes a fact, and is restored from a
 * snapshot or a backup, or is reinstalled. The latest write must win.
 */
#include "scene.h"

#include "run.h"

#define HOST_COUNT 4
#define SEED_COUNT 5
#define KEY "@n1/role"
#define HOUR_MS INT64_C(3600000)

static struct world *world;
static struct host *host;

static void
write_and_wait(const char *value)
{
	scene_write(world, host->index, KEY, value, 0);
	world_run(world, 3 * SECOND_US);
}

static void
set_up(int seed)
{
	struct path path = scene_local();

	world = world_new(&path, (uint64_t)seed);
	world->records = true;
	world->settings.keeps = true;
	scene_join(world, HOST_COUNT);
	host = world->hosts[1];
	write_and_wait("old");
}

/* Checks that all hosts end up with that value, or without one for NULL. */
static void
expect_and_tear_down(const char *value)
{
	world_run(world, 30 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++) {
		struct item item;
		enum err err = node_get(
			world->hosts[i]->node, bytes_of_string(KEY), false, &item);

		ck_assert_int_eq(err, value == NULL ? ERR_NOT_FOUND : ERR_OK);
		ck_assert_msg(value == NULL ||
				      bytes_equal(item.value, bytes_of_string(value)),
			"n%zu has %.*s", i, (int)item.value.len, item.value.data);
	}
	ck_assert(world_agrees(world, NULL));
	world_check(world);
	world_check_disks(world);
	world_free(world);
}

/* Starts the host with a backup, or with an empty disk for NULL. */
static void
restart_with(struct disk *disk)
{
	host_crash(host);
	host_replace_disk(host, disk);
	host_restart(host);
}

/* Reinstalls the host, and waits until its former id is dead. */
static void
reinstall(void)
{
	restart_with(NULL);
	world_run(world, 20 * SECOND_US);
}

START_TEST(a_snapshot_does_not_undo_a_delete)
{
	set_up(_i);
	host_remember(host);
	write_and_wait(NULL);
	host_put_back(host);
	expect_and_tear_down(NULL);
}
END_TEST

START_TEST(a_snapshot_does_not_undo_a_write_under_a_later_id)
{
	set_up(_i);
	host_remember(host);
	reinstall();
	write_and_wait("new");
	host_put_back(host);
	expect_and_tear_down("new");
}
END_TEST

START_TEST(a_backup_does_not_undo_a_write_under_a_later_id)
{
	set_up(_i);
	host_save(host);
	reinstall();
	write_and_wait("new");
	restart_with(&host->saved);
	expect_and_tear_down("new");
}
END_TEST

START_TEST(a_write_to_another_fact_does_not_revive_a_stale_one)
{
	set_up(_i);
	host_remember(host);
	write_and_wait(NULL);
	host_put_back(host);
	scene_write(world, host->index, "@n1/other", "1", 0);
	expect_and_tear_down(NULL);
}
END_TEST

/* The snapshot also sets the clock back, so the write has the lower stamp. */
START_TEST(a_write_after_a_snapshot_outlives_an_earlier_delete)
{
	set_up(_i);
	host_remember(host);
	world_run(world, 20 * SECOND_US);
	write_and_wait(NULL);
	host_put_back(host);
	host->side = 1;
	write_and_wait("new");
	host->side = 0;
	expect_and_tear_down("new");
}
END_TEST

START_TEST(a_touch_keeps_such_a_write)
{
	set_up(_i);
	host_remember(host);
	world_run(world, 20 * SECOND_US);
	write_and_wait(NULL);
	host_put_back(host);
	host->side = 1;
	write_and_wait("new");
	ck_assert_int_eq(host_ask(host, (struct input){.kind = INPUT_TOUCH,
						.key = bytes_of_string(KEY),
						.number = HOUR_MS}),
		ERR_OK);
	host->side = 0;
	expect_and_tear_down("new");
}
END_TEST

START_TEST(a_reinstalled_host_with_a_slow_clock_replaces_its_former_fact)
{
	set_up(_i);
	host->side = 1;
	host_set_clock(host, -HOUR_MS);
	reinstall();
	write_and_wait("new");
	host->side = 0;
	expect_and_tear_down("new");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stale facts");
	TCase *tcase = add_case(suite, "stale facts");

	tcase_add_loop_test(tcase, a_snapshot_does_not_undo_a_delete, 0, SEED_COUNT);
	tcase_add_loop_test(tcase, a_snapshot_does_not_undo_a_write_under_a_later_id, 0,
		SEED_COUNT);
	tcase_add_loop_test(
		tcase, a_backup_does_not_undo_a_write_under_a_later_id, 0, SEED_COUNT);
	tcase_add_loop_test(tcase, a_write_to_another_fact_does_not_revive_a_stale_one,
		0, SEED_COUNT);
	tcase_add_loop_test(tcase, a_write_after_a_snapshot_outlives_an_earlier_delete,
		0, SEED_COUNT);
	tcase_add_loop_test(tcase,
		a_reinstalled_host_with_a_slow_clock_replaces_its_former_fact, 0,
		SEED_COUNT);
	tcase_add_loop_test(tcase, a_touch_keeps_such_a_write, 0, SEED_COUNT);
	return run_suite(suite);
}
