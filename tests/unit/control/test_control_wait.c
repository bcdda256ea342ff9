/* SPDX-License-Identifier: MIT */
#include "control/methods/methods.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "control/call/gate.h"
#include "control/clients/server.h"
#include "gossip/node_parts.h"
#include "one_world.h"
#include "run.h"
#include "sample.h"

#define WAIT(id, params)                  \
	"{\"jsonrpc\":\"2.0\",\"id\":" id \
	",\"method\":\"cluster.wait\",\"params\":{" params "}}\n"

static void
expect_success(int fd, json_int_t waited_ms)
{
	json_t *answer = world_hear(&world, fd);

	check_result(answer);
	ck_assert_int_eq(
		number_at(json_object_get(answer, "result"), "waited_ms"), waited_ms);
	json_decref(answer);
	close(fd);
}

static void
expect_timeout(int fd, const char *message)
{
	json_t *answer = world_hear(&world, fd);

	check_error(answer, 4, "timeout");
	ck_assert_str_eq(text_at(json_object_get(answer, "error"), "message"), message);
	json_decref(answer);
	close(fd);
}

/* The driver says so at the end of each turn. */
static void
end_turn(void)
{
	world_settle(&world);
	control_node_turned(world.control);
}

static void
write_key(const char *key, const char *value)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string(value),
	};

	ck_assert_int_eq(node_set(world.node, &write, world.now, NULL), ERR_OK);
	end_turn();
}

static void
pass_ms(uint64_t time_ms)
{
	world.now.mono_us += time_ms * MS_US;
	world.now.wall_ms += time_ms;
	/* The timers of the loop do not follow this clock. */
	event_active(world.control->looking, EV_TIMEOUT, 0);
}

static struct member *
join(unsigned number)
{
	sample_join(world.node, number, world.now);
	end_turn();
	return members_find(&world.node->members, sample_short_id(number));
}

/* The member has just told that fingerprint. */
static void
tell(struct member *member, uint64_t fingerprint)
{
	struct state_summary state = probes_summary(&world.node->probes);

	state.fingerprint = fingerprint;
	anti_entropy_on_state(
		&world.node->anti_entropy, member, &state, NULL, world.now);
	end_turn();
}

START_TEST(what_is_true_already_is_answered_at_once)
{
	write_key("a", "1");
	expect_success(world_begin(&world, WAIT("1", "\"key\":\"a\"")), 0);
	expect_success(
		world_begin(&world, WAIT("1", "\"key\":\"a\",\"value\":\"1\"")), 0);
	expect_success(
		world_begin(&world, WAIT("1", "\"key\":\"a\",\"value_b64\":\"MQ==\"")),
		0);
	expect_success(world_begin(&world, WAIT("1", "\"members\":1")), 0);
	expect_success(world_begin(&world, WAIT("1", "\"converged\":true")), 0);
}
END_TEST

START_TEST(a_key_is_waited_for)
{
	int fd = world_begin(&world, WAIT("1", "\"key\":\"a\""));

	ck_assert(!world_has_answer(&world, fd));
	write_key("b", "1");
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1500);
	write_key("a", "1");
	expect_success(fd, 1500);
}
END_TEST

START_TEST(a_value_is_waited_for)
{
	int fd = world_begin(&world, WAIT("1", "\"key\":\"a\",\"value\":\"2\""));

	write_key("a", "1");
	ck_assert(!world_has_answer(&world, fd));
	write_key("a", "2");
	expect_success(fd, 0);
}
END_TEST

START_TEST(an_empty_value_is_a_value)
{
	int fd = world_begin(&world, WAIT("1", "\"key\":\"a\",\"value\":\"\""));

	write_key("a", "1");
	ck_assert(!world_has_answer(&world, fd));
	write_key("a", "");
	expect_success(fd, 0);
}
END_TEST

