/* SPDX-License-Identifier: MIT */
#include "daemon/accept/invitation.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "conf/conf.h"
#include "run.h"
#include "seal/keyring.h"

#define KEY "1:ASNFZ4mrze8BI0VniavN7wEjRWeJq83vASNFZ4mrze8="

static struct conf *conf;
static const char *why;

static void
set_up(void)
{
	conf = conf_new();
}

static void
tear_down(void)
{
	conf_free(conf);
}

START_TEST(what_was_written_is_read)
{
	static const struct address seeds[] = {
		{.family = 4, .ip = {10, 0, 0, 1}, .port = 7117},
		{.family = 6, .ip = {0xfd, [15] = 2}, .port = 7118},
	};
	struct keyring *keyring = keyring_new("blue");
	struct keyring *read;
	char text[INVITATION_SIZE];
	char line[INVITATION_SIZE + 3];

	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	ck_assert_int_eq(keyring_make(keyring), ERR_OK);
	invitation_write("blue", keyring, seeds, 2, text);
	snprintf(line, sizeof(line), "`%s`\n", text);
	ck_assert_int_eq(invitation_read(line, conf, &read, &why), ERR_OK);
	ck_assert_str_eq(conf->settings.cluster, "blue");
	ck_assert_uint_eq(conf->cluster.join.count, 2);
	ck_assert_str_eq(conf->cluster.join.items[0], "10.0.0.1:7117");
	ck_assert_str_eq(conf->cluster.join.items[1], "[fd00::2]:7118");
	ck_assert_uint_eq(keyring_count(read), 2);
	ck_assert_uint_eq(keyring_best(read)->name, keyring_at(keyring, 0)->name);
	keyring_free(keyring);
	keyring_free(read);
}
END_TEST

START_TEST(the_longest_invitation_has_room)
{
	struct keyring *keyring = keyring_new("c");
	struct address seeds[INVITED_SEED_COUNT_MAX];
	char cluster[65];
	char text[INVITATION_SIZE];
	struct keyring *read;

	memset(cluster, 'c', sizeof(cluster) - 1);
	cluster[sizeof(cluster) - 1] = '\0';
	memset(seeds, 0xff, sizeof(seeds));
	for (size_t i = 0; i < INVITED_SEED_COUNT_MAX; i++)
		seeds[i].family = 6;
	for (size_t i = 0; i < KEY_COUNT_MAX; i++) {
		uint8_t secret[KEY_SECRET_SIZE] = {(uint8_t)(i + 1)};

		ck_assert_int_eq(keyring_add(keyring, (uint32_t)(UINT32_MAX - i),
					 KEY_BY_HAND, secret),
			ERR_OK);
	}
	invitation_write(cluster, keyring, seeds, INVITED_SEED_COUNT_MAX, text);
	ck_assert_int_eq(invitation_read(text, conf, &read, &why), ERR_OK);
	ck_assert_uint_eq(keyring_count(read), KEY_COUNT_MAX);
	keyring_free(keyring);
	keyring_free(read);
}
END_TEST

START_TEST(anything_else_is_refused_with_a_reason)
{
	static const char *const wrong[][2] = {
		{"", "expected the line"},
		{"hello", "expected the line"},
		{"rumor-invitation-2 blue " KEY " 10.0.0.1:7117", "expected the line"},
		{"rumor-invitation-1 blue " KEY, "addresses are missing"},
		{"rumor-invitation-1 blue " KEY " 10.0.0.1 more", "addresses"},
		{"rumor-invitation-1 bl/ue " KEY " 10.0.0.1:7117", "cluster.name"},
		{"rumor-invitation-1 blue " KEY " no/de", "cluster.join"},
		{"rumor-invitation-1 blue " KEY " " KEY, "cluster.join"},
		{"rumor-invitation-1 blue 1:short 10.0.0.1:7117", "32 bytes"},
		{"rumor-invitation-1 blue " KEY "," KEY " 10.0.0.1:7117", "duplicate"},
		{"rumor-invitation-1 blue " KEY ":spare 10.0.0.1:7117", "spare"},
	};
	struct keyring *keyring = NULL;

	for (size_t i = 0; i < countof(wrong); i++) {
		ck_assert_int_eq(invitation_read(wrong[i][0], conf, &keyring, &why),
			ERR_INVALID);
		ck_assert_msg(strstr(why, wrong[i][1]) != NULL, "%s", why);
		ck_assert_ptr_null(strstr(why, "ASNF"));
		ck_assert_ptr_null(keyring);
		tear_down();
		set_up();
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("invitation");
	TCase *tcase = add_case(suite, "invitation");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, what_was_written_is_read);
	tcase_add_test(tcase, the_longest_invitation_has_room);
	tcase_add_test(tcase, anything_else_is_refused_with_a_reason);
	return run_suite(suite);
}
