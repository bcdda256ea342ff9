/* SPDX-License-Identifier: MIT */
#include "control/methods/methods.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "control/clients/server.h"
#include "control_world.h"
#include "gossip/node_parts.h"
#include "run.h"
#include "sample.h"

/* The node of the world knows n2, which runs here too and which its streams reach when
 * a test says so. */
static struct world world;
static struct node *peer;

#define DIFF(id, params)                  \
	"{\"jsonrpc\":\"2.0\",\"id\":" id \
	",\"method\":\"cluster.diff\",\"params\":{" params "}}\n"
#define DIFF_N2 DIFF("1", "\"node\":\"n2\"")

static void
settle_peer(void)
{
	while (node_take_output(peer) != NULL) {
	}
}

static void
set_up(void)
{
	struct settings settings = sample_settings(2);

	world_open(&world);
	settings.cluster = "test";
	settings.init = INIT_JOINED;
	peer = node_new(&settings, world.now);
	sample_join(world.node, 2, world.now);
	world_settle(&world);
	settle_peer();
}

static void
tear_down(void)
{
	world_close(&world);
	node_free(peer);
}

static void
write_on(struct node *node, const char *key)
{
	struct write write = {
		.key = bytes_of_string(key),
		.value = bytes_of_string("v"),
	};

	ck_assert_int_eq(node_set(node, &write, world.now, NULL), ERR_OK);
}

static void
settle(void)
{
	world_settle(&world);
	settle_peer();
}

/* What one node says on its side of the stream; false when it says nothing. */
static bool
carry(struct node *from, uint32_t out, struct node *to, uint32_t in)
{
	uint8_t bytes[16384];
	bool moved = false;
	size_t len;

	while ((len = node_stream_fill(from, out, bytes, sizeof(bytes))) > 0) {
		moved = true;
		if (node_stream_receive(to, in, bytes_of(bytes, len), world.now) !=
			ERR_OK)
			return false;
	}
	settle();
	return moved;
}

/* The stream that is asked for gets through, until both have said everything. */
static void
connect_peer(void)
{
	struct address address = sample_address(1);
	uint32_t ours = world.stream;
	uint32_t theirs;

	ck_assert_uint_ne(ours, 0);
	ck_assert_int_eq(
		node_stream_accept(peer, &address, world.now, &theirs), ERR_OK);
	node_stream_connected(world.node, ours, world.now);
	while (carry(world.node, ours, peer, theirs) ||
		carry(peer, theirs, world.node, ours)) {
	}
	world.stream = 0;
}

/* So many lines, of which the connection says no more. */
static json_t *
hear(int fd, size_t line_count)
{
	char *text = world_read_lines(&world, fd, line_count);
	json_t *lines = parse_lines(text);

	free(text);
	ck_assert_uint_eq(json_array_size(lines), line_count);
	ck_assert(!world_has_answer(&world, fd));
	return lines;
}

static bool
is_diffing(void)
{
	return exchanges_are_opening(&world.node->exchanges);
}

static const json_t *
result_at(const json_t *lines, size_t index)
{
	check_result(answer_at(lines, index));
	return json_object_get(answer_at(lines, index), "result");
}

static void
expect_counts(const json_t *result, json_int_t ours_newer, json_int_t theirs_newer)
{
	ck_assert_int_eq(number_at(result, "count"), ours_newer + theirs_newer);
	ck_assert_int_eq(number_at(result, "ours_newer"), ours_newer);
	ck_assert_int_eq(number_at(result, "theirs_newer"), theirs_newer);
}

/* The peer does not know the node of the world. */
#define MEMBER_COUNT 1

/* --- what is told --- */

static const json_t *
item_at(const json_t *lines, size_t index)
{
	const json_t *line = answer_at(lines, index);

	ck_assert_str_eq(text_at(line, "method"), "cluster.diff.item");
	ck_assert_ptr_null(json_object_get(line, "id"));
	return json_object_get(line, "params");
}

