/* SPDX-License-Identifier: MIT */
#include "control/clients/ephemeral.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "control_world.h"
#include "control/clients/server.h"
#include "run.h"

static struct world world;
static int holder; /* a connection that stays open */

static void
set_up(void)
{
	world_open(&world);
	holder = world_connect(&world);
}

static void
tear_down(void)
{
	if (holder >= 0)
		close(holder);
	world_close(&world);
}

/* A request over the connection that stays open; the answer's "result" or "error". */
static json_t *
ask(const char *method, const char *params, const char *part)
{
	char request[512];
	int len = snprintf(request, sizeof(request),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"%s\",\"params\":%s}\n",
		method, params);

	world_send(&world, holder, request, (size_t)len);

	char *text = world_read_lines(&world, holder, 1);
	json_t *answers = parse_lines(text);
	json_t *answer = json_incref(json_object_get(json_array_get(answers, 0), part));

	ck_assert_msg(json_is_object(answer), "%s", text);
	free(text);
	json_decref(answers);
	return answer;
}

static void
hold(const char *key)
{
	char params[128];

	snprintf(params, sizeof(params),
		"{\"key\":\"%s\",\"value\":\"v\",\"ephemeral\":true}", key);
	json_decref(ask("kv.set", params, "result"));
}

static void
hang_up(void)
{
	close(holder);
	holder = -1;
	world_turn(&world);
}

static bool
has(const char *key, const char *value)
{
	struct item item;

	return node_get(world.node, bytes_of_string(key), false, &item) == ERR_OK &&
	       bytes_equal(item.value, bytes_of_string(value));
}

static void
pass_ms(uint64_t ms)
{
	world.now.mono_us += ms * MS_US;
	world.now.wall_ms += ms;
	node_tick(world.node, world.now);
}

/* --- over a connection --- */

START_TEST(an_ephemeral_key_goes_with_its_connection)
{
	hold("k");
	ck_assert(has("k", "v"));
	world.settle_count = 0;
	hang_up();
	ck_assert(!has("k", "v"));
	ck_assert_uint_ge(world.settle_count, 1);
}
END_TEST

START_TEST(a_half_closed_connection_is_over)
{
	json_decref(world_result(&world, "kv.set",
		"{\"key\":\"k\",\"value\":\"v\",\"ephemeral\":true}"));
	ck_assert(!has("k", "v"));
}
END_TEST

START_TEST(it_lives_for_as_long_as_the_connection)
{
	hold("k");
	pass_ms(UINT64_C(100) * 24 * 3600 * SECOND_MS);
	ck_assert(has("k", "v"));
	hang_up();
	ck_assert(!has("k", "v"));
}
END_TEST

START_TEST(an_ephemeral_key_is_told_from_others)
{
	hold("k");
	world_put(&world, "other", "v");

	json_t *item = ask("kv.get", "{\"key\":\"k\"}", "result");

	ck_assert(json_is_true(json_object_get(item, "ephemeral")));
	json_decref(item);
	item = ask("kv.get", "{\"key\":\"other\"}", "result");
	ck_assert_ptr_null(json_object_get(item, "ephemeral"));
	json_decref(item);
}
END_TEST

START_TEST(the_value_of_another_stays)
{
	hold("k");
	world_put(&world, "k", "other");
	hang_up();
	ck_assert(has("k", "other"));
}
END_TEST

START_TEST(what_the_connection_writes_for_good_stays)
{
	hold("k");
	hold("j");
	json_decref(ask("kv.set", "{\"key\":\"k\",\"value\":\"w\"}", "result"));
	json_decref(ask("kv.touch", "{\"key\":\"j\",\"ttl_ms\":0}", "result"));
	hang_up();
	ck_assert(has("k", "w"));
	ck_assert(has("j", "v"));
}
END_TEST

START_TEST(what_was_refused_is_not_held)
{
	world_put(&world, "k", "other");

	json_t *error = ask("kv.set",
		"{\"key\":\"k\",\"value\":\"v\",\"ephemeral\":true,\"if_absent\":true}",
		"error");

	ck_assert_int_eq(number_at(error, "code"), 5);
	json_decref(error);
	hang_up();
	ck_assert(has("k", "other"));
}
END_TEST

START_TEST(a_connection_holds_so_many_and_no_more)
{
	hold("a");
	hold("b");
	hold("a");

	json_t *error = ask("kv.set",
		"{\"key\":\"c\",\"value\":\"v\",\"ephemeral\":true}", "error");

	ck_assert_int_eq(number_at(error, "code"), 7);
	ck_assert_str_eq(text_at(json_object_get(error, "data"), "reason"), "quota");
	ck_assert(!has("c", "v"));
	json_decref(error);
	json_decref(ask("kv.delete", "{\"key\":\"b\"}", "result"));
	hold("c");
}
END_TEST

static const char *const refused[] = {
	"{\"key\":\"c\",\"value\":\"v\",\"ephemeral\":true,\"ttl_ms\":5}",
	"{\"key\":\"@self/c\",\"value\":\"v\",\"ephemeral\":true}",
	"{\"key\":\"@self/c\",\"value\":\"v\",\"ephemeral\":true,\"wait\":\"all\"}",
};

