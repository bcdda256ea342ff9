/* SPDX-License-Identifier: MIT */
/*
 * Physics: hosts that can send 4 Mbit/s each, one way 0.3 to 1 ms, nothing lost. One
 * copy of 1 MB takes them 2.1 s; slow hosts have a sixteenth of that rate. The writer
 * holds a lock throughout, and nobody may be declared dead in error.
 */
#include "voting.h"

#include "gossip/sync/fetch.h"
#include "run.h"
#include "sim/checks/death_check.h"
#include "sim/runs/spread.h"

#define RATE 500000
#define SLOW_RATE 32000
#define SIZE ((size_t)1000000)
#define COPY_US (2100 * MS_US)
#define WRITER 7
#define SEED_COUNT 4

static struct world *world;
static struct death_check deaths;
static struct spread spread;
static uint64_t began_us;
static uint64_t sent_before;

static void
begin_world(size_t count, uint64_t seed)
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	world->is_encrypted = true;
	world->settings.keeps = true;
	scene_fill(world, count);
	await_voters(world);
	world_run(world, 10 * SECOND_US);
	ck_assert_int_eq(try_lock(world->hosts[WRITER], "lock"), ERR_OK);
	for (size_t i = 0; i < count; i++)
		world->hosts[i]->bytes_per_s = RATE;
	death_check_init(&deaths, world);
	spread_init(&spread, world, 0);
	began_us = world->network.now_us;
	sent_before = scene_status(world, WRITER).stream_bytes_out;
}

static void
tear_down(void)
{
	ck_assert_uint_eq(deaths.false_deaths, 0);
	if (world->hosts[WRITER]->node != NULL)
		ck_assert_int_eq(
			lock_at(world->hosts[WRITER], "lock").state, LOCK_HELD);
	spread_fini(&spread);
	death_check_fini(&deaths);
	world_check(world);
	world_free(world);
}

static void
expect_on_all_by(uint64_t span_us)
{
	ck_assert_msg(world_run_until(world, spread_is_complete, &spread,
			      began_us + span_us - world->network.now_us),
		"%llu copies are missing", (unsigned long long)spread_missed(&spread));
}

static uint64_t
sent_by_writer(void)
{
	return scene_status(world, WRITER).stream_bytes_out - sent_before;
}

/* Returns the host that is furthest ahead in fetching. */
static struct host *
find_taker(void)
{
	struct host *first = NULL;
	size_t most = 0;

	for (size_t i = 0; i < world->count; i++) {
		size_t cursor = 0;
		const struct fetch *fetch =
			table_next(&world->hosts[i]->node->fetches.by_hash, &cursor);

		if (fetch != NULL && fetch->len > most) {
			first = world->hosts[i];
			most = fetch->len;
		}
	}
	ck_assert_ptr_nonnull(first);
	return first;
}

START_TEST(sixteen_hosts_have_it_after_six_copies)
{
	begin_world(16, 1 + (uint64_t)_i);
	spread_write(&spread, WRITER, SIZE);
	expect_on_all_by(6 * COPY_US);
	ck_assert_uint_le(sent_by_writer(), 6 * SIZE);
}
END_TEST

START_TEST(a_hundred_hosts_have_it_after_twelve_copies)
{
	begin_world(100, 1);
	spread_write(&spread, WRITER, SIZE);
	expect_on_all_by(12 * COPY_US);
}
END_TEST

/* The takers fetch different values, and pass them on to each other. */
START_TEST(many_smaller_values_take_no_longer_than_one)
{
	size_t size = _i == 0 ? 5000 : 20000;

	begin_world(16, 1);
	for (size_t i = 0; i < SIZE / size; i++)
		spread_write(&spread, WRITER, size);
	expect_on_all_by(4 * COPY_US);
}
END_TEST

/* One copy takes 26 s. The value is in one piece or in ten. */
START_TEST(a_slow_writer_sends_it_about_once)
{
	size_t count = _i % 2 == 0 ? 1 : 10;

	begin_world(_i < 2 ? 10 : 60, 1);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->bytes_per_s = i == WRITER ? SLOW_RATE : 0;
	for (size_t i = 0; i < count; i++)
		spread_write(&spread, WRITER, 800000 / count);
	expect_on_all_by((_i < 2 ? 40 : 60) * SECOND_US);
}
END_TEST

/* One copy from such a holder would take 16 times as long as from another. */
START_TEST(slow_holders_are_left)
{
	begin_world(16, 1 + (uint64_t)_i);
	for (size_t i = 0; i < world->count; i += 4)
		world->hosts[i]->bytes_per_s = SLOW_RATE;
	spread_write(&spread, WRITER, SIZE);
	expect_on_all_by(9 * COPY_US);
}
END_TEST

/* It stalls or crashes as the first taker, or a copy later as the second holder. */
START_TEST(a_host_that_fails_delays_the_others_briefly)
{
	struct host *host;

	begin_world(16, 1);
	spread_write(&spread, WRITER, SIZE);
	world_run(world, COPY_US / 4);
	host = find_taker();
	if (_i >= 2)
		world_run(world, COPY_US);
	if (_i % 2 == 0)
		host_stall(host);
	else
		host_crash(host);
	spread_excuse(&spread, host->index);
	expect_on_all_by(7 * COPY_US);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("doubling");
	TCase *tcase = add_case(suite, "doubling");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_loop_test(
		tcase, sixteen_hosts_have_it_after_six_copies, 0, SEED_COUNT);
	tcase_add_test(tcase, a_hundred_hosts_have_it_after_twelve_copies);
	tcase_add_loop_test(tcase, many_smaller_values_take_no_longer_than_one, 0, 2);
	tcase_add_loop_test(tcase, a_slow_writer_sends_it_about_once, 0, 4);
	tcase_add_loop_test(tcase, slow_holders_are_left, 0, SEED_COUNT);
	tcase_add_loop_test(tcase, a_host_that_fails_delays_the_others_briefly, 0, 4);
	return run_suite(suite);
}
