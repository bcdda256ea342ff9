/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_file.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <sodium.h>

#include "daemon/keyring/key_comments.h"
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
	const struct key_file file = {path, permissions, geteuid(), NULL};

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
	text = key_file_text(keyring, NULL);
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

	for (size_t i = 0; i < countof(modes); i++) {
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
	for (size_t i = 0; i < countof(modes); i++) {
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
		{"", "no cluster key in"},
		{"# " SECRET "\n", "no cluster key in"},
		{"ASNFZ4mrze8=\n", "key:1: invalid cluster key: it is shorter than 32"},
		{"\nsecret\n", "key:2: invalid cluster key"},
		{"1 " SECRET " what\n", "neither by-hand nor spare"},
		{"2 " SECRET "\n1 " SECRET, "key:2: duplicate cluster key"},
		{"\r\r1 " SECRET ";", "key:3: unexpected `;`"},
		{"1 ${KEY}", "key:1: variables"},
		{"1 ASNF\n2 " SECRET, "key:1: invalid cluster key"},
		{"\ufeff1 " SECRET "\rmore", "key:2: invalid cluster key"},
		{"1 " SECRET " spare\n", "all keys in"},
	};

	for (size_t i = 0; i < countof(texts); i++) {
		put(texts[i][0], 0600);
		expect_refused(texts[i][1]);
		ck_assert_ptr_null(strstr(reason, "ASNF"));
		keyring_free(keyring);
		keyring = keyring_new("test");
	}
}
END_TEST

START_TEST(what_is_no_file_is_refused)
{
	ck_assert_int_eq(read_into(keyring), ERR_NOT_FOUND);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	expect_refused("is not a regular file");
	ck_assert_int_eq(rmdir(path), 0);
	/* Nobody writes into the pipe, and nobody waits for that. */
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	expect_refused("is not a regular file");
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

static const char *const edited[] = {
	"\ufeff1 " SECRET " # old\r\n7 " OTHER " by-hand // new\r\n",
	"# keys\r1 " SECRET "\r7 " OTHER " by-hand\r",
	"// keys\n1\u00a0" SECRET "\u200b\n7\xa0" OTHER "\tby-hand#new",
	"> `1 " SECRET "`\n> “7\n> " OTHER "\n> by-hand”\n",
	"\"" SECRET "\"\n7 ////////////////////\n/////////////////////w8= by-hand",
};

START_TEST(edited_and_pasted_files_are_read)
{
	put(edited[_i], 0600);
	ck_assert_msg(read_into(keyring) == ERR_OK && reason[0] == '\0', "%s", reason);
	ck_assert_uint_eq(keyring_count(keyring), 2);
	ck_assert_uint_eq(keyring_best(keyring)->number, 7);
	ck_assert_int_eq(keyring_best(keyring)->kind, KEY_BY_HAND);
}
END_TEST

START_TEST(what_0_2_ignored_is_a_warning)
{
	static const char *const warnings[] = {"key:2: invalid cluster key",
		"key:2: not UTF-8 text (NUL byte)", "key: larger than 64KiB"};
	static const off_t sizes[] = {0, 512, 1 << 20};

	put(_i == 0 ? SECRET "\rmore\n" : SECRET "\n", 0600);
	if (sizes[_i] > 0)
		ck_assert_int_eq(truncate(path, sizes[_i]), 0);
	ck_assert_int_eq(read_into(keyring), ERR_OK);
	ck_assert_uint_eq(keyring_count(keyring), 1);
	ck_assert_msg(strstr(reason, warnings[_i]) != NULL, "%s", reason);
}
END_TEST

/* Reads the file, removes the key at this index if there is one, and writes it. */
static void
expect_rewritten(size_t removed, const char *wanted)
{
	struct key_comments *comments;
	const struct key_file file = {path, permissions, geteuid(), &comments};
	struct keyring *keys = keyring_new("test");
	char *text;

	ck_assert_int_eq(key_file_read(&file, keys, reason), ERR_OK);
	if (removed < keyring_count(keys))
		keyring_remove(keys, keyring_at(keys, removed)->name);
	text = key_file_text(keys, comments);
	ck_assert_str_eq(text, wanted);
	put(text, 0600);
	sodium_free(text);
	key_comments_free(comments);
	keyring_free(keys);
}

START_TEST(comments_stay_with_their_keys)
{
	static const char both[] =
		"# head\n# end\n\n# above\n# new\n7 " OTHER "\n# old\n1 " SECRET "\n";

	put("# head\r\n1 " SECRET " // old\r\n# above\r\n7 " OTHER " # new\r\n# end",
		0600);
	expect_rewritten(2, both);
	expect_rewritten(2, both);
	expect_rewritten(0, "# head\n# end\n\n# old\n1 " SECRET "\n");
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
	tcase_add_loop_test(
		tcase, edited_and_pasted_files_are_read, 0, countof(edited));
	tcase_add_loop_test(tcase, what_0_2_ignored_is_a_warning, 0, 3);
	tcase_add_test(tcase, comments_stay_with_their_keys);
	return run_suite(suite);
}
