/* SPDX-License-Identifier: MIT */
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/session.h"
#include "run.h"
#include "told.h"

/* The daemon's end. The tests play its part, since a thread does not mix with fork().
 */
static int peer;

static void
respond(const char *text)
{
	ck_assert_int_eq(write(peer, text, strlen(text)), (ssize_t)strlen(text));
}

/* Discards the requests, and returns their length: -1 for none, 0 after a hangup. */
static ssize_t
drain(void)
{
	char requests[4096];

	return recv(peer, requests, sizeof(requests), MSG_DONTWAIT);
}

/* Both the watch and the lock have the id 1. */
static void
connect_with_watch_and_lock(void)
{
	unsigned id;

	fake_daemon_listen(&fake);
	ck_assert_int_eq(rumor_open(fake.path, 0, &rumor), RUMOR_OK);
	peer = accept(fake.listener, NULL, NULL);
	unlink(fake.path);
	rmdir(fake.folder);
	rumor->node.is_synced = true;
	respond(WATCHED(1) LEASE(2, "1", 60000));
	watch_as(NULL);
	ck_assert_int_eq(
		rumor_lock(rumor, &(struct rumor_lock){.key = "job"}, &id), RUMOR_OK);
	ck_assert_int_gt(drain(), 0);
}

static void
in_child(void (*run)(void))
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		run();
		_exit(0);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(status, 0);
}

static void
use_connection(void)
{
	respond(DONE(3));
	ck_assert_int_eq(call("server.info"), RUMOR_OK);
	ck_assert_uint_gt(rumor_lock_remaining_ms(rumor, 1), 0);
	ck_assert_int_gt(drain(), 0);
}

static void
close_connection(void)
{
	rumor_set_timeout(rumor, 1);
	rumor_close(rumor);
}

static void
assert_forked(enum rumor_result result)
{
	ck_assert_int_eq(result, RUMOR_INVALID);
	ck_assert_str_eq(rumor_error_reason(rumor), "forked");
}

START_TEST(after_one_process_has_used_it_the_other_gets_errors)
{
	const struct rumor_watch watch = {.handler = take_change};
	const struct rumor_lock lock = {.key = "other", .wait_ms = UINT64_MAX};
	unsigned id;

	connect_with_watch_and_lock();
	in_child(use_connection);
	respond(GONE(1, "a"));
	assert_forked(call("server.info"));
	assert_forked(set_key("", 0));
	assert_forked(rumor_delete(rumor, "job", NULL));
	assert_forked(rumor_list(rumor, "", NULL, NULL));
	assert_forked(rumor_watch(rumor, &watch, NULL));
	assert_forked(rumor_watch_async(rumor, &watch, NULL));
	assert_forked(rumor_call_async(rumor, &(struct rumor_request){0}, NULL));
	assert_forked(rumor_lock(rumor, &lock, &id));
	assert_forked(rumor_unlock(rumor, 1));
	assert_forked(rumor_process(rumor));
	ck_assert_uint_eq(rumor_lock_remaining_ms(rumor, 1), 0);
	ck_assert_uint_eq(rumor_lock_token(rumor, 1), 0);
	ck_assert_int_eq(rumor_watch_status(rumor, 1), RUMOR_WATCH_NONE);
	rumor_unwatch(rumor, 1);

	int owner = dup(rumor->fd);
	char unread[256];

	ck_assert_int_ge(owner, 0);
	close_connection();
	ck_assert_int_eq(drain(), -1);
	ck_assert_int_gt(recv(owner, unread, sizeof(unread), MSG_DONTWAIT), 0);
}
END_TEST

START_TEST(a_child_closes_only_its_copy)
{
	connect_with_watch_and_lock();
	in_child(close_connection);
	ck_assert_int_eq(drain(), -1);
	respond(SET(1, "a", "1", "1"));
	process_until("a=1");
	use_connection();
	close_connection();
}
END_TEST

static void
use_and_close(void)
{
	use_connection();
	close_connection();
}

START_TEST(a_child_that_owns_it_closes_it_for_all)
{
	connect_with_watch_and_lock();
	in_child(use_and_close);
	ck_assert_int_eq(drain(), 0);
	close_connection();
}
END_TEST

static void
fork_and_use(const struct rumor_change *change)
{
	(void)change;
	in_child(use_connection);
}

START_TEST(a_fork_in_a_handler_is_detected)
{
	connect_with_watch_and_lock();
	on_told = fork_and_use;
	respond(SET(1, "a", "1", "1"));
	assert_forked(rumor_process(rumor));
	close_connection();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_fork");
	TCase *tcase = add_case(suite, "client_fork");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, after_one_process_has_used_it_the_other_gets_errors);
	tcase_add_test(tcase, a_child_closes_only_its_copy);
	tcase_add_test(tcase, a_child_that_owns_it_closes_it_for_all);
	tcase_add_test(tcase, a_fork_in_a_handler_is_detected);
	return run_suite(suite);
}