START_TEST(a_newer_version_is_waited_for)
{
	char request[200];
	json_t *item;

	write_key("a", "1");
	item = world_result(&world, "kv.get", "{\"key\":\"a\"}");
	snprintf(request, sizeof(request), WAIT("1", "\"key\":\"a\",\"newer\":\"%s\""),
		text_at(item, "version"));
	json_decref(item);

	int fd = world_begin(&world, request);

	ck_assert(!world_has_answer(&world, fd));
	pass_ms(10);
	write_key("a", "1");
	expect_success(fd, 10);
}
END_TEST

START_TEST(the_end_of_a_key_is_waited_for)
{
	write_key("a", "1");

	int fd = world_begin(&world, WAIT("1", "\"gone\":\"a\""));

	write_key("a", "2");
	ck_assert(!world_has_answer(&world, fd));
	ck_assert_int_eq(node_delete(world.node, bytes_of_string("a"),
				 (struct version){0}, world.now, NULL),
		ERR_OK);
	end_turn();
	expect_success(fd, 0);
}
END_TEST

START_TEST(what_the_node_has_not_heard_of_yet_is_not_gone)
{
	world.node->readiness.state = READINESS_INITIALIZED;

	int fd = world_begin(&world, WAIT("1", "\"gone\":\"a\""));

	ck_assert(!world_has_answer(&world, fd));
	world.node->readiness.state = READINESS_SYNCED;
	end_turn();
	expect_success(fd, 0);
}
END_TEST

/* The member with that number tells a fact. */
static void
tell_fact(unsigned number, const char *key, const char *value)
{
	uint64_t stamp = (world.now.wall_ms << 16) + number;
	struct record_view view = sample_shared(number, stamp, key, value);

	view.kind = RECORD_FACT;
	sample_tell_record(world.node, number, &view, world.now);
	end_turn();
}

START_TEST(a_fact_of_all_members_is_waited_for)
{
	join(2);
	join(3);
	write_key("@self/app/version", "2");
	tell_fact(2, "@n2/app/version", "1");

	int any = world_begin(&world, WAIT("1", "\"fact\":\"app/version\""));
	int fd = world_begin(
		&world, WAIT("1", "\"fact\":\"app/version\",\"value\":\"2\""));

	ck_assert(!world_has_answer(&world, any));
	pass_ms(20);
	tell_fact(3, "@n3/app/version", "2");
	expect_success(any, 20);
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(20);
	tell_fact(2, "@n2/app/version", "2");
	expect_success(fd, 40);
}
END_TEST

START_TEST(facts_are_not_looked_at_with_every_change)
{
	join(2);
	write_key("@self/ready", "yes");

	int fd = world_begin(&world, WAIT("1", "\"fact\":\"ready\""));

	pass_ms(19);
	tell_fact(2, "@n2/ready", "yes");
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1);
	end_turn();
	expect_success(fd, 20);
}
END_TEST

START_TEST(members_that_lack_the_fact_are_named)
{
	join(2);
	join(3);
	write_key("@self/ready", "yes");
	tell_fact(2, "@n2/ready", "no");

	int fd = world_begin(&world,
		WAIT("1", "\"fact\":\"ready\",\"value\":\"yes\",\"timeout_ms\":1"));

	pass_ms(1);
	end_turn();
	expect_timeout(fd, "2 of 3 live members do not have the fact with "
			   "this value: n2, n3");
}
END_TEST

START_TEST(members_are_waited_for)
{
	int fd = world_begin(&world, WAIT("1", "\"members\":3"));

	join(2);
	ck_assert(!world_has_answer(&world, fd));
	join(3);
	expect_success(fd, 0);
}
END_TEST

START_TEST(to_have_synced_is_waited_for)
{
	world.node->readiness.state = READINESS_INITIALIZED;

	int fd = world_begin(&world, WAIT("1", "\"synced\":true"));

	ck_assert(!world_has_answer(&world, fd));
	world.node->readiness.state = READINESS_SYNCED;
	end_turn();
	expect_success(fd, 0);
}
END_TEST

