/* SPDX-License-Identifier: MIT */
#include "gossip/membership/remembered.h"

#include <stdio.h>

#include "bench.h"
#include "gossip/membership/roster.h"
#include "gossip/request.h"
#include "run.h"

#define LIFE_MS (100 * SECOND_MS)

static struct bench bench;
static struct members *members;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.tombstone_life_ms = LIFE_MS;
	bench_init(&bench, &settings);
	members = &bench.node->members;
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static size_t
count(enum peer_state state)
{
	struct remembered_peer peer;
	size_t cursor = 0;
	size_t result = 0;

	while (node_next_peer(bench.node, &cursor, &peer))
		result += peer.state == state;
	return result;
}

static void
tick(uint64_t elapsed_ms, bool is_synced)
{
	remembered_age(members, elapsed_ms, is_synced);
	remembered_tick(members, is_synced);
}

/* These members die or leave, and their records expire. */
static void
lose(unsigned first, unsigned last, enum member_state state)
{
	for (unsigned i = first; i <= last; i++) {
		bench_bury(&bench, i, state);
		remembered_note(members, bench_member(&bench, i));
		members_remove(members, bench_member(&bench, i));
	}
}

START_TEST(sixteen_live_and_sixteen_lost_peers_are_kept)
{
	bench_join_up_to(&bench, 100);
	ck_assert_uint_eq(count(PEER_LIVE), 16);
	lose(2, 41, MEMBER_LEFT);
	tick(1, true);
	ck_assert_uint_eq(count(PEER_LIVE), 16);
	ck_assert_uint_eq(count(PEER_LEFT), 16);
}
END_TEST

START_TEST(departures_do_not_evict_peers_that_count)
{
	bench_join_up_to(&bench, 50);
	lose(2, 4, MEMBER_DEAD);
	tick(SECOND_MS, false);
	lose(5, 50, MEMBER_LEFT);
	ck_assert_uint_eq(count(PEER_MISSING), 3);
	ck_assert_uint_eq(remembered_cluster_size(members), 4);
}
END_TEST

START_TEST(expiry_does_not_give_a_minority_the_majority)
{
	bench_join_up_to(&bench, 4);
	lose(3, 4, MEMBER_DEAD);
	tick(2 * LIFE_MS, true);
	tick(2 * LIFE_MS, true);
	ck_assert_uint_eq(remembered_cluster_size(members), 4);
	ck_assert_uint_eq(remembered_sought_count(members), 0);
}
END_TEST

START_TEST(a_majority_stops_counting_expired_members)
{
	bench_join_up_to(&bench, 5);
	lose(4, 5, MEMBER_DEAD);
	tick(1, false);
	ck_assert_uint_eq(remembered_cluster_size(members), 5);
	tick(1, true);
	ck_assert_uint_eq(remembered_cluster_size(members), 3);
	ck_assert_uint_eq(remembered_sought_count(members), 2);
	tick(LIFE_MS, true);
	ck_assert_uint_eq(members->remembered.count, 2);
}
END_TEST

START_TEST(a_node_that_is_alone_keeps_its_expired_peers)
{
	struct status status;

	bench_join_up_to(&bench, 2);
	lose(2, 2, MEMBER_LEFT);
	tick(2 * LIFE_MS, true);
	ck_assert_uint_eq(remembered_sought_count(members), 0);
	node_status(bench.node, &status);
	ck_assert(status.stale);
}
END_TEST

START_TEST(peers_do_not_age_while_the_node_waits_for_them)
{
	bench_join_up_to(&bench, 2);
	lose(2, 2, MEMBER_DEAD);
	tick(2 * LIFE_MS, false);
	ck_assert_uint_eq(remembered_sought_count(members), 1);
}
END_TEST

START_TEST(a_peer_ages_from_its_loss_and_between_rounds)
{
	struct remembered_peer peer;
	size_t cursor = 0;

	bench_join_up_to(&bench, 2);
	remembered_age(members, 700, true);
	lose(2, 2, MEMBER_LEFT);
	for (int i = 0; i < 1000; i++) {
		bench.time_us += 1500;
		node_turn(bench.node, bench_now(&bench));
	}
	ck_assert(node_next_peer(bench.node, &cursor, &peer));
	ck_assert_uint_eq(peer.lost_ms, 1500);
}
END_TEST

START_TEST(a_reinstalled_host_replaces_its_namesake)
{
	struct remembered_peer peer = {.id = {0xee}, .state = PEER_LIVE};

	snprintf(peer.name, sizeof(peer.name), "%s", sample_name(2));
	remembered_restore(members, &peer);
	ck_assert_uint_eq(remembered_cluster_size(members), 2);
	bench_join_up_to(&bench, 2);
	ck_assert_uint_eq(remembered_cluster_size(members), 2);
	ck_assert_uint_eq(count(PEER_MISSING), 0);
}
END_TEST

START_TEST(a_deleted_record_removes_the_peer_unless_it_may_be_running)
{
	static const struct {
		bool is_live;
		bool was_heard;
		size_t missing_count;
	} cases[] = {{true, true, 1}, {true, false, 0}, {false, true, 0}};

	bench_join_up_to(&bench, 3);

	struct member *member = bench_member(&bench, 3);
	struct member before = *member;

	member->is_proved = cases[_i].was_heard;
	if (!cases[_i].is_live)
		bench_bury(&bench, 3, MEMBER_DEAD);
	roster_take(&bench.node->roster,
		&(struct record_view){.kind = RECORD_MEMBER,
			.deleted = true,
			.key = bytes_of(before.id, NODE_ID_SIZE)},
		false, bench_now(&bench));
	ck_assert_ptr_null(bench_member(&bench, 3));
	ck_assert_uint_eq(count(PEER_LIVE), 1);
	ck_assert_uint_eq(count(PEER_MISSING), cases[_i].missing_count);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("remembered");
	TCase *tcase = add_case(suite, "remembered");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, sixteen_live_and_sixteen_lost_peers_are_kept);
	tcase_add_test(tcase, departures_do_not_evict_peers_that_count);
	tcase_add_test(tcase, expiry_does_not_give_a_minority_the_majority);
	tcase_add_test(tcase, a_majority_stops_counting_expired_members);
	tcase_add_test(tcase, a_node_that_is_alone_keeps_its_expired_peers);
	tcase_add_test(tcase, peers_do_not_age_while_the_node_waits_for_them);
	tcase_add_test(tcase, a_peer_ages_from_its_loss_and_between_rounds);
	tcase_add_test(tcase, a_reinstalled_host_replaces_its_namesake);
	tcase_add_loop_test(tcase,
		a_deleted_record_removes_the_peer_unless_it_may_be_running, 0, 3);
	return run_suite(suite);
}
