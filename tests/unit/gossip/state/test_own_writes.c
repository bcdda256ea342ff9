/* SPDX-License-Identifier: MIT */
#include "gossip/state/own_writes.h"

#include "bench.h"
#include "run.h"

static struct bench bench;
static struct own_writes *own_writes;

static void
set_up(void)
{
	bench_init(&bench, NULL);
	own_writes = &bench.node->own_writes;
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static struct record_view
write_key(const char *key, const char *value)
{
	struct record_view view = sample_shared(1, 0, key, value);
	uint64_t hash = 0;

	ck_assert_int_eq(
		own_write(own_writes, &view, bench_now(&bench), &hash), ERR_OK);
	ck_assert_uint_eq(hash, bench_hash(&bench, &view));
	return view;
}

static const struct record *
find(const char *key)
{
	return store_find(&bench.node->store, SPACE_KEYS, bytes_of_string(key));
}

static bool
holds(const char *key, const char *value)
{
	return find(key) != NULL &&
	       bytes_equal(record_value(find(key)), bytes_of_string(value));
}

START_TEST(each_write_has_a_later_stamp)
{
	struct record_view first = write_key("a", "1");
	struct record_view second = write_key("b", "1");

	ck_assert_uint_gt(second.stamp, first.stamp);
	ck_assert_uint_eq(hlc_stamp_ms(first.stamp), bench_now(&bench).wall_ms);
}
END_TEST

START_TEST(a_write_is_held_and_passed_on)
{
	struct record_view view;

	bench_join_up_to(&bench, 3);
	view = write_key("k", "v");
	ck_assert(holds("k", "v"));
	bench_take(&bench);
	ck_assert_uint_eq(
		sent_record_count(&bench.sent, bench_hash(&bench, &view), 0), 2);
}
END_TEST

START_TEST(a_write_counts_more_than_all_that_was_seen)
{
	struct record_view seen = bench_write(&bench, 2, "k", "theirs");

	bench_join_up_to(&bench, 2);
	seen.stamp = stamp_at_ms(3600000);
	bench_tell_record(&bench, 2, &seen);
	write_key("k", "ours");
	ck_assert(holds("k", "ours"));
	/* Of the year 6000, from which no clock learns. */
	seen.stamp = UINT64_C(127000000000000) << 16;
	bench_tell_record(&bench, 2, &seen);
	ck_assert(holds("k", "theirs"));
	write_key("k", "ours again");
	ck_assert(holds("k", "ours again"));
	ck_assert_uint_lt(write_key("other", "v").stamp, seen.stamp);
}
END_TEST

START_TEST(a_write_counts_more_than_a_delete_that_was_seen)
{
	struct record_view seen = sample_deleted(stamp_at_ms(3600000), "k");

	bench_join_up_to(&bench, 2);
	bench_tell_record(&bench, 2, &seen);
	bench_pass_us(&bench, 60 * SECOND_US);
	write_key("k", "ours");
	ck_assert(holds("k", "ours"));
}
END_TEST

START_TEST(above_the_largest_stamp_nothing_can_be_written)
{
	struct record_view seen = bench_write(&bench, 2, "k", "theirs");
	struct record_view view = sample_deleted(0, "k");

	bench_join_up_to(&bench, 2);
	seen.stamp = UINT64_MAX;
	bench_tell_record(&bench, 2, &seen);
	ck_assert_int_eq(
		own_write(own_writes, &view, bench_now(&bench), NULL), ERR_CONFLICT);
	ck_assert(holds("k", "theirs"));
	write_key("other", "v");
}
END_TEST

START_TEST(a_life_begins_with_the_write)
{
	struct record_view view = sample_shared(1, 0, "k", "v");

	view.life_ms = 5000;
	ck_assert_int_eq(own_write(own_writes, &view, bench_now(&bench), NULL), ERR_OK);
	ck_assert_uint_eq(record_view(&bench.node->store, find("k")).left_ms, 5000);
	bench_pass_us(&bench, 5 * SECOND_US);
	ck_assert_ptr_null(find("k"));
}
END_TEST

START_TEST(programs_make_so_many_writes_a_second)
{
	uint64_t now_us = bench_now(&bench).mono_us;
	size_t admitted = 0;

	budget_init(&own_writes->writes, 10, SECOND_US);
	for (int i = 0; i < 100; i++)
		admitted += own_writes_admit(own_writes, now_us) == ERR_OK;
	ck_assert_uint_eq(admitted, 10);
	ck_assert_int_eq(own_writes_admit(own_writes, now_us), ERR_RATE);
	ck_assert_int_eq(own_writes_admit(own_writes, now_us + SECOND_US), ERR_OK);
	budget_init(&own_writes->writes, 0, SECOND_US);
	for (int i = 0; i < 100; i++)
		ck_assert_int_eq(
			own_writes_admit(own_writes, now_us + SECOND_US), ERR_OK);
}
END_TEST

static void
add_author(Suite *suite)
{
	TCase *tcase = add_case(suite, "writes");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, each_write_has_a_later_stamp);
	tcase_add_test(tcase, a_write_is_held_and_passed_on);
	tcase_add_test(tcase, a_write_counts_more_than_all_that_was_seen);
	tcase_add_test(tcase, a_write_counts_more_than_a_delete_that_was_seen);
	tcase_add_test(tcase, above_the_largest_stamp_nothing_can_be_written);
	tcase_add_test(tcase, a_life_begins_with_the_write);
	tcase_add_test(tcase, programs_make_so_many_writes_a_second);
}

int
main(void)
{
	Suite *suite = suite_create("own writes");

	add_author(suite);
	return run_suite(suite);
}
