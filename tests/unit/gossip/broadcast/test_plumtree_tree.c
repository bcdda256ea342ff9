/* SPDX-License-Identifier: MIT */
#include "plumtree_bench.h"

/* What links learn from, and how what is missing is asked for: Plumtree, sections 3.3
 * to 3.5. */

#define PRUNE_INTERVAL_US (20 * MS_US)
#define ANNOUNCE_AGAIN_US (15 * MS_US)
#define CROWDED_US (200 * MS_US)
#define CROWDED_HOP_COUNT 10

/* --- duplicates --- */

/* Member 2 has been the first with something. */
static void
let_2_push(void)
{
	struct record_view view = write_of_2(20);

	bench_tell_record(&bench, 2, &view);
	ck_assert(link_to(2)->eager);
}

START_TEST(a_duplicate_makes_the_link_lazy)
{
	struct record_view view = write_of_2(2);

	bench_tell_record(&bench, 2, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
	bench_tell_record(&bench, 3, &view);
	ck_assert(link_to(2)->eager);
	ck_assert(!link_to(3)->eager);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 3), 1);
}
END_TEST

START_TEST(a_burst_of_duplicates_is_answered_once)
{
	struct record_view view = write_of_2(2);

	bench_tell_record(&bench, 2, &view);
	bench_tell_record(&bench, 3, &view);
	bench_pass_us(&bench, PRUNE_INTERVAL_US - 1);
	bench_tell_record(&bench, 3, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
	bench_pass_us(&bench, 1);
	bench_tell_record(&bench, 3, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 3), 1);
}
END_TEST

START_TEST(a_datagram_that_came_twice_says_nothing_about_the_link)
{
	struct record_view others = write_of_2(3);
	struct record_view view = write_of_2(2);

	bench_tell_record(&bench, 3, &others);
	bench_tell_record(&bench, 2, &view);
	bench_tell_record(&bench, 2, &view);
	ck_assert(link_to(2)->eager);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
}
END_TEST

START_TEST(the_only_link_that_pushes_is_not_pruned)
{
	uint64_t hash = bench_set(&bench, "k", "v");
	const struct record *own = store_find_hash(&bench.node->store, hash);
	struct record_view view = record_view(&bench.node->store, own);

	let_2_push();
	bench_tell_record(&bench, 2, &view);
	ck_assert(link_to(2)->eager);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
	bench_tell_record(&bench, 3, &view);
	ck_assert(!link_to(3)->eager);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 3), 1);
}
END_TEST

START_TEST(of_two_links_that_race_one_stays)
{
	struct record_view a = write_of_2(2);
	struct record_view b = write_of_2(3);

	bench_tell_record(&bench, 2, &a);
	bench_tell_record(&bench, 3, &b);
	bench_tell_record(&bench, 3, &a);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 3), 1);
	bench_tell_record(&bench, 2, &b);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 2), 0);
	ck_assert(link_to(2)->eager);
	ck_assert(!link_to(3)->eager);
}
END_TEST

START_TEST(who_is_no_neighbour_is_asked_to_leave_us_out)
{
	struct record_view view = write_of_2(2);

	bench_tell_record(&bench, 2, &view);
	bench_tell_record(&bench, 9, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 9), 1);
}
END_TEST

START_TEST(what_came_by_a_stream_says_nothing_about_a_link)
{
	struct record_view view = write_of_2(2);

	let_2_push();
	take_streamed(&view);
	bench_tell_record(&bench, 3, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
	ck_assert(link_to(3)->eager);
}
END_TEST

START_TEST(a_prune_makes_the_link_lazy)
{
	tell_prune(3);
	ck_assert(!link_to(3)->eager);
	ck_assert(link_to(2)->eager);
	tell_prune(9);
}
END_TEST

START_TEST(news_over_a_lazy_link_leaves_it_lazy)
{
	struct record_view view = write_of_2(2);

	make_lazy(3);
	bench_tell_record(&bench, 3, &view);
	ck_assert(!link_to(3)->eager);
	ck_assert(link_to(3)->pushes);
}
END_TEST

START_TEST(a_push_that_crosses_a_prune_does_not_bring_the_link_back)
{
	struct record_view first = write_of_2(2);
	struct record_view second = write_of_2(3);
	struct record_view third = write_of_2(4);

	bench_tell_record(&bench, 2, &first);
	bench_tell_record(&bench, 3, &first);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 3), 1);
	bench_pass_us(&bench, PRUNE_INTERVAL_US - 1);
	bench_tell_record(&bench, 3, &second);
	ck_assert(!link_to(3)->pushes);
	bench_pass_us(&bench, 1);
	bench_tell_record(&bench, 3, &third);
	ck_assert(link_to(3)->pushes);
}
END_TEST

