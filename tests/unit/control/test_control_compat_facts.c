/* SPDX-License-Identifier: MIT */
#include "control/rpc/compat.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "control/clients/server.h"
#include "control_world.h"
#include "gossip/node_parts.h"
#include "run.h"

static struct world world;
static int holder;

static void
set_up(void)
{
	world_open(&world);
	holder = world_connect(&world);
}

static void
tear_down(void)
{
	close(holder);
	world_close(&world);
}

/* Sends kv.set over an open connection. Returns the error code, or 0. */
static json_int_t
set_on(int fd, const char *key, bool is_ephemeral)
{
	char request[256];
	int len = snprintf(request, sizeof(request),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.set\",\"params\":"
		"{\"key\":\"%s\",\"value\":\"v\",\"ephemeral\":%s}}\n",
		key, is_ephemeral ? "true" : "false");

	world_send(&world, fd, request, (size_t)len);

	json_t *answer = world_hear(&world, fd);
	const json_t *error = json_object_get(answer, "error");
	json_int_t code = error != NULL ? number_at(error, "code") : 0;

	ck_assert_int_eq(number_at(answer, "id"), 1);
	json_decref(answer);
	return code;
}

static void
hold(const char *key)
{
	ck_assert_int_eq(set_on(holder, key, true), 0);
}

static void
reconnect(void)
{
	close(holder);
	world_turn(&world);
	holder = world_connect(&world);
}

static bool
exists(const char *key)
{
	struct item item;

	return node_get(world.node, bytes_of_string(key), true, &item) == ERR_OK;
}

/* Advances the clock by renewal intervals, and fires the timer if it is armed. */
static void
pass_intervals(int count)
{
	for (int i = 0; i < count; i++) {
		world.now.mono_us += 10 * SECOND_US;
		world.now.wall_ms += 10 * SECOND_MS;
		node_tick(world.node, world.now);
		if (evtimer_pending(world.control->renewal, NULL)) {
			evtimer_del(world.control->renewal);
			event_active(world.control->renewal, EV_TIMEOUT, 0);
		}
		world_turn(&world);
	}
}

static void
check_lost(int fd, const char *key)
{
	json_t *news = world_hear(&world, fd);

	ck_assert_str_eq(text_at(news, "method"), "kv.lost");
	ck_assert_str_eq(text_at(json_object_get(news, "params"), "key"), key);
	json_decref(news);
}

static bool
is_marked_ephemeral(void)
{
	json_t *item = world_result(&world, "kv.get", "{\"key\":\"@self/x\"}");
	bool is_marked = json_is_true(json_object_get(item, "ephemeral"));

	json_decref(item);
	return is_marked;
}

static const char *const names[] = {"@self/x", "@web1/x"};

START_TEST(the_fact_is_deleted_with_its_connection)
{
	hold(names[_i]);
	ck_assert(is_marked_ephemeral());
	reconnect();
	ck_assert(!exists("@web1/x"));
}
END_TEST

START_TEST(the_record_is_a_plain_fact_with_a_ttl)
{
	hold("@self/x");

	const struct record *record =
		store_find(&world.node->store, SPACE_KEYS, bytes_of_string("@web1/x"));
	struct record_view view = record_view(&world.node->store, record);

	ck_assert_int_eq(view.kind, RECORD_FACT);
	ck_assert_uint_eq(view.life_ms, COMPAT_LEASE_MS);
}
END_TEST

START_TEST(the_lease_is_renewed_while_the_connection_lasts)
{
	hold("@self/x");
	hold("shared");
	pass_intervals(10);
	ck_assert(is_marked_ephemeral());
	ck_assert(!world_has_answer(&world, holder));
	reconnect();
	ck_assert(!exists("@web1/x"));
	pass_intervals(1);
	ck_assert(!evtimer_pending(world.control->renewal, NULL));
}
END_TEST

START_TEST(renewals_are_exempt_from_the_write_rate)
{
	hold("@self/x");
	hold("@self/y");
	/* One write per second, but both renewals are due at once. */
	budget_init(&world.node->own_writes.writes, 1, SECOND_US);
	pass_intervals(4);
	ck_assert(exists("@web1/x"));
	ck_assert(exists("@web1/y"));
}
END_TEST

START_TEST(an_expired_lease_is_reported)
{
	hold("@self/x");
	world.now.mono_us += 30 * SECOND_US;
	pass_intervals(1);
	check_lost(holder, "@self/x");
	ck_assert(!exists("@web1/x"));
}
END_TEST