START_TEST(all_members_must_tell_the_state_of_now)
{
	struct member *two = join(2);
	struct member *three = join(3);
	int fd = world_begin(&world, WAIT("1", "\"converged\":true"));

	tell(two, world.node->store.fingerprint);
	ck_assert(!world_has_answer(&world, fd));
	tell(three, world.node->store.fingerprint + 1);
	ck_assert(!world_has_answer(&world, fd));
	tell(three, world.node->store.fingerprint);
	expect_success(fd, 0);
}
END_TEST

START_TEST(what_was_told_before_a_write_does_not_count)
{
	tell(join(2), world.node->store.fingerprint);
	write_key("a", "1");

	int fd = world_begin(
		&world, WAIT("1", "\"converged\":true,\"timeout_ms\":1000"));

	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1000);
	end_turn();
	expect_timeout(fd, "0 of 1 other live members have reported the same state");
}
END_TEST

START_TEST(members_are_asked_rather_than_awaited)
{
	join(2);

	uint64_t sent_before = world.node->outbox.put_size;
	int fd = world_begin(&world, WAIT("1", "\"converged\":true"));
	uint64_t sent_first = world.node->outbox.put_size;

	ck_assert_uint_gt(sent_first, sent_before);
	end_turn();
	ck_assert(!world_has_answer(&world, fd));
	ck_assert_uint_eq(world.node->outbox.put_size, sent_first);
	pass_ms(20);
	end_turn();
	ck_assert(!world_has_answer(&world, fd));
	ck_assert_uint_gt(world.node->outbox.put_size, sent_first);
	close(fd);
}
END_TEST

START_TEST(all_that_is_asked_for_must_be_true_at_once)
{
	int fd = world_begin(&world, WAIT("1", "\"members\":2,\"key\":\"a\""));

	write_key("a", "1");
	ck_assert(!world_has_answer(&world, fd));
	ck_assert_int_eq(node_delete(world.node, bytes_of_string("a"),
				 (struct version){0}, world.now, NULL),
		ERR_OK);
	join(2);
	ck_assert(!world_has_answer(&world, fd));
	write_key("a", "2");
	expect_success(fd, 0);
}
END_TEST

START_TEST(a_timeout_tells_what_was_missing)
{
	world.node->readiness.state = READINESS_INITIALIZED;
	join(2);
	write_key("a", "1");

	int fd = world_begin(&world, WAIT("1", "\"synced\":true,\"members\":3,"
					       "\"converged\":true,\"key\":\"a\","
					       "\"value\":\"2\",\"timeout_ms\":50"));

	pass_ms(49);
	end_turn();
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1);
	end_turn();
	expect_timeout(fd,
		"this node has just started and is looking for peers with newer "
		"data; 2 of 3 members are alive; 0 of 1 other live members have "
		"reported the same state; the key a has a different value");
}
END_TEST

START_TEST(a_key_too_long_for_the_message_is_cut)
{
	char request[700];
	char key[513];

	memset(key, 'k', 512);
	key[512] = '\0';
	snprintf(request, sizeof(request), WAIT("1", "\"key\":\"%s\",\"timeout_ms\":1"),
		key);

	int fd = world_begin(&world, request);

	pass_ms(1);
	end_turn();

	json_t *answer = world_hear(&world, fd);
	const char *message = text_at(json_object_get(answer, "error"), "message");

	ck_assert_int_eq(strncmp(message, "the key kkk", 11), 0);
	json_decref(answer);
	close(fd);
}
END_TEST

