/* SPDX-License-Identifier: MIT */
/*
 * Physics: four hosts on a local network, 0.3 to 1 ms one way, that keep their state on
 * disk. Their clocks are set, to any year. What is written counts over what its host
 * had seen, and lives for as long as it was given.
 */
#include "scene.h"

#include <stdcountof.h>

#include "run.h"

#define HOST_COUNT 4
#define YEAR_MS INT64_C(31556952000)

static const int64_t years[] = {-57, -28, -1, 1, 14, 900, 2400};
#define YEAR_COUNT ((int)countof(years))

static struct world *world;

static void
set_up(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->settings.keeps = true;
	scene_fill(world, HOST_COUNT);
}

static void
tear_down(void)
{
	world_check(world);
	world_check_disks(world);
	world_free(world);
}

static void
set(size_t host, const char *value, uint64_t ttl_ms)
{
	scene_write(world, host, "key", value, ttl_ms);
}

/* Hosts that have the value; NULL for any. */
static size_t
count_with(const char *value)
{
	size_t count = 0;

	for (size_t i = 0; i < HOST_COUNT; i++) {
		struct item item;

		if (node_get(world->hosts[i]->node, bytes_of_string("key"), true,
			    &item) == ERR_OK)
			count += value == NULL ||
				 bytes_equal(item.value, bytes_of_string(value));
	}
	return count;
}

START_TEST(the_later_write_counts_whatever_the_clocks_say)
{
	host_set_clock(world->hosts[1], years[_i] * YEAR_MS);
	set(1, "wrong", 0);
	world_run(world, SECOND_US);
	ck_assert_uint_eq(count_with("wrong"), HOST_COUNT);
	set(2, "right", 0);
	world_run(world, SECOND_US);
	ck_assert_uint_eq(count_with("right"), HOST_COUNT);
	set(1, "wrong again", 0);
	world_run(world, SECOND_US);
	ck_assert_uint_eq(count_with("wrong again"), HOST_COUNT);
	set(3, NULL, 0);
	world_run(world, SECOND_US);
	ck_assert_uint_eq(count_with(NULL), 0);
}
END_TEST

START_TEST(a_lifetime_is_right_when_clocks_are_set)
{
	set(0, "short", 20 * SECOND_MS);
	world_run(world, 5 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		if (i != 2)
			host_set_clock(world->hosts[i], years[_i] * YEAR_MS);
	world_run(world, 14 * SECOND_US);
	ck_assert_uint_eq(count_with("short"), HOST_COUNT);
	world_run(world, 2 * SECOND_US);
	ck_assert_uint_eq(count_with(NULL), 0);
	ck_assert(world_agrees(world, NULL));
}
END_TEST

/* Who ends it too early gets it back, and who is late gives it to nobody. */
START_TEST(a_lifetime_is_right_after_a_start_with_a_wrong_clock)
{
	set(0, "long", 3600 * SECOND_MS);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[1]);
	host_boot(world->hosts[1]);
	host_set_clock(world->hosts[1], years[_i] * YEAR_MS);
	host_restart(world->hosts[1]);
	world_run(world, 5 * SECOND_US);
	ck_assert_uint_eq(count_with("long"), HOST_COUNT);
	ck_assert(world_agrees(world, NULL));
	world_run(world, UINT64_C(3600) * SECOND_US);
	ck_assert_uint_eq(count_with(NULL), 0);
	world_run(world, 10 * SECOND_US);
	ck_assert_uint_eq(count_with(NULL), 0);
}
END_TEST

/* Without an RTC, a host boots with the time of its shutdown. */
static void
restart_with_stopped_clock(struct host *host, int64_t away_ms)
{
	world_run(world, (uint64_t)away_ms * MS_US);
	host_boot(host);
	host_set_clock(host, -away_ms);
	host_restart(host);
	world_run(world, 5 * SECOND_US);
}

/* The key expires, is deleted before the crash is noticed, or is renewed and expires.
 */
START_TEST(a_stopped_clock_brings_no_key_back)
{
	set(0, "old", 60 * SECOND_MS);
	world_run(world, 3 * SECOND_US);
	host_crash(world->hosts[1]);
	if (_i == 1)
		set(0, NULL, 0);
	world_run(world, 30 * SECOND_US);
	if (_i == 2)
		set(0, "renewed", 60 * SECOND_MS);
	restart_with_stopped_clock(world->hosts[1], 1000 * SECOND_MS);
	ck_assert_uint_eq(count_with(NULL), 0);
}
END_TEST

START_TEST(a_stopped_clock_prolongs_no_lifetime)
{
	set(0, "value", 200 * SECOND_MS);
	world_run(world, 3 * SECOND_US);
	host_stop(world->hosts[1]);
	restart_with_stopped_clock(world->hosts[1], 100 * SECOND_MS);
	ck_assert_uint_eq(count_with("value"), HOST_COUNT);
	world_run(world, 100 * SECOND_US);
	ck_assert_uint_eq(count_with(NULL), 0);
}
END_TEST