START_TEST(a_refused_record_says_nothing_about_the_link)
{
	struct record_view view = bench_write(&bench, 2, "bad\nkey", "v");

	bench_tell_record(&bench, 2, &view);
	bench_tell_record(&bench, 2, &view);
	ck_assert(link_to(2)->eager);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
}
END_TEST

/* --- branches --- */

/* How long a link between members of the tree stays eager. */
#define GRAFTED_US (5 * SECOND_US)

#define NODE_COUNT 30

static void
set_up_tree(void)
{
	set_up_few();
	bench_join_up_to(&bench, NODE_COUNT);
	wait_until_quiet();
}

/* Returns the first neighbour after `number` whose link is a branch, or is none. */
static unsigned
next_link(unsigned number, bool is_branch)
{
	while (++number <= NODE_COUNT)
		if (link_to(number) != NULL && link_to(number)->is_branch == is_branch)
			return number;
	ck_abort_msg("no such link");
	return 0;
}

static size_t
copies_of_a_write(unsigned to)
{
	return sent_record_count(sent, bench_set(&bench, "k", "v"), to);
}

START_TEST(the_first_write_is_pushed_over_the_branches_only)
{
	for (unsigned i = 2; i <= NODE_COUNT; i++) {
		bench_pass_us(&bench, FORWARD_INTERVAL_US);
		ck_assert_uint_eq(copies_of_a_write(i),
			link_to(i) != NULL && link_to(i)->is_branch);
	}
}
END_TEST

START_TEST(a_sole_writer_announces_over_all_lazy_links)
{
	bench_set(&bench, "k", "v");
	bench_pass_us(&bench, QUIET_US);
	for (unsigned i = 2; i <= NODE_COUNT; i++)
		if (link_to(i) != NULL && !link_to(i)->is_branch)
			ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, i), 1);
	ck_assert_uint_gt(sent_count(sent, MESSAGE_IHAVE, 0), 1);
}
END_TEST

START_TEST(one_of_several_writers_announces_to_one_neighbour)
{
	struct record_view view = write_of_2(2);

	bench_set(&bench, "k", "v");
	bench_tell_record(&bench, next_link(1, true), &view);
	bench_pass_us(&bench, QUIET_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 0), 1);
}
END_TEST

START_TEST(a_branch_is_never_pruned)
{
	struct record_view view = write_of_2(2);
	unsigned branch = next_link(1, true);

	bench_tell_record(&bench, next_link(1, false), &view);
	bench_tell_record(&bench, branch, &view);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_PRUNE, 0), 0);
	tell_prune(branch);
	ck_assert_uint_eq(copies_of_a_write(branch), 1);
}
END_TEST

START_TEST(a_grafted_link_becomes_lazy_again)
{
	unsigned other = next_link(1, false);

	tell_hash(other, MESSAGE_GRAFT, 77);
	bench_pass_us(&bench, GRAFTED_US - 1);
	ck_assert_uint_eq(copies_of_a_write(other), 1);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(copies_of_a_write(other), 0);
}
END_TEST

/* --- asking --- */

START_TEST(what_is_announced_and_does_not_come_is_asked_for)
{
	uint64_t hash = 77;

	make_lazy(3);
	tell_hash(3, MESSAGE_IHAVE, hash);
	ck_assert_uint_eq(sent->packet_count, 0);
	bench_pass_us(&bench, GRAFT_TIMEOUT_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	ck_assert(!link_to(3)->eager);
	bench_pass_us(&bench, 1);

	struct message message = sent_message(sent, MESSAGE_GRAFT, 3);

	ck_assert_uint_eq(message.hashes.count, 1);
	ck_assert_uint_eq(hash_at(&message.hashes, 0), hash);
	ck_assert(link_to(3)->eager);
}
END_TEST

START_TEST(who_is_far_away_gets_the_time_of_a_round_trip_more)
{
	bench_member(&bench, 3)->rtt_us = 30 * MS_US;
	tell_hash(3, MESSAGE_IHAVE, 72);
	bench_pass_us(&bench, GRAFT_TIMEOUT_US + 30 * MS_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 1);
}
END_TEST

START_TEST(who_had_to_wait_itself_waits_longer_for_others)
{
	uint64_t patience_us =
		GRAFT_TIMEOUT_US + CROWDED_HOP_COUNT * FORWARD_INTERVAL_US;

	for (unsigned i = 0; i < 20; i++)
		bench_set(&bench, sample_name(i), "v");
	tell_hash(3, MESSAGE_IHAVE, 72);
	bench_pass_us(&bench, patience_us - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 1);
	bench_pass_us(&bench, CROWDED_US - patience_us);
	tell_hash(4, MESSAGE_IHAVE, 73);
	bench_pass_us(&bench, GRAFT_TIMEOUT_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 4), 1);
}
END_TEST