START_TEST(each_difference_is_a_notification)
{
	write_on(world.node, "ours");
	write_on(peer, "theirs");

	struct item item;
	char version[VERSION_TEXT_SIZE];
	int fd = world_begin(&world, DIFF_N2);

	ck_assert(!world_has_answer(&world, fd));
	connect_peer();

	json_t *lines = hear(fd, 2 + MEMBER_COUNT + 1);
	const json_t *ours = item_at(lines, 0);
	const json_t *theirs = item_at(lines, 1);

	ck_assert_int_eq(number_at(ours, "id"), 1);
	ck_assert_str_eq(text_at(ours, "key"), "ours");
	ck_assert_str_eq(text_at(ours, "newer"), "ours");
	ck_assert_ptr_null(json_object_get(ours, "theirs"));
	ck_assert_int_eq(
		node_get(world.node, bytes_of_string("ours"), false, &item), ERR_OK);
	ck_assert_str_eq(text_at(ours, "ours"), version_format(item.version, version));
	ck_assert_str_eq(text_at(theirs, "key"), "theirs");
	ck_assert_str_eq(text_at(theirs, "newer"), "theirs");
	ck_assert_ptr_null(json_object_get(theirs, "ours"));
	ck_assert_int_eq(
		node_get(peer, bytes_of_string("theirs"), false, &item), ERR_OK);
	ck_assert_str_eq(
		text_at(theirs, "theirs"), version_format(item.version, version));
	json_decref(lines);
	close(fd);
}
END_TEST

START_TEST(members_are_told_by_name_and_id)
{
	sample_join(peer, 3, world.now);

	int fd = world_begin(&world, DIFF_N2);

	connect_peer();

	json_t *lines = hear(fd, MEMBER_COUNT + 2);
	bool is_first_ours = strcmp(text_at(item_at(lines, 0), "newer"), "ours") == 0;
	const json_t *ours = item_at(lines, is_first_ours ? 0 : 1);
	const json_t *theirs = item_at(lines, is_first_ours ? 1 : 0);

	ck_assert_ptr_null(json_object_get(ours, "key"));
	ck_assert_str_eq(text_at(json_object_get(ours, "member"), "name"), "web1");
	ck_assert_str_eq(text_at(json_object_get(ours, "member"), "id"),
		"abcd0000000000000000000000000000");
	ck_assert_str_eq(text_at(theirs, "newer"), "theirs");
	ck_assert_str_eq(text_at(json_object_get(theirs, "member"), "name"), "n3");
	expect_counts(result_at(lines, MEMBER_COUNT + 1), 1, 1);
	json_decref(lines);
	close(fd);
}
END_TEST

START_TEST(more_than_the_output_takes_is_told_in_portions)
{
	size_t count = 4000;
	char key[300];

	for (size_t i = 0; i < count; i++) {
		snprintf(key, sizeof(key), "%0200zu", i);
		write_on(peer, key);
	}
	settle_peer();

	int fd = world_begin(&world, DIFF_N2);

	connect_peer();

	json_t *lines = hear(fd, count + MEMBER_COUNT + 1);

	for (size_t i = 0; i < count; i++) {
		snprintf(key, sizeof(key), "%0200zu", i);
		ck_assert_str_eq(text_at(item_at(lines, i), "key"), key);
	}
	expect_counts(result_at(lines, count + MEMBER_COUNT), MEMBER_COUNT,
		(json_int_t)count);
	json_decref(lines);
	close(fd);
}
END_TEST

/* --- waiting --- */

START_TEST(later_requests_wait_for_the_answer)
{
	write_on(world.node, "a");

	int fd = world_begin(&world, DIFF_N2 GET("2", "a") "\n" GET("3", "a") "\n");

	ck_assert(!world_has_answer(&world, fd));
	connect_peer();

	json_t *lines = hear(fd, 1 + MEMBER_COUNT + 3);

	for (size_t i = 0; i < 3; i++) {
		ck_assert_int_eq(
			number_at(answer_at(lines, 1 + MEMBER_COUNT + i), "id"),
			(json_int_t)i + 1);
	}
	json_decref(lines);
	close(fd);
}
END_TEST

START_TEST(others_are_answered_meanwhile)
{
	int fd = world_begin(&world, DIFF_N2);

	ck_assert_int_eq(world_code(&world, "kv.get", "{\"key\":\"a\"}"), 1);
	ck_assert(!world_has_answer(&world, fd));
	ck_assert(is_diffing());
	close(fd);
}
END_TEST