START_TEST(an_overwrite_by_another_client_stays)
{
	int other = world_connect(&world);

	hold(names[_i / 2]);
	ck_assert_int_eq(set_on(other, names[_i % 2], false), 0);
	check_lost(holder, names[_i / 2]);
	close(other);
	reconnect();
	pass_intervals(4);
	ck_assert(!is_marked_ephemeral());
}
END_TEST

START_TEST(the_holder_can_make_the_fact_permanent)
{
	hold("@web1/x");
	ck_assert_int_eq(set_on(holder, "@self/x", false), 0);
	ck_assert(!world_has_answer(&world, holder));
	reconnect();
	ck_assert(exists("@web1/x"));
}
END_TEST

START_TEST(the_later_of_two_holders_owns_the_fact)
{
	int first = world_connect(&world);

	ck_assert_int_eq(set_on(first, "@self/x", true), 0);
	hold("@web1/x");
	check_lost(first, "@self/x");
	close(first);
	pass_intervals(4);
	ck_assert(exists("@web1/x"));
	reconnect();
	ck_assert(!exists("@web1/x"));
}
END_TEST

START_TEST(facts_count_once_towards_the_limit)
{
	hold("@self/x");
	hold("@self/y");
	hold("@self/x");
	hold("@web1/y");
	ck_assert_int_eq(set_on(holder, "@self/z", true), 7);
}
END_TEST

START_TEST(a_fact_of_another_node_is_refused)
{
	ck_assert_int_eq(set_on(holder, "@web2/x", true), 6);
}
END_TEST

/* --- a new process --- */

/* Replaces the server. As in a crash or a reload, the facts are not released. */
static void
restart(bool is_reloaded)
{
	control_hand_over(world.control, false, world.listening);
	control_free(world.control);
	world.is_reloaded = is_reloaded;
	world_start(&world);
}

START_TEST(after_a_reload_the_fact_waits_for_its_client)
{
	hold("@self/back");
	hold("@self/gone");
	restart(true);
	reconnect();
	ck_assert(exists("@web1/gone"));
	hold("@self/back");
	ck_assert(evtimer_pending(world.control->return_end, NULL));
	event_active(world.control->return_end, EV_TIMEOUT, 0);
	world_turn(&world);
	ck_assert(!exists("@web1/gone"));
	pass_intervals(4);
	ck_assert(exists("@web1/back"));
	reconnect();
	ck_assert(!exists("@web1/back"));
}
END_TEST

START_TEST(after_a_crash_only_ephemeral_facts_are_deleted)
{
	hold("@self/a");
	hold("@self/c");
	world_put(&world, "@self/b", "v");
	world_do(&world, "kv.set",
		"{\"key\":\"@self/x\",\"value\":\"v\",\"ttl_ms\":29999}");
	world_do(&world, "kv.touch", "{\"key\":\"@self/b\",\"ttl_ms\":29999}");
	restart(false);
	ck_assert(!exists("@web1/a"));
	ck_assert(!exists("@web1/c"));
	ck_assert(exists("@web1/b"));
	world.settle_count = 0;
	world_turn(&world);
	ck_assert_uint_gt(world.settle_count, 0);
	ck_assert(!is_marked_ephemeral());
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_compat_facts");
	TCase *tcase = add_case(suite, "ephemeral facts");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_loop_test(tcase, the_fact_is_deleted_with_its_connection, 0, 2);
	tcase_add_test(tcase, the_record_is_a_plain_fact_with_a_ttl);
	tcase_add_test(tcase, the_lease_is_renewed_while_the_connection_lasts);
	tcase_add_test(tcase, renewals_are_exempt_from_the_write_rate);
	tcase_add_test(tcase, an_expired_lease_is_reported);
	tcase_add_loop_test(tcase, an_overwrite_by_another_client_stays, 0, 4);
	tcase_add_test(tcase, the_holder_can_make_the_fact_permanent);
	tcase_add_test(tcase, the_later_of_two_holders_owns_the_fact);
	tcase_add_test(tcase, facts_count_once_towards_the_limit);
	tcase_add_test(tcase, a_fact_of_another_node_is_refused);
	tcase_add_test(tcase, after_a_reload_the_fact_waits_for_its_client);
	tcase_add_test(tcase, after_a_crash_only_ephemeral_facts_are_deleted);
	return run_suite(suite);
}
