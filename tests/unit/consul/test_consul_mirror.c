/* SPDX-License-Identifier: MIT */
#include "consul/mirror.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/now.h"
#include "run.h"

#define NOW_US UINT64_C(1800000000000000)

static struct mirror mirror;

static void
set_up(void)
{
	mirror_init(&mirror, 1);
}

static void
tear_down(void)
{
	tree_check(&mirror.entries);
	mirror_fini(&mirror);
}

static void
set(const char *key, const char *version)
{
	mirror_set(&mirror, key, bytes_of_string("value"), version);
}

static uint64_t
index_of(const char *prefix)
{
	return mirror_summarize(&mirror, prefix, true).index;
}

START_TEST(a_delete_changes_the_index_of_its_prefixes_only)
{
	set("a/old", "1");
	set("a/new", "2");
	set("b", "3");

	uint64_t a = index_of("a/");
	uint64_t b = index_of("b");

	mirror_delete(&mirror, "a/old");
	ck_assert_uint_gt(index_of("a/"), a);
	ck_assert_uint_eq(index_of("b"), b);
	ck_assert_ptr_null(mirror_find(&mirror, "a/old"));
	ck_assert_str_eq(mirror_first(&mirror, "a/", NULL)->key, "a/new");
	ck_assert_ptr_null(mirror_first(&mirror, "a/", "a/new"));
}
END_TEST

START_TEST(a_late_write_gets_a_new_index)
{
	set("a/new", "9");

	uint64_t before = index_of("a/");

	mirror_set(&mirror, "a/old", bytes_of_string(""), "1");
	ck_assert_uint_gt(index_of("a/"), before);
}
END_TEST

static bool
begin_renewal(const char *value, const char *version, struct mirror_renewal *renewal)
{
	return mirror_begin_renewal(
		&mirror, "a", bytes_of_string(value), version, renewal);
}

/* Each digit is a version that arrives with the same value, and "-" a delete. */
static const struct {
	const char *before; /* the end of the renewal */
	const char *written;
	const char *after;
	bool keeps_index;
} races[] = {
	{"2", "2", "", true},
	{"2", "", "", false},
	{"3", "2", "", false},
	{"23", "2", "", false},
	{"23", "3", "", false},
	{"-2", "2", "", false},
	{"2", "2", "3", false},
	{"", "", "2", false},
};

static void
receive(const char *changes, char last[2])
{
	for (; *changes != '\0'; changes++) {
		last[0] = *changes;
		if (*changes == '-')
			mirror_delete(&mirror, "a");
		else
			set("a", last);
	}
}

START_TEST(only_the_write_of_a_renewal_keeps_the_index)
{
	struct mirror_renewal renewal;
	char last[2] = "1";

	set("a", last);

	uint64_t before = index_of("a");

	ck_assert(begin_renewal("value", "1", &renewal));
	receive(races[_i].before, last);
	mirror_end_renewal(&mirror, "a", &renewal, races[_i].written);
	receive(races[_i].after, last);
	ck_assert((index_of("a") == before) == races[_i].keeps_index);
	ck_assert_str_eq(mirror_find(&mirror, "a")->version, last);
}
END_TEST

START_TEST(an_index_stands_for_its_version_until_the_renewal_ends)
{
	struct mirror_renewal renewal;
	struct mirror_renewal rival = {0};

	set("a", "1");
	ck_assert(!begin_renewal("other", "1", &renewal));
	ck_assert(!begin_renewal("value", "0", &renewal));
	ck_assert(begin_renewal("value", "1", &renewal));
	ck_assert(!begin_renewal("value", "1", &rival));
	set("a", "2");
	ck_assert(!mirror_end_renewal(&mirror, "a", &rival, "2"));
	ck_assert_str_eq(mirror_find(&mirror, "a")->version, "1");
	ck_assert(mirror_end_renewal(&mirror, "a", &renewal, "2"));
}
END_TEST

START_TEST(indexes_fit_in_14_digits_with_any_clock)
{
	for (uint64_t i = 0; i < 10000; i++)
		ck_assert_uint_le(
			index_first("a", hash_pair(i, 0, 0), hash_pair(i, 1, 0)),
			UINT64_C(90000000000000));
}
END_TEST

START_TEST(a_restart_continues_above_a_burst)
{
	ck_assert_uint_ge(index_first("a", NOW_US + SECOND_US, 2 * SECOND_US),
		index_first("a", NOW_US, SECOND_US) + 1000000);
}
END_TEST

