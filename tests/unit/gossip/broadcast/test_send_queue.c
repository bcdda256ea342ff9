/* SPDX-License-Identifier: MIT */
#include "gossip/broadcast/send_queue.h"

#include "run.h"

#define SIZE_MAX_HERE 1000
#define LEN 100

static struct send_queue send_queue;

static void
set_up(void)
{
	send_queue_init(&send_queue, SIZE_MAX_HERE);
}

static void
tear_down(void)
{
	send_queue_check(&send_queue);
	send_queue_fini(&send_queue);
}

static void
add(uint64_t member, uint64_t hash)
{
	send_queue_add(&send_queue, member, &(struct copy){.hash = hash, .len = LEN});
	send_queue_check(&send_queue);
}

static void
expect_taken(uint64_t member, uint64_t hash)
{
	struct copy copy;

	ck_assert_uint_eq(send_queue_turn(&send_queue), member);
	ck_assert(send_queue_take(&send_queue, LEN, &copy));
	ck_assert_uint_eq(copy.hash, hash);
}

/* --- turns --- */

START_TEST(copies_leave_in_the_order_in_which_they_came)
{
	add(1, 30);
	add(1, 10);
	add(1, 20);
	expect_taken(1, 30);
	expect_taken(1, 10);
	expect_taken(1, 20);
	send_queue_end_turn(&send_queue);
	ck_assert(send_queue_is_empty(&send_queue));
	ck_assert_uint_eq(send_queue.size, 0);
}
END_TEST

START_TEST(members_take_turns)
{
	add(1, 10);
	add(1, 11);
	add(2, 20);
	expect_taken(1, 10);
	send_queue_end_turn(&send_queue);
	expect_taken(2, 20);
	send_queue_end_turn(&send_queue);
	expect_taken(1, 11);
	send_queue_end_turn(&send_queue);
	ck_assert(send_queue_is_empty(&send_queue));
}
END_TEST

START_TEST(a_copy_that_has_no_room_waits_for_the_next_turn)
{
	struct copy copy;

	add(1, 10);
	ck_assert(!send_queue_take(&send_queue, LEN - 1, &copy));
	send_queue_end_turn(&send_queue);
	expect_taken(1, 10);
	send_queue_end_turn(&send_queue);
}
END_TEST

START_TEST(the_same_copy_waits_once_for_each_member)
{
	add(1, 10);
	add(1, 10);
	add(2, 10);
	ck_assert_uint_eq(send_queue.size, 2 * LEN);
	expect_taken(1, 10);
	send_queue_end_turn(&send_queue);
	add(1, 10);
	ck_assert_uint_eq(send_queue.size, 2 * LEN);
}
END_TEST

/* --- limits --- */

START_TEST(nothing_is_left_out_up_to_the_limit)
{
	uint64_t hash;

	for (uint64_t i = 1; i <= SIZE_MAX_HERE / LEN; i++)
		add(1, i);
	ck_assert(!send_queue_shed(&send_queue, &hash));
}
END_TEST

START_TEST(the_smallest_hashes_are_left_out_whenever_they_come)
{
	uint64_t hash;

	add(1, 40);
	for (uint64_t i = 1; i < SIZE_MAX_HERE / LEN; i++)
		add(1 + i % 3, 50 + i);
	add(1, 41);
	ck_assert(send_queue_shed(&send_queue, &hash));
	ck_assert_uint_eq(hash, 40);
	ck_assert(!send_queue_shed(&send_queue, &hash));
	add(2, 7);
	ck_assert(send_queue_shed(&send_queue, &hash));
	ck_assert_uint_eq(hash, 7);
}
END_TEST

START_TEST(who_has_nothing_left_has_no_turn)
{
	uint64_t hash;

	add(1, 1);
	for (uint64_t i = 0; i < SIZE_MAX_HERE / LEN; i++)
		add(2, 50 + i);
	ck_assert(send_queue_shed(&send_queue, &hash));
	ck_assert_uint_eq(hash, 1);
	ck_assert_uint_eq(send_queue_turn(&send_queue), 2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("send queue");
	TCase *turns = add_case(suite, "turns");
	TCase *limits = add_case(suite, "limits");

	tcase_add_checked_fixture(turns, set_up, tear_down);
	tcase_add_test(turns, copies_leave_in_the_order_in_which_they_came);
	tcase_add_test(turns, members_take_turns);
	tcase_add_test(turns, a_copy_that_has_no_room_waits_for_the_next_turn);
	tcase_add_test(turns, the_same_copy_waits_once_for_each_member);

	tcase_add_checked_fixture(limits, set_up, tear_down);
	tcase_add_test(limits, nothing_is_left_out_up_to_the_limit);
	tcase_add_test(limits, the_smallest_hashes_are_left_out_whenever_they_come);
	tcase_add_test(limits, who_has_nothing_left_has_no_turn);
	return run_suite(suite);
}
