/* SPDX-License-Identifier: MIT */
#include "gossip/sync/stream_sync.h"

#include "gossip/membership/members.h"
#include "gossip/request.h"
#include "gossip/sync/exchange.h"
#include "exchange_bench.h"

/* One side tells the hashes of all that it has, as whoever joins does. */

/* Who opens the stream tells its list, or asks for that of the other. By symbols it is
 * the same in the end. */
static const size_t list_ways[] = {EXCHANGE_TELL, EXCHANGE_ASK, 64};

static size_t
sent_in_all(void)
{
	return one.sent_size + two.sent_size;
}

START_TEST(strangers_become_members_of_each_other)
{
	reconcile_with(list_ways[_i]);
	ck_assert_ptr_nonnull(members_find(&one.node->members, sample_short_id(OTHER)));
	ck_assert_ptr_nonnull(members_find(&two.node->members, sample_short_id(1)));
	ck_assert(agree());
}
END_TEST

START_TEST(lists_make_both_sides_equal)
{
	begin_with(50);
	set_many(&one, "ours", 6000);
	set_many(&two, "theirs", 30);
	erase(&one, "common1");
	erase(&two, "common2");
	time_us += MS_US;
	set(&one, "common3", "later");
	reconcile_with(list_ways[_i]);
	ck_assert(agree());
	ck_assert(lacks(&two, "common1") && lacks(&one, "common2"));
	ck_assert(has(&two, "common3", "later"));
	ck_assert(has(&two, "ours5999", "v") && has(&one, "theirs29", "v"));
}
END_TEST

START_TEST(lists_of_equal_states_bring_no_record)
{
	begin_with(1000);
	reconcile_with(list_ways[_i]);
	ck_assert(agree());
	ck_assert_uint_lt(sent_in_all(), 1002 * 8 + 150);
	ck_assert_uint_eq(one.node->merge.duplicates, 0);
	ck_assert_uint_eq(two.node->merge.duplicates, 0);
}
END_TEST

/* So that it does not take it back from whoever still has it. */
START_TEST(who_takes_a_whole_state_learns_what_was_deleted)
{
	struct record_view old;

	set_many(&two, "k", 5);
	old = sample_shared(7, stamp_at_ms(0) - 1, "k1", "old");
	time_us += MS_US;
	erase_many(&two, "k", 3);
	ck_assert_uint_eq(one.node->store.tombstones.count, 0);
	reconcile();
	ck_assert_uint_eq(one.node->store.tombstones.count, 3);
	sample_tell_record(one.node, OTHER, &old, at_us(time_us));
	ck_assert(lacks(&one, "k1"));
}
END_TEST

START_TEST(records_are_sent_once)
{
	begin_with(10);
	set_many(&one, "ours", 500);
	set_many(&two, "theirs", 500);
	reconcile_with(list_ways[_i]);
	ck_assert_uint_eq(one.node->merge.duplicates, 0);
	ck_assert_uint_eq(two.node->merge.duplicates, 0);
	ck_assert_uint_lt(sent_in_all(), 1000 * 60);
}
END_TEST

/* Each side is offered what does not count any more. */
START_TEST(what_counts_is_sent_once)
{
	begin_with(40);
	for (unsigned i = 0; i < 20; i++)
		set(i % 2 == 0 ? &one : &two, key_of("common", i), "earlier");
	time_us += SECOND_US;
	for (unsigned i = 0; i < 20; i++)
		set(i % 2 == 0 ? &two : &one, key_of("common", i), "later");
	reconcile_with(list_ways[_i]);
	ck_assert(agree());
	ck_assert(has(&one, "common0", "later") && has(&two, "common1", "later"));
	ck_assert_uint_eq(one.node->merge.duplicates, 0);
	ck_assert_uint_eq(two.node->merge.duplicates, 0);
}
END_TEST