/* To its peers, this record looks exactly like one that has expired long ago. */
START_TEST(a_write_with_a_stopped_clock_is_kept)
{
	host_stop(world->hosts[1]);
	world->hosts[1]->side = 1;
	restart_with_stopped_clock(world->hosts[1], 1000 * SECOND_MS);
	set(1, "new", 200 * SECOND_MS);
	world->hosts[1]->side = 0;
	world_run(world, 100 * SECOND_US);
	ck_assert_uint_eq(count_with("new"), HOST_COUNT);
}
END_TEST

/* The key expires early on that host. */
START_TEST(a_clock_that_jumps_ahead_in_a_reboot_shortens_no_lifetime)
{
	set(0, "value", 300 * SECOND_MS);
	world_run(world, 3 * SECOND_US);
	host_stop(world->hosts[1]);
	host_boot(world->hosts[1]);
	host_set_clock(world->hosts[1], 250 * SECOND_MS);
	host_restart(world->hosts[1]);
	world_run(world, 230 * SECOND_US);
	ck_assert_uint_eq(count_with("value"), HOST_COUNT);
}
END_TEST

/* The later write is a short one, or a short one that is deleted. */
START_TEST(an_ended_key_wins_over_an_earlier_write_in_a_partition)
{
	world->hosts[1]->side = 1;
	set(1, "earlier", 0);
	world_run(world, 30 * SECOND_US);
	set(0, "later", 2 * SECOND_MS);
	if (_i == 1)
		set(0, NULL, 0);
	world_run(world, 1000 * SECOND_US);
	world->hosts[1]->side = 0;
	world_run(world, 100 * SECOND_US);
	ck_assert(world_agrees(world, NULL));
	ck_assert_uint_eq(count_with(NULL), 0);
}
END_TEST

/* The status is that of the last turn of a node, which may be a second ago. */
START_TEST(timestamps_lead_until_the_clocks_have_caught_up)
{
	host_set_clock(world->hosts[1], 60 * SECOND_MS);
	set(1, "ahead", 0);
	host_set_clock(world->hosts[1], 0);
	world_run(world, 20 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert_int_le(
			llabs((int64_t)scene_status(world, i).stamp_lead_ms - 50000),
			1000);
	world_run(world, 102 * SECOND_US);
	for (size_t i = 0; i < HOST_COUNT; i++)
		ck_assert_uint_eq(scene_status(world, i).stamp_lead_ms, 0);
}
END_TEST

/* A host that has just started knows the clocks of no peer, and then of one. */
START_TEST(neither_a_slow_clock_nor_restarts_make_timestamps_lead)
{
	host_set_clock(world->hosts[1], -3600 * (int64_t)SECOND_MS);
	world_run(world, 5 * SECOND_US);
	for (size_t round = 0; round < 12; round++) {
		set(0, "value", 0);
		world_run(world, 1500 * MS_US);
		host_crash(world->hosts[round % HOST_COUNT]);
		host_restart(world->hosts[round % HOST_COUNT]);
		for (size_t step = 0; step < 1000; step++) {
			for (size_t i = 0; i < HOST_COUNT; i++)
				ck_assert_uint_le(
					scene_status(world, i).stamp_lead_ms, 2000);
			world_run(world, 100);
		}
	}
}
END_TEST

/* The earlier writer has also made many more writes. In the second case the later one
 * was switched off in between. */
START_TEST(after_a_wrong_clock_the_later_write_still_wins)
{
	host_set_clock(world->hosts[3], YEAR_MS);
	set(3, "ahead", 0);
	world_run(world, 3 * SECOND_US);
	host_set_clock(world->hosts[3], 0);
	world->hosts[1]->side = 1;
	if (_i == 1)
		host_stop(world->hosts[1]);
	for (int i = 0; i < 20; i++) {
		world_run(world, SECOND_US);
		set(0, "earlier", 0);
	}
	world_run(world, 3 * SECOND_US);
	if (_i == 1)
		host_restart(world->hosts[1]);
	set(1, "later", 0);
	world->hosts[1]->side = 0;
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(count_with("later"), HOST_COUNT);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("clocks");
	TCase *tcase = add_case(suite, "clocks");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(
		tcase, the_later_write_counts_whatever_the_clocks_say, 0, YEAR_COUNT);
	tcase_add_loop_test(
		tcase, a_lifetime_is_right_when_clocks_are_set, 0, YEAR_COUNT);
	tcase_add_loop_test(tcase, a_lifetime_is_right_after_a_start_with_a_wrong_clock,
		0, YEAR_COUNT);
	tcase_add_loop_test(tcase, a_stopped_clock_brings_no_key_back, 0, 3);
	tcase_add_test(tcase, a_stopped_clock_prolongs_no_lifetime);
	tcase_add_test(tcase, a_write_with_a_stopped_clock_is_kept);
	tcase_add_test(
		tcase, a_clock_that_jumps_ahead_in_a_reboot_shortens_no_lifetime);
	tcase_add_loop_test(
		tcase, an_ended_key_wins_over_an_earlier_write_in_a_partition, 0, 2);
	tcase_add_test(tcase, timestamps_lead_until_the_clocks_have_caught_up);
	tcase_add_test(tcase, neither_a_slow_clock_nor_restarts_make_timestamps_lead);
	tcase_add_loop_test(
		tcase, after_a_wrong_clock_the_later_write_still_wins, 0, 2);
	return run_suite(suite);
}
