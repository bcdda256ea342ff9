/* SPDX-License-Identifier: MIT */
/* Physics: up to eight hosts with disks on a local network. What node.voter changes. */
#include "voting.h"

#include "run.h"

static struct world *world;

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

#define QUORUM_US (3 * SECOND_US)

/* Adds a host for each letter: auto, permanent, never, or without storage. */
static void
start(const char *roles, uint64_t seed)
{
	struct path path = scene_local();

	world = world_new(&path, seed);
	for (const char *role = roles; *role != '\0'; role++) {
		world->settings.keeps = *role != 'w';
		world->settings.voter_role = *role == 'p'   ? VOTER_ROLE_PERMANENT
					     : *role == 'n' ? VOTER_ROLE_NEVER
							    : VOTER_ROLE_AUTO;
		world_add(world);
		world->settings.seed_count = 1;
	}
	world_run(world, 10 * SECOND_US);
}

/* `expected` has a v for each host that is in the list of the first one that runs. */
static void
expect_voters(const char *expected)
{
	const struct voter_list *list = NULL;
	char actual[16] = "";

	for (size_t i = world->count; i-- > 0;)
		if (world->hosts[i]->node != NULL)
			list = host_voters(world->hosts[i]);
	for (size_t i = 0; i < world->count; i++)
		actual[i] =
			voter_list_find(list,
				short_id_of(world->hosts[i]->disk.identity.id)) != NULL
				? 'v'
				: '-';
	ck_assert_str_eq(actual, expected);
}

static void
restart_as(size_t index, enum voter_role role)
{
	host_stop(world->hosts[index]);
	world->hosts[index]->settings.voter_role = role;
	host_restart(world->hosts[index]);
	world_run(world, 10 * SECOND_US);
}

/* The longer pause exceeds the hour for which other members that leave are kept. */
START_TEST(after_a_staged_shutdown_any_majority_of_permanent_voters_has_a_quorum)
{
	size_t missing = (size_t)_i % 5;

	start("ppppp", (uint64_t)_i);
	ck_assert_int_eq(quorum_write(world->hosts[4], "kept", QUORUM_US), ERR_OK);
	for (size_t i = 0; i < 5; i++) {
		stop_cleanly(world, i, 1);
		world_run(world, (_i == 5 && i < 2 ? 3700 : 5) * SECOND_US);
	}
	for (size_t i = 1; i <= 3; i++) {
		world->hosts[(missing + i) % 5]->settings.seed_count = 5;
		host_restart(world->hosts[(missing + i) % 5]);
	}
	world_run(world, 10 * SECOND_US);
	expect_voters("vvvvv");
	ck_assert_int_eq(quorum_read(world->hosts[(missing + 1) % 5]), ERR_OK);
	expect_value(world->hosts[(missing + 1) % 5], "key", "kept");
}
END_TEST

START_TEST(a_permanent_voter_hands_over_when_it_leaves)
{
	struct host *host;

	start("pp", 1);
	host = world->hosts[1];
	node_leave(host->node, host_now(host));
	traffic_settle(host);
	world_run(world, 3 * SECOND_US);
	host_stop(host);
	expect_voters("v-");
	ck_assert_int_eq(quorum_write(world->hosts[0], "value", QUORUM_US), ERR_OK);
}
END_TEST

START_TEST(a_rolling_reboot_leaves_the_votes_on_the_eligible_hosts)
{
	start(_i == 0 ? "aaannnnn" : "pppnnnnn", (uint64_t)_i);
	for (size_t i = 0; i < 3; i++) {
		stop_cleanly(world, i, 1);
		world_run(world, 20 * SECOND_US);
		ck_assert_int_eq(
			quorum_write(world->hosts[7], "value", QUORUM_US), ERR_OK);
		world->hosts[i]->settings.seed_count = 3;
		host_restart(world->hosts[i]);
		world_run(world, 10 * SECOND_US);
	}
	expect_voters("vvv-----");
	for (size_t i = 3; i < 8; i++)
		host_crash(world->hosts[i]);
	ck_assert_int_eq(try_lock(world->hosts[0], "lock"), ERR_OK);
}
END_TEST

START_TEST(a_voter_that_declines_keeps_its_seat_until_there_is_a_spare)
{
	start("aaa", (uint64_t)_i);
	restart_as((size_t)_i, VOTER_ROLE_NEVER);
	expect_voters("vvv");
	ck_assert_uint_eq(view_of(world->hosts[0]).tolerated_count, 1);
	world_add(world);
	world_run(world, 10 * SECOND_US);
	expect_voters((const char *const[]){"-vvv", "v-vv", "vv-v"}[_i]);
}
END_TEST

START_TEST(a_voter_that_declines_takes_over_from_the_last_other_one)
{
	start("aa", 1);
	restart_as(1, VOTER_ROLE_NEVER);
	stop_cleanly(world, 0, 1);
	expect_voters("-v");
	ck_assert_int_eq(quorum_write(world->hosts[1], "value", QUORUM_US), ERR_OK);
	host_restart(world->hosts[0]);
	world_run(world, 40 * SECOND_US);
	expect_voters("v-");
}
END_TEST

START_TEST(a_voter_that_declines_gets_its_lost_vote_back)
{
	start("pa", 1);
	restart_as(1, VOTER_ROLE_NEVER);
	lose_vote(world->hosts[1]);
	world_run(world, 10 * SECOND_US);
	ck_assert_int_eq(quorum_write(world->hosts[0], "value", QUORUM_US), ERR_OK);
}
END_TEST

static const char *const firsts[][2] = {
	{"ann", "v--"},
	{"npn", "-v-"},
	{"pw", "v-"},
	{"wa", "-v"},
	{"nn", "v-"},
};

START_TEST(the_first_host_votes_until_an_eligible_member_does)
{
	start(firsts[_i][0], (uint64_t)_i);
	expect_voters(firsts[_i][1]);
	ck_assert_int_eq(try_lock(world->hosts[1], "lock"), ERR_OK);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("voter_roles");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, NULL, tear_down);
	tcase_add_loop_test(core,
		after_a_staged_shutdown_any_majority_of_permanent_voters_has_a_quorum,
		0, 6);
	tcase_add_test(core, a_permanent_voter_hands_over_when_it_leaves);
	tcase_add_loop_test(
		core, a_rolling_reboot_leaves_the_votes_on_the_eligible_hosts, 0, 2);
	tcase_add_loop_test(core,
		a_voter_that_declines_keeps_its_seat_until_there_is_a_spare, 0, 3);
	tcase_add_test(core, a_voter_that_declines_takes_over_from_the_last_other_one);
	tcase_add_test(core, a_voter_that_declines_gets_its_lost_vote_back);
	tcase_add_loop_test(
		core, the_first_host_votes_until_an_eligible_member_does, 0, 5);
	return run_suite(suite);
}