START_TEST(a_ttl_and_a_fact_are_refused)
{
	json_t *error = ask("kv.set", refused[_i], "error");

	ck_assert_int_eq(number_at(error, "code"), 2);
	ck_assert(!has("c", "v"));
	ck_assert(!has("@web1/c", "v"));
	json_decref(error);
}
END_TEST

/* --- written by somebody else --- */

#define LOST(key)                                                                \
	"{\"jsonrpc\":\"2.0\",\"method\":\"kv.lost\",\"params\":{\"key\":\"" key \
	"\"}}\n"

static void
check_told(const char *wanted)
{
	char *text = world_read_lines(&world, holder, 1);

	ck_assert_str_eq(text, wanted);
	free(text);
}

static void
check_silence(void)
{
	char byte;

	world_turn(&world);
	ck_assert_int_eq(recv(holder, &byte, 1, MSG_DONTWAIT), -1);
}

START_TEST(what_another_node_writes_is_lost_and_told_at_once)
{
	hold("j");
	hold("k");
	world_put(&world, "k", "other");
	control_node_turned(world.control);
	check_told(LOST("k"));
	world_put(&world, "k", "another");
	control_node_turned(world.control);
	check_silence();
	hang_up();
	ck_assert(has("k", "another"));
	ck_assert(!has("j", "v"));
}
END_TEST

START_TEST(a_lock_that_the_node_gives_up_is_told_and_stays)
{
	hold("k");
	control_lost(world.control, bytes_of_string("never"));
	check_silence();
	control_lost(world.control, bytes_of_string("k"));
	check_told(LOST("k"));
	hang_up();
	ck_assert(has("k", "v"));
}
END_TEST

static const struct {
	const char *method;
	const char *params;
} writes[] = {
	{"kv.set", "{\"key\":\"k\",\"value\":\"w\"}"},
	{"kv.touch", "{\"key\":\"k\",\"ttl_ms\":0}"},
	{"kv.delete", "{\"key\":\"k\"}"},
};

START_TEST(so_is_what_another_connection_writes)
{
	hold("k");
	world_do(&world, writes[_i].method, writes[_i].params);
	check_told(LOST("k"));
}
END_TEST

START_TEST(a_key_is_held_by_whoever_wrote_it_last)
{
	int first = holder;

	hold("k");
	holder = world_connect(&world);
	hold("k");
	close(first);
	world_turn(&world);
	ck_assert(has("k", "v"));
	hang_up();
	ck_assert(!has("k", "v"));
}
END_TEST

START_TEST(a_loss_that_was_not_told_is_forgotten_with_the_connection)
{
	hold("k");
	control_lost(world.control, bytes_of_string("k"));
	control_free(world.control);
	world.control = NULL;
}
END_TEST

/* --- the daemon starts again in place --- */

static void
begin_anew(void)
{
	control_hand_over(world.control, true, world.listening);
	control_free(world.control);
	close(holder);
	world_start(&world);
	close(world.listening[0]);
	close(world.listening[1]);
	holder = world_connect(&world);
}

START_TEST(it_waits_for_its_client_after_a_reload)
{
	json_t *before;
	json_t *after;

	hold("gone");
	before = ask("kv.set", "{\"key\":\"back\",\"value\":\"v\",\"ephemeral\":true}",
		"result");
	begin_anew();
	ck_assert(has("gone", "v"));
	after = ask("kv.set", "{\"key\":\"back\",\"value\":\"v\",\"ephemeral\":true}",
		"result");
	ck_assert_msg(json_equal(before, after), "others hear of no write");
	json_decref(before);
	json_decref(after);
	event_active(world.control->return_end, EV_TIMEOUT, 0);
	world_turn(&world);
	ck_assert(!has("gone", "v"));
	ck_assert(has("back", "v"));
	hang_up();
	ck_assert(!has("back", "v"));
}
END_TEST

START_TEST(another_value_is_written_after_a_reload)
{
	hold("k");
	begin_anew();
	json_decref(ask("kv.set", "{\"key\":\"k\",\"value\":\"w\",\"ephemeral\":true}",
		"result"));
	ck_assert(has("k", "w"));
}
END_TEST

/* --- restoring --- */

/* Holds the key "k" on a connection that ends, and returns its version. */
static struct version
hold_and_hang_up(void)
{
	struct item item;

	hold("k");
	ck_assert_int_eq(
		node_get(world.node, bytes_of_string("k"), false, &item), ERR_OK);
	hang_up();
	holder = world_connect(&world);
	pass_ms(1000);
	return item.version;
}

/* Returns the code of the error, or 0. */
static int
restore(struct version version, const char *more)
{
	char text[VERSION_TEXT_SIZE];
	char request[256];
	int len = snprintf(request, sizeof(request),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"kv.set\",\"params\":"
		"{\"key\":\"k\",\"value\":\"v\",\"restores\":\"%s\"%s}}\n",
		version_format(version, text), more);

	world_send(&world, holder, request, (size_t)len);

	json_t *answer = world_hear(&world, holder);
	json_int_t code = json_integer_value(
		json_object_get(json_object_get(answer, "error"), "code"));

	json_decref(answer);
	return (int)code;
}