/* Such a record is not compared. */
START_TEST(what_counts_and_is_hidden_is_told_as_well)
{
	struct write write = {
		.key = bytes_of_string("common1"),
		.value = bytes_of_string("short"),
		.ttl_ms = 10000,
	};

	begin_with(5);
	ck_assert_int_eq(node_set(one.node, &write, at_us(time_us), NULL), ERR_OK);
	time_us += 9500 * MS_US;
	store_tick(&one.node->store, at_us(time_us).mono_us / MS_US);
	store_tick(&two.node->store, at_us(time_us).mono_us / MS_US);
	reconcile_with(list_ways[_i]);
	ck_assert(has(&two, "common1", "short"));
	ck_assert(agree());
}
END_TEST

static char large[100001];

static void
set_large(struct end *end, const char *key)
{
	memset(large, 'v', sizeof(large) - 1);
	set(end, key, large);
}

START_TEST(large_values_come_both_ways)
{
	begin_with(10);
	set_large(&one, "ours");
	set_large(&two, "theirs");
	reconcile_with(list_ways[_i]);
	ck_assert(has(&two, "ours", large) && has(&one, "theirs", large));
	ck_assert_uint_lt(sent_in_all(), 2 * sizeof(large) + 2000);
}
END_TEST

/* It may be on its way over another stream. */
START_TEST(a_large_value_that_is_being_fetched_does_not_come_twice)
{
	uint64_t hash;

	begin_with(10);
	set_large(&two, "theirs");
	hash = store_find(&two.node->store, SPACE_KEYS, bytes_of_string("theirs"))
		       ->hash;
	fetches_add(&one.node->fetches, hash, sample_short_id(OTHER), 0);
	reconcile_with(list_ways[_i]);
	ck_assert(lacks(&one, "theirs"));
	ck_assert(one.exchange->peer.awaits);
	ck_assert_uint_lt(sent_in_all(), 2000);
}
END_TEST

START_TEST(what_changes_meanwhile_is_not_lost)
{
	bool moved = true;

	begin_with(300);
	set_many(&one, "ours", 200);
	set_many(&two, "theirs", 200);
	connect_with(list_ways[_i]);
	for (unsigned i = 0; moved; i++) {
		moved = carry(&one, &two, 100);
		moved |= carry(&two, &one, 100);
		if (i >= 50)
			continue;
		set(i % 2 == 0 ? &one : &two, key_of("new", i), "v");
		erase(&one, key_of("ours", i));
		erase(&two, key_of("common", i));
		set(&one, key_of("common", i + 100), "w");
	}
	ck_assert(exchange_is_done(one.exchange) && exchange_is_done(two.exchange));
	reconcile_with(list_ways[_i]);
	ck_assert(agree());
	for (unsigned i = 0; i < 50; i++) {
		ck_assert(has(&one, key_of("new", i), "v"));
		ck_assert(lacks(&two, key_of("ours", i)));
		ck_assert(lacks(&one, key_of("common", i)));
		ck_assert(has(&two, key_of("common", i + 100), "w"));
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stream sync lists");
	TCase *tcase = add_case(suite, "lists");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, strangers_become_members_of_each_other, 0, 2);
	tcase_add_loop_test(tcase, lists_make_both_sides_equal, 0, 2);
	tcase_add_loop_test(tcase, lists_of_equal_states_bring_no_record, 0, 2);
	tcase_add_test(tcase, who_takes_a_whole_state_learns_what_was_deleted);
	tcase_add_loop_test(tcase, records_are_sent_once, 0, 2);
	tcase_add_loop_test(tcase, what_counts_is_sent_once, 0, 3);
	tcase_add_loop_test(tcase, what_counts_and_is_hidden_is_told_as_well, 0, 3);
	tcase_add_loop_test(tcase, large_values_come_both_ways, 0, 2);
	tcase_add_loop_test(
		tcase, a_large_value_that_is_being_fetched_does_not_come_twice, 0, 2);
	tcase_add_loop_test(tcase, what_changes_meanwhile_is_not_lost, 0, 2);
	return run_suite(suite);
}
