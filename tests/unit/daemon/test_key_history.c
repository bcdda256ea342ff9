/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_history_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "rotation/key_history.h"
#include "run.h"
#include "seal/keyring.h"

static char folder[] = "/tmp/test_key_history.XXXXXX";
static char path[64];
static struct keyring *keyring;
static struct key_history history;
static uint64_t old;

/* Saves a history with a grace period for the older of two keys. */
static void
set_up(void)
{
	uint8_t data[KEY_HISTORY_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	char reason[STORAGE_REASON_SIZE];
	struct file file;

	ck_assert_ptr_nonnull(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/" KEY_HISTORY_FILE, folder);
	keyring = keyring_new("test");
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	keyring_keep(keyring);
	old = keyring_at(keyring, 1)->name;
	key_history_note(&history, keyring, (struct now){0});
	graces_add(&history.graces, old, "away");
	key_history_write(&history,
		(struct now){.mono_us = 3 * SECOND_US, .wall_ms = 5000}, &writer);
	file = key_history_file(path, writer_bytes(&writer));
	ck_assert_int_eq(file_write(&file, reason), ERR_OK);
	file_fini(&file);
	history = (struct key_history){0};
}

static void
tear_down(void)
{
	keyring_free(keyring);
	ck_assert_int_eq(unlink(path), 0);
	ck_assert_int_eq(rmdir(folder), 0);
}

START_TEST(the_wall_clock_only_suggests_a_downtime)
{
	static const uint64_t cases[][2] = {
		{0, 0}, {5000 + 2 * GRACE_MS, 2 * GRACE_MS}};

	key_history_load(&history, path, (struct now){.wall_ms = cases[_i][0]});
	ck_assert(graces_await(&history.graces, old, "away"));
	ck_assert_uint_eq(graces_find(&history.graces, old)->left_ms, GRACE_MS);
	ck_assert_uint_eq(history.downtime_ms, cases[_i][1]);
}
END_TEST

START_TEST(the_age_of_a_key_includes_the_downtime)
{
	struct now now = {.mono_us = SECOND_US, .wall_ms = 9000};

	key_history_load(&history, path, now);
	key_history_note(&history, keyring, now);
	now.mono_us += SECOND_US;
	ck_assert_uint_eq(key_history_age_ms(&history, old, now), 3000 + 4000 + 1000);
}
END_TEST

START_TEST(a_key_without_an_age_counts_as_new)
{
	uint8_t data[KEY_HISTORY_SIZE_MAX];
	struct writer writer = writer_of(data, sizeof(data));
	struct now now = {.mono_us = 9 * SECOND_US, .wall_ms = 9000};
	struct key_history ageless = {};

	graces_add(&ageless.graces, old, "away");
	key_history_write(&ageless, (struct now){0}, &writer);
	ck_assert(key_history_read(&history, writer_bytes(&writer), now));
	key_history_note(&history, keyring, now);
	ck_assert(graces_await(&history.graces, old, "away"));
	ck_assert_uint_eq(key_history_age_ms(&history, old, now), 0);
}
END_TEST

START_TEST(a_key_that_left_the_key_file_is_remembered_without_grace)
{
	keyring_remove(keyring, old);
	key_history_load(&history, path, (struct now){0});
	key_history_note(&history, keyring, (struct now){0});
	ck_assert(key_history_has(&history, (uint16_t)old));
	ck_assert(!graces_hold(&history.graces, old));
}
END_TEST

START_TEST(present_keys_outlast_any_number_of_rotations)
{
	key_history_load(&history, path, (struct now){0});
	for (int i = 0; i < 2 * KEY_HISTORY_COUNT_MAX; i++) {
		ck_assert_int_eq(keyring_make(keyring), ERR_OK);
		keyring_keep(keyring);
		keyring_remove(keyring, keyring_at(keyring, 1)->name);
		key_history_note(&history, keyring, (struct now){0});
	}
	ck_assert_uint_eq(history.name_count, KEY_HISTORY_COUNT_MAX);
	ck_assert_uint_eq(history.names[0], old);
}
END_TEST

START_TEST(a_damaged_file_is_ignored)
{
	static const off_t sizes[] = {0, 1, 40, 120, 100000};

	ck_assert_int_eq(truncate(path, sizes[_i]), 0);
	key_history_load(&history, path, (struct now){0});
	ck_assert_uint_eq(history.name_count, 0);
	ck_assert_uint_eq(history.graces.count, 0);
}
END_TEST

START_TEST(a_file_with_a_wrong_checksum_is_ignored)
{
	static const char zeros[] = "0000000000000000\n";
	FILE *file = fopen(path, "r+");

	ck_assert_ptr_nonnull(file);
	ck_assert_int_eq(fseek(file, 1 - (long)sizeof(zeros), SEEK_END), 0);
	fputs(zeros, file);
	ck_assert_int_eq(fclose(file), 0);
	key_history_load(&history, path, (struct now){0});
	ck_assert_uint_eq(history.name_count, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("key_history");
	TCase *tcase = add_case(suite, "key_history");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, the_wall_clock_only_suggests_a_downtime, 0, 2);
	tcase_add_test(tcase, the_age_of_a_key_includes_the_downtime);
	tcase_add_test(tcase, a_key_without_an_age_counts_as_new);
	tcase_add_test(tcase, a_key_that_left_the_key_file_is_remembered_without_grace);
	tcase_add_test(tcase, present_keys_outlast_any_number_of_rotations);
	tcase_add_loop_test(tcase, a_damaged_file_is_ignored, 0, 5);
	tcase_add_test(tcase, a_file_with_a_wrong_checksum_is_ignored);
	return run_suite(suite);
}