#define EPHEMERAL ",\"ephemeral\":true"

START_TEST(a_restored_key_keeps_its_timestamp)
{
	struct version old = hold_and_hang_up();

	ck_assert_int_eq(restore(old, EPHEMERAL), 0);
	ck_assert(has("k", "v"));
	ck_assert_uint_eq(
		node_key_stamp(world.node, bytes_of_string("k")), old.stamp + 2);
	hang_up();
	ck_assert(!has("k", "v"));
}
END_TEST

START_TEST(a_restore_whose_response_was_lost_can_be_repeated)
{
	struct version old = hold_and_hang_up();

	ck_assert_int_eq(restore(old, EPHEMERAL), 0);
	ck_assert_int_eq(restore(old, EPHEMERAL), 0);
	hang_up();
	holder = world_connect(&world);
	ck_assert_int_eq(restore(old, EPHEMERAL), 0);
	ck_assert(has("k", "v"));
}
END_TEST

START_TEST(a_restore_does_not_undo_a_later_write_or_delete)
{
	struct version old = hold_and_hang_up();

	world_put(&world, "k", "later");
	ck_assert_int_eq(restore(old, EPHEMERAL), 5);
	ck_assert(has("k", "later"));
	world_do(&world, "kv.delete", "{\"key\":\"k\"}");
	ck_assert_int_eq(restore(old, EPHEMERAL), 5);
	ck_assert(!has("k", "v"));
}
END_TEST

START_TEST(nor_a_write_of_the_same_millisecond)
{
	struct item item;

	hold("k");
	ck_assert_int_eq(
		node_get(world.node, bytes_of_string("k"), false, &item), ERR_OK);
	hang_up();
	holder = world_connect(&world);
	world_put(&world, "k", "later");
	ck_assert_int_eq(restore(item.version, EPHEMERAL), 5);
}
END_TEST

/* As after `rumor accept --force`. */
START_TEST(nor_an_older_value_of_another_cluster)
{
	world_put(&world, "k", "theirs");

	uint64_t stamp = node_key_stamp(world.node, bytes_of_string("k"));

	ck_assert_int_eq(restore((struct version){stamp + 100, 1}, EPHEMERAL), 5);
	ck_assert(has("k", "theirs"));
}
END_TEST

START_TEST(a_restore_cannot_choose_a_future_timestamp)
{
	ck_assert_int_eq(restore((struct version){UINT64_MAX - 2, 1}, EPHEMERAL), 0);
	world_put(&world, "k", "later");
	ck_assert(has("k", "later"));
}
END_TEST

START_TEST(only_a_plain_ephemeral_write_restores)
{
	struct version old = hold_and_hang_up();

	ck_assert_int_eq(restore(old, ""), 2);
	ck_assert_int_eq(restore(old, EPHEMERAL ",\"if_absent\":true"), 2);
	ck_assert_int_eq(restore(old, EPHEMERAL ",\"wait\":\"majority\""), 2);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control_ephemeral");
	TCase *tcase = add_case(suite, "ephemeral keys");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, an_ephemeral_key_goes_with_its_connection);
	tcase_add_test(tcase, a_half_closed_connection_is_over);
	tcase_add_test(tcase, it_lives_for_as_long_as_the_connection);
	tcase_add_test(tcase, an_ephemeral_key_is_told_from_others);
	tcase_add_test(tcase, the_value_of_another_stays);
	tcase_add_test(tcase, what_the_connection_writes_for_good_stays);
	tcase_add_test(tcase, what_was_refused_is_not_held);
	tcase_add_test(tcase, a_connection_holds_so_many_and_no_more);
	tcase_add_loop_test(tcase, a_ttl_and_a_fact_are_refused, 0, 3);
	tcase_add_test(tcase, what_another_node_writes_is_lost_and_told_at_once);
	tcase_add_test(tcase, a_lock_that_the_node_gives_up_is_told_and_stays);
	tcase_add_loop_test(tcase, so_is_what_another_connection_writes, 0, 3);
	tcase_add_test(tcase, a_key_is_held_by_whoever_wrote_it_last);
	tcase_add_test(
		tcase, a_loss_that_was_not_told_is_forgotten_with_the_connection);
	tcase_add_test(tcase, it_waits_for_its_client_after_a_reload);
	tcase_add_test(tcase, another_value_is_written_after_a_reload);
	tcase_add_test(tcase, a_restored_key_keeps_its_timestamp);
	tcase_add_test(tcase, a_restore_whose_response_was_lost_can_be_repeated);
	tcase_add_test(tcase, a_restore_does_not_undo_a_later_write_or_delete);
	tcase_add_test(tcase, nor_a_write_of_the_same_millisecond);
	tcase_add_test(tcase, nor_an_older_value_of_another_cluster);
	tcase_add_test(tcase, a_restore_cannot_choose_a_future_timestamp);
	tcase_add_test(tcase, only_a_plain_ephemeral_write_restores);
	return run_suite(suite);
}