START_TEST(what_comes_in_time_is_not_asked_for)
{
	struct record_view view = write_of_2(2);

	tell_hash(3, MESSAGE_IHAVE, hash_of(&view));
	bench_pass_us(&bench, GRAFT_TIMEOUT_US - 1);
	bench_tell_record(&bench, 2, &view);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	ck_assert_ptr_null(missing_find(&plumtree->missing, hash_of(&view)));
}
END_TEST

START_TEST(what_comes_by_a_stream_is_not_asked_for)
{
	struct record_view view = write_of_2(2);

	tell_hash(3, MESSAGE_IHAVE, hash_of(&view));
	take_streamed(&view);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	ck_assert_uint_eq(table_count(&plumtree->missing.by_hash), 0);
}
END_TEST

/* As after an exchange. */
START_TEST(what_is_known_to_be_replaced_meanwhile_is_not_asked_for)
{
	struct store *store = &bench.node->store;
	struct record_view old = write_of_2(2);
	struct record_view new = old;

	new.stamp++;
	tell_hash(3, MESSAGE_IHAVE, hash_of(&old));
	ck_assert_int_eq(store_apply(store, &new, hash_of(&new)), STORE_APPLIED);
	ck_assert_int_eq(store_apply(store, &old, hash_of(&old)), STORE_OBSOLETE);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	ck_assert_uint_eq(table_count(&plumtree->missing.by_hash), 0);
}
END_TEST

START_TEST(what_is_known_is_not_asked_for)
{
	struct record_view old = bench_write(&bench, 2, "k", "old");
	struct record_view new = bench_write(&bench, 2, "k", "new");

	bench_tell_record(&bench, 2, &old);
	bench_tell_record(&bench, 2, &new);
	tell_hash(3, MESSAGE_IHAVE, hash_of(&old));
	tell_hash(3, MESSAGE_IHAVE, hash_of(&new));
	ck_assert_uint_eq(table_count(&plumtree->missing.by_hash), 0);
}
END_TEST

START_TEST(what_nobody_will_announce_can_be_asked_for_at_once)
{
	missing_add(&plumtree->missing, 72, sample_short_id(3),
		bench_now(&bench).mono_us, 0);
	bench_pass_us(&bench, 0);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 1);
	struct message message = sent_message(sent, MESSAGE_GRAFT, 3);

	ck_assert_uint_eq(hash_at(&message.hashes, 0), 72);
}
END_TEST

START_TEST(in_the_end_it_is_left_to_repair)
{
	size_t count = 0;

	tell_hash(3, MESSAGE_IHAVE, 72);
	for (int i = 0; i < 600; i++) {
		bench_pass_us(&bench, GRAFT_TIMEOUT_US);
		count += sent_count(sent, MESSAGE_GRAFT, 3);
	}
	ck_assert_uint_eq(count, 48);
	ck_assert_uint_eq(plumtree_deadline(plumtree), DEADLINE_NONE);
}
END_TEST

START_TEST(without_a_tree_it_is_asked_for_at_once)
{
	bench.node->settings.strategy = STRATEGY_PULL;
	tell_hash(3, MESSAGE_IHAVE, 72);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 1);
}
END_TEST

START_TEST(a_graft_is_answered_and_makes_the_link_eager)
{
	uint64_t hash = bench_set(&bench, "k", "v");

	make_lazy(3);
	tell_hash(3, MESSAGE_GRAFT, hash);
	ck_assert_uint_eq(sent_record_count(sent, hash, 3), 1);
	ck_assert_uint_eq(
		sent_message(sent, MESSAGE_RECORD, 3).record.hops, WIRE_HOPS_MAX);
	ck_assert(link_to(3)->eager);
}
END_TEST

START_TEST(a_graft_for_what_is_gone_is_left_to_repair)
{
	uint64_t hash = bench_set(&bench, "k", "old");

	bench_set(&bench, "k", "new");
	tell_hash(3, MESSAGE_GRAFT, hash);
	tell_hash(3, MESSAGE_GRAFT, 77);
	ck_assert_uint_eq(sent->packet_count, 0);
}
END_TEST

/* --- while datagrams are lost --- */

/* How often a write is announced to 2, whose link is eager, and to 4, whose link is
 * not. */
static void
expect_announcements(size_t over_eager, size_t over_lazy)
{
	size_t counts[5] = {0};

	make_lazy(4);
	bench_set(&bench, "k", "v");
	for (uint64_t us = 0; us < 20 * ANNOUNCE_AGAIN_US; us += MS_US) {
		bench_pass_us(&bench, MS_US);
		for (unsigned i = 2; i <= 4; i++)
			counts[i] += sent_count(sent, MESSAGE_IHAVE, i);
	}
	ck_assert_uint_eq(counts[2], over_eager);
	ck_assert_uint_eq(counts[4], over_lazy);
}

