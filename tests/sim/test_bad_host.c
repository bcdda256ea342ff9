/* SPDX-License-Identifier: MIT */
/*
 * Physics: 3 to 50 hosts, on a local network or 20 ms apart, without loss or with 10 %.
 * One of them, several or half have a fault. Each host has a fact and an ephemeral key.
 * SEEDS=1000 in the environment sets the number of runs of each kind.
 */
#include "scene.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>

#include "gossip/node_parts.h"
#include "sim/checks/view_check.h"
#include "sim/runs/faults.h"

#include "run.h"

#define KEY_SIZE 32
#define LOOK_US (250 * MS_US)

static struct world *world;
static struct run_log run_log;
static struct view_check views;
static struct faults faults;

static void
ignore_fault(void *context, enum fault_event event, struct host *host)
{
	(void)context;
	(void)event;
	(void)host;
}

static const char *
key_of(const struct host *owner, bool is_fact, char key[KEY_SIZE])
{
	snprintf(key, KEY_SIZE, "%s%s/key", is_fact ? "@" : "", owner->name);
	return key;
}

static int
shown_count(const struct host *host, const struct host *owner)
{
	char key[KEY_SIZE];
	struct item item;
	int count = 0;

	for (int is_fact = 0; is_fact < 2; is_fact++)
		count += node_get(host->node,
				 bytes_of_string(key_of(owner, is_fact, key)), false,
				 &item) == ERR_OK;
	return count;
}

static void
write_keys(struct host *host)
{
	char key[KEY_SIZE];
	const struct write write = {
		.key = bytes_of_string(key_of(host, false, key)), .is_ephemeral = true};

	/* A recording has no input for this. */
	if (!world->records)
		ck_assert_int_eq(
			node_set(host->node, &write, host_now(host), NULL), ERR_OK);
	scene_write(world, host->index, key_of(host, true, key), "", 0);
}

