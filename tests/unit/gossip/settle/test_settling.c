/* SPDX-License-Identifier: MIT */
#include "gossip/settle/settling.h"

#include "five.h"
#include "run.h"
#include "sample.h"

START_TEST(a_settled_write_is_confirmed_by_more_than_half)
{
	struct settled settled = five_settle(1, anyway);

	ck_assert(settled.is_done);
	ck_assert_uint_eq(settled.enough, 3);
	ck_assert_uint_ge(settled.count, 3);
	ck_assert_uint_eq(settled.version.stamp, five_version(5).stamp);
	ck_assert_uint_eq(settled.version.hash, five_version(5).hash);
	five_expect("n1");
}
END_TEST

START_TEST(a_node_without_others_settles_at_once)
{
	for (unsigned i = 1; i <= FIVE; i++)
		lan_kill(&five, i);
	five_start(1);
	ck_assert_int_eq(node_bootstrap(five.nodes[1], lan_now(&five, 1)), ERR_OK);

	struct settling *settling = five_begin(1, if_absent);

	lan_run_ms(&five, 0);
	ck_assert(five_end(1, settling).is_done);
	lan_delete(&five, 1, "key");
	lan_run_ms(&five, FIVE_LOCK_MS);
	ck_assert(five_settle(1, lock).is_done);
	lan_run_ms(&five, 60000);
	ck_assert_uint_eq(five.lost_count[1], 0);
	five_expect("n1");
}
END_TEST

START_TEST(of_writes_on_one_version_one_is_settled)
{
	for (unsigned round = 0; round < 20; round++) {
		struct settling *settlings[FIVE + 1];
		unsigned done_count = 0;
		struct write write = {.if_absent = round == 0};

		if (round > 0)
			write.if_version = five_version(1);
		for (unsigned i = 1; i <= FIVE; i++) {
			struct settle settle = {.write = write};

			settle.write.key = bytes_of_string("key");
			ck_assert_int_eq(node_settle(five.nodes[i], &settle,
						 lan_now(&five, i), &settlings[i]),
				ERR_OK);
		}
		lan_run_ms(&five, 500);
		for (unsigned i = 1; i <= FIVE; i++) {
			struct settled settled = five_end(i, settlings[i]);

			done_count += settled.is_done;
			if (settled.is_done)
				continue;
			ck_assert_int_ne(settled.failure, ERR_OK);
			ck_assert_int_eq(settled.failure, ERR_CONFLICT);
			ck_assert_uint_eq(settled.version.stamp, 0);
		}
		ck_assert_uint_eq(done_count, 1);
	}
	lan_expect_agreement(&five);
}
END_TEST

START_TEST(all_writes_without_a_condition_are_settled)
{
	struct settling *settlings[FIVE + 1];

	for (unsigned i = 1; i <= FIVE; i++)
		settlings[i] = five_begin(i, anyway);
	lan_run_ms(&five, 1000);
	for (unsigned i = 1; i <= FIVE; i++)
		ck_assert(five_end(i, settlings[i]).is_done);
}
END_TEST

START_TEST(who_lacks_a_write_gets_it_with_the_conflict)
{
	struct settled settled = five_settle(1, anyway);
	struct write write = {.if_version = settled.version};

	five_isolate(5, true);
	lan_set(&five, 1, "key", "new");
	lan_run_ms(&five, 1000);
	five_isolate(5, false);

	struct settling *settling = five_begin(5, write);

	lan_run_ms(&five, 100);
	settled = five_end(5, settling);
	ck_assert_int_eq(settled.failure, ERR_CONFLICT);
	five_expect("new");
}
END_TEST

START_TEST(a_member_that_lacks_a_write_gets_it_with_the_question)
{
	five_isolate(5, true);
	lan_set(&five, 1, "key", "new");
	lan_run_ms(&five, 1000);
	five_isolate(5, false);
	lan_kill(&five, 2);
	lan_kill(&five, 3);

	struct write write = {.if_version = five_version(1)};
	struct settling *settling = five_begin(1, write);

	lan_run_ms(&five, 400);
	ck_assert(five_end(1, settling).is_done);
	five_expect("n1");
}
END_TEST

START_TEST(half_of_all_settles_nothing)
{
	struct settling *settling;

	for (unsigned i = 3; i <= FIVE; i++)
		lan_kill(&five, i);
	settling = five_begin(1, anyway);
	lan_run_ms(&five, FIVE_DEAD_MS);

	struct settled settled = five_end(1, settling);

	ck_assert(!settled.is_done);
	ck_assert_uint_eq(settled.version.stamp, 0);
	five_expect(NULL);
}
END_TEST

START_TEST(all_means_all_that_are_not_known_to_be_dead)
{
	struct settle settle = {
		.write = {.key = bytes_of_string("key")}, .asks_all = true};
	struct settling *settling;

	lan_kill(&five, 5);
	ck_assert_int_eq(five_try_settle(1, &settle, &settling), ERR_OK);
	lan_run_ms(&five, 100);
	ck_assert(!node_settled(five.nodes[1], settling).is_done);
	lan_run_ms(&five, FIVE_DEAD_MS);

	struct settled settled = five_end(1, settling);

	ck_assert(settled.is_done);
	ck_assert_uint_eq(settled.enough, 4);
}
END_TEST

START_TEST(who_gives_up_leaves_no_promise)
{
	struct settling *settling;

	five_isolate(1, true);
	lan_cut(&five, 1, 2, false);
	settling = five_begin(1, anyway);
	ck_assert(!five_end(1, settling).is_done);
	lan_kill(&five, 1);
	settling = five_begin(2, anyway);
	lan_run_ms(&five, 100);
	ck_assert(five_end(2, settling).is_done);
}
END_TEST

START_TEST(a_wrong_clock_changes_nothing)
{
	struct write write = {0};

	five.wall_offset_ms[2] = 3600000;
	for (unsigned i = 0; i < 10; i++) {
		struct settled settled = five_settle(1 + i % 3, write);

		ck_assert(settled.is_done);
		write.if_version = settled.version;
		five_expect(sample_name(1 + i % 3));
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("settling");
	TCase *writes = add_case(suite, "writes");

	tcase_add_checked_fixture(writes, five_set_up, five_tear_down);
	tcase_add_test(writes, a_settled_write_is_confirmed_by_more_than_half);
	tcase_add_test(writes, a_node_without_others_settles_at_once);
	tcase_add_test(writes, of_writes_on_one_version_one_is_settled);
	tcase_add_test(writes, all_writes_without_a_condition_are_settled);
	tcase_add_test(writes, who_lacks_a_write_gets_it_with_the_conflict);
	tcase_add_test(writes, a_member_that_lacks_a_write_gets_it_with_the_question);
	tcase_add_test(writes, half_of_all_settles_nothing);
	tcase_add_test(writes, all_means_all_that_are_not_known_to_be_dead);
	tcase_add_test(writes, who_gives_up_leaves_no_promise);
	tcase_add_test(writes, a_wrong_clock_changes_nothing);
	return run_suite(suite);
}
