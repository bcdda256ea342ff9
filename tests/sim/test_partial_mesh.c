/* SPDX-License-Identifier: MIT */
/* Networks in which some pairs of hosts have no direct path. */
#include "voting.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "run.h"

/* Whether there is a direct path between two hosts. */
typedef bool (*topology)(size_t a, size_t b);

static bool
is_hub(size_t a, size_t b)
{
	return a == 0 || b == 0;
}

static bool
is_two_hubs(size_t a, size_t b)
{
	return a < 2 || b < 2;
}

/* The odd and the even hosts are two sites, and host 0 is in both. */
static bool
is_two_sites(size_t a, size_t b)
{
	return is_hub(a, b) || a % 2 == b % 2;
}

static bool
is_chain(size_t a, size_t b)
{
	return a + 1 == b || b + 1 == a;
}

static bool
is_one_pair_cut(size_t a, size_t b)
{
	return a + b != 3 || a * b != 2;
}

static void
shape(struct world *world, topology is_linked)
{
	for (size_t a = 0; a < world->count; a++)
		for (size_t b = 0; b < world->count; b++)
			if (a != b && !is_linked(a, b))
				paths_own(&world->paths, a, b)->cut = true;
}

/* The hosts join through the first one, and have had time to find their paths. */
static struct world *
mesh_new(topology is_linked, size_t count, struct death_check *deaths)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, count);

	world->settings.keeps = true;
	while (world->count < count) {
		world_add(world);
		world->settings.seed_count = 1;
	}
	shape(world, is_linked);
	death_check_init(deaths, world);
	world_run(world, 10 * SECOND_US);
	await_voters(world);
	return world;
}

static void
mesh_free(struct world *world, struct death_check *deaths)
{
	ck_assert_uint_eq(deaths->false_deaths, 0);
	world_check(world);
	death_check_fini(deaths);
	world_free(world);
}

/* Returns the name of the relay from one host to another, or "". */
static const char *
via(const struct world *world, size_t from, size_t to)
{
	struct member_view view;

	ck_assert(node_get_member(world->hosts[from]->node,
		world->hosts[to]->node->members.self->id, &view));
	return view.via == NULL ? "" : view.via;
}

static void
expect_broadcast(struct world *world, size_t writer, size_t size, uint64_t limit_us)
{
	char key[32];

	snprintf(
		key, sizeof(key), "key%llu", (unsigned long long)world->network.now_us);
	cluster_write(world, writer, key, size);
	ck_assert_msg(world_run_until(world, world_agrees, NULL, limit_us),
		"%zu bytes from n%zu, %s", size, writer, key);
}

static const struct {
	topology is_linked;
	size_t count;
} meshes[] = {
	{is_hub, 16},
	{is_two_hubs, 12},
	{is_two_sites, 15},
	{is_one_pair_cut, 4},
	{is_hub, 50},
	{is_two_sites, 61},
};

#define MESH_COUNT ((int)countof(meshes))