/* Asks member 2 for something, once. */
static void
ask_in_vain(void)
{
	uint64_t hash = 77;

	/* While nothing is lost, it has more time to come by itself. */
	tell_hash(2, MESSAGE_IHAVE, hash);
	bench_pass_us(&bench, 2 * GRAFT_TIMEOUT_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 2), 1);
	missing_end(&plumtree->missing, hash);
}

/* Without lazy links, a write is announced to one member at first. */
static void
expect_quiet(void)
{
	bench_set(&bench, "k", "v");
	bench_pass_us(&bench, QUIET_US);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_IHAVE, 0), 1);
}

START_TEST(who_had_to_ask_announces_again_and_to_all)
{
	wait_until_quiet();
	expect_quiet();
	ask_in_vain();
	expect_announcements(2, 3);
	bench_pass_us(&bench, LOSSY_US);
	link_to(4)->eager = true;
	expect_quiet();
}
END_TEST

START_TEST(a_change_of_neighbours_is_no_loss)
{
	wait_until_quiet();
	bench_bury(&bench, 3, MEMBER_DEAD);
	expect_quiet();
}
END_TEST

START_TEST(a_second_announcement_ends_the_long_wait)
{
	wait_until_quiet();
	bench_member(&bench, 3)->rtt_us = 30 * MS_US;
	tell_hash(3, MESSAGE_IHAVE, 72);
	tell_hash(4, MESSAGE_IHAVE, 72);
	bench_pass_us(&bench, GRAFT_TIMEOUT_US - 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 0), 0);
	bench_pass_us(&bench, 1);
	ck_assert_uint_eq(sent_count(sent, MESSAGE_GRAFT, 3), 1);
}
END_TEST

static void
add_links(Suite *suite)
{
	TCase *tcase = add_case(suite, "links");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_duplicate_makes_the_link_lazy);
	tcase_add_test(tcase, a_burst_of_duplicates_is_answered_once);
	tcase_add_test(tcase, a_datagram_that_came_twice_says_nothing_about_the_link);
	tcase_add_test(tcase, the_only_link_that_pushes_is_not_pruned);
	tcase_add_test(tcase, of_two_links_that_race_one_stays);
	tcase_add_test(tcase, who_is_no_neighbour_is_asked_to_leave_us_out);
	tcase_add_test(tcase, what_came_by_a_stream_says_nothing_about_a_link);
	tcase_add_test(tcase, a_prune_makes_the_link_lazy);
	tcase_add_test(tcase, news_over_a_lazy_link_leaves_it_lazy);
	tcase_add_test(tcase, a_push_that_crosses_a_prune_does_not_bring_the_link_back);
	tcase_add_test(tcase, a_refused_record_says_nothing_about_the_link);
	tcase = add_case(suite, "branches");
	tcase_add_checked_fixture(tcase, set_up_tree, tear_down);
	tcase_add_test(tcase, the_first_write_is_pushed_over_the_branches_only);
	tcase_add_test(tcase, a_sole_writer_announces_over_all_lazy_links);
	tcase_add_test(tcase, one_of_several_writers_announces_to_one_neighbour);
	tcase_add_test(tcase, a_branch_is_never_pruned);
	tcase_add_test(tcase, a_grafted_link_becomes_lazy_again);
}

static void
add_asking(Suite *suite)
{
	TCase *tcase = add_case(suite, "asking");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_is_announced_and_does_not_come_is_asked_for);
	tcase_add_test(tcase, who_is_far_away_gets_the_time_of_a_round_trip_more);
	tcase_add_test(tcase, who_had_to_wait_itself_waits_longer_for_others);
	tcase_add_test(tcase, what_comes_in_time_is_not_asked_for);
	tcase_add_test(tcase, what_comes_by_a_stream_is_not_asked_for);
	tcase_add_test(tcase, what_is_known_to_be_replaced_meanwhile_is_not_asked_for);
	tcase_add_test(tcase, what_is_known_is_not_asked_for);
	tcase_add_test(tcase, what_nobody_will_announce_can_be_asked_for_at_once);
	tcase_add_test(tcase, in_the_end_it_is_left_to_repair);
	tcase_add_test(tcase, without_a_tree_it_is_asked_for_at_once);
	tcase_add_test(tcase, a_graft_is_answered_and_makes_the_link_eager);
	tcase_add_test(tcase, a_graft_for_what_is_gone_is_left_to_repair);
}

static void
add_losses(Suite *suite)
{
	TCase *tcase = add_case(suite, "losses");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, who_had_to_ask_announces_again_and_to_all);
	tcase_add_test(tcase, a_change_of_neighbours_is_no_loss);
	tcase_add_test(tcase, a_second_announcement_ends_the_long_wait);
}

int
main(void)
{
	Suite *suite = suite_create("plumtree tree");

	add_links(suite);
	add_asking(suite);
	add_losses(suite);
	return run_suite(suite);
}
