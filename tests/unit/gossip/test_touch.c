/* SPDX-License-Identifier: MIT */
#include "gossip/request.h"

#include "bench.h"
#include "run.h"

static struct bench bench;
static struct item item;

static void
set_up(void)
{
	struct settings settings = sample_settings(1);

	settings.name = "web1";
	bench_init(&bench, &settings);
}

static void
tear_down(void)
{
	bench_fini(&bench);
}

static enum err
get(const char *key)
{
	return node_get(bench.node, bytes_of_string(key), false, &item);
}

static enum err
set_for_ms(const char *key, const char *value, uint64_t ttl_ms)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
		.ttl_ms = ttl_ms,
	};

	return node_set(bench.node, &write, bench_now(&bench), NULL);
}

static enum err
set(const char *key, const char *value)
{
	return set_for_ms(key, value, 0);
}

static enum err
erase(const char *key)
{
	return node_delete(bench.node, bytes_of_string(key), (struct version){0},
		bench_now(&bench), NULL);
}

static bool
has(const char *key, const char *value)
{
	return get(key) == ERR_OK && bytes_equal(item.value, bytes_of_string(value));
}

static struct version
version_of(const char *key)
{
	ck_assert_int_eq(get(key), ERR_OK);
	return item.version;
}

/* --- touching --- */

static enum err
touch(const char *key, uint64_t ttl_ms, struct version if_version)
{
	struct touch touch = {
		.key = bytes_of_string(key),
		.ttl_ms = ttl_ms,
		.if_version = if_version,
	};

	return node_touch(bench.node, &touch, bench_now(&bench), NULL);
}

START_TEST(touching_gives_the_same_value_another_time_to_live)
{
	struct version before;

	ck_assert_int_eq(set_for_ms("k", "v", 1000), ERR_OK);
	before = version_of("k");
	bench_pass_us(&bench, 900 * MS_US);
	ck_assert_int_eq(touch("k", 1000, (struct version){0}), ERR_OK);
	ck_assert(has("k", "v"));
	ck_assert_uint_eq(item.expires_ms, bench_now(&bench).wall_ms + 1000);
	ck_assert_uint_gt(item.version.stamp, before.stamp);
	bench_pass_us(&bench, 999 * MS_US);
	ck_assert(has("k", "v"));
	bench_pass_us(&bench, MS_US);
	ck_assert_int_eq(get("k"), ERR_NOT_FOUND);
}
END_TEST

START_TEST(touching_sets_and_removes_a_time_to_live)
{
	ck_assert_int_eq(set("@self/k", "v"), ERR_OK);
	ck_assert_int_eq(touch("@self/k", 500, (struct version){0}), ERR_OK);
	ck_assert(has("@web1/k", "v"));
	ck_assert_uint_eq(item.expires_ms, bench_now(&bench).wall_ms + 500);
	ck_assert_int_eq(touch("@web1/k", 0, (struct version){0}), ERR_OK);
	ck_assert(has("@self/k", "v"));
	ck_assert_uint_eq(item.expires_ms, 0);
	bench_pass_us(&bench, SECOND_US);
	ck_assert(has("@self/k", "v"));
}
END_TEST

START_TEST(only_what_is_there_can_be_touched)
{
	ck_assert_int_eq(touch("k", 1, (struct version){0}), ERR_NOT_FOUND);
	ck_assert_int_eq(set("k", "v"), ERR_OK);
	ck_assert_int_eq(erase("k"), ERR_OK);
	ck_assert_int_eq(touch("k", 1, (struct version){0}), ERR_NOT_FOUND);
	ck_assert_int_eq(set_for_ms("k", "v", 10), ERR_OK);
	bench_pass_us(&bench, 10 * MS_US);
	ck_assert_int_eq(touch("k", 1, (struct version){0}), ERR_NOT_FOUND);
	ck_assert_int_eq(touch("@other/k", 1, (struct version){0}), ERR_NOT_OWNER);
	ck_assert_int_eq(touch("", 1, (struct version){0}), ERR_INVALID);
}
END_TEST

START_TEST(a_touch_ranks_just_above_the_value_that_it_keeps)
{
	ck_assert_int_eq(set("k", "v"), ERR_OK);

	struct version first = version_of("k");

	bench_pass_us(&bench, 10 * MS_US);
	ck_assert_int_eq(touch("k", 500, (struct version){0}), ERR_OK);
	ck_assert_uint_eq(version_of("k").stamp, first.stamp + 1);
}
END_TEST

