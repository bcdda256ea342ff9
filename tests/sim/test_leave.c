/* SPDX-License-Identifier: MIT */
/*
 * Physics: 300 hosts on a local network, 0.3 to 1 ms one way, nothing lost. One of them
 * says goodbye and stops as soon as enough others have confirmed it.
 */
#include <stdcountof.h>

#include "scene.h"
#include "sim/world/traffic.h"

#include "run.h"

#define HOST_COUNT 300
#define LEAVER 150

/* As in the sweep. */
#define IDLE_BYTES_PER_S 500

/* What is said of the one that leaves. */
struct talk {
	struct observer observer;
	size_t doubts; /* suspected, or taken for dead */
	bool done;
};

static void
on_notice(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	struct talk *talk = (struct talk *)observer;

	if (notice->kind == NOTICE_LEAVE_DONE && host->index == LEAVER)
		talk->done = true;
	if ((notice->kind == NOTICE_MEMBER_SUSPECT ||
		    notice->kind == NOTICE_MEMBER_DEAD) &&
		world_index(notice->member) == LEAVER)
		talk->doubts++;
}

static bool
has_said_goodbye(const struct world *world, const void *context)
{
	const struct talk *talk = context;

	(void)world;
	return talk->done;
}

/* Among all others one has left, and the rest is alive. */
static bool
has_left_for_all(const struct world *world, const void *context)
{
	(void)context;
	for (size_t host = 0; host < HOST_COUNT; host++) {
		struct status status;

		if (host == LEAVER)
			continue;
		node_status(world->hosts[host]->node, &status);
		if (status.members[MEMBER_LEFT] != 1 ||
			status.members[MEMBER_ALIVE] != HOST_COUNT - 1)
			return false;
	}
	return true;
}

START_TEST(a_goodbye_is_known_to_all_in_a_second_and_raises_no_suspicion)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, HOST_COUNT, 1);
	struct talk talk = {.observer = {.noticed = on_notice}};
	uint64_t begin_us = world->network.now_us;

	world_observe(world, &talk.observer);
	node_leave(world->hosts[LEAVER]->node, host_now(world->hosts[LEAVER]));
	traffic_settle(world->hosts[LEAVER]);
	ck_assert(world_run_until(world, has_said_goodbye, &talk, SECOND_US));
	host_crash(world->hosts[LEAVER]);
	ck_assert(world_run_until(world, has_left_for_all, NULL,
		begin_us + SECOND_US - world->network.now_us));
	world_run(world, 10 * SECOND_US);
	ck_assert(has_left_for_all(world, NULL));
	ck_assert_uint_eq(talk.doubts, 0);
	world_check(world);
	world_free(world);
}
END_TEST

#define GROUP_COUNT 60
#define STAYER_COUNT 2

struct exits {
	struct observer observer;
	bool is_due[GROUP_COUNT];
};

static void
note_exit(
	struct observer *observer, const struct host *host, const struct notice *notice)
{
	if (notice->kind == NOTICE_LEAVE_DONE)
		((struct exits *)observer)->is_due[host->index] = true;
}

/* Most of the members that a host tells are about to stop too. */
START_TEST(hosts_that_leave_together_are_not_taken_for_dead)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, GROUP_COUNT, (uint64_t)_i);
	struct exits exits = {.observer = {.noticed = note_exit}};
	struct status status;

	world_observe(world, &exits.observer);
	for (size_t i = STAYER_COUNT; i < GROUP_COUNT; i++)
		ck_assert_int_eq(
			host_ask(world->hosts[i], (struct input){.kind = INPUT_LEAVE}),
			ERR_OK);
	for (int step = 0; step < 20000; step++) {
		world_run(world, 100);
		for (size_t i = 0; i < GROUP_COUNT; i++) {
			if (exits.is_due[i])
				host_crash(world->hosts[i]);
			exits.is_due[i] = false;
		}
	}
	world_run(world, 10 * SECOND_US);
	node_status(world->hosts[0]->node, &status);
	ck_assert_uint_eq(status.members[MEMBER_LEFT], GROUP_COUNT - STAYER_COUNT);
	world_free(world);
}
END_TEST

/* Two hosts with disks. The pause outlasts the record which says that the node left. */
START_TEST(a_node_that_is_paused_while_it_leaves_keeps_its_facts)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, 1);
	struct host *host;
	struct item item;

	world->settings.keeps = true;
	world->settings.forget_after_ms = 3 * SECOND_MS;
	scene_fill(world, 2);
	host = world->hosts[1];
	scene_write(world, 1, "@n1/role", "web", 0);
	ck_assert_int_eq(host_ask(host, (struct input){.kind = INPUT_LEAVE}), ERR_OK);
	host_stall(host);
	world_run(world, 10 * SECOND_US);
	host_resume(host);
	world_run(world, SECOND_US);
	world_check(world);
	host_stop(host);
	host_restart(host);
	ck_assert(world_run_until(world, world_knows_all, NULL, 60 * SECOND_US));
	ck_assert(world_run_until(world, world_agrees, NULL, 60 * SECOND_US));
	ck_assert_int_eq(node_get(world->hosts[0]->node, bytes_of_string("@n1/role"),
				 false, &item),
		ERR_OK);
	world_check(world);
	world_free(world);
}
END_TEST