START_TEST(to_be_woken_for_nothing_changes_nothing)
{
	int fd = world_begin(&world, DIFF_N2);

	control_wake(world.control);
	ck_assert(!world_has_answer(&world, fd));
	control_wake(world.control);
	ck_assert(!world_has_answer(&world, fd));
	connect_peer();
	json_decref(hear(fd, MEMBER_COUNT + 1));
	close(fd);
}
END_TEST

START_TEST(a_client_that_ends_its_side_gets_the_answer)
{
	int fd = world_begin(&world, DIFF_N2);

	ck_assert_int_eq(shutdown(fd, SHUT_WR), 0);
	control_wake(world.control);
	ck_assert(!world_has_answer(&world, fd));
	connect_peer();

	char *text = world_read_all(&world, fd, NULL);
	json_t *lines = parse_lines(text);

	ck_assert_uint_eq(json_array_size(lines), MEMBER_COUNT + 1);
	json_decref(lines);
	free(text);
	close(fd);
}
END_TEST

START_TEST(the_diff_ends_with_its_client)
{
	struct control *control = world.control;

	control->look_ms = 10;

	int fd = world_begin(&world, DIFF_N2);

	ck_assert(is_diffing());
	if (_i == 1) {
		ck_assert_int_eq(shutdown(fd, SHUT_WR), 0);
		world_turn(&world);
	}
	close(fd);
	while (control->connection_count > 0)
		event_base_loop(world.base, EVLOOP_ONCE);
	ck_assert(!is_diffing());
}
END_TEST

START_TEST(two_clients_have_a_diff_each)
{
	int one = world_begin(&world, DIFF_N2);
	uint32_t stream = world.stream;
	int other = world_begin(&world, DIFF_N2);

	ck_assert_uint_ne(world.stream, stream);
	connect_peer();
	json_decref(hear(other, MEMBER_COUNT + 1));
	ck_assert(!world_has_answer(&world, one));
	world.stream = stream;
	connect_peer();
	json_decref(hear(one, MEMBER_COUNT + 1));
	close(one);
	close(other);
}
END_TEST

START_TEST(a_connection_can_ask_again)
{
	int fd = world_begin(&world, DIFF_N2);

	connect_peer();
	json_decref(hear(fd, MEMBER_COUNT + 1));
	world_send(&world, fd, DIFF_N2, strlen(DIFF_N2));
	ck_assert(!world_has_answer(&world, fd));
	connect_peer();
	json_decref(hear(fd, MEMBER_COUNT + 1));
	close(fd);
}
END_TEST

START_TEST(a_server_can_end_while_diffs_run)
{
	int one = world_begin(&world, DIFF_N2);
	int other = world_begin(&world, DIFF_N2);

	control_free(world.control);
	ck_assert(!is_diffing());
	world_start(&world);
	close(one);
	close(other);
}
END_TEST

/* --- errors --- */

static const struct {
	const char *params;
	int code;
	const char *reason;
} bad[] = {
	{"", RPC_INVALID_PARAMS, "invalid_params"},
	{"\"node\":\"\"", RPC_INVALID_PARAMS, "invalid_params"},
	{"\"node\":\"n2\",\"timeout_ms\":0", RPC_INVALID_PARAMS, "invalid_params"},
	{"\"node\":\"n2\",\"timeout_ms\":60001", RPC_INVALID_PARAMS, "invalid_params"},
	{"\"node\":\"n3\"", 1, "not_found"},
	{"\"node\":\"web1\"", 1, "not_found"},
};

START_TEST(who_cannot_be_asked_is_refused_at_once)
{
	char params[64];

	snprintf(params, sizeof(params), "{%s}", bad[_i].params);

	json_t *answer = world_call(&world, "cluster.diff", params);

	check_error(answer, bad[_i].code, bad[_i].reason);
	ck_assert(!is_diffing());
	json_decref(answer);
}
END_TEST

static void
expect_error(int fd, int code, const char *reason)
{
	json_t *lines = hear(fd, 1);

	check_error(answer_at(lines, 0), code, reason);
	ck_assert_int_eq(number_at(answer_at(lines, 0), "id"), 1);
	ck_assert_uint_eq(world.control->counters.requests_failed, 1);
	ck_assert(!is_diffing());
	json_decref(lines);
	close(fd);
}

START_TEST(a_member_without_tcp_is_unreachable)
{
	int fd = world_begin(&world, DIFF_N2);

	node_stream_closed(world.node, world.stream, world.now);
	settle();
	expect_error(fd, 3, "unreachable");
}
END_TEST

