/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "client/epoch.h"
#include "client/view_map.h"
#include "run.h"

#define KEY_COUNT 300

static struct view_map *map;

/* The value of each key, or "" if it is absent. */
static char model[KEY_COUNT][16];

/* Removes the key from the model. */
static bool
compare_item(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	long *previous = context;
	long index = strtol(key, NULL, 10);

	ck_assert_int_gt(index, *previous);
	ck_assert_str_eq(value, model[index]);
	ck_assert_uint_eq(len, strlen(value));
	ck_assert_str_eq(version, key);
	model[index][0] = '\0';
	*previous = index;
	return true;
}

START_TEST(random_changes_match_a_model)
{
	long previous = -1;

	map = view_map_new((uint64_t)_i);
	for (unsigned i = 0; i < 5000; i++) {
		unsigned index = (unsigned)(hash_pair(i, 0, (uint64_t)_i) % KEY_COUNT);
		char value[16] = "";
		char key[16];
		size_t len;

		snprintf(key, sizeof(key), "%03u", index);
		ck_assert_int_eq(view_map_get(map, key, value, sizeof(value), &len),
			model[index][0] != '\0' ? RUMOR_OK : RUMOR_NEGATIVE);
		ck_assert_str_eq(value, model[index]);
		if (i % 3 == 0) {
			model[index][0] = '\0';
			view_map_delete(map, key);
		} else {
			snprintf(model[index], sizeof(model[index]), "%u", i);
			ck_assert(view_map_set(
				map, key, bytes_of_string(model[index]), key));
		}
		ck_assert_uint_eq(view_map_collect(map), 0);
	}
	view_map_list(map, "0", compare_item, &previous);
	view_map_list(map, "1", compare_item, &previous);
	view_map_list(map, "2", compare_item, &previous);
	for (size_t i = 0; i < KEY_COUNT; i++)
		ck_assert_str_eq(model[i], "");
	view_map_free(map);
}
END_TEST

static bool
delete_during_listing(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	char *seen = context;

	view_map_delete(map, key);
	view_map_delete(map, "b");
	ck_assert_uint_eq(view_map_collect(map), 0);
	ck_assert_str_eq(version, "1");
	memcpy(seen + strlen(seen), value, len);
	return key[0] != 'c';
}

START_TEST(a_handler_keeps_its_entry_and_no_other)
{
	char seen[8] = "";

	map = view_map_new(1);
	for (char key[] = "a"; key[0] <= 'd'; key[0]++)
		ck_assert(view_map_set(map, key, bytes_of_string(key), "1"));
	view_map_list(map, "", delete_during_listing, seen);
	ck_assert_str_eq(seen, "ac");
	view_map_free(map);
}
END_TEST

START_TEST(overlapping_readers_hold_back_only_recent_blocks)
{
	static struct epoch epoch;
	atomic_uint *section = epoch_enter(&epoch);

	for (int i = 0; i < 10; i++) {
		epoch_retire(&epoch, epoch_allocate(100));
		ck_assert_uint_eq(epoch_collect(&epoch), 100);
		ck_assert_uint_eq(epoch_collect(&epoch), 100);

		atomic_uint *next = epoch_enter(&epoch);

		epoch_leave(section);
		section = next;
	}
	epoch_leave(section);
	ck_assert_uint_eq(epoch_collect(&epoch), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("view_map");
	TCase *tcase = add_case(suite, "view_map");

	tcase_add_loop_test(tcase, random_changes_match_a_model, 0, 3);
	tcase_add_test(tcase, a_handler_keeps_its_entry_and_no_other);
	tcase_add_test(tcase, overlapping_readers_hold_back_only_recent_blocks);
	return run_suite(suite);
}