START_TEST(other_hosts_boots_and_clocks_count_elsewhere)
{
	const uint64_t first = index_first("a", NOW_US, SECOND_US);
	const uint64_t others[] = {
		index_first("b", NOW_US, SECOND_US),
		index_first("a", NOW_US + 60 * SECOND_US, SECOND_US),
		index_first("a", NOW_US, 2 * SECOND_US),
	};

	for (size_t i = 0; i < countof(others); i++)
		ck_assert_uint_gt(
			others[i] > first ? others[i] - first : first - others[i],
			1000000000);
}
END_TEST

START_TEST(a_key_keeps_its_create_index_until_it_is_deleted)
{
	set("a", "1");

	uint64_t created = mirror_find(&mirror, "a")->create_index;

	set("a", "2");
	ck_assert_uint_eq(mirror_find(&mirror, "a")->create_index, created);
	ck_assert_uint_gt(mirror_find(&mirror, "a")->modify_index, created);
	mirror_delete(&mirror, "a");
	set("a", "3");
	ck_assert_uint_eq(mirror_find(&mirror, "a")->create_index, index_of("a"));
	ck_assert_uint_eq(mirror.tombstone_count, 0);
}
END_TEST

START_TEST(a_write_has_been_seen_even_after_its_delete)
{
	set("a", "2");
	mirror_delete(&mirror, "a");
	ck_assert(mirror_has_seen(&mirror, "a", "1"));
	ck_assert(mirror_has_seen(&mirror, "a", "2"));
	ck_assert(!mirror_has_seen(&mirror, "a", "3"));
	ck_assert(!mirror_has_seen(&mirror, "b", "1"));
}
END_TEST

START_TEST(dropped_tombstones_hide_no_delete_and_change_no_key)
{
	set("watched/gone", "1");
	set("watched/stays", "1");

	uint64_t before = index_of("watched/");
	uint64_t absent = mirror_summarize(&mirror, "0", false).index;

	mirror_delete(&mirror, "watched/gone");
	for (int i = 0; i < 2 * MIRROR_TOMBSTONE_COUNT_MAX; i++) {
		char key[16];

		snprintf(key, sizeof(key), "%d", i);
		set(key, "1");
		mirror_delete(&mirror, key);
		ck_assert_uint_le(mirror.entries.count, MIRROR_TOMBSTONE_COUNT_MAX + 1);
	}
	ck_assert_uint_gt(index_of("watched/"), before);
	ck_assert_uint_gt(mirror_summarize(&mirror, "0", false).index, absent);
	ck_assert_uint_eq(
		mirror_summarize(&mirror, "watched/stays", false).index, before);
}
END_TEST

/* The keys are few so that they meet. */
START_TEST(the_index_of_a_prefix_rises_exactly_with_its_changes)
{
	for (uint64_t step = 0; step < 3000; step++) {
		uint64_t random = hash_pair(step, 0, 54);
		const char key[] = {
			(char)('a' + random % 3), (char)('a' + (random >> 8) % 3), 0};
		uint64_t before = index_of("b");
		bool is_set = (random >> 16) % 2 == 0;
		bool is_change = is_set || mirror_find(&mirror, key) != NULL;

		if (is_set)
			mirror_set(&mirror, key, bytes_of_string(key), "1");
		else
			mirror_delete(&mirror, key);
		if (is_change && key[0] == 'b')
			ck_assert_uint_gt(index_of("b"), before);
		else
			ck_assert_uint_eq(index_of("b"), before);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("consul_mirror");
	TCase *tcase = add_case(suite, "mirror");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_delete_changes_the_index_of_its_prefixes_only);
	tcase_add_test(tcase, a_late_write_gets_a_new_index);
	tcase_add_loop_test(
		tcase, only_the_write_of_a_renewal_keeps_the_index, 0, countof(races));
	tcase_add_test(tcase, an_index_stands_for_its_version_until_the_renewal_ends);
	tcase_add_test(tcase, indexes_fit_in_14_digits_with_any_clock);
	tcase_add_test(tcase, a_restart_continues_above_a_burst);
	tcase_add_test(tcase, other_hosts_boots_and_clocks_count_elsewhere);
	tcase_add_test(tcase, a_key_keeps_its_create_index_until_it_is_deleted);
	tcase_add_test(tcase, a_write_has_been_seen_even_after_its_delete);
	tcase_add_test(tcase, dropped_tombstones_hide_no_delete_and_change_no_key);
	tcase_add_test(tcase, the_index_of_a_prefix_rises_exactly_with_its_changes);
	return run_suite(suite);
}
