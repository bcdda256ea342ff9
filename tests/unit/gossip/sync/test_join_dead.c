/* SPDX-License-Identifier: MIT */
#include "gossip/sync/join.h"

#include "bench.h"
#include "run.h"

/* Members that are dead may come back, and are looked for. */

#define PROBE_INTERVAL_US SECOND_US

static struct bench bench;
static struct sent *sent = &bench.sent;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.seed_count = 1;
	settings.probe_interval_us = PROBE_INTERVAL_US;
	bench_init(&bench, &settings);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

/* Without its probes. */
static void
pass_interval(void)
{
	bench.time_us += PROBE_INTERVAL_US;
	node_turn(bench.node, bench_now(&bench));
	join_on_round(&bench.node->join);
	bench_take(&bench);
}

/* How many pings go to each member while the time passes. */
static void
count_pings(uint64_t intervals, unsigned last, size_t *counts)
{
	for (uint64_t i = 0; i < intervals; i++) {
		pass_interval();
		for (unsigned j = 2; j <= last; j++)
			counts[j] += sent_count(sent, MESSAGE_PING, j);
	}
}

START_TEST(the_dead_are_contacted_for_ever)
{
	size_t counts[6] = {0};

	bench_join_up_to(&bench, 5);
	bench_bury(&bench, 4, MEMBER_DEAD);
	bench_bury(&bench, 5, MEMBER_DEAD);
	count_pings(1000, 5, counts);
	ck_assert_uint_eq(counts[4] + counts[5], 1000);
	ck_assert_uint_gt(counts[4], 400);
	ck_assert_uint_gt(counts[5], 400);
}
END_TEST

/* Equal shares would be 5 pings each. */
START_TEST(a_recent_death_is_not_hidden_among_old_ones)
{
	size_t counts[202] = {0};
	size_t older_count = 0;

	bench_join_up_to(&bench, 201);
	for (unsigned i = 2; i <= 201; i++)
		bench_bury(&bench, i, MEMBER_DEAD);
	count_pings(1000, 201, counts);
	ck_assert_uint_gt(counts[201], 80);
	for (unsigned i = 2; i <= 101; i++)
		older_count += counts[i];
	ck_assert_uint_gt(older_count, 50);
}
END_TEST

START_TEST(a_replaced_member_is_contacted_rarely)
{
	struct member_info info = sample_info(3);
	size_t counts[4] = {0};
	struct member *member;
	uint8_t id[NODE_ID_SIZE];

	bench_join_up_to(&bench, 3);
	bench_bury(&bench, 3, MEMBER_DEAD);
	member = bench_member(&bench, 3);
	memcpy(id, member->id, sizeof(id));
	info.name = bytes_of_string("n2");
	members_put(&bench.node->members, id, &info, member->stamp);
	count_pings(800, 3, counts);
	ck_assert_uint_gt(counts[3], 60);
	ck_assert_uint_lt(counts[3], 140);
}
END_TEST

START_TEST(the_living_and_the_left_are_not)
{
	size_t counts[6] = {0};

	bench_join_up_to(&bench, 5);
	bench_bury(&bench, 4, MEMBER_LEFT);
	count_pings(100, 5, counts);
	for (unsigned i = 2; i <= 5; i++)
		ck_assert_uint_eq(counts[i], 0);
}
END_TEST

/* All live members together try about four dead ones in each interval. */
START_TEST(the_larger_the_cluster_the_less_each_node_has_to_do)
{
	size_t counts[102] = {0};

	bench_join_up_to(&bench, 101);
	bench_bury(&bench, 101, MEMBER_DEAD);
	count_pings(5000, 101, counts);
	ck_assert_uint_gt(counts[101], 120);
	ck_assert_uint_lt(counts[101], 300);
}
END_TEST

START_TEST(a_dead_member_is_not_asked_to_answer_for_its_life)
{
	bench_join_up_to(&bench, 5);
	bench_bury(&bench, 2, MEMBER_DEAD);
	pass_interval();
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING, 2), 1);
	bench.node->probes.round_at_us = UINT64_MAX;
	bench_pass_us(&bench, 10 * PROBE_INTERVAL_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PING_REQ, 0), 0);
	ck_assert_int_eq(bench_member(&bench, 2)->state, MEMBER_DEAD);
	ck_assert_uint_eq(bench.node->probes.failed_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("join dead");
	TCase *dead = add_case(suite, "the dead");

	tcase_add_checked_fixture(dead, set_up, tear_down);
	tcase_add_test(dead, the_dead_are_contacted_for_ever);
	tcase_add_test(dead, a_replaced_member_is_contacted_rarely);
	tcase_add_test(dead, the_living_and_the_left_are_not);
	tcase_add_test(dead, the_larger_the_cluster_the_less_each_node_has_to_do);
	tcase_add_test(dead, a_dead_member_is_not_asked_to_answer_for_its_life);
	tcase_add_test(dead, a_recent_death_is_not_hidden_among_old_ones);
	return run_suite(suite);
}
