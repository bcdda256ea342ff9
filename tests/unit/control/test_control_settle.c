/* SPDX-License-Identifier: MIT */
#include "control/methods/kv.h"

#include <poll.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "control/clients/server.h"
#include "gossip/node_parts.h"
#include "one_world.h"
#include "run.h"
#include "sample.h"

/* What clients are answered who have other members asked. The node is alone, and has
 * all members confirm in its next tick; or it has another voter that says nothing. */
#define SETTLE(params)                                                     \
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.set\",\"params\":{" \
	"\"key\":\"a\",\"value\":\"1\",\"wait\":\"all\"" params "}}\n"
#define LOCK SETTLE(",\"ephemeral\":true")

static void
pass_ms(uint64_t time_ms)
{
	world.now.mono_us += time_ms * MS_US;
	world.now.wall_ms += time_ms;
	/* The timers of the loop do not follow this clock. */
	event_active(world.control->looking, EV_TIMEOUT, 0);
	world_turn(&world);
}

static void
tick(void)
{
	node_tick(world.node, world.now);
	world_settle(&world);
	world_turn(&world);
}

/* The member 2 becomes the second voter. */
static void
add_silent_voter(void)
{
	struct voters *voters = &world.node->quorum.voters;
	struct voter_list list = voters->list;

	sample_join(world.node, 2, world.now);
	list.id.epoch++;
	list.voters[list.count++] = (struct voter){sample_short_id(2), 1};
	voters_learn(voters, &list);
}

static void
expect_error(int fd, int code, const char *reason, const char *part)
{
	json_t *answer = world_hear(&world, fd);
	const char *message;

	check_error(answer, code, reason);
	message = text_at(json_object_get(answer, "error"), "message");
	ck_assert_msg(strstr(message, part) != NULL, "%s", message);
	json_decref(answer);
	close(fd);
}

static bool
is_there(void)
{
	struct item item;

	return node_get(world.node, bytes_of_string("a"), false, &item) == ERR_OK;
}

START_TEST(a_settled_write_is_answered_with_its_version)
{
	struct pollfd look = {.fd = world_begin(&world, SETTLE("")), .events = POLLIN};
	json_t *answer;

	ck_assert_int_eq(poll(&look, 1, 0), 0);
	tick();
	answer = world_hear(&world, look.fd);
	check_result(answer);
	ck_assert_ptr_nonnull(text_at(json_object_get(answer, "result"), "version"));
	json_decref(answer);
	close(look.fd);
}
END_TEST

START_TEST(a_condition_that_is_not_met_is_a_conflict)
{
	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"0\"}");
	expect_error(world_begin(&world, SETTLE(",\"if_absent\":true")), 5, "conflict",
		"has version");
	expect_error(world_begin(&world, LOCK), 5, "conflict", "has version");
}
END_TEST

START_TEST(a_lock_is_held_by_one)
{
	int first = world_begin(&world, LOCK);
	int second;

	tick();
	second = world_begin(&world, LOCK);
	expect_error(second, 5, "held", "holds this lock");
	close(first);
	world_turn(&world);
	ck_assert(!is_there());
	second = world_begin(&world, LOCK);
	tick();
	ck_assert(is_there());
	close(second);
}
END_TEST

START_TEST(the_holder_is_told_that_its_lock_is_lost)
{
	int fd = world_begin(&world, LOCK);
	char *text;

	tick();
	json_decref(world_hear(&world, fd));
	world_do(&world, "kv.set", "{\"key\":\"a\",\"value\":\"0\"}");
	text = world_read_lines(&world, fd, 1);
	ck_assert_ptr_nonnull(strstr(text, "kv.lost"));
	free(text);
	close(fd);
}
END_TEST

START_TEST(without_other_members_nothing_is_written)
{
	int fd;

	add_silent_voter();
	fd = world_begin(&world, SETTLE(",\"timeout_ms\":300"));
	tick();
	pass_ms(299);
	tick();
	pass_ms(1);
	expect_error(fd, 4, "unsettled", "needed, 1 agreed within 300 ms)");
	ck_assert(!is_there());
}
END_TEST

