/* SPDX-License-Identifier: MIT */
/*
 * Physics: encrypted hosts, 0.3 to 1 ms one way unless a case says otherwise. A lossy
 * host loses a share of the datagrams that it receives, or of those that it sends.
 * SEEDS=N runs each case with that many seeds.
 */
#include "scene.h"

#include <stdcountof.h>

#include "gossip/node_parts.h"
#include "run.h"

#define STEP_US (250 * MS_US)

static uint64_t seed_count = 2;

/* The first `lossy_count` hosts may report loss, and no other one does. */
static void
run_for(struct world *world, uint64_t span_us, size_t lossy_count)
{
	for (uint64_t us = 0; us < span_us; us += STEP_US) {
		world_run(world, STEP_US);
		for (size_t i = lossy_count; i < world->count; i++) {
			const struct node *node = world->hosts[i]->node;

			ck_assert_msg(node == NULL || !node->members.self->is_lossy,
				"n%zu reports loss", i);
		}
	}
}

static struct world *
start(const struct path *path, size_t count, uint64_t seed)
{
	struct world *world = scene_new_encrypted(path, count, seed);

	scene_log_seed(seed);
	run_for(world, 10 * SECOND_US, 0);
	return world;
}

static void
set_loss(struct world *world, size_t host, bool is_inbound, double loss)
{
	for (size_t i = 0; i < world->count; i++)
		paths_own(&world->paths, is_inbound ? i : host, is_inbound ? host : i)
			->loss = loss;
}

/* Returns on how many of the hosts from `first` on the host is shown as lossy. */
static size_t
naming_count(const struct world *world, size_t host, size_t first)
{
	const uint8_t *id = world->hosts[host]->node->members.self->id;
	struct member_view view;
	size_t count = 0;

	for (size_t i = first; i < world->count; i++)
		count += node_get_member(world->hosts[i]->node, id, &view) &&
			 view.is_lossy;
	return count;
}

static void
expect_named(struct world *world, size_t host, size_t lossy_count, uint64_t limit_us)
{
	uint64_t us = 0;

	for (; naming_count(world, host, lossy_count) < world->count - lossy_count;
		us += STEP_US) {
		ck_assert_msg(us < limit_us, "n%zu is not named everywhere", host);
		run_for(world, STEP_US, lossy_count);
	}
	fprintf(stderr, "# named after %llu ms\n", (unsigned long long)(us / MS_US));
}

static const struct {
	size_t count;
	bool is_inbound;
	double loss;
	uint64_t limit_s;
} faults[] = {
	{3, true, 0.8, 30},
	{5, true, 0.8, 30},
	{7, true, 0.8, 30},
	{50, true, 0.8, 30},
	{200, true, 0.8, 30},
	{3, false, 0.8, 30},
	{7, false, 0.8, 30},
	{50, false, 0.8, 30},
	{3, true, 0.5, 120},
	{7, true, 0.5, 120},
	{3, true, 0.9, 60},
	{7, true, 0.9, 60},
	{7, false, 0.9, 60},
};

START_TEST(a_lossy_host_is_named_until_it_recovers)
{
	struct path path = scene_local();

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, faults[_i].count, seed);

		set_loss(world, 0, faults[_i].is_inbound, faults[_i].loss);
		expect_named(world, 0, 1, faults[_i].limit_s * SECOND_US);
		paths_clear(&world->paths);
		run_for(world, 75 * SECOND_US, 1);
		ck_assert_uint_eq(naming_count(world, 0, 0), 0);
		world_check(world);
		world_free(world);
	}
}
END_TEST

static void
expect_no_closed_port(const struct world *world)
{
	for (size_t i = 0; i < world->count; i++) {
		struct member_view view;
		size_t cursor = 0;

		while (node_next_member(world->hosts[i]->node, &cursor, &view))
			ck_assert_msg(!view.no_streams && !view.by_streams,
				"n%zu blames a port of %s", i, view.name);
	}
}

/* Large values keep TCP busy. */
static void
write_for(struct world *world, uint64_t span_us)
{
	for (uint64_t us = 0; us < span_us; us += SECOND_US) {
		cluster_write(world, 1, "large", 5000);
		world_run(world, SECOND_US);
		expect_no_closed_port(world);
	}
}