START_TEST(nothing_looks_when_nobody_waits)
{
	const struct control *control = world.control;
	int fd = world_begin(&world, WAIT("1", "\"key\":\"a\""));

	ck_assert_uint_eq(control->wait_count, 1);
	write_key("a", "1");
	expect_success(fd, 0);
	ck_assert_uint_eq(control->wait_count, 0);
	fd = world_begin(&world, WAIT("1", "\"key\":\"b\""));
	ck_assert_uint_eq(control->wait_count, 1);
	close(fd);
	pass_ms(CONTROL_LOOK_MS);
	end_turn();
	world_turn(&world);
	ck_assert_uint_eq(control->wait_count, 0);
}
END_TEST

START_TEST(others_are_answered_while_one_waits)
{
	int fd = world_begin(&world, WAIT("1", "\"key\":\"a\"") GET("2", "b") "\n");

	ck_assert_int_eq(world_code(&world, "kv.get", "{\"key\":\"b\"}"), 1);
	ck_assert(!world_has_answer(&world, fd));
	ck_assert_int_eq(
		world_code(&world, "kv.set", "{\"key\":\"a\",\"value\":\"1\"}"), 0);
	end_turn();

	char *text = world_read_lines(&world, fd, 2);
	json_t *lines = parse_lines(text);

	ck_assert_int_eq(number_at(answer_at(lines, 0), "id"), 1);
	check_error(answer_at(lines, 1), 1, "not_found");
	json_decref(lines);
	free(text);
	close(fd);
}
END_TEST

START_TEST(what_cannot_be_waited_for_is_refused)
{
	static const struct {
		const char *params;
		int code;
	} cases[] = {
		{"{}", 2},
		{"{\"synced\":false}", 2},
		{"{\"value\":\"1\",\"members\":1}", 2},
		{"{\"key\":\"a\",\"value\":\"1\",\"value_b64\":\"MQ==\"}", 2},
		{"{\"key\":\"a\\n\"}", 2},
		{"{\"key\":\"@\"}", 2},
		{"{\"key\":\"a\",\"fact\":\"b\",\"value\":\"1\"}", 2},
		{"{\"members\":1,\"newer\":\"0000000000000001-0000000000000001\"}", 2},
		{"{\"gone\":\"a\\n\"}", 2},
		{"{\"fact\":\"a\\n\"}", 2},
		{"{\"members\":0}", -32602},
		{"{\"key\":\"\"}", -32602},
		{"{\"key\":\"a\",\"timeout_ms\":86400001}", -32602},
	};

	for (size_t i = 0; i < countof(cases); i++) {
		ck_assert_msg(world_code(&world, "cluster.wait", cases[i].params) ==
				      cases[i].code,
			"%s", cases[i].params);
	}
}
END_TEST

/* --- requests that wait until the node is ready --- */

#define REQUEST(method, params)                                                       \
	"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"" method "\",\"params\":{" params \
	"}}\n"
#define KEY "\"key\":\"a\""
#define NEW_VALUE ",\"value\":\"new\""
#define LOCAL ",\"wait\":\"local\""

/* Starts the server anew, on a node in that state which has the key "a". */
static void
restart_as(enum readiness_state state)
{
	write_key("a", "old");
	control_free(world.control);
	world.node->readiness.state = state;
	world_start(&world);
}

static void
become(enum readiness_state state)
{
	world.node->readiness.state = state;
	end_turn();
	world_turn(&world);
}

static void
expect_not_ready(int fd, const char *part)
{
	json_t *answer = world_hear(&world, fd);
	const char *message = text_at(json_object_get(answer, "error"), "message");

	check_error(answer, 4, "not_ready");
	ck_assert_msg(strstr(message, part) != NULL, "%s", message);
	json_decref(answer);
	close(fd);
}

static bool
has_old_value(void)
{
	struct item item;

	return node_get(world.node, bytes_of_string("a"), false, &item) == ERR_OK &&
	       bytes_equal(item.value, bytes_of_string("old"));
}