START_TEST(without_voters_the_error_names_the_remedy)
{
	int fd;

	world.node->quorum.voters.list = (struct voter_list){0};
	fd = world_begin(&world, SETTLE(""));
	pass_ms(5000);
	expect_error(fd, 4, "unsettled", "rumor bootstrap");
}
END_TEST

START_TEST(what_is_written_and_not_confirmed_is_unknown)
{
	int fd = world_begin(&world, SETTLE(""));

	pass_ms(5000);
	expect_error(fd, 4, "unknown", "written as ");
	ck_assert(is_there());
}
END_TEST

START_TEST(a_lock_that_is_not_confirmed_is_deleted)
{
	int fd = world_begin(&world, LOCK);

	ck_assert(is_there());
	pass_ms(5000);
	expect_error(fd, 4, "unsettled", "nothing was written");
	ck_assert(!is_there());
}
END_TEST

START_TEST(a_client_that_leaves_ends_what_it_began)
{
	int fd = world_begin(&world, LOCK);

	ck_assert_uint_eq(world.control->wait_count, 1);
	close(fd);
	pass_ms(1000);
	ck_assert_uint_eq(world.control->wait_count, 0);
	ck_assert(!is_there());
}
END_TEST

START_TEST(a_member_count_is_refused)
{
	int fd = world_begin(&world, SETTLE(",\"members\":1"));

	expect_error(fd, 2, "invalid", "remove \"members\"");
	ck_assert(!is_there());
}
END_TEST

START_TEST(each_method_has_its_wait_modes)
{
	ck_assert_int_eq(world_code(&world, "kv.set",
				 "{\"key\":\"a\",\"value\":\"1\",\"wait\":\"some\"}"),
		-32602);
	ck_assert_int_eq(world_code(&world, "lock.acquire",
				 "{\"key\":\"a\",\"value\":\"1\",\"wait\":\"local\"}"),
		-32602);
	ck_assert_int_eq(world_code(&world, "kv.list", "{\"wait\":\"all\"}"), -32602);
}
END_TEST

/* --- quorum reads and deletes, and the lock methods --- */

/* Sends a request on an open connection, and returns the answer after a tick. */
static json_t *
call_on(int fd, const char *method, const char *params)
{
	char line[256];
	int len = snprintf(line, sizeof(line),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"%s\",\"params\":{\"key\":"
		"\"a\"%s}}\n",
		method, params);

	world_send(&world, fd, line, (size_t)len);
	world_turn(&world);
	/* A conditional touch is two quorum operations. */
	tick();
	tick();
	return world_hear(&world, fd);
}

static json_t *
result_on(int fd, const char *method, const char *params)
{
	json_t *answer = call_on(fd, method, params);
	json_t *result = json_incref(json_object_get(answer, "result"));

	check_result(answer);
	json_decref(answer);
	return result;
}

static void
expect_error_on(
	int fd, const char *method, const char *params, int code, const char *reason)
{
	json_t *answer = call_on(fd, method, params);

	check_error(answer, code, reason);
	json_decref(answer);
}

#define WAIT ",\"wait\":\"majority\""
#define VALUE ",\"value\":\"1\""

START_TEST(a_quorum_reads_and_deletes)
{
	int fd = world_connect(&world);
	json_t *item;

	expect_error_on(fd, "kv.get", WAIT, 1, "not_found");
	expect_error_on(fd, "kv.delete", WAIT, 1, "not_found");
	world_put(&world, "a", "1");
	item = result_on(fd, "kv.get", WAIT);
	ck_assert_str_eq(text_at(item, "value"), "1");
	json_decref(item);
	json_decref(result_on(fd, "kv.delete", WAIT));
	ck_assert(!is_there());
	close(fd);
}
END_TEST

START_TEST(without_a_quorum_nothing_is_read_or_deleted)
{
	static const char *const requests[][2] = {
		{"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.get\",\"params\":{"
		 "\"key\":\"a\"" WAIT "}}\n",
			"nothing was read"},
		{"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.delete\",\"params\":{"
		 "\"key\":\"a\"" WAIT "}}\n",
			"nothing was written"},
	};
	int fd;

	world_put(&world, "a", "1");
	add_silent_voter();
	fd = world_begin(&world, requests[_i][0]);
	tick();
	pass_ms(5000);
	expect_error(fd, 4, "unsettled", requests[_i][1]);
	ck_assert(is_there());
}
END_TEST