START_TEST(writes_reach_all_hosts_at_once)
{
	struct death_check deaths;
	struct world *world = mesh_new(meshes[_i].is_linked, meshes[_i].count, &deaths);

	for (size_t i = 0; i < 20; i++) {
		expect_broadcast(world, i % world->count, 64, 30 * MS_US);
		expect_broadcast(world, i % world->count, 1140, 30 * MS_US);
		world_run(world, SECOND_US);
	}
	expect_broadcast(world, 2, 20000, 200 * MS_US);
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(locks_and_quorum_writes_work_from_every_host)
{
	struct death_check deaths;
	struct world *world = mesh_new(meshes[_i].is_linked, meshes[_i].count, &deaths);

	for (size_t i = 0; i < world->count && i < 16; i++) {
		ck_assert_int_eq(
			quorum_write(world->hosts[i], "value", SECOND_US), ERR_OK);
		ck_assert_int_eq(try_lock(world->hosts[i], "lock"), ERR_OK);
		unlock(world->hosts[i], "lock");
		world_run(world, 300 * MS_US);
	}
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(spokes_name_the_hub_until_the_direct_path_returns)
{
	struct death_check deaths;
	struct world *world = mesh_new(is_hub, 8, &deaths);

	for (size_t a = 0; a < world->count; a++)
		for (size_t b = 0; b < world->count; b++)
			ck_assert_str_eq(
				via(world, a, b), a == b || is_hub(a, b) ? "" : "n0");
	world_run(world, 200 * SECOND_US);
	paths_clear(&world->paths);
	world_run(world, 70 * SECOND_US);
	for (size_t a = 0; a < world->count; a++)
		ck_assert_uint_eq(world->hosts[a]->node->members.indirect_count, 0);
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(a_dead_spoke_is_detected_and_returns)
{
	struct death_check deaths;
	struct world *world = mesh_new(is_hub, 16, &deaths);

	host_crash(world->hosts[9]);
	ck_assert(world_run_until(world, world_knows_all, NULL, 4 * SECOND_US));
	host_restart(world->hosts[9]);
	world_run(world, 5 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	expect_broadcast(world, 9, 64, 30 * MS_US);
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(another_hub_takes_over)
{
	struct death_check deaths;
	struct world *world = mesh_new(is_two_hubs, 12, &deaths);

	host_crash(world->hosts[world_index(via(world, 5, 6))]);
	world_run(world, 6 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	expect_broadcast(world, 5, 64, 30 * MS_US);
	ck_assert_int_eq(try_lock(world->hosts[5], "lock"), ERR_OK);
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(spokes_reunite_when_their_only_hub_returns)
{
	struct death_check deaths;
	struct world *world = mesh_new(is_hub, 8, &deaths);

	host_crash(world->hosts[0]);
	world_run(world, 60 * SECOND_US);
	/* No spoke could tell the others from dead ones. */
	deaths.false_deaths = 0;
	host_restart(world->hosts[0]);
	world_run(world, 30 * SECOND_US);
	deaths.false_deaths = 0;
	world_run(world, 30 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	expect_broadcast(world, 5, 64, 30 * MS_US);
	mesh_free(world, &deaths);
}
END_TEST

static const topology later_meshes[] = {is_hub, is_chain, is_one_pair_cut};

START_TEST(paths_that_fail_later_are_replaced_and_a_lock_is_kept)
{
	struct world *world = voting_world(5, 7);
	struct death_check deaths;

	death_check_init(&deaths, world);
	ck_assert_int_eq(try_lock(world->hosts[4], "lock"), ERR_OK);
	shape(world, later_meshes[_i]);
	world_run(world, 40 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	ck_assert_int_ne(try_lock(world->hosts[0], "lock"), ERR_OK);
	expect_broadcast(world, 4, 64, 30 * MS_US);
	ck_assert_int_eq(quorum_write(world->hosts[1], "value", SECOND_US), ERR_OK);
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(a_path_that_rarely_works_does_not_replace_the_relay)
{
	struct death_check deaths;
	struct world *world = mesh_new(is_one_pair_cut, 4, &deaths);

	for (size_t a = 1; a <= 2; a++) {
		paths_own(&world->paths, a, 3 - a)->cut = false;
		paths_own(&world->paths, a, 3 - a)->loss = 0.8;
	}
	for (int i = 0; i < 6000; i++) {
		world_run(world, 100 * MS_US);
		ck_assert_str_ne(via(world, 1, 2), "");
	}
	mesh_free(world, &deaths);
}
END_TEST

START_TEST(packet_loss_leaves_no_relays_behind)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, 20, 8);

	world->paths.usual.loss = 0.4;
	world_run(world, 60 * SECOND_US);
	world->paths.usual.loss = 0;
	world_run(world, 10 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		ck_assert_uint_eq(world->hosts[i]->node->members.indirect_count, 0);
	world_free(world);
}
END_TEST

/* Each first connects to the addresses that it has stored. The pause between two starts
 * grows from run to run. */
START_TEST(hosts_that_restart_at_new_addresses_need_no_relays)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, (uint64_t)_i);

	world->is_encrypted = true;
	grow(world, 6);
	for (size_t i = 0; i < world->count; i++)
		host_crash(world->hosts[i]);
	for (size_t i = 0; i < world->count; i++) {
		world->hosts[i]->address.port++;
		host_restart(world->hosts[i]);
		world_run(world, (uint64_t)_i * 25 * MS_US);
	}
	world_run(world, 15 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	for (size_t a = 0; a < world->count; a++)
		for (size_t b = 0; b < world->count; b++)
			ck_assert_str_eq(via(world, a, b), "");
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("partial mesh");
	TCase *tcase = add_case(suite, "partial mesh");

	tcase_add_loop_test(tcase, writes_reach_all_hosts_at_once, 0, MESH_COUNT);
	tcase_add_loop_test(
		tcase, locks_and_quorum_writes_work_from_every_host, 0, MESH_COUNT);
	tcase_add_test(tcase, spokes_name_the_hub_until_the_direct_path_returns);
	tcase_add_test(tcase, a_dead_spoke_is_detected_and_returns);
	tcase_add_test(tcase, another_hub_takes_over);
	tcase_add_test(tcase, spokes_reunite_when_their_only_hub_returns);
	tcase_add_loop_test(
		tcase, paths_that_fail_later_are_replaced_and_a_lock_is_kept, 0, 3);
	tcase_add_test(tcase, a_path_that_rarely_works_does_not_replace_the_relay);
	tcase_add_test(tcase, packet_loss_leaves_no_relays_behind);
	tcase_add_loop_test(
		tcase, hosts_that_restart_at_new_addresses_need_no_relays, 0, 40);
	return run_suite(suite);
}