static const struct {
	const char *request;
	enum readiness_state needs;
} gated[] = {
	{REQUEST("kv.get", KEY), READINESS_SYNCED},
	{REQUEST("kv.get", "\"key\":\"absent\""), READINESS_SYNCED},
	{REQUEST("kv.get", "\"key\":\"@web2/a\""), READINESS_SYNCED},
	{REQUEST("kv.list", ""), READINESS_SYNCED},
	{REQUEST("kv.watch", ""), READINESS_SYNCED},
	{REQUEST("kv.reach", KEY), READINESS_SYNCED},
	{REQUEST("history.list", KEY), READINESS_SYNCED},
	{REQUEST("cluster.wait", KEY), READINESS_SYNCED},
	{REQUEST("kv.touch", KEY ",\"ttl_ms\":9"), READINESS_SYNCED},
	{REQUEST("kv.delete", "\"key\":\"absent\""), READINESS_SYNCED},
	{REQUEST("kv.set", KEY NEW_VALUE ",\"ephemeral\":true,\"if_absent\":true"),
		READINESS_SYNCED},
	{REQUEST("kv.set", KEY NEW_VALUE), READINESS_SYNCED},
	{REQUEST("kv.delete", KEY), READINESS_SYNCED},
	{REQUEST("kv.get", KEY LOCAL), READINESS_UNINITIALIZED},
	{REQUEST("kv.list", "\"limit\":1" LOCAL), READINESS_UNINITIALIZED},
	{REQUEST("kv.set", KEY NEW_VALUE LOCAL), READINESS_UNINITIALIZED},
	{REQUEST("cluster.wait", KEY LOCAL), READINESS_UNINITIALIZED},
	{REQUEST("kv.get", "\"key\":\"@web1/a\""), READINESS_UNINITIALIZED},
	{REQUEST("kv.get", "\"key\":\"invalid\\n\""), READINESS_UNINITIALIZED},
	{REQUEST("kv.set", "\"key\":\"@self/a\"" NEW_VALUE), READINESS_UNINITIALIZED},
	{REQUEST("kv.set", KEY NEW_VALUE ",\"ephemeral\":true"),
		READINESS_UNINITIALIZED},
	{REQUEST("kv.watch", "\"changes_only\":true"), READINESS_UNINITIALIZED},
	{REQUEST("member.list", ""), READINESS_UNINITIALIZED},
};

START_TEST(a_request_waits_for_the_state_that_it_needs)
{
	enum readiness_state state =
		_i % 2 == 0 ? READINESS_UNINITIALIZED : READINESS_INITIALIZED;
	int fd;

	restart_as(state);
	fd = world_begin(&world, gated[_i / 2].request);
	while (state < gated[_i / 2].needs) {
		ck_assert(!world_has_answer(&world, fd));
		ck_assert(has_old_value());
		become(++state);
	}
	ck_assert(world_has_answer(&world, fd));
	close(fd);
	world_turn(&world);
	ck_assert_uint_eq(world.control->wait_count, 0);
}
END_TEST

START_TEST(an_uninitialized_node_tells_the_reason_within_5_s)
{
	int fd;

	restart_as(READINESS_UNINITIALIZED);
	fd = world_begin(&world, REQUEST("kv.set", KEY NEW_VALUE));
	pass_ms(4500);
	expect_not_ready(fd, "nothing was written: this ");
	ck_assert(has_old_value());
}
END_TEST

START_TEST(a_read_outlasts_the_wait_of_a_lone_survivor)
{
	int fd;

	restart_as(READINESS_INITIALIZED);
	fd = world_begin(&world, REQUEST("kv.get", KEY));
	pass_ms(7000);
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(GATE_UNSYNCED_TIMEOUT_MS - 7000);
	expect_not_ready(fd, "nothing was read: this ");
}
END_TEST

START_TEST(a_request_chooses_its_timeout)
{
	static const char *const requests[] = {
		REQUEST("kv.list", "\"timeout_ms\":300"),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"timeout_ms\":300,\"method\":\"kv."
		"list\"}\n",
	};
	int fd;

	restart_as(READINESS_INITIALIZED);
	fd = world_begin(&world, requests[_i]);
	pass_ms(299);
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1);
	expect_not_ready(fd, "nothing was read");
}
END_TEST

