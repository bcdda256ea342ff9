/* SPDX-License-Identifier: MIT */
#include "gossip/sync/datagram_sync.h"

#include "pair.h"

/* --- what one lacks --- */

START_TEST(nothing_is_said_when_nothing_differs)
{
	write_together("k", "v");
	tell();
	ck_assert_uint_eq(sent_count(&ours.sent, MESSAGE_SKETCH, 2), 1);
	carry_to_them();
	ck_assert_uint_eq(theirs.sent.packet_count, 0);
}
END_TEST

START_TEST(what_the_teller_lacks_is_given)
{
	uint64_t hash = write_alone(&theirs, "k", "v");
	struct message message;

	tell();
	carry_to_them();
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_WANT, 0), 0);
	message = sent_message(&theirs.sent, MESSAGE_GIVE, 1);
	ck_assert_uint_eq(bench_hash(&ours, &message.record.view), hash);
	ck_assert_uint_eq(message.record.hops, 0);
	carry_to_us();
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	ck_assert(holds(&ours, "k", "v"));
	assert_agreement();
}
END_TEST

START_TEST(what_the_other_lacks_is_wanted_and_given)
{
	uint64_t hash = write_alone(&ours, "k", "v");
	struct message message;

	tell();
	carry_to_them();
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_OFFER, 0), 0);
	message = sent_message(&theirs.sent, MESSAGE_WANT, 1);
	ck_assert_uint_eq(message.hashes.count, 1);
	ck_assert_uint_eq(hash_at(&message.hashes, 0), hash);
	carry_to_us();
	ck_assert_uint_eq(sent_count(&ours.sent, MESSAGE_GIVE, 2), 1);
	carry_to_them();
	ck_assert_uint_eq(theirs.sent.packet_count, 0);
	ck_assert(holds(&theirs, "k", "v"));
	assert_agreement();
}
END_TEST

static char long_value[500];

/* That many records of 500 bytes that were written so long ago are told to us, or
 * offered. */
static void
begin_with_long(unsigned count, uint64_t age_us)
{
	memset(long_value, 'v', sizeof(long_value) - 1);
	for (unsigned i = 0; i < count; i++)
		write_alone(&theirs, sample_name(i), long_value);
	pass_us(age_us);
	tell_symbols(&ours, 2, 4 * SYMBOL_COUNT);
	carry_to_them();
	ck_assert_uint_eq(
		sent_message(&theirs.sent, MESSAGE_OFFER, 1).hashes.count, count);
}

START_TEST(a_few_packets_are_given_and_offered_behind)
{
	begin_with_long(5, LATELY_US);
	ck_assert_uint_eq(theirs.sent.packet_count, 3);
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_GIVE, 1), 5);
	carry_to_us();
	ck_assert_uint_eq(ours.sent.packet_count, 0);
	assert_agreement();
}
END_TEST

START_TEST(what_is_lost_of_them_is_asked_for_at_once)
{
	begin_with_long(5, LATELY_US);
	theirs.sent.packets[0] = theirs.sent.packets[2];
	carry_to_us();
	ck_assert_uint_eq(sent_count(&ours.sent, MESSAGE_GRAFT, 2), 2);
	carry_to_them();
	carry_to_us();
	assert_agreement();
}
END_TEST

START_TEST(more_than_some_packets_is_offered_first)
{
	begin_with_long(25, LATELY_US);
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_GIVE, 0), 0);
	carry_to_us();
	ck_assert_uint_gt(sent_count(&ours.sent, MESSAGE_GRAFT, 2), 1);
	converse();
	assert_agreement();
}
END_TEST

START_TEST(what_may_be_on_its_way_is_offered_first)
{
	begin_with_long(5, LATELY_US - MS_US);
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_GIVE, 0), 0);
}
END_TEST

START_TEST(many_that_are_gone_go_at_once)
{
	memset(long_value, 'v', sizeof(long_value) - 1);
	for (unsigned i = 0; i < 5; i++)
		write_together(sample_name(i), long_value);
	for (unsigned i = 0; i < 5; i++)
		delete_alone(&ours, sample_name(i));
	anti_entropy();
	ck_assert_ptr_null(find(&theirs, sample_name(4)));
	assert_agreement();
}
END_TEST