static void
pass_ms(uint64_t ms)
{
	world.now.mono_us += ms * MS_US;
	world.now.wall_ms += ms;
	control_wake(world.control);
}

START_TEST(a_member_has_ten_seconds)
{
	int fd = world_begin(&world, DIFF_N2);

	pass_ms(DIFF_TIMEOUT_MS - 1);
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1);
	expect_error(fd, 4, "timeout");
}
END_TEST

START_TEST(a_member_has_the_time_that_was_asked_for)
{
	int fd = world_begin(&world, DIFF("1", "\"node\":\"n2\",\"timeout_ms\":300"));

	pass_ms(299);
	ck_assert(!world_has_answer(&world, fd));
	pass_ms(1);
	expect_error(fd, 4, "timeout");
}
END_TEST

START_TEST(nobody_has_to_wake_who_is_late)
{
	struct control *control = world.control;

	control->look_ms = 10;

	int fd = world_begin(&world, DIFF_N2);

	world.now.mono_us += DIFF_TIMEOUT_MS * MS_US;

	/* The loop has a timer for it, so it need not be turned without waiting. */
	while (is_diffing())
		event_base_loop(world.base, EVLOOP_ONCE);
	expect_error(fd, 4, "timeout");
}
END_TEST

START_TEST(a_member_that_talks_nonsense_is_refused)
{
	int fd = world_begin(&world, DIFF_N2);

	node_stream_connected(world.node, world.stream, world.now);
	ck_assert_int_ne(node_stream_receive(world.node, world.stream,
				 bytes_of_string("HTTP/1.1 400 Bad Request\r\n\r\n..."
						 "..............................."),
				 world.now),
		ERR_OK);
	settle();

	json_t *lines = hear(fd, 1);

	ck_assert_int_eq(
		number_at(json_object_get(answer_at(lines, 0), "error"), "code"), 7);
	json_decref(lines);
	close(fd);
}
END_TEST

START_TEST(a_notification_diffs_nothing)
{
	int fd = world_begin(&world,
		"{\"jsonrpc\":\"2.0\",\"method\":\"cluster.diff\","
		"\"params\":{\"node\":\"n2\"}}\n" GET("2", "a") "\n");

	json_decref(hear(fd, 1));
	ck_assert(!is_diffing());
	close(fd);
}
END_TEST

START_TEST(the_read_only_socket_takes_it)
{
	int fd = world_connect_to(&world, world.read_only_path);

	world_send(&world, fd, DIFF_N2, strlen(DIFF_N2));
	ck_assert(!world_has_answer(&world, fd));
	connect_peer();
	json_decref(hear(fd, MEMBER_COUNT + 1));
	close(fd);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_diff");
	TCase *tcase = add_case(suite, "control_diff");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, each_difference_is_a_notification);
	tcase_add_test(tcase, members_are_told_by_name_and_id);
	tcase_add_test(tcase, more_than_the_output_takes_is_told_in_portions);
	tcase_add_test(tcase, later_requests_wait_for_the_answer);
	tcase_add_test(tcase, others_are_answered_meanwhile);
	tcase_add_test(tcase, to_be_woken_for_nothing_changes_nothing);
	tcase_add_test(tcase, a_client_that_ends_its_side_gets_the_answer);
	tcase_add_loop_test(tcase, the_diff_ends_with_its_client, 0, 2);
	tcase_add_test(tcase, two_clients_have_a_diff_each);
	tcase_add_test(tcase, a_connection_can_ask_again);
	tcase_add_test(tcase, a_server_can_end_while_diffs_run);
	tcase_add_loop_test(
		tcase, who_cannot_be_asked_is_refused_at_once, 0, (int)countof(bad));
	tcase_add_test(tcase, a_member_without_tcp_is_unreachable);
	tcase_add_test(tcase, a_member_has_ten_seconds);
	tcase_add_test(tcase, a_member_has_the_time_that_was_asked_for);
	tcase_add_test(tcase, nobody_has_to_wake_who_is_late);
	tcase_add_test(tcase, a_member_that_talks_nonsense_is_refused);
	tcase_add_test(tcase, a_notification_diffs_nothing);
	tcase_add_test(tcase, the_read_only_socket_takes_it);
	return run_suite(suite);
}