START_TEST(only_the_holder_checks_and_releases_a_lock)
{
	int holder = world_connect(&world);
	int other = world_connect(&world);
	json_t *first = result_on(holder, "lock.acquire", VALUE);
	json_t *lock;

	ck_assert_int_eq(number_at(first, "lease_ms"), 15000);
	pass_ms(400);
	lock = result_on(holder, "lock.check", "");
	ck_assert_int_eq(number_at(lock, "lease_ms"), 14600);
	ck_assert_str_eq(text_at(lock, "token"), text_at(first, "token"));
	json_decref(lock);
	expect_error_on(other, "lock.acquire", VALUE, 5, "held");
	expect_error_on(other, "lock.check", "", 1, "not_found");
	expect_error_on(other, "lock.release", "", 1, "not_found");
	json_decref(result_on(holder, "lock.release", ""));
	expect_error_on(holder, "lock.check", "", 1, "not_found");
	lock = result_on(other, "lock.acquire", VALUE);
	ck_assert_int_gt(strtoll(text_at(lock, "token"), NULL, 10),
		strtoll(text_at(first, "token"), NULL, 10));
	json_decref(lock);
	json_decref(first);
	close(holder);
	close(other);
}
END_TEST

START_TEST(a_resumed_lock_keeps_its_token)
{
	int old = world_connect(&world);
	int fd = world_connect(&world);
	json_t *first = result_on(old, "lock.acquire", VALUE);
	char params[128];
	json_t *lock;

	expect_error_on(fd, "lock.acquire", VALUE ",\"token\":\"1\"", 2, "invalid");
	snprintf(params, sizeof(params),
		VALUE ",\"token\":\"%s\",\"if_version\":\"%s\"",
		text_at(first, "token"), text_at(first, "version"));
	lock = result_on(fd, "lock.acquire", params);
	ck_assert_str_eq(text_at(lock, "token"), text_at(first, "token"));
	ck_assert_str_ne(text_at(lock, "version"), text_at(first, "version"));
	close(old);
	json_decref(result_on(fd, "lock.check", ""));
	ck_assert(is_there());
	json_decref(lock);
	json_decref(first);
	close(fd);
}
END_TEST

/* --- conditions --- */

static const char *
condition_of(const char *key, char text[static 80])
{
	char version[VERSION_TEXT_SIZE];
	struct item item;

	ck_assert_int_eq(
		node_get(world.node, bytes_of_string(key), false, &item), ERR_OK);
	snprintf(text, 80, ",\"if_version\":\"%s\"",
		version_format(item.version, version));
	return text;
}

/* Sends a write whose condition holds on this node, which is cut off. */
static int
begin_conditional(const char *method, const char *key, const char *params)
{
	char condition[80];
	char line[320];
	bool is_absent = strstr(params, "if_absent") != NULL;

	if (!is_absent)
		world_put(&world, key, "0");
	snprintf(line, sizeof(line),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"%s\","
		"\"params\":{\"key\":\"%s\"%s%s}}\n",
		method, key, params, is_absent ? "" : condition_of(key, condition));
	add_silent_voter();
	return world_begin(&world, line);
}

static const char *const conditional_writes[][2] = {
	{"kv.set", VALUE ",\"if_absent\":true"},
	{"kv.set", VALUE},
	{"kv.delete", ""},
	{"kv.touch", ",\"ttl_ms\":9000"},
};

START_TEST(a_condition_needs_a_quorum)
{
	int fd = begin_conditional(
		conditional_writes[_i][0], "a", conditional_writes[_i][1]);

	tick();
	pass_ms(5000);
	expect_error(fd, 4, "unsettled", "nothing was written");
}
END_TEST

static void
expect_result(int fd)
{
	json_t *answer = world_hear(&world, fd);

	check_result(answer);
	json_decref(answer);
	close(fd);
}

