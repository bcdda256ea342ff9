/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/keys.h"

#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/state_check.h"
#include "os/log.h"
#include "run.h"

#define KEY "1 ASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4mrze8=\n"
#define DAEMON_UID 65534
#define OTHER_UID 65533

static char directory[] = "/tmp/test_keys_check.XXXXXX";
static struct conf *conf;
static int messages;

static void
set_up(void)
{
	ck_assert_ptr_nonnull(mkdtemp(directory));
	ck_assert_int_eq(chmod(directory, 0755), 0);
	ck_assert_int_eq(chdir(directory), 0);
	ck_assert_int_eq(mkdir("state", 0700), 0);
	ck_assert_int_eq(unsetenv("CREDENTIALS_DIRECTORY"), 0);
	conf = conf_new();
	messages = memfd_create("messages", MFD_CLOEXEC);
	ck_assert_int_eq(dup2(messages, STDERR_FILENO), STDERR_FILENO);
	ck_assert_int_eq(fcntl(STDERR_FILENO, F_SETFL, O_APPEND), 0);
}

static int
remove_entry(const char *path, const struct stat *status, int type, struct FTW *where)
{
	(void)status;
	(void)type;
	(void)where;
	return remove(path);
}

static void
tear_down(void)
{
	ck_assert_int_eq(nftw(directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS), 0);
	conf_free(conf);
}

static void
put(const char *path, const char *text, mode_t mode)
{
	FILE *file = fopen(path, "we");

	ck_assert_ptr_nonnull(file);
	ck_assert_int_ge(fputs(text, file), 0);
	ck_assert_int_eq(fclose(file), 0);
	ck_assert_int_eq(chmod(path, mode), 0);
}

/* `part` is in the message, or NULL if there is none. */
static void
expect(const char *state_dir, enum err err, const char *part)
{
	char text[1024] = "";
	enum err result = keys_check(conf, state_dir);

	log_flush();
	ck_assert_int_ge(pread(messages, text, sizeof(text) - 1, 0), 0);
	ck_assert_int_eq(ftruncate(messages, 0), 0);
	ck_assert_msg(result == err, "%s: %s", err_name(result), text);
	ck_assert_msg(part != NULL ? strstr(text, part) != NULL : text[0] == '\0', "%s",
		text);
}

START_TEST(a_key_that_the_start_would_create_is_not_created)
{
	expect(NULL, ERR_OK, NULL);
	expect("state", ERR_OK, NULL);
	ck_assert_int_eq(rmdir("state"), 0);
	expect("state", ERR_OK, NULL);
	conf_set(conf, "security.key_file=state/key");
	expect("state/", ERR_OK, NULL);
	ck_assert_int_ne(access("state", F_OK), 0);
}
END_TEST

START_TEST(a_key_that_cannot_be_created_is_reported)
{
	ck_assert_int_eq(symlink("gone", "state/key"), 0);
	expect("state", ERR_INVALID, "dangling symbolic link");
	conf_set(conf, "security.key_file=missing/key");
	expect("state", ERR_INVALID, "cannot be created");
}
END_TEST

START_TEST(syntax_and_mode_are_checked)
{
	put("state/key", KEY, 0600);
	expect("state", ERR_OK, NULL);
	put("state/key", KEY, 0644);
	expect("state", ERR_INVALID, "chmod 600");
	put("state/key", KEY "2 short\n", 0600);
	expect("state", ERR_INVALID, "state/key:2: ");
	conf_set(conf, "security.insecure=true");
	expect("state", ERR_OK, NULL);
}
END_TEST

START_TEST(a_credential_takes_precedence)
{
	put("state/key", KEY, 0600);
	put("rumord.key", "", 0600);
	ck_assert_int_eq(setenv("CREDENTIALS_DIRECTORY", ".", 1), 0);
	expect("state", ERR_INVALID, "rumord.key");
}
END_TEST

START_TEST(a_committed_accept_is_checked)
{
	put("state/key", KEY, 0600);
	put("state/accept.commit", "{", 0600);
	expect("state", ERR_INVALID, "accept.commit");
	put("state/accept.commit", "{\"key_file\": \"key\"}", 0600);
	expect("state", ERR_OK, NULL);
	put("state/key.accept", "damaged\n", 0600);
	expect("state", ERR_INVALID, "key.accept:1: ");
}
END_TEST

START_TEST(a_file_that_the_daemon_cannot_read_is_reported)
{
	put("state/key", KEY, 0000);
	if (geteuid() == 0)
		ck_assert_int_eq(chown("state", DAEMON_UID, DAEMON_UID), 0);
	expect("state", ERR_INVALID, "Permission denied");
}
END_TEST

START_TEST(root_checks_for_the_user_of_the_daemon)
{
	put("state/key", KEY, 0600);
	ck_assert_int_eq(chown("state", DAEMON_UID, DAEMON_UID), 0);
	expect("state", ERR_INVALID, "chown 65534 state/key");
	ck_assert_int_eq(chown("state/key", DAEMON_UID, DAEMON_UID), 0);
	expect("state", ERR_OK, NULL);
	ck_assert_uint_eq(geteuid(), 0);
	conf_set(conf, "security.key_file=state/key");
	expect("not-yet", ERR_OK, NULL);
}
END_TEST

START_TEST(another_user_gets_no_message)
{
	put("state/key", KEY, 0600);
	ck_assert_int_eq(chown("state", DAEMON_UID, DAEMON_UID), 0);
	ck_assert_int_eq(seteuid(OTHER_UID), 0);
	expect("state", ERR_DENIED, NULL);
	ck_assert_int_eq(seteuid(0), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("keys_check");
	TCase *tcase = add_case(suite, "keys_check");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_key_that_the_start_would_create_is_not_created);
	tcase_add_test(tcase, a_key_that_cannot_be_created_is_reported);
	tcase_add_test(tcase, syntax_and_mode_are_checked);
	tcase_add_test(tcase, a_credential_takes_precedence);
	tcase_add_test(tcase, a_committed_accept_is_checked);
	tcase_add_test(tcase, a_file_that_the_daemon_cannot_read_is_reported);
	if (geteuid() == 0) {
		tcase_add_test(tcase, root_checks_for_the_user_of_the_daemon);
		tcase_add_test(tcase, another_user_gets_no_message);
	}
	return run_suite(suite);
}
