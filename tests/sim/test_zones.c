/* SPDX-License-Identifier: MIT */
/*
 * Physics: regions that are 80 ms apart, there and back. Within a region a packet takes
 * 0.3 to 1 ms, or 2 ms on average and sometimes much more, as on busy hosts.
 */
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/node_parts.h"
#include "scene.h"

#include "run.h"

#define REGION_COUNT 3

static const uint64_t rtt_us[REGION_COUNT * REGION_COUNT] = {
	0, 80000, 80000, 80000, 0, 80000, 80000, 80000, 0};

static struct world *world;

static void
add(size_t count, size_t region)
{
	for (size_t i = 0; i < count; i++)
		world_add(world)->region = region;
}

static void
set_up(void)
{
	struct path path = scene_local();

	world = world_new(&path, 1);
	world->paths.region_rtt_us = rtt_us;
	world->paths.region_count = REGION_COUNT;
}

static void
tear_down(void)
{
	world_check(world);
	world_free(world);
}

static void
make_busy(void)
{
	world->paths.usual.delay = (struct delay){DELAY_EXPONENTIAL, 2 * MS_US, 0};
}

static const struct member *
self_of(size_t host)
{
	return world->hosts[host]->node->members.self;
}

static bool
is_alone(const struct host *host)
{
	size_t count = 0;

	for (size_t i = 0; i < world->count; i++)
		count += world->hosts[i]->region == host->region;
	return count == 1;
}

/* Whether the hosts of each region, and only they, have the same zone, and hosts that
 * are alone there have none. */
static bool
has_zones(const struct world *unused, const void *context)
{
	(void)unused;
	(void)context;
	for (size_t i = 0; i < world->count; i++) {
		if ((self_of(i)->zone[0] == '\0') != is_alone(world->hosts[i]))
			return false;
		for (size_t j = 0; j < i; j++)
			if ((self_of(i)->zone_id == self_of(j)->zone_id) !=
				(world->hosts[i]->region == world->hosts[j]->region))
				return false;
	}
	return true;
}

/* Runs until the regions have their zones. Returns how many times hosts have changed
 * theirs. */
static size_t
count_changes(uint64_t span_us)
{
	uint64_t *before = mem_new_array(world->count, sizeof(*before));
	uint64_t end_us = world->network.now_us + span_us;
	size_t changes = 0;

	while (!has_zones(world, NULL)) {
		ck_assert_uint_lt(world->network.now_us, end_us);
		for (size_t i = 0; i < world->count; i++)
			before[i] = self_of(i)->zone_id;
		world_run(world, 10 * MS_US);
		for (size_t i = 0; i < world->count; i++)
			changes += self_of(i)->zone_id != before[i];
	}
	free(before);
	return changes;
}

/* The sum of the stamps of all member records. */
static uint64_t
stamps(void)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < world->count; i++)
		sum += self_of(i)->stamp;
	return sum;
}

START_TEST(each_region_gets_a_zone)
{
	for (size_t i = 0; i < 300; i++)
		add(1, i % REGION_COUNT);
	cluster_introduce(world, VIEWS_ALL);
	ck_assert_uint_eq(count_changes(12 * SECOND_US), world->count);
}
END_TEST

START_TEST(nodes_that_join_at_once_agree)
{
	world->settings.seed_count = 3;
	for (size_t i = 0; i < 120; i++)
		add(1, i % REGION_COUNT);
	ck_assert_uint_eq(count_changes(10 * SECOND_US), world->count);
}
END_TEST

START_TEST(a_region_may_have_a_single_host)
{
	add(20, 0);
	add(80, 1);
	add(1, 2);
	cluster_introduce(world, VIEWS_ALL);
	ck_assert_uint_eq(count_changes(30 * SECOND_US), world->count - 1);
}
END_TEST

START_TEST(zones_stay_while_hosts_are_busy)
{
	uint64_t before;

	make_busy();
	for (size_t i = 0; i < 9; i++)
		add(1, i % REGION_COUNT);
	cluster_introduce(world, VIEWS_ALL);
	ck_assert_uint_eq(count_changes(30 * SECOND_US), world->count);
	before = stamps();
	world_run(world, 3600 * SECOND_US);
	ck_assert(has_zones(world, NULL));
	ck_assert_uint_eq(stamps(), before);
}
END_TEST

START_TEST(a_single_region_has_no_zones)
{
	uint64_t before;

	make_busy();
	add(9, 0);
	cluster_introduce(world, VIEWS_ALL);
	before = stamps();
	world_run(world, 3600 * SECOND_US);
	ck_assert_uint_eq(stamps(), before);
	for (size_t i = 0; i < world->count; i++)
		ck_assert_str_eq(self_of(i)->zone, "");
}
END_TEST

/* 10 ms on average each way, as with far too many daemons on a host. */
START_TEST(load_does_not_look_like_distance)
{
	world->paths.usual.delay = (struct delay){DELAY_EXPONENTIAL, 10 * MS_US, 0};
	add(60, 0);
	cluster_introduce(world, VIEWS_ALL);
	world_run(world, 60 * SECOND_US);
	for (size_t i = 0; i < world->count; i++)
		ck_assert_str_eq(self_of(i)->zone, "");
}
END_TEST

START_TEST(a_host_that_moves_changes_its_zone)
{
	for (size_t i = 0; i < 9; i++)
		add(1, i % REGION_COUNT);
	cluster_introduce(world, VIEWS_ALL);
	(void)count_changes(10 * SECOND_US);
	world->hosts[0]->region = 1;
	ck_assert_uint_eq(count_changes(1200 * SECOND_US), 1);
}
END_TEST

