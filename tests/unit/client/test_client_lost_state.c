/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "client/session.h"
#include "client_side.h"
#include "run.h"
#include "told.h"

#define A(id) SET(id, "a", "1", "7")
#define B(id) SET(id, "b", "2", "8")

static unsigned
begin_watch(const char *const *answers)
{
	begin(answers);
	rumor->node.is_synced = false;
	return watch_as(NULL);
}

/* Makes the daemon hang up, which takes one request. */
static void
restart(void)
{
	ck_assert_int_eq(call("x"), RUMOR_UNREACHABLE);
	told[0] = '\0';
	process_until("ready ");
}

START_TEST(a_watch_waits_until_the_node_is_initialized)
{
	unsigned id = begin_watch(ANSWERS(UNINITIALIZED(1), NOT_IN_TIME(2),
		UNINITIALIZED(3), UNSYNCED(4), JOINED(5, "new"), A(6) WATCHED(6)));

	ASSERT_TOLD("");
	ck_assert_int_eq(rumor_watch_status(rumor, id), RUMOR_WATCH_WAITING);
	process_until("ready ");
	ASSERT_TOLD("a=1 ready ");
	ck_assert_int_eq(rumor_watch_status(rumor, id), RUMOR_WATCH_CURRENT);
	ck_assert(!is_readable(100));
	end();
}
END_TEST

START_TEST(a_waiting_watch_can_be_ended)
{
	unsigned id = begin_watch(
		ANSWERS(UNINITIALIZED(1), NOT_IN_TIME(2), UNINITIALIZED(3)));

	rumor_unwatch(rumor, id);
	ck_assert_int_eq(rumor_watch_status(rumor, id), RUMOR_WATCH_NONE);
	ck_assert(is_readable(scaled(5000)));
	ck_assert_int_eq(rumor_process(rumor), RUMOR_OK);
	end();
	ck_assert_uint_eq(fake.request_count, 3);
}
END_TEST

/* The watch with the id 5 still reports when it has been replaced. */
START_TEST(deletions_wait_for_a_sync_from_a_peer)
{
	unsigned id = begin_watch(
		ANSWERS(ALONE(1, "old"), A(2) B(2) WATCHED(2), HANG_UP, ALONE(4, "new"),
			SET(5, "c", "3", "9") WATCHED(5), GONE(5, "c") ALONE(6, "new"),
			JOINED(7, "new"), A(5) DONE(8), A(9) WATCHED(9)));

	rumor_set_notification_handler(rumor, take_notification, NULL);
	restart();
	ASSERT_TOLD("c=3 ready ");
	ck_assert_int_eq(rumor_watch_status(rumor, id), RUMOR_WATCH_HOLDING);
	process_until("ready ");
	ASSERT_TOLD("-c -b ready ");
	ck_assert_int_eq(rumor_watch_status(rumor, id), RUMOR_WATCH_CURRENT);
	end();
	ck_assert_ptr_nonnull(
		strstr(fake.requests[7], "unwatch\",\"params\":{\"id\":5}"));
}
END_TEST

/* Only `b` is seen in the new state. Then the old one is restored, without `a`. */
START_TEST(a_key_is_gone_if_the_state_that_had_it_lacks_it)
{
	begin_watch(ANSWERS(ALONE(1, "old"), A(2) B(2) WATCHED(2), HANG_UP,
		ALONE(4, "new"), B(5) WATCHED(5), HANG_UP, ALONE(7, "new"), WATCHED(8),
		HANG_UP, ALONE(10, "old"), WATCHED(11)));
	restart();
	ASSERT_TOLD("ready ");
	told[0] = '\0';
	/* The daemon hangs up on the requests for its status. */
	process_until("ready ");
	ASSERT_TOLD("-b ready ");
	process_until("ready ");
	ASSERT_TOLD("-a ready ");
	end();
}
END_TEST

START_TEST(members_are_withheld_too)
{
	const struct rumor_watch watch = {.members = true, .handler = take_change};

	begin(ANSWERS(
		MEMBER(1,
			"\"member\":{\"id\":\"1\",\"name\":\"n1\",\"state\":\"alive\"}")
			WATCHED(1),
		HANG_UP, ALONE(3, "new"), WATCHED(4), JOINED(5, "new"), DONE(6),
		WATCHED(7)));
	ck_assert_int_eq(rumor_watch(rumor, &watch, NULL), RUMOR_OK);
	restart();
	ASSERT_TOLD("ready ");
	process_until("ready ");
	ASSERT_TOLD("-n1 ready ");
	end();
}
END_TEST