static void
begin(int seed, bool records)
{
	static const size_t sizes[] = {3, 4, 5, 9, 12, 20, 50};
	struct path path = scene_local();

	faults = (struct faults){.notify = ignore_fault, .has_fixed_addresses = true};
	prng_init(&faults.prng, (uint64_t)seed);
	if (faults_one_in(&faults, 2))
		path.delay = delay_uniform(15 * MS_US, 25 * MS_US);
	if (faults_one_in(&faults, 3))
		path.loss = 0.1;
	faults.world = world = world_new(&path, (uint64_t)seed);
	world->is_encrypted = true;
	world->records = records;
	world->settings.keeps = true;
	for (size_t i = sizes[faults_draw(&faults, countof(sizes))]; i > 0; i--) {
		world_add(world);
		world->settings.seed_count = 1;
	}
	/* Newcomers get more time to respond. */
	world_run(world, 15 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		write_keys(world->hosts[i]);
	ck_assert(world_run_until(world, world_is_synced, NULL, 30 * SECOND_US));
	ck_assert(world_run_until(world, world_agrees, NULL, 30 * SECOND_US));
	world_run(world, faults_draw(&faults, SECOND_US));
	faults_confine(&faults, (enum fault_scope)(seed % 3));
	run_log = (struct run_log){.world = world};
	view_check_init(&views, world, &run_log);
}

static void
end(void)
{
	world_check(world);
	view_check_fini(&views);
	world_free(world);
}

static void
run(uint64_t span_us)
{
	for (;;) {
		uint64_t step_us = span_us < LOOK_US ? span_us : LOOK_US;

		if (!view_check_look(&views))
			ck_abort_msg("%zu of %zu hosts are bad, loss %.1f: %s",
				faults.bad_count, world->count, world->paths.usual.loss,
				run_log.fault);
		if (span_us == 0)
			return;
		world_run(world, step_us);
		span_us -= step_us;
	}
}

static void
split(void)
{
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->side = faults_is_bad(&faults, i);
}

static void
heal(void)
{
	int missing = 0;

	faults_repair_network(&faults);
	run(8 * SECOND_US);
	ck_assert(world_run_until(world, world_knows_all, NULL, 60 * SECOND_US));
	ck_assert(world_run_until(world, world_agrees, NULL, 60 * SECOND_US));
	run(0);
	for (size_t i = 0; i < world->count; i++)
		for (size_t j = 0; j < world->count; j++)
			missing += 2 - shown_count(world->hosts[i], world->hosts[j]);
	ck_assert_int_eq(missing, 0);
}

START_TEST(a_return_after_a_long_time_hides_no_healthy_host)
{
	begin(_i, false);
	split();
	run(4 * SECOND_US + faults_draw(&faults, 16 * SECOND_US));
	heal();
	end();
}
END_TEST

/* The first deaths are being declared when it ends. */
START_TEST(a_short_split_into_halves_hides_no_healthy_host)
{
	begin(_i, false);
	faults_confine(&faults, SCOPE_HALF);
	split();
	run(1500 * MS_US + faults_draw(&faults, 2500 * MS_US));
	heal();
	end();
}
END_TEST

START_TEST(a_flapping_link_hides_no_healthy_host)
{
	begin(_i, false);
	for (int i = 0; i < 4; i++) {
		faults_repair_network(&faults);
		run(faults_draw(&faults, 2 * SECOND_US));
		split();
		run(faults_draw(&faults, 5 * SECOND_US));
	}
	heal();
	end();
}
END_TEST

START_TEST(hosts_that_only_send_or_only_receive_hide_no_healthy_host)
{
	bool is_deaf = _i % 2 == 0;

	begin(_i, false);
	for (size_t from = 0; from < world->count; from++)
		for (size_t to = 0; to < world->count; to++)
			if (faults_is_bad(&faults, to) == is_deaf &&
				faults_is_bad(&faults, from) != is_deaf)
				paths_own(&world->paths, from, to)->cut = true;
	run(faults_draw(&faults, 20 * SECOND_US));
	heal();
	end();
}
END_TEST

START_TEST(forgetting_on_an_isolated_host_hides_no_healthy_host)
{
	size_t forgotten_count = 0;
	struct host *host;

	begin(_i, false);
	faults_confine(&faults, SCOPE_ONE);
	host = faults_draw_host(&faults);
	split();
	run(20 * SECOND_US);
	/* It refuses the names of those that it takes for live. */
	for (size_t i = 0; i < world->count; i++)
		forgotten_count +=
			host_ask(host, (struct input){.kind = INPUT_FORGET,
					       .key = bytes_of_string(
						       world->hosts[i]->name)}) ==
			ERR_OK;
	ck_assert_uint_gt(forgotten_count, 0);
	heal();
	end();
}
END_TEST

/* It restarts with its state, or joins with a new one. */
START_TEST(a_host_that_starts_is_not_synced_with_the_keys_of_a_dead_one)
{
	struct host *host;

	begin(_i, false);
	host = world->hosts[1];
	host_stop(host);
	if (_i % 2 == 1)
		host_replace_disk(host, NULL);
	host_crash(world->hosts[2]);
	run(20 * SECOND_US);
	host_restart(host);
	run(0);
	ck_assert(world_run_until(world, world_is_synced, NULL, 30 * SECOND_US));
	ck_assert_int_eq(shown_count(host, world->hosts[2]), 0);
	run(VIEW_CHECK_DEATH_US + SECOND_US);
	end();
}
END_TEST

START_TEST(the_check_notices_a_death_that_is_detected_late)
{
	begin(0, false);
	for (size_t i = 0; i < world->count; i++)
		world->hosts[i]->node->settings.suspicion_min_us = 60 * SECOND_US;
	host_crash(world->hosts[1]);
	run(VIEW_CHECK_DEATH_US);
	world_run(world, SECOND_US);
	ck_assert(!view_check_look(&views));
	ck_assert_ptr_nonnull(strstr(run_log.fault, "had not noticed the death of n1"));
	end();
}
END_TEST

START_TEST(the_check_notices_a_false_death_that_is_refuted_at_once)
{
	struct node *node;

	begin(0, false);
	/* Or the receivers would doubt it. */
	for (size_t i = 0; i < world->count; i++)
		members_find(&world->hosts[i]->node->members, views.hosts[1].id)
			->heard_us = 0;
	node = world->hosts[0]->node;
	ck_assert_int_eq(self_write_member(&node->self,
				 members_find(&node->members, views.hosts[1].id),
				 CLAIM_DEAD, node->now),
		ERR_OK);
	world_run(world, 5 * SECOND_US);
	ck_assert(world_knows_all(world, NULL));
	ck_assert(!view_check_look(&views));
	ck_assert_ptr_nonnull(strstr(run_log.fault, "of the healthy host n1"));
	end();
}
END_TEST

static bool
reports_disagreement(const struct host *host)
{
	struct member_view view;
	size_t cursor = 0;

	while (node_next_member(host->node, &cursor, &view))
		if (view.differs_us >= 3 * SECOND_US)
			return true;
	return false;
}

START_TEST(a_disagreement_is_reported_steadily_and_only_while_it_lasts)
{
	struct path path = scene_local();
	struct host *stuck;

	world = scene_new(&path, 50, 1);
	stuck = world->hosts[7];
	stuck->blocks_streams = true;
	cluster_write(world, 0, "large", 5000);
	world_run(world, 60 * SECOND_US);
	for (int i = 0; i < 30; i++) {
		ck_assert(reports_disagreement(stuck));
		world_run(world, SECOND_US);
	}
	stuck->blocks_streams = false;
	ck_assert(world_run_until(world, world_agrees, NULL, 90 * SECOND_US));
	ck_assert(!reports_disagreement(stuck));
	world_run(world, 10 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		ck_assert(!reports_disagreement(world->hosts[i]));
	world_free(world);
}
END_TEST

static const fault_function kinds[] = {fault_clocks, fault_pause, fault_crash,
	fault_power_cut, fault_crash_or_wipe, fault_backup, fault_clone, fault_snapshot,
	fault_isolate, fault_partition, fault_partial_partition, fault_bridge,
	fault_one_way_path, fault_one_way_host, fault_block_streams, fault_clog,
	fault_delay, fault_loss, fault_bandwidth};

START_TEST(no_fault_hides_a_healthy_host)
{
	fault_function strike = kinds[(size_t)_i % countof(kinds)];

	begin(_i, strike == fault_snapshot);
	for (int i = 0; i < 6; i++) {
		strike(&faults);
		run(faults_draw(&faults, 6 * SECOND_US));
	}
	faults_repair_network(&faults);
	for (size_t i = 0; i < world->count; i++)
		faults_start(&faults, world->hosts[i]);
	run(8 * SECOND_US);
	end();
}
END_TEST

int
main(void)
{
	const char *seeds = getenv("SEEDS");
	int count = seeds != NULL ? (int)strtol(seeds, NULL, 10) : 12;
	Suite *suite = suite_create("bad host");
	TCase *reports = add_case(suite, "reports");

	tcase_add_loop_test(add_case(suite, "return"),
		a_return_after_a_long_time_hides_no_healthy_host, 0, count);
	tcase_add_loop_test(add_case(suite, "halves"),
		a_short_split_into_halves_hides_no_healthy_host, 0, count);
	tcase_add_loop_test(add_case(suite, "flapping"),
		a_flapping_link_hides_no_healthy_host, 0, count);
	tcase_add_loop_test(add_case(suite, "one-way"),
		hosts_that_only_send_or_only_receive_hide_no_healthy_host, 0, count);
	tcase_add_loop_test(add_case(suite, "forget"),
		forgetting_on_an_isolated_host_hides_no_healthy_host, 0, count);
	tcase_add_loop_test(add_case(suite, "faults"), no_fault_hides_a_healthy_host, 0,
		seeds != NULL ? count : 3 * (int)countof(kinds));
	tcase_add_loop_test(add_case(suite, "start"),
		a_host_that_starts_is_not_synced_with_the_keys_of_a_dead_one, 0, count);
	tcase_add_test(reports, the_check_notices_a_death_that_is_detected_late);
	tcase_add_test(
		reports, the_check_notices_a_false_death_that_is_refuted_at_once);
	tcase_add_test(
		reports, a_disagreement_is_reported_steadily_and_only_while_it_lasts);
	return run_suite(suite);
}
