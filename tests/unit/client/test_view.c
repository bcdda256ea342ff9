/* SPDX-License-Identifier: MIT */
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/watch.h"
#include "run.h"
#include "told.h"

#define LOADED                                                                     \
	SYNCED(1), SET(2, "v/b", "two", "1") SET(2, "v/a", "one", "1") WATCHED(2), \
		SYNCED(3)

static struct rumor_view *view;
static char text[128];

static void
open_view(const char *const *answers)
{
	fake.answers = answers;
	fake_daemon_start(&fake);
	ck_assert_int_eq(rumor_view_open(fake.path, "v/", &view), RUMOR_OK);
}

static void
close_view(void)
{
	rumor_view_close(view);
	fake_daemon_stop(&fake);
}

static enum rumor_result
get(const char *key)
{
	return rumor_view_get(view, key, text, sizeof(text), NULL);
}

static bool
note_item(void *context, const char *key, const void *value, size_t len,
	const char *version)
{
	(void)context;
	(void)len;
	tell(key, "=", value, version);
	return true;
}

static void
await_state(enum rumor_view_state state)
{
	struct pollfd ready = {.fd = rumor_view_fd(view), .events = POLLIN};
	eventfd_t count;

	while (rumor_view_status(view) != state) {
		ck_assert_int_eq(poll(&ready, 1, scaled(10000)), 1);
		ck_assert_int_eq(eventfd_read(ready.fd, &count), 0);
	}
}

START_TEST(reads_tell_absent_from_unknown)
{
	size_t len = 0;

	open_view(ANSWERS(LOADED));
	ck_assert_int_eq(rumor_view_wait(view, 0), RUMOR_OK);
	ck_assert_int_eq(rumor_view_get(view, "v/a", text, 3, &len), RUMOR_REFUSED);
	ck_assert_uint_eq(len, 3);
	ck_assert_int_eq(rumor_view_get(view, "v/a", text, 4, &len), RUMOR_OK);
	ck_assert_str_eq(text, "one");
	ck_assert_int_eq(get("v/c"), RUMOR_NEGATIVE);
	ck_assert_int_eq(get("a"), RUMOR_INVALID);
	ck_assert_int_eq(rumor_view_list(view, "v", note_item, NULL), RUMOR_INVALID);
	ck_assert_int_eq(rumor_view_list(view, "", note_item, NULL), RUMOR_OK);
	ASSERT_TOLD("v/a=one1 v/b=two1 ");
	close_view();
}
END_TEST

START_TEST(reads_fail_until_the_listing_is_complete)
{
	open_view(_i == 0 ? ANSWERS(SYNCED(1), SET(2, "v/a", "one", "1"))
			  : ANSWERS(UNINITIALIZED(1), UNINITIALIZED(2)));
	ck_assert_int_eq(rumor_view_wait(view, 100), RUMOR_TIMEOUT);
	ck_assert_int_eq(rumor_view_status(view), RUMOR_VIEW_LOADING);
	ck_assert_int_eq(get("v/a"), RUMOR_UNREACHABLE);
	ck_assert_int_eq(rumor_view_list(view, "", note_item, NULL), RUMOR_UNREACHABLE);
	close_view();
}
END_TEST

START_TEST(a_denial_ends_the_wait)
{
	open_view(ANSWERS(SYNCED(1), ERROR(2, 6, "denied", "no access")));
	ck_assert_int_eq(rumor_view_wait(view, UINT32_MAX), RUMOR_DENIED);
	/* The reason must outlast the next attempt, which gets no response here. */
	poll(NULL, 0, 100);
	ck_assert_str_eq(rumor_view_status_text(view, text, sizeof(text)), "no access");
	close_view();
}
END_TEST

START_TEST(bad_prefixes_are_rejected)
{
	const char *const prefixes[] = {NULL, "\xff", "@self/a", "@web"};

	ck_assert_int_eq(rumor_view_open("/dev/null/absent", prefixes[_i], &view),
		RUMOR_INVALID);
}
END_TEST

START_TEST(a_node_that_is_cut_off_is_reported)
{
	open_view(ANSWERS(LOADED, STATUS(4, "", IS_SYNCED ",\"reach\":\"none\"")));
	await_state(RUMOR_VIEW_STALE);
	ck_assert_uint_ge(rumor_view_generation(view), 1);
	ck_assert_int_eq(get("v/a"), RUMOR_OK);
	close_view();
}
END_TEST

START_TEST(a_child_gets_errors_and_leaves_the_view_running)
{
	int status;

	fake.answers = ANSWERS(LOADED);
	fake_daemon_listen(&fake);
	ck_assert_int_eq(rumor_view_open(fake.path, "v/", &view), RUMOR_OK);
	if (fork() == 0) {
		bool fails = get("v/a") == RUMOR_INVALID &&
			     rumor_view_wait(view, 0) == RUMOR_INVALID &&
			     rumor_view_status(view) == RUMOR_VIEW_FORKED &&
			     rumor_view_fd(view) == -1;

		rumor_view_close(view);
		_exit(!fails);
	}
	ck_assert_int_gt(wait(&status), 0);
	ck_assert_int_eq(status, 0);
	fake_daemon_serve(&fake);
	await_state(RUMOR_VIEW_CURRENT);
	close_view();
}
END_TEST

START_TEST(a_key_that_could_not_be_stored_is_reported_again)
{
	begin(ANSWERS(SET(1, "a", "1", "1") SET(1, "b", "1", "1") WATCHED(1), SYNCED(2),
		SET(3, "a", "1", "1") SET(3, "b", "1", "1") WATCHED(3)));
	watch_repeat(rumor, watch_find(rumor, watch_as(NULL)), "b");
	ASSERT_TOLD("a=1 b=1 ready ");
	(void)rumor_process(rumor); /* it fails until the watch is sent again */
	process_until("ready");
	ASSERT_TOLD("b=1 ready ");
	end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("view");
	TCase *tcase = add_case(suite, "view");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, reads_tell_absent_from_unknown);
	tcase_add_loop_test(tcase, reads_fail_until_the_listing_is_complete, 0, 2);
	tcase_add_test(tcase, a_denial_ends_the_wait);
	tcase_add_loop_test(tcase, bad_prefixes_are_rejected, 0, 4);
	tcase_add_test(tcase, a_node_that_is_cut_off_is_reported);
	tcase_add_test(tcase, a_child_gets_errors_and_leaves_the_view_running);
	tcase_add_test(tcase, a_key_that_could_not_be_stored_is_reported_again);
	return run_suite(suite);
}