START_TEST(a_condition_is_local_on_request)
{
	char params[80];

	snprintf(params, sizeof(params), "%s,\"wait\":\"local\"",
		conditional_writes[_i][1]);
	expect_result(begin_conditional(conditional_writes[_i][0], "a", params));
}
END_TEST

START_TEST(a_condition_on_a_fact_is_local)
{
	expect_result(begin_conditional(
		conditional_writes[_i][0], "@self/a", conditional_writes[_i][1]));
}
END_TEST

START_TEST(a_condition_on_an_ephemeral_key_is_local)
{
	int fd = world_connect(&world);
	char condition[80];

	add_silent_voter();
	json_decref(result_on(
		fd, "kv.set", VALUE ",\"ephemeral\":true,\"if_absent\":true"));
	expect_error_on(fd, "lock.check", "", 1, "not_found");
	json_decref(result_on(fd, "kv.delete", condition_of("a", condition)));
	close(fd);
}
END_TEST

START_TEST(a_conditional_touch_keeps_the_value)
{
	int fd = world_connect(&world);
	char condition[80];
	char params[128];
	struct item item;

	world_put(&world, "a", "kept");
	snprintf(params, sizeof(params), ",\"ttl_ms\":9000%s",
		condition_of("a", condition));
	json_decref(result_on(fd, "kv.touch", params));
	ck_assert_int_eq(
		node_get(world.node, bytes_of_string("a"), false, &item), ERR_OK);
	ck_assert(bytes_equal(item.value, bytes_of_string("kept")));
	ck_assert_uint_eq(item.life_ms, 9000);
	expect_error_on(fd, "kv.touch", params, 5, "conflict");
	close(fd);
}
END_TEST

START_TEST(a_delete_by_the_holder_is_a_release)
{
	int holder = world_connect(&world);
	int other = world_connect(&world);
	json_t *deleted;

	json_decref(result_on(holder, "lock.acquire", VALUE));
	expect_error_on(holder, "kv.delete",
		",\"if_version\":\"0000000000000001-0000000000000001\"", 5, "conflict");
	json_decref(result_on(holder, "lock.check", ""));
	deleted = result_on(holder, "kv.delete", "");
	ck_assert_ptr_nonnull(text_at(deleted, "version"));
	ck_assert(!is_there());
	json_decref(result_on(other, "lock.acquire", VALUE));
	json_decref(deleted);
	close(holder);
	close(other);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control settle");
	TCase *core = add_case(suite, "core");

	tcase_add_checked_fixture(core, world_set_up, world_tear_down);
	tcase_add_test(core, a_settled_write_is_answered_with_its_version);
	tcase_add_test(core, a_condition_that_is_not_met_is_a_conflict);
	tcase_add_test(core, a_lock_is_held_by_one);
	tcase_add_test(core, the_holder_is_told_that_its_lock_is_lost);
	tcase_add_test(core, without_other_members_nothing_is_written);
	tcase_add_test(core, without_voters_the_error_names_the_remedy);
	tcase_add_test(core, what_is_written_and_not_confirmed_is_unknown);
	tcase_add_test(core, a_lock_that_is_not_confirmed_is_deleted);
	tcase_add_test(core, a_client_that_leaves_ends_what_it_began);
	tcase_add_test(core, each_method_has_its_wait_modes);
	tcase_add_test(core, a_member_count_is_refused);
	tcase_add_test(core, a_quorum_reads_and_deletes);
	tcase_add_loop_test(core, without_a_quorum_nothing_is_read_or_deleted, 0, 2);
	tcase_add_test(core, only_the_holder_checks_and_releases_a_lock);
	tcase_add_test(core, a_resumed_lock_keeps_its_token);
	tcase_add_loop_test(
		core, a_condition_needs_a_quorum, 0, (int)countof(conditional_writes));
	tcase_add_loop_test(core, a_condition_is_local_on_request, 0,
		(int)countof(conditional_writes));
	tcase_add_loop_test(core, a_condition_on_a_fact_is_local, 0,
		(int)countof(conditional_writes));
	tcase_add_test(core, a_condition_on_an_ephemeral_key_is_local);
	tcase_add_test(core, a_conditional_touch_keeps_the_value);
	tcase_add_test(core, a_delete_by_the_holder_is_a_release);
	return run_suite(suite);
}