START_TEST(loss_is_not_taken_for_a_closed_port)
{
	struct path path = scene_local();

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, _i < 2 ? 2 : 8, seed);

		set_loss(world, 0, _i % 2 == 0, 0.8);
		world_run(world, 30 * SECOND_US);
		write_for(world, 60 * SECOND_US);
		ck_assert(world->hosts[0]->node->members.self->is_lossy);
		ck_assert_uint_eq(naming_count(world, 0, 1), world->count - 1);
		paths_clear(&world->paths);
		world_run(world, 75 * SECOND_US);
		ck_assert_uint_eq(naming_count(world, 0, 0), 0);
		expect_no_closed_port(world);
		world_free(world);
	}
}
END_TEST

START_TEST(a_third_host_clears_the_healthy_one_of_a_lossy_pair)
{
	struct path path = scene_local();
	struct world *world = start(&path, 3, 1);

	world->hosts[2]->side = 1;
	run_for(world, 10 * SECOND_US, 0);
	set_loss(world, 0, true, 0.8);
	run_for(world, 30 * SECOND_US, 2);
	ck_assert(world->hosts[1]->node->members.self->is_lossy);
	world->hosts[2]->side = 0;
	world_run(world, 20 * SECOND_US);
	run_for(world, 20 * SECOND_US, 1);
	ck_assert(world->hosts[0]->node->members.self->is_lossy);
	world_free(world);
}
END_TEST

START_TEST(a_lossy_host_stays_named_except_while_it_is_dead)
{
	struct path path = scene_local();

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, 5, seed);

		set_loss(world, 0, true, 0.8);
		expect_named(world, 0, 1, 30 * SECOND_US);
		for (size_t i = 0; i < 120; i++) {
			run_for(world, SECOND_US, 1);
			ck_assert(world->hosts[0]->node->members.self->is_lossy);
		}
		world->hosts[0]->side = 1;
		run_for(world, 15 * SECOND_US, 1);
		ck_assert_uint_eq(naming_count(world, 0, 1), 0);
		world->hosts[0]->side = 0;
		expect_named(world, 0, 1, 60 * SECOND_US);
		world_free(world);
	}
}
END_TEST

START_TEST(two_lossy_hosts_are_named_and_no_other)
{
	struct path path = scene_local();

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, (size_t)_i, seed);

		set_loss(world, 0, true, 0.8);
		set_loss(world, 1, true, 0.8);
		expect_named(world, 0, 2, 120 * SECOND_US);
		expect_named(world, 1, 2, 120 * SECOND_US);
		run_for(world, 120 * SECOND_US, 2);
		world_free(world);
	}
}
END_TEST

START_TEST(moderate_loss_is_not_reported_in_an_hour)
{
	struct path path = {.delay = delay_uniform(300, 1000), .loss = 0.1};

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, (size_t)_i, seed);

		run_for(world, 3600 * SECOND_US, 0);
		world_free(world);
	}
}
END_TEST

/* Each change of the flag is a broadcast, and changes the status of every host. */
START_TEST(loss_near_the_threshold_does_not_flap)
{
	struct path path = scene_local();

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, 7, seed);
		size_t recovery_count = 0;
		bool was_lossy = false;

		set_loss(world, 0, true, 0.45);
		for (size_t i = 0; i < 3600; i++) {
			bool is_lossy = world->hosts[0]->node->members.self->is_lossy;

			recovery_count += was_lossy && !is_lossy;
			was_lossy = is_lossy;
			run_for(world, SECOND_US, 1);
		}
		ck_assert_uint_le(recovery_count, 1);
		ck_assert(was_lossy);
		paths_clear(&world->paths);
		run_for(world, 75 * SECOND_US, 1);
		ck_assert_uint_eq(naming_count(world, 0, 0), 0);
		world_free(world);
	}
}
END_TEST

START_TEST(no_flag_flaps_when_all_lose_a_quarter)
{
	struct path path = scene_local();
	struct world *world = start(&path, 16, 1);
	bool was_lossy[16] = {false};
	size_t lossy_count = 0;

	world->paths.usual.loss = 0.25;
	for (size_t s = 0; s < 900; s++) {
		world_run(world, SECOND_US);
		for (size_t i = 0; i < world->count; i++) {
			bool is_lossy = world->hosts[i]->node->members.self->is_lossy;

			ck_assert(is_lossy || !was_lossy[i]);
			lossy_count += is_lossy && !was_lossy[i];
			was_lossy[i] = is_lossy;
		}
	}
	ck_assert_uint_ge(lossy_count, world->count / 2);
	world_free(world);
}
END_TEST

