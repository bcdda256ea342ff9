/* SPDX-License-Identifier: MIT */
#include "cli/run/event_queue.h"

#include <stdio.h>

#include "format/field.h"
#include "run.h"

#define TTL_MS 1000

static struct event_queue queue;

static void
set_up(void)
{
	event_queue_init(&queue);
}

static void
tear_down(void)
{
	event_queue_fini(&queue);
}

static void
arrive(const char *key, const char *version, uint64_t now_ms)
{
	json_t *item = json_pack(
		"{ss ss si}", "key", key, "version", version, "ttl_ms", TTL_MS);

	if (event_queue_see(&queue, item, now_ms))
		event_queue_push(&queue, item);
	json_decref(item);
}

/* Returns how many events run. */
static int
drain(uint64_t now_ms)
{
	json_t *item;
	int count = 0;

	for (; (item = event_queue_pop(&queue, now_ms)) != NULL; count++)
		json_decref(item);
	return count;
}

START_TEST(a_lost_event_is_the_same_under_any_version)
{
	arrive("a", "1", 1);
	ck_assert_int_eq(drain(1), 1);
	event_queue_remove(&queue, "a", true, 2);
	arrive("a", "2", 3);
	ck_assert_int_eq(drain(3), 0);
}
END_TEST

START_TEST(a_deleted_key_is_a_new_event_only_under_another_version)
{
	arrive("a", "1", 1);
	ck_assert_int_eq(drain(1), 1);
	event_queue_remove(&queue, "a", false, 2);
	arrive("a", "1", 3);
	ck_assert_int_eq(drain(3), 0);
	event_queue_remove(&queue, "a", false, 4);
	arrive("a", "2", 5);
	ck_assert_int_eq(drain(5), 1);
}
END_TEST

START_TEST(a_queued_event_runs_if_lost_but_not_if_deleted_or_expired)
{
	arrive("expired", "1", 1);
	arrive("deleted", "1", TTL_MS);
	arrive("lost", "1", TTL_MS);
	event_queue_remove(&queue, "expired", true, TTL_MS);
	event_queue_remove(&queue, "deleted", false, TTL_MS);
	event_queue_remove(&queue, "lost", true, TTL_MS);

	json_t *item = event_queue_pop(&queue, TTL_MS + 1);

	ck_assert_str_eq(field_text(item, "key"), "lost");
	json_decref(item);
	arrive("lost", "1", TTL_MS + 2);
	ck_assert_int_eq(drain(TTL_MS + 2), 0);
}
END_TEST

static void
assert_next(const char *key)
{
	json_t *item = event_queue_pop(&queue, 1);

	ck_assert_str_eq(field_text(item, "key"), key);
	json_decref(item);
}

START_TEST(events_run_in_the_order_of_their_versions)
{
	arrive("a", "4", 1);
	arrive("b", "1", 1);
	arrive("c", "3", 1);
	assert_next("b");
	arrive("d", "2", 1);
	assert_next("d");
	assert_next("c");
	assert_next("a");
}
END_TEST

/* One event a minute, for a week. */
START_TEST(records_of_expired_keys_are_removed)
{
	char key[16];

	arrive("stays", "1", 0);
	for (unsigned minute = 0; minute < 7 * 24 * 60; minute++) {
		uint64_t now_ms = minute * UINT64_C(60000);

		snprintf(key, sizeof(key), "%u", minute);
		arrive(key, "1", now_ms);
		ck_assert_int_eq(drain(now_ms), minute == 0 ? 2 : 1);
		event_queue_remove(&queue, key, false, now_ms + TTL_MS);
	}
	ck_assert_uint_lt(json_object_size(queue.records), 100);
	ck_assert_ptr_nonnull(json_object_get(queue.records, "stays"));
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("event_queue");
	TCase *tcase = add_case(suite, "queue");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_lost_event_is_the_same_under_any_version);
	tcase_add_test(tcase, a_deleted_key_is_a_new_event_only_under_another_version);
	tcase_add_test(
		tcase, a_queued_event_runs_if_lost_but_not_if_deleted_or_expired);
	tcase_add_test(tcase, records_of_expired_keys_are_removed);
	tcase_add_test(tcase, events_run_in_the_order_of_their_versions);
	return run_suite(suite);
}
