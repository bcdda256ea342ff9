/* SPDX-License-Identifier: MIT */
#include "control/clients/topics.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"
#include "control/clients/server.h"
#include "gossip/node_parts.h"
#include "one_world.h"
#include "run.h"
#include "sample.h"

/* Clients get a turn for all that concerns them, and for nothing else. */

#define REQUEST(method, params)                                                       \
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"" method "\",\"params\":{" params \
	"}}"
#define WATCH(params) REQUEST("kv.watch", params) "\n"
#define WAIT(params) REQUEST("cluster.wait", params) "\n"

/* The periodic look would hide a missing wake-up. */
static void
set_up(void)
{
	world_set_up();
	world.control->look_ms = 3600 * SECOND_MS;
}

static void
put(const char *key)
{
	world_put(&world, key, "1");
	world_settle(&world);
}

static void
look(void)
{
	event_active(world.control->looking, EV_TIMEOUT, 0);
	world_turn(&world);
}

/* Sends the request, and discards what it is answered at once. */
static int
begin(const char *request)
{
	int fd = world_begin(&world, request);

	while (world_has_answer(&world, fd))
		free(world_read_lines(&world, fd, 1));
	return fd;
}

static void
expect(int fd, size_t line_count, const char *part)
{
	char *text = world_read_lines(&world, fd, line_count);

	ck_assert_msg(strstr(text, part) != NULL, "%.300s", text);
	free(text);
}

static const char *const idle_requests[] = {
	WATCH("\"prefix\":[\"app/\",\"other/1/\"]"),
	WATCH("\"fact\":\"other/1\""),
	REQUEST("member.watch", "") "\n",
	WAIT("\"key\":\"other/\""),
	WAIT("\"key\":\"there\",\"value\":\"2\""),
	WAIT("\"gone\":\"there\""),
	WAIT("\"fact\":\"ready\""),
	WAIT("\"members\":3"),
	WAIT("\"synced\":true"),
	WAIT("\"converged\":true"),
};

START_TEST(other_keys_and_commits_cost_no_turn_and_no_memory)
{
	sample_join(world.node, 2, world.now);
	put("there");
	world.node->readiness.state = READINESS_INITIALIZED;

	int fd = begin(idle_requests[_i]);

	ck_assert_uint_gt(table_count(&world.control->topics.by_hash), 0);
	put("other/1");
	put("@self/other");
	control_wake(world.control);
	ck_assert_uint_eq(world.control->listeners[0].queue.count, 0);
	ck_assert_uint_eq(world.control->feed.last, 0);
	close(fd);
	world_turn(&world);
	ck_assert_uint_eq(table_count(&world.control->topics.by_hash), 0);
}
END_TEST

static const char *const concerned_requests[] = {
	WATCH(""),
	WATCH("\"prefix\":\"@web1\""),
	WATCH("\"prefix\":[\"0\",\"@self/a/b\"]"),
	WATCH("\"fact\":\"a/b\""),
	WAIT("\"key\":\"@self/a/b\""),
	WAIT("\"key\":\"@web1/a/b\""),
	WAIT("\"fact\":\"a/b\""),
};

START_TEST(a_change_wakes_all_who_remain_subscribed)
{
	int first = begin(concerned_requests[_i]);
	int second = begin(concerned_requests[_i]);
	int third = begin(concerned_requests[_i]);

	close(second);
	world_turn(&world);
	world.now.mono_us += SECOND_US;
	put("@self/a/b");
	ck_assert(world_has_answer(&world, first));
	ck_assert(world_has_answer(&world, third));
	close(first);
	close(third);
}
END_TEST

/* In a busy daemon, that turn can be many turns of the loop away. */
START_TEST(a_reload_awaits_the_turn_of_a_request_that_was_woken)
{
	int fd = begin(WAIT("\"key\":\"a\""));

	(void)control_expects_requests(world.control);
	ck_assert(!control_expects_requests(world.control));
	put("a");
	ck_assert(control_expects_requests(world.control));
	expect(fd, 1, "waited_ms");
	ck_assert(!control_expects_requests(world.control));
	close(fd);
}
END_TEST

START_TEST(a_wait_for_a_fact_ends_when_the_member_without_it_dies)
{
	struct members *members = &world.node->members;

	sample_join(world.node, 2, world.now);
	put("@self/ready");

	int fd = begin(WAIT("\"fact\":\"ready\""));

	world.now.mono_us += SECOND_US;
	member_set_state(
		members, members_find(members, sample_short_id(2)), MEMBER_DEAD);
	world_settle(&world);
	expect(fd, 1, "waited_ms");
	close(fd);
}
END_TEST