/* --- a host that is cut off meanwhile --- */

static struct world *
world_apart(size_t count, size_t apart_count, uint64_t seed)
{
	struct path path = scene_local();
	struct world *world = scene_new(&path, count, seed);

	for (size_t i = 0; i < apart_count; i++)
		world->hosts[i]->side = 1;
	world_run(world, 60 * SECOND_US);
	ck_assert_uint_eq(
		scene_status(world, 0).members[MEMBER_DEAD], count - apart_count);
	return world;
}

static bool
has_no_dead(const struct world *world, const void *context)
{
	(void)context;
	for (size_t i = 0; i < world->count; i++)
		if (world->hosts[i]->node != NULL &&
			scene_status(world, i).members[MEMBER_DEAD] != 0)
			return false;
	return true;
}

static void
reunite(struct world *world)
{
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = 0;
}

static const struct {
	size_t count;
	size_t apart_count;
	size_t leaver;
	uint64_t later_us; /* a leave is remembered for an hour */
} missed_leaves[] = {
	{4, 1, 3, 5 * SECOND_US},
	{4, 1, 3, 4000 * SECOND_US},
	{4, 2, 1, 5 * SECOND_US},
	{30, 2, 1, 5 * SECOND_US},
	{30, 12, 20, 5 * SECOND_US},
};

START_TEST(a_leave_reaches_the_other_side_of_a_partition_that_heals)
{
	struct world *world =
		world_apart(missed_leaves[_i].count, missed_leaves[_i].apart_count, 1);
	struct host *leaver = world->hosts[missed_leaves[_i].leaver];

	ck_assert_int_eq(host_ask(leaver, (struct input){.kind = INPUT_LEAVE}), ERR_OK);
	world_run(world, 2 * SECOND_US);
	host_stop(leaver);
	world_run(world, missed_leaves[_i].later_us);
	reunite(world);
	ck_assert(world_run_until(world, has_no_dead, NULL, 30 * SECOND_US));
	world_check(world);
	world_free(world);
}
END_TEST

START_TEST(a_host_that_was_cut_off_learns_that_another_is_forgotten)
{
	struct world *world = world_apart(4, 1, 1);

	host_crash(world->hosts[3]);
	world_run(world, 20 * SECOND_US);
	ck_assert_int_eq(
		host_ask(world->hosts[1], (struct input){.kind = INPUT_FORGET,
						  .key = bytes_of_string("n3")}),
		ERR_OK);
	world_run(world, 60 * SECOND_US);
	reunite(world);
	ck_assert(world_run_until(world, has_no_dead, NULL, 30 * SECOND_US));
	world_check(world);
	world_free(world);
}
END_TEST

/* The first host is stopped for most of the time for which a death is remembered, and
 * declares it only then. */
START_TEST(a_late_death_does_not_return_to_hosts_on_which_it_has_expired)
{
	struct path path = scene_local();
	struct world *world = world_new(&path, 1);

	world->settings.keeps = true;
	world->settings.forget_after_ms = 600 * SECOND_MS;
	scene_fill(world, 4);
	host_stop(world->hosts[0]);
	host_crash(world->hosts[3]);
	world_run(world, 500 * SECOND_US);
	world->hosts[0]->side = 1;
	host_restart(world->hosts[0]);
	world_run(world, 150 * SECOND_US);
	reunite(world);
	world_run(world, 200 * SECOND_US);
	ck_assert_uint_eq(scene_status(world, 0).members[MEMBER_ALIVE], 3);
	for (size_t i = 1; i <= 2; i++)
		ck_assert_uint_eq(scene_status(world, i).members[MEMBER_DEAD], 0);
	world_free(world);
}
END_TEST

/* The return of a member makes every host review the dead again. */
START_TEST(many_dead_members_cause_little_idle_traffic)
{
	constexpr size_t live_count = 8;
	struct path path = scene_local();
	struct world *world = world_new(&path, 1);

	scene_fill(world, 100);
	for (size_t i = live_count; i < world->count; i++)
		host_crash(world->hosts[i]);
	world->hosts[0]->side = 1;
	world_run(world, 120 * SECOND_US);
	reunite(world);
	world_run(world, 30 * SECOND_US);

	double bytes = world->network.bytes_sent;

	world_run(world, 60 * SECOND_US);
	ck_assert_double_lt((world->network.bytes_sent - bytes) / 60 / live_count,
		IDLE_BYTES_PER_S);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("leave");
	TCase *tcase = add_case(suite, "leave");

	tcase_add_test(
		tcase, a_goodbye_is_known_to_all_in_a_second_and_raises_no_suspicion);
	tcase_add_test(tcase, a_node_that_is_paused_while_it_leaves_keeps_its_facts);
	tcase_add_loop_test(
		tcase, hosts_that_leave_together_are_not_taken_for_dead, 1, 6);
	tcase_add_loop_test(tcase,
		a_leave_reaches_the_other_side_of_a_partition_that_heals, 0,
		countof(missed_leaves));
	tcase_add_test(tcase, a_host_that_was_cut_off_learns_that_another_is_forgotten);
	tcase_add_test(
		tcase, a_late_death_does_not_return_to_hosts_on_which_it_has_expired);
	tcase_add_test(tcase, many_dead_members_cause_little_idle_traffic);
	return run_suite(suite);
}
