/* SPDX-License-Identifier: MIT */
#include "daemon/key_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <sodium.h>

#include "run.h"
#include "seal/keyring.h"

#define SECRET "ASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4mrze8="
#define OTHER "/////////////////////////////////////////w8="

static char folder[] = "/tmp/test_key_file.XXXXXX";
static char path[64];
static char reason[STORAGE_REASON_SIZE];
static struct keyring *keyring;
static enum key_file_permissions permissions;

static void
set_up(void)
{
	ck_assert_ptr_nonnull(mkdtemp(folder));
	snprintf(path, sizeof(path), "%s/key", folder);
	keyring = keyring_new("test");
	permissions = KEY_FILE_STRICT;
}

static void
tear_down(void)
{
	keyring_free(keyring);
	(void)unlink(path);
	ck_assert_int_eq(rmdir(folder), 0);
}

static void
put(const char *text, mode_t mode)
{
	FILE *file = fopen(path, "w");

	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(text, file), 0);
	ck_assert_int_eq(fclose(file), 0);
	ck_assert_int_eq(chmod(path, mode), 0);
}

static enum err
read_into(struct keyring *keys)
{
	const struct key_file file = {path, permissions, geteuid()};

	return key_file_read(&file, keys, reason);
}

/* The file must be refused, with a reason that has this in it. */
static void
expect_refused(const char *part)
{
	ck_assert_int_eq(read_into(keyring), ERR_INVALID);
	ck_assert_msg(strstr(reason, part) != NULL, "%s", reason);
}

START_TEST(what_was_written_is_read)
{
	struct keyring *read = keyring_new("test");
	char *text;

	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	text = key_file_text(keyring);
	put(text, 0600);
	sodium_free(text);
	ck_assert_int_eq(read_into(read), ERR_OK);
	ck_assert_uint_eq(keyring_count(read), 2);
	for (size_t i = 0; i < 2; i++)
		ck_assert_uint_eq(
			keyring_at(read, i)->name, keyring_at(keyring, i)->name);
	ck_assert(key_is_used(keyring_at(read, 0)));
	keyring_free(read);
}
END_TEST

START_TEST(a_key_may_stand_alone)
{
	put("\n# a comment\n  " SECRET "\r\n", 0400);
	ck_assert_int_eq(read_into(keyring), ERR_OK);
	ck_assert_uint_eq(keyring_at(keyring, 0)->number, 1);
}
END_TEST

START_TEST(a_file_that_others_can_open_is_refused)
{
	static const mode_t modes[] = {0601, 0602, 0604, 0620, 0660, 0644, 0666};

	for (size_t i = 0; i < sizeof(modes) / sizeof(modes[0]); i++) {
		put(SECRET, modes[i]);
		expect_refused("chmod 600");
	}
	ck_assert_uint_eq(keyring_count(keyring), 0);
}
END_TEST

START_TEST(relaxed_permissions_accept_the_modes_of_a_secret)
{
	static const mode_t modes[] = {0644, 0444, 0440, 0660, 0664, 0400};

	put(SECRET, 0644);
	expect_refused("security.key_file_permissions = relaxed");
	permissions = KEY_FILE_RELAXED;
	for (size_t i = 0; i < sizeof(modes) / sizeof(modes[0]); i++) {
		struct keyring *read = keyring_new("test");

		ck_assert_int_eq(chmod(path, modes[i]), 0);
		ck_assert_int_eq(read_into(read), ERR_OK);
		ck_assert_uint_eq(keyring_count(read), 1);
		keyring_free(read);
	}
	ck_assert_int_eq(chmod(path, 0666), 0);
	expect_refused("world-writable");
	ck_assert_ptr_null(strstr(reason, "relaxed"));
}
END_TEST

START_TEST(a_file_without_a_key_is_refused)
{
	static const char *const texts[][2] = {
		{"", "there is no key in"},
		{"# " SECRET "\n", "there is no key in"},
		{"ASNFZ4mrze8=\n", "key:1: this is no key: it is shorter than 32"},
		{"\nsecret\n", "key:2: this is no key"},
		{"1 " SECRET " what\n", "neither by-hand nor spare"},
		{"2 " SECRET "\n1 " SECRET, "key:2: this key is there twice"},
		{"1 " SECRET " spare\n", "all keys in"},
	};

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		put(texts[i][0], 0600);
		expect_refused(texts[i][1]);
		keyring_free(keyring);
		keyring = keyring_new("test");
	}
}
END_TEST

START_TEST(what_is_no_file_is_refused)
{
	ck_assert_int_eq(read_into(keyring), ERR_NOT_FOUND);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	expect_refused("is not a file");
	ck_assert_int_eq(rmdir(path), 0);
	/* Nobody writes into the pipe, and nobody waits for that. */
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	expect_refused("is not a file");
}
END_TEST

START_TEST(two_keys_are_both_read)
{
	put("1 " SECRET "\n7 " OTHER " by-hand", 0600);
	ck_assert_int_eq(read_into(keyring), ERR_OK);
	ck_assert_uint_eq(keyring_best(keyring)->number, 7);
	ck_assert_int_eq(keyring_best(keyring)->kind, KEY_BY_HAND);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("key_file");
	TCase *tcase = add_case(suite, "key_file");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_was_written_is_read);
	tcase_add_test(tcase, a_key_may_stand_alone);
	tcase_add_test(tcase, two_keys_are_both_read);
	tcase_add_test(tcase, a_file_that_others_can_open_is_refused);
	tcase_add_test(tcase, relaxed_permissions_accept_the_modes_of_a_secret);
	tcase_add_test(tcase, a_file_without_a_key_is_refused);
	tcase_add_test(tcase, what_is_no_file_is_refused);
	return run_suite(suite);
}