START_TEST(what_just_fits_into_a_packet_is_given)
{
	char value[1500] = {0};
	size_t len = ours.node->settings.packet_size_max - 100;
	struct message give;

	memset(value, 'v', len);
	write_alone(&theirs, "k", value);
	for (; len < sizeof(value); len++) {
		tell();
		carry_to_them();
		if (sent_count(&theirs.sent, MESSAGE_GIVE, 1) == 0)
			break;
		ck_assert_uint_eq(theirs.sent.packet_count, 1);
		value[len] = 'v';
		write_alone(&theirs, "k", value);
	}
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_OFFER, 1), 1);
	value[len - 1] = '\0';
	write_alone(&theirs, "k", value);
	tell();
	carry_to_them();
	give = sent_message(&theirs.sent, MESSAGE_GIVE, 1);
	ck_assert_uint_eq(give.record.view.value.len, len - 1);
	ck_assert_uint_ge(theirs.sent.packets[0].len + OUTBOX_RECORD_OVERHEAD,
		ours.node->settings.packet_size_max);
}
END_TEST

START_TEST(what_each_lacks_comes_both_ways)
{
	for (char i = 'a'; i < 'd'; i++) {
		write_alone(&ours, (char[]){'o', i, '\0'}, "v");
		write_alone(&theirs, (char[]){'t', i, '\0'}, "v");
	}
	anti_entropy();
	assert_agreement();
	for (char i = 'a'; i < 'd'; i++) {
		ck_assert(holds(&ours, (char[]){'t', i, '\0'}, "v"));
		ck_assert(holds(&theirs, (char[]){'o', i, '\0'}, "v"));
	}
}
END_TEST

START_TEST(of_two_writes_to_a_key_both_end_with_the_later)
{
	write_together("k", "old");
	write_alone(&ours, "k", "earlier");
	theirs.time_us += 10 * MS_US;
	write_alone(&theirs, "k", "later");
	anti_entropy();
	ck_assert(holds(&ours, "k", "later"));
	ck_assert(holds(&theirs, "k", "later"));
	assert_agreement();
	ck_assert_uint_eq(ours.node->store.tombstones.count, 0);
	ck_assert_uint_eq(theirs.node->store.tombstones.count, 0);
}
END_TEST

START_TEST(too_few_symbols_are_left_to_somebody_else)
{
	struct message message;
	struct address from = sample_address(1);

	for (char i = 'a'; i < 'z'; i++)
		write_alone(&ours, (char[]){i, '\0'}, "v");
	tell();
	message = sent_message(&ours.sent, MESSAGE_SKETCH, 2);
	ck_assert(
		!datagram_sync_on_sketch(&theirs.node->datagram_sync, &from, &message));
	bench_take(&theirs);
	ck_assert_uint_eq(theirs.sent.packet_count, 0);
}
END_TEST

/* --- what is gone --- */

/* Who is offered a record that does not count answers with the one that does. */
START_TEST(what_the_other_has_deleted_goes)
{
	struct message message;

	write_together("k", "v");
	delete_alone(&theirs, "k");
	tell();
	carry_to_them();
	ck_assert_uint_eq(sent_count(&theirs.sent, MESSAGE_WANT, 1), 1);
	carry_to_us();
	ck_assert_uint_eq(sent_count(&ours.sent, MESSAGE_GIVE, 2), 1);
	carry_to_them();
	message = sent_message(&theirs.sent, MESSAGE_GIVE, 1);
	ck_assert(message.record.view.deleted);
	ck_assert(bytes_equal(message.record.view.key, bytes_of_string("k")));
	carry_to_us();
	ck_assert_ptr_null(find(&ours, "k"));
	assert_agreement();
	ck_assert_uint_eq(ours.sent.packet_count, 0);
}
END_TEST