START_TEST(a_watch_that_begins_in_the_turn_of_a_write_does_not_hide_it)
{
	int watcher = begin(WATCH("\"prefix\":\"a\""));
	int writer = begin(SET("2", "a", "1") "\n" WATCH("\"prefix\":\"b\""));

	expect(watcher, 1, "kv.changed");
	close(watcher);
	close(writer);
}
END_TEST

START_TEST(a_change_during_a_batch_is_told_before_the_next_wait_ends)
{
	static const char batch[] = "[" REQUEST("cluster.wait", "\"key\":\"a\"") "]\n";
	char *lines = mem_format("%s%s%s", WATCH(""), batch, WAIT("\"key\":\"never\""));
	int fd = begin(lines);

	put("a");
	expect(fd, 2, "kv.changed");
	free(lines);
	close(fd);
}
END_TEST

START_TEST(a_request_that_arrives_during_a_wait_follows_it)
{
	static const char get[] = GET("2", "a") "\n";
	int fd = begin(WAIT("\"key\":\"a\""));

	world_send(&world, fd, get, strlen(get));
	ck_assert(!world_has_answer(&world, fd));
	put("a");
	expect(fd, 2, "\"waited_ms\":0}}\n{\"jsonrpc\":\"2.0\",\"id\":2,\"result\"");
	close(fd);
}
END_TEST

START_TEST(a_half_closed_client_waits_until_it_is_gone)
{
	int fd = begin(WAIT("\"key\":\"a\""));

	ck_assert_int_eq(shutdown(fd, SHUT_WR), 0);
	look();
	ck_assert_uint_eq(world.control->wait_count, 1);
	close(fd);
	look();
	ck_assert_uint_eq(world.control->wait_count, 0);
}
END_TEST

START_TEST(an_idle_connection_is_displaced_before_one_that_waits)
{
	int waiting = begin(WAIT("\"key\":\"a\""));
	int idle = world_connect(&world);

	world.control->listeners[0].seats.count_max = 2;
	look();
	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"1\"}");
	expect(waiting, 1, "waited_ms");
	close(waiting);
	close(idle);
}
END_TEST

// NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names
void __real_node_ask_around(struct node *node, struct now now);
void __wrap_node_ask_around(struct node *node, struct now now);
// NOLINTEND(bugprone-reserved-identifier)

static size_t ask_count;

void
__wrap_node_ask_around(struct node *node, struct now now)
{
	ask_count++;
	__real_node_ask_around(node, now);
}

static void
pass_ms(int time_ms)
{
	for (int passed_ms = 0; passed_ms < time_ms; passed_ms += 100) {
		world.now.mono_us += 100 * MS_US;
		look();
	}
}

START_TEST(long_waits_for_convergence_share_their_probes)
{
	int first;
	int second;

	sample_join(world.node, 2, world.now);
	first = begin(WAIT("\"converged\":true"));
	pass_ms(300);
	second = begin(WAIT("\"converged\":true"));
	pass_ms(5000);
	ask_count = 0;
	pass_ms(3000);
	ck_assert_uint_eq(ask_count, 3);
	close(first);
	close(second);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_idle");
	TCase *tcase = add_case(suite, "control_idle");

	tcase_add_checked_fixture(tcase, set_up, world_tear_down);
	tcase_add_loop_test(tcase, other_keys_and_commits_cost_no_turn_and_no_memory, 0,
		countof(idle_requests));
	tcase_add_loop_test(tcase, a_change_wakes_all_who_remain_subscribed, 0,
		countof(concerned_requests));
	tcase_add_test(tcase, a_reload_awaits_the_turn_of_a_request_that_was_woken);
	tcase_add_test(tcase, a_wait_for_a_fact_ends_when_the_member_without_it_dies);
	tcase_add_test(
		tcase, a_watch_that_begins_in_the_turn_of_a_write_does_not_hide_it);
	tcase_add_test(
		tcase, a_change_during_a_batch_is_told_before_the_next_wait_ends);
	tcase_add_test(tcase, a_request_that_arrives_during_a_wait_follows_it);
	tcase_add_test(tcase, a_half_closed_client_waits_until_it_is_gone);
	tcase_add_test(tcase, an_idle_connection_is_displaced_before_one_that_waits);
	tcase_add_test(tcase, long_waits_for_convergence_share_their_probes);
	return run_suite(suite);
}