START_TEST(requests_that_arrive_together_wait_only_once)
{
	int fd;

	restart_as(READINESS_UNINITIALIZED);
	fd = world_begin(
		&world, GET("0", "a") "\n[" GET("1", "a") "," GET("2", "a") "]\n");
	pass_ms(GATE_UNINITIALIZED_TIMEOUT_MS);

	char *text = world_read_lines(&world, fd, 2);
	json_t *lines = parse_lines(text);

	check_error(answer_at(answer_at(lines, 1), 1), 4, "not_ready");
	json_decref(lines);
	free(text);
	close(fd);
}
END_TEST

START_TEST(a_write_that_was_given_up_does_not_run_later)
{
	int fd;

	restart_as(READINESS_UNINITIALIZED);
	fd = world_begin(&world,
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"awaited\":true,\"method\":\"kv.set\","
		"\"params\":{" KEY NEW_VALUE "}}\n");
	close(fd);
	become(READINESS_SYNCED);
	ck_assert(has_old_value());
}
END_TEST

START_TEST(a_reload_causes_no_wait)
{
	int fd;

	world.was_synced = true;
	restart_as(READINESS_INITIALIZED);
	fd = world_begin(&world, REQUEST("kv.get", KEY));
	ck_assert(world_has_answer(&world, fd));
	close(fd);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_wait");
	TCase *tcase = add_case(suite, "control_wait");

	tcase_add_checked_fixture(tcase, world_set_up, world_tear_down);
	tcase_add_test(tcase, what_is_true_already_is_answered_at_once);
	tcase_add_test(tcase, a_key_is_waited_for);
	tcase_add_test(tcase, a_value_is_waited_for);
	tcase_add_test(tcase, an_empty_value_is_a_value);
	tcase_add_test(tcase, a_newer_version_is_waited_for);
	tcase_add_test(tcase, the_end_of_a_key_is_waited_for);
	tcase_add_test(tcase, what_the_node_has_not_heard_of_yet_is_not_gone);
	tcase_add_test(tcase, a_fact_of_all_members_is_waited_for);
	tcase_add_test(tcase, facts_are_not_looked_at_with_every_change);
	tcase_add_test(tcase, members_that_lack_the_fact_are_named);
	tcase_add_test(tcase, members_are_waited_for);
	tcase_add_test(tcase, to_have_synced_is_waited_for);
	tcase_add_test(tcase, all_members_must_tell_the_state_of_now);
	tcase_add_test(tcase, what_was_told_before_a_write_does_not_count);
	tcase_add_test(tcase, members_are_asked_rather_than_awaited);
	tcase_add_test(tcase, all_that_is_asked_for_must_be_true_at_once);
	tcase_add_test(tcase, a_timeout_tells_what_was_missing);
	tcase_add_test(tcase, a_key_too_long_for_the_message_is_cut);
	tcase_add_test(tcase, nothing_looks_when_nobody_waits);
	tcase_add_test(tcase, others_are_answered_while_one_waits);
	tcase_add_test(tcase, what_cannot_be_waited_for_is_refused);
	tcase_add_loop_test(tcase, a_request_waits_for_the_state_that_it_needs, 0,
		2 * (int)countof(gated));
	tcase_add_test(tcase, an_uninitialized_node_tells_the_reason_within_5_s);
	tcase_add_test(tcase, a_read_outlasts_the_wait_of_a_lone_survivor);
	tcase_add_loop_test(tcase, a_request_chooses_its_timeout, 0, 2);
	tcase_add_test(tcase, requests_that_arrive_together_wait_only_once);
	tcase_add_test(tcase, a_write_that_was_given_up_does_not_run_later);
	tcase_add_test(tcase, a_reload_causes_no_wait);
	return run_suite(suite);
}