START_TEST(zones_that_are_near_each_other_merge)
{
	for (size_t i = 0; i < 9; i++)
		add(1, i % REGION_COUNT);
	cluster_introduce(world, VIEWS_ALL);
	(void)count_changes(10 * SECOND_US);
	for (size_t i = 0; i < 9; i++)
		if (world->hosts[i]->region == 2)
			world->hosts[i]->region = 1;
	ck_assert_uint_eq(count_changes(1200 * SECOND_US), 3);
}
END_TEST

START_TEST(a_host_that_restarts_keeps_its_zone)
{
	const char *zone;

	world->settings.keeps = true;
	for (size_t i = 0; i < 9; i++)
		add(1, i % REGION_COUNT);
	cluster_introduce(world, VIEWS_ALL);
	(void)count_changes(10 * SECOND_US);
	zone = self_of(1)->zone;
	host_stop(world->hosts[0]);
	world_run(world, 10 * SECOND_US);
	host_restart(world->hosts[0]);
	ck_assert(has_zones(world, NULL));
	world_run(world, 10 * SECOND_US);
	ck_assert(has_zones(world, NULL));
	ck_assert_ptr_eq(self_of(1)->zone, zone);
}
END_TEST

START_TEST(a_newcomer_takes_the_zone_of_a_region_that_is_left_alone)
{
	world->settings.seed_count = 3;
	for (size_t i = 0; i < 9; i++)
		add(1, i % REGION_COUNT);
	(void)count_changes(30 * SECOND_US);
	for (size_t i = 0; i < 9; i++)
		if (world->hosts[i]->region != 0 || i == 3)
			host_stop(world->hosts[i]);
	world_run(world, 60 * SECOND_US);
	host_restart(world->hosts[3]);
	ck_assert_str_eq(self_of(3)->zone, "");
	world_run(world, 60 * SECOND_US);
	ck_assert_str_eq(self_of(3)->zone, self_of(0)->zone);
}
END_TEST

/* Round trips of 13 to 38 ms are never alike, so every search for a zone fails. */
static void
add_with_jitter(size_t count)
{
	world->paths.usual.delay = delay_uniform(6500, 19000);
	add(count, 0);
	cluster_introduce(world, VIEWS_ALL);
}

static size_t measurement_count;

/* Counts the measurements that the first host starts in a turn. */
static void
count_measurements(struct observer *observer, const struct host *host,
	const struct host *peer, enum sight sight, struct bytes bytes)
{
	static uint64_t counted_us;
	const struct probe *probe;
	size_t cursor = 0;

	(void)observer;
	(void)peer;
	(void)bytes;
	if (sight != SIGHT_ENDED || host->index != 0 ||
		counted_us == host->node->now.mono_us)
		return;
	counted_us = host->node->now.mono_us;
	while ((probe = table_next(&host->node->probes.by_number, &cursor)) != NULL)
		measurement_count +=
			probe->kind == PROBE_MEASURE && probe->sent_us == counted_us;
}

static struct observer counter = {.seen = count_measurements};

START_TEST(repeated_searches_for_a_zone_send_little_at_a_time)
{
	size_t total = 0;

	add_with_jitter(12);
	world_run(world, 20 * SECOND_US);
	world_observe(world, &counter);
	for (int i = 0; i < 20; i++) {
		measurement_count = 0;
		world_run(world, 9 * SECOND_US);
		ck_assert_uint_le(measurement_count, 4);
		total += measurement_count;
	}
	ck_assert_uint_gt(total, 0);
}
END_TEST

/* Every fifth round begins late. Searches of 12 rounds with 4 pings each must still
 * end, and be at least 15, 30, 60, 120 and 240 s apart. */
START_TEST(searches_for_a_zone_back_off_on_a_busy_host)
{
	struct host *host;

	add_with_jitter(12);
	host = world->hosts[0];
	measurement_count = 0;
	world_observe(world, &counter);
	for (int i = 0; i < 80; i++) {
		world_run(world, 4 * SECOND_US);
		world_run_to(
			world, host_when(host, host->node->probes.round_at_us) - 1);
		host_stall(host);
		world_run(world, 10 * MS_US);
		host_resume(host);
	}
	ck_assert_uint_gt(measurement_count, 0);
	ck_assert_uint_le(measurement_count, (size_t)5 * 12 * 4);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("zones");
	TCase *tcase = add_case(suite, "zones");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, each_region_gets_a_zone);
	tcase_add_test(tcase, nodes_that_join_at_once_agree);
	tcase_add_test(tcase, a_region_may_have_a_single_host);
	tcase_add_test(tcase, zones_stay_while_hosts_are_busy);
	tcase_add_test(tcase, a_single_region_has_no_zones);
	tcase_add_test(tcase, load_does_not_look_like_distance);
	tcase_add_test(tcase, a_host_that_moves_changes_its_zone);
	tcase_add_test(tcase, zones_that_are_near_each_other_merge);
	tcase_add_test(tcase, a_host_that_restarts_keeps_its_zone);
	tcase_add_test(tcase, a_newcomer_takes_the_zone_of_a_region_that_is_left_alone);
	tcase_add_test(tcase, repeated_searches_for_a_zone_send_little_at_a_time);
	tcase_add_test(tcase, searches_for_a_zone_back_off_on_a_busy_host);
	return run_suite(suite);
}