START_TEST(a_touch_may_ask_for_a_version)
{
	struct version first;

	ck_assert_int_eq(set("k", "v"), ERR_OK);
	first = version_of("k");
	ck_assert_int_eq(touch("k", 500, first), ERR_OK);
	ck_assert_int_eq(touch("k", 900, first), ERR_CONFLICT);
	ck_assert(has("k", "v"));
	ck_assert_uint_eq(item.expires_ms, bench_now(&bench).wall_ms + 500);
}
END_TEST

/* --- what a program leaves behind --- */

START_TEST(a_key_is_released_at_its_version_alone)
{
	struct version version;

	ck_assert_int_eq(set("k", "v"), ERR_OK);
	version = version_of("k");
	ck_assert_int_eq(set("k", "w"), ERR_OK);
	node_release(bench.node, bytes_of_string("k"), version, bench_now(&bench));
	ck_assert(has("k", "w"));
	version = version_of("k");
	node_release(bench.node, bytes_of_string("k"), version, bench_now(&bench));
	ck_assert_int_eq(get("k"), ERR_NOT_FOUND);
	node_release(bench.node, bytes_of_string("k"), version, bench_now(&bench));
}
END_TEST

/* --- how many a second --- */

static void
limit_rate(uint64_t rate_max)
{
	budget_init(&bench.node->own_writes.writes, rate_max, SECOND_US);
}

static size_t
count_accepted(size_t tries)
{
	size_t accepted = 0;

	for (size_t i = 0; i < tries; i++) {
		enum err err = set("k", "v");

		ck_assert(err == ERR_OK || err == ERR_RATE);
		accepted += err == ERR_OK;
	}
	return accepted;
}

START_TEST(writes_are_taken_up_to_the_rate)
{
	limit_rate(10);
	ck_assert_uint_eq(count_accepted(20), 10);
	bench_pass_us(&bench, 99 * MS_US);
	ck_assert_uint_eq(count_accepted(20), 0);
	bench_pass_us(&bench, MS_US);
	ck_assert_uint_eq(count_accepted(20), 1);
	bench_pass_us(&bench, 3600 * SECOND_US);
	ck_assert_uint_eq(count_accepted(20), 10);
}
END_TEST

START_TEST(every_kind_of_write_counts)
{
	ck_assert_int_eq(set("k", "v"), ERR_OK);
	limit_rate(2);
	ck_assert_int_eq(touch("k", 0, (struct version){0}), ERR_OK);
	ck_assert_int_eq(erase("k"), ERR_OK);
	ck_assert_int_eq(set("k", "v"), ERR_RATE);
	ck_assert_int_eq(get("k"), ERR_NOT_FOUND);
}
END_TEST

START_TEST(what_is_refused_anyway_does_not_count)
{
	limit_rate(1);
	ck_assert_int_eq(set("", "v"), ERR_INVALID);
	ck_assert_int_eq(erase("k"), ERR_NOT_FOUND);
	ck_assert_int_eq(set("@other/k", "v"), ERR_NOT_OWNER);
	ck_assert_int_eq(set("k", "v"), ERR_OK);
}
END_TEST

START_TEST(releases_and_others_are_not_limited)
{
	struct record_view view = bench_write(&bench, 2, "theirs", "v");

	limit_rate(1);
	ck_assert_int_eq(set("k", "v"), ERR_OK);
	node_release(
		bench.node, bytes_of_string("k"), version_of("k"), bench_now(&bench));
	ck_assert_int_eq(get("k"), ERR_NOT_FOUND);
	bench_join_up_to(&bench, 2);
	bench_tell_record(&bench, 2, &view);
	ck_assert(has("theirs", "v"));
}
END_TEST

START_TEST(without_a_rate_every_write_is_taken)
{
	limit_rate(0);
	ck_assert_uint_eq(count_accepted(1000), 1000);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("touch");
	TCase *tcase = add_case(suite, "touches and rates");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, touching_gives_the_same_value_another_time_to_live);
	tcase_add_test(tcase, touching_sets_and_removes_a_time_to_live);
	tcase_add_test(tcase, only_what_is_there_can_be_touched);
	tcase_add_test(tcase, a_touch_ranks_just_above_the_value_that_it_keeps);
	tcase_add_test(tcase, a_touch_may_ask_for_a_version);
	tcase_add_test(tcase, a_key_is_released_at_its_version_alone);
	tcase_add_test(tcase, writes_are_taken_up_to_the_rate);
	tcase_add_test(tcase, every_kind_of_write_counts);
	tcase_add_test(tcase, what_is_refused_anyway_does_not_count);
	tcase_add_test(tcase, releases_and_others_are_not_limited);
	tcase_add_test(tcase, without_a_rate_every_write_is_taken);
	return run_suite(suite);
}