/* --- faults for which no other host is to blame --- */

static void
lose_beside_moderate_loss(struct world *world)
{
	world->paths.usual.loss = 0.1;
	world->hosts[0]->loss = 0.6;
	run_for(world, 600 * SECOND_US, 1);
}

static void
partition(struct world *world)
{
	for (uint64_t span_s = 1; span_s <= 64; span_s *= 2) {
		for (size_t i = 0; i < world->count; i++)
			world->hosts[i]->side = (unsigned)(i % 3);
		run_for(world, span_s * SECOND_US, 0);
		for (size_t i = 0; i < world->count; i++)
			world->hosts[i]->side = 0;
		run_for(world, 15 * SECOND_US, 0);
	}
}

static void
restart_most(struct world *world)
{
	for (uint64_t span_s = 1; span_s <= 32; span_s *= 2) {
		for (size_t i = 1; i < world->count; i++)
			host_crash(world->hosts[i]);
		run_for(world, span_s * SECOND_US, 0);
		for (size_t i = 1; i < world->count; i++)
			host_restart(world->hosts[i]);
		run_for(world, 10 * SECOND_US, 0);
	}
}

static void
pause_one(struct world *world)
{
	for (uint64_t i = 0; i < 60; i++) {
		host_stall(world->hosts[0]);
		run_for(world, (1 + i % 12) * STEP_US, 0);
		host_resume(world->hosts[0]);
		run_for(world, (1 + i % 5) * STEP_US, 0);
	}
}

static void
slow_down(struct world *world)
{
	world->paths.usual.loss = 0.05;
	world->paths.usual.delay = delay_uniform(100 * MS_US, 400 * MS_US);
	run_for(world, 120 * SECOND_US, 0);
	world->paths.usual.delay = delay_uniform(500 * MS_US, 1500 * MS_US);
	run_for(world, 120 * SECOND_US, 0);
}

static void
relay_through_a_lossy_hub(struct world *world)
{
	world->paths.hub_count = 1;
	run_for(world, 60 * SECOND_US, 0);
	world->hosts[0]->loss = 0.3;
	run_for(world, 120 * SECOND_US, 1);
}

static void
lose_between_halves(struct world *world)
{
	size_t half = world->count / 2;

	for (size_t i = 0; i < half; i++)
		for (size_t j = half; j < world->count; j++)
			paths_own(&world->paths, i, j)->loss = 0.8;
	run_for(world, 120 * SECOND_US, 0);
}

static const struct {
	size_t count;
	void (*run)(struct world *world);
} others[] = {
	{3, lose_beside_moderate_loss},
	{2, partition},
	{3, partition},
	{12, partition},
	{7, restart_most},
	{2, pause_one},
	{3, pause_one},
	{2, slow_down},
	{5, slow_down},
	{6, relay_through_a_lossy_hub},
	{10, lose_between_halves},
};

START_TEST(healthy_hosts_are_not_blamed)
{
	struct path path = scene_local();

	for (uint64_t seed = 1; seed <= seed_count; seed++) {
		struct world *world = start(&path, others[_i].count, seed);

		others[_i].run(world);
		world_free(world);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("lossy host");
	TCase *tcase = add_case(suite, "lossy host");
	const char *seeds = getenv("SEEDS");

	if (seeds != NULL)
		seed_count = strtoull(seeds, NULL, 10);
	tcase_set_timeout(tcase, 60 * (double)seed_count);
	tcase_add_loop_test(
		tcase, a_lossy_host_is_named_until_it_recovers, 0, countof(faults));
	tcase_add_loop_test(tcase, loss_is_not_taken_for_a_closed_port, 0, 4);
	tcase_add_test(tcase, a_third_host_clears_the_healthy_one_of_a_lossy_pair);
	tcase_add_test(tcase, a_lossy_host_stays_named_except_while_it_is_dead);
	tcase_add_loop_test(tcase, two_lossy_hosts_are_named_and_no_other, 4, 7);
	tcase_add_loop_test(tcase, moderate_loss_is_not_reported_in_an_hour, 2, 6);
	tcase_add_test(tcase, loss_near_the_threshold_does_not_flap);
	tcase_add_test(tcase, no_flag_flaps_when_all_lose_a_quarter);
	tcase_add_loop_test(tcase, healthy_hosts_are_not_blamed, 0, countof(others));
	return run_suite(suite);
}