START_TEST(a_watch_is_described)
{
	unsigned id = begin_watch(ANSWERS(ALONE(1, "old"), A(2) B(2) WATCHED(2),
		HANG_UP, ALONE(4, "new"), B(5) WATCHED(5), SILENCE));
	struct rumor_watch_info info = rumor_watch_describe(rumor, id);

	ck_assert_str_eq(info.state_id, "old");
	ck_assert(info.is_connected && info.was_isolated && !info.is_listing);
	restart();
	info = rumor_watch_describe(rumor, id);
	ck_assert_str_eq(info.state_id, "new");
	ck_assert_uint_eq(info.withheld_count, 1);
	ck_assert_str_eq(rumor_watch_source(rumor, id, "a"), "old");
	ck_assert_str_eq(rumor_watch_source(rumor, id, "b"), "new");
	ck_assert(!rumor_state_succeeds(info.status, "old"));
	ck_assert(rumor_state_succeeds(info.status, "new"));
	ck_assert_ptr_null(rumor_watch_describe(rumor, id + 1).status);
	end();
}
END_TEST

START_TEST(one_source_serves_for_all_keys_of_a_watch)
{
	unsigned id = begin_watch(ANSWERS(
		ALONE(1, "old"), SET(2, "@n/f", "1", "7") WATCHED(2), A(2) DONE(3)));

	ck_assert_str_eq(rumor_watch_source(rumor, id, nullptr),
		rumor_watch_source(rumor, id, "@n/f"));
	ck_assert_str_ne(rumor_watch_source(rumor, id, nullptr), "old");
	ck_assert_int_eq(call("x"), RUMOR_OK);
	process_until("a=1 ");
	ck_assert_str_eq(rumor_watch_source(rumor, id, nullptr), "old");
	end();
}
END_TEST

START_TEST(a_watch_with_no_hold_accepts_a_new_state)
{
	begin(ANSWERS(ALONE(1, "old"), A(2) WATCHED(2), HANG_UP, ALONE(4, "new"),
		WATCHED(5)));
	rumor->node.is_synced = false;
	ck_assert_int_eq(
		rumor_watch(rumor,
			&(struct rumor_watch){.handler = take_change, .no_hold = true},
			NULL),
		RUMOR_OK);
	restart();
	ASSERT_TOLD("-a ready ");
	end();
}
END_TEST

START_TEST(a_watch_waits_until_the_node_is_synced)
{
	const struct rumor_watch watch = {.handler = take_change, .block_ms = 20};
	unsigned id;

	begin(ANSWERS(UNSYNCED(1), NOT_IN_TIME(2), UNSYNCED(3), UNSYNCED(4), SYNCED(5),
		A(6) WATCHED(6)));
	rumor->node.is_synced = false;
	ck_assert_int_eq(rumor_watch(rumor, &watch, &id), RUMOR_OK);
	ASSERT_TOLD("");
	ck_assert(rumor_watch_describe(rumor, id).has_waited);
	ck_assert_str_ne(rumor_watch_describe(rumor, id).wait_reason, "");
	process_until("a=1 ready ");
	end();
	ASSERT_REQUEST(fake, 1, "\"timeout_ms\":20}");
}
END_TEST

START_TEST(a_watch_lists_again_after_a_sync_on_request)
{
	unsigned id = begin_watch(ANSWERS(ALONE(1, "new"), A(2) WATCHED(2),
		JOINED(3, "new"), DONE(4), A(5) WATCHED(5)));

	ASSERT_TOLD("a=1 ready ");
	rumor_watch_await_peer(rumor, id);
	process_until("ready ");
	ck_assert(rumor_state_succeeds(rumor_watch_describe(rumor, id).status, "old"));
	end();
}
END_TEST

START_TEST(a_dropped_connection_is_restored_with_its_watch)
{
	begin_watch(ANSWERS(ALONE(1, "old"), A(2) B(2) WATCHED(2), ALONE(3, "old"),
		A(4) WATCHED(4)));
	ASSERT_TOLD("a=1 b=2 ready ");
	rumor_reconnect(rumor);
	process_until("ready ");
	ASSERT_TOLD("-b ready ");
	end();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("client_lost_state");
	TCase *tcase = add_case(suite, "lost_state");

	tcase_add_checked_fixture(tcase, set_up_watches, tear_down);
	tcase_add_test(tcase, a_watch_waits_until_the_node_is_initialized);
	tcase_add_test(tcase, a_waiting_watch_can_be_ended);
	tcase_add_test(tcase, deletions_wait_for_a_sync_from_a_peer);
	tcase_add_test(tcase, a_key_is_gone_if_the_state_that_had_it_lacks_it);
	tcase_add_test(tcase, members_are_withheld_too);
	tcase_add_test(tcase, a_watch_is_described);
	tcase_add_test(tcase, one_source_serves_for_all_keys_of_a_watch);
	tcase_add_test(tcase, a_watch_with_no_hold_accepts_a_new_state);
	tcase_add_test(tcase, a_watch_waits_until_the_node_is_synced);
	tcase_add_test(tcase, a_watch_lists_again_after_a_sync_on_request);
	tcase_add_test(tcase, a_dropped_connection_is_restored_with_its_watch);
	return run_suite(suite);
}