START_TEST(what_the_teller_has_deleted_goes)
{
	write_together("k", "v");
	delete_alone(&ours, "k");
	anti_entropy();
	ck_assert_ptr_null(find(&theirs, "k"));
	assert_agreement();
}
END_TEST

START_TEST(what_each_has_deleted_goes)
{
	write_together("a", "v");
	write_together("b", "v");
	delete_alone(&ours, "a");
	delete_alone(&theirs, "b");
	anti_entropy();
	ck_assert_ptr_null(find(&theirs, "a"));
	ck_assert_ptr_null(find(&ours, "b"));
	assert_agreement();
}
END_TEST

/* Long after the key of the delete was forgotten: the one that is offered has it. */
START_TEST(an_old_delete_is_told_as_well)
{
	write_together("a", "v");
	write_together("b", "v");
	delete_alone(&ours, "a");
	delete_alone(&theirs, "b");
	for (int i = 0; i < 10; i++) {
		store_tick(
			&ours.node->store, ours.node->store.now_ms + 3600 * SECOND_MS);
		store_tick(&theirs.node->store,
			theirs.node->store.now_ms + 3600 * SECOND_MS);
	}
	ck_assert_uint_eq(ours.node->store.delete_count, 0);
	anti_entropy();
	ck_assert_ptr_null(find(&theirs, "a"));
	ck_assert_ptr_null(find(&ours, "b"));
	assert_agreement();
}
END_TEST

START_TEST(a_delete_that_was_repaired_orders_older_writes)
{
	struct record_view late = sample_shared(3, stamp_at_ms(0) - 1, "k", "late");

	write_together("k", "v");
	delete_alone(&theirs, "k");
	anti_entropy();
	bench_tell_record(&ours, 2, &late);
	ck_assert_ptr_null(find(&ours, "k"));
	assert_agreement();
}
END_TEST

/* In doubt data stays, and nothing goes on for ever. */
START_TEST(what_nobody_knows_to_be_deleted_any_more_comes_back)
{
	write_together("k", "v");
	delete_alone(&theirs, "k");
	for (int i = 0; i < TOMBSTONE_PART_COUNT; i++)
		tombstones_sweep(&theirs.node->store.tombstones, UINT64_MAX);
	anti_entropy();
	ck_assert(holds(&theirs, "k", "v"));
	assert_agreement();
}
END_TEST

static void
add_lacking(Suite *suite)
{
	TCase *tcase = add_case(suite, "what one lacks");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, nothing_is_said_when_nothing_differs);
	tcase_add_test(tcase, what_the_teller_lacks_is_given);
	tcase_add_test(tcase, what_the_other_lacks_is_wanted_and_given);
	tcase_add_test(tcase, a_few_packets_are_given_and_offered_behind);
	tcase_add_test(tcase, what_is_lost_of_them_is_asked_for_at_once);
	tcase_add_test(tcase, what_may_be_on_its_way_is_offered_first);
	tcase_add_test(tcase, more_than_some_packets_is_offered_first);
	tcase_add_test(tcase, many_that_are_gone_go_at_once);
	tcase_add_test(tcase, what_just_fits_into_a_packet_is_given);
	tcase_add_test(tcase, what_each_lacks_comes_both_ways);
	tcase_add_test(tcase, of_two_writes_to_a_key_both_end_with_the_later);
	tcase_add_test(tcase, too_few_symbols_are_left_to_somebody_else);
}

static void
add_gone(Suite *suite)
{
	TCase *tcase = add_case(suite, "what is gone");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_the_other_has_deleted_goes);
	tcase_add_test(tcase, what_the_teller_has_deleted_goes);
	tcase_add_test(tcase, what_each_has_deleted_goes);
	tcase_add_test(tcase, an_old_delete_is_told_as_well);
	tcase_add_test(tcase, a_delete_that_was_repaired_orders_older_writes);
	tcase_add_test(tcase, what_nobody_knows_to_be_deleted_any_more_comes_back);
}

int
main(void)
{
	Suite *suite = suite_create("datagram sync");

	add_lacking(suite);
	add_gone(suite);
	return run_suite(suite);
}
