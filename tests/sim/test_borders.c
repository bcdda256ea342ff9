/* SPDX-License-Identifier: MIT */
/*
 * Physics: three regions, 40 ms from one to another and 0.3 to 1 ms within, nothing
 * lost. The hosts know the regions as zones by name, or find them out by themselves.
 */
#include <stdio.h>
#include <string.h>

#include "base/now.h"
#include "sim/runs/scenario.h"
#include "sim/runs/spread.h"
#include "sim/setup/cluster.h"

#include "run.h"

#define REGIONS "0.5,80,80;80,0.5,80;80,80,0.5"
#define ARGUMENT_COUNT_MAX 16

static struct options options;
static struct trial trial;

/* Runs two seeds; the arguments are parted by single spaces. */
static void
run(enum command_id command, const struct scenario *scenario, const char *line)
{
	const char *arguments[ARGUMENT_COUNT_MAX];
	char text[128];
	char *rest = text;
	int count = 0;

	snprintf(text, sizeof(text), "%s", line);
	while ((arguments[count] = strsep(&rest, " ")) != NULL)
		count++;
	options_init(&options, command);
	ck_assert(options_parse(&options, count, arguments));
	trial = (struct trial){.options = &options, .strategy = "plumtree"};
	for (trial.seed = 1; trial.seed <= 2; trial.seed++)
		trial_run(&trial, scenario);
	ck_assert_double_eq(trial_summary(&trial, "missed"), 0);
}

static void
run_broadcast(const char *line)
{
	run(COMMAND_BROADCAST, &broadcast_scenario, line);
}

static void
tear_down(void)
{
	trial_fini(&trial);
}

/* To each of the two other zones one copy and its name. */
static void
check_frugal(void)
{
	ck_assert_double_le(trial_summary(&trial, "t100_ms"), 60);
	ck_assert_double_le(trial_summary(&trial, "t100_worst_ms"), 120);
	ck_assert_double_le(trial_summary(&trial, "border_copies"), 4);
	ck_assert_double_le(trial_summary(&trial, "border_names"), 30);
}

START_TEST(a_write_crosses_each_border_once)
{
	run_broadcast("--nodes 90 --updates 30 --zones 3 --rtt " REGIONS);
	check_frugal();
}
END_TEST

START_TEST(zones_that_nodes_find_themselves_do_as_well)
{
	run_broadcast("--nodes 90 --updates 30 --rtt " REGIONS);
	check_frugal();
}
END_TEST

START_TEST(nodes_that_know_few_others_reach_all_zones)
{
	run_broadcast("--nodes 300 --updates 10 --views few --rtt " REGIONS);
	check_frugal();
}
END_TEST

START_TEST(where_all_are_far_apart_a_write_takes_one_step)
{
	run_broadcast("--nodes 25 --updates 30 --delay 100");
	ck_assert_double_le(trial_summary(&trial, "t100_worst_ms"), 130);
}
END_TEST

START_TEST(a_zone_stays_in_reach_when_its_border_node_dies)
{
	run(COMMAND_SHOCK, &shock_scenario,
		"--nodes 90 --what border --zones 3 --rtt " REGIONS);
	ck_assert_double_le(trial_summary(&trial, "worst_ms"), 300);
}
END_TEST

/* Many nodes see that another zone lacks the write. The first that sends it there
 * spares the others that. */
START_TEST(what_a_cut_has_kept_away_crosses_a_few_times)
{
	const char *const arguments[] = {
		"--nodes", "90", "--zones", "3", "--rtt", REGIONS};
	struct world *world;
	struct spread spread;

	options_init(&options, COMMAND_BROADCAST);
	ck_assert(options_parse(&options, 6, arguments));
	world = cluster_new(&options, "plumtree", 1);
	spread_init(&spread, world, 0);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = i % 3 == 0;
	spread_write(&spread, 0, 64);
	world_run(world, 500 * MS_US);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = 0;
	spread.border_copies = 0;
	ck_assert(world_run_until(world, spread_is_complete, &spread, 5 * SECOND_US));
	ck_assert_uint_le(spread.border_copies, 12);
	spread_fini(&spread);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("borders");
	TCase *tcase = add_case(suite, "borders");

	tcase_add_checked_fixture(tcase, NULL, tear_down);
	tcase_add_test(tcase, a_write_crosses_each_border_once);
	tcase_add_test(tcase, zones_that_nodes_find_themselves_do_as_well);
	tcase_add_test(tcase, nodes_that_know_few_others_reach_all_zones);
	tcase_add_test(tcase, where_all_are_far_apart_a_write_takes_one_step);
	tcase_add_test(tcase, a_zone_stays_in_reach_when_its_border_node_dies);
	tcase_add_test(tcase, what_a_cut_has_kept_away_crosses_a_few_times);
	return run_suite(suite);
}
