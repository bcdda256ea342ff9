/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "program.h"
#include "run.h"

#define MEMBERS                                                                       \
	"{\"items\":[{\"name\":\"web1\",\"address\":\"192.0.2.1:7117\",\"state\":"    \
	"\"alive\","                                                                  \
	"\"rtt_ms\":null,\"last_heard_ms\":null,\"zone\":\"\",\"version\":\"0.1.0\"," \
	"\"agrees\":null,\"self\":true},"                                             \
	"{\"name\":\"b\\u001b\",\"address\":\"[2001:db8::1]:7117\",\"state\":"        \
	"\"dead\","                                                                   \
	"\"rtt_ms\":0.412,\"last_heard_ms\":75012,\"zone\":\"eu\",\"version\":\"0.1." \
	"0\","                                                                        \
	"\"agrees\":null,\"self\":false,\"gone_ms\":75999,\"forget_ms\":172800000}]}"

START_TEST(members_are_aligned_columns_without_gaps)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, MEMBERS)), "members");

	ASSERT_RUN(run, 0,
		"web1   alive  192.0.2.1:7117      -       -      -   0.1.0  self\n"
		"b\\x1b  dead   [2001:db8::1]:7117  0.41ms  1m15s  eu  0.1.0  gone for "
		"1m15s, forgotten in 2d0h\n",
		"");
}
END_TEST

START_TEST(members_have_a_header_and_colour_on_a_terminal_only)
{
	surroundings.terminal = "xterm";

	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, MEMBERS)), "members", "--state", "dead");

	ck_assert_int_eq(strncmp(run.out, "\033[1mNAME ", 9), 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\n\033[31mb\\x1b "));
	ck_assert_ptr_null(strstr(run.out, "web1"));
	setenv("NO_COLOR", "1", 1);
	run = RUN_WITH(ANSWERS(RESULT(1, MEMBERS)), "members");
	ck_assert_int_eq(strncmp(run.out, "NAME ", 5), 0);
	ck_assert_ptr_null(strchr(run.out, '\033'));
	unsetenv("NO_COLOR");
	surroundings.terminal = "dumb";
	run = RUN_WITH(ANSWERS(RESULT(1, MEMBERS)), "members");
	ck_assert_ptr_null(strchr(run.out, '\033'));
}
END_TEST

#define ODD_MEMBERS                                                       \
	"{\"items\":[{\"name\":\"a\\u200f\\u009b\",\"state\":\"alive\"}," \
	"{\"name\":\"b\",\"state\":\"alive\"}]}"

START_TEST(names_are_escaped_for_a_terminal_before_they_are_aligned)
{
	const char *const *members = ANSWERS(RESULT(1, ODD_MEMBERS));
	struct run run = RUN_WITH(members, "members", "--names");

	ASSERT_RUN(run, 0, "a\u200f\\xc2\\x9b\nb\n", "");
	surroundings.terminal = "dumb";
	run = RUN_WITH(members, "members");
	ck_assert_ptr_nonnull(strstr(run.out, "\na\\u200f\\xc2\\x9b  alive"));
	ck_assert_ptr_nonnull(strstr(run.out, "\nb                alive"));
	run = RUN_WITH(members, "members", "--json");
	ck_assert_ptr_nonnull(strstr(run.out, "\"a\\u200f\\u009b\""));
}
END_TEST

START_TEST(members_in_no_such_state_are_a_negative_answer)
{
	const char *const *members = ANSWERS(RESULT(1, MEMBERS));
	struct run run = RUN_WITH(members, "members", "--state=suspect,left");

	ASSERT_RUN(run, 1, "", "rumor: no member is in that state\n");
	run = RUN_WITH(members, "members", "--state=left", "--allow-empty");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

#define VOTERS                                                                       \
	"{\"items\":[{\"name\":\"a\",\"voter\":true},{\"name\":\"b\"}],\"quorum\":{" \
	"\"available\":false,\"basis\":\"voters\",\"present\":1,\"needed\":2,"       \
	"\"usable\":1,\"message\":\"start "                                          \
	"c\",\"voters\":[{\"name\":\"a\",\"state\":\"present\"},{\"name\":\"\","     \
	"\"id\":\"0c\",\"state\":\"absent\"}]}}"

START_TEST(the_quorum_follows_the_members_on_a_terminal_only)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, VOTERS)), "members", "--voters");

	ASSERT_RUN(run, 0, "a  -  -  -  -  -  -  -\n",
		"rumor: warning: no quorum: start c\n");
	surroundings.terminal = "dumb";
	run = RUN_WITH(ANSWERS(RESULT(1, VOTERS)), "members");
	ck_assert_ptr_nonnull(
		strstr(run.out, "\nquorum      no, voters present 1, needed 2\nvoters  "
				"    a, 0c (absent)\n"));
}
END_TEST

START_TEST(names_of_members_are_lines)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, MEMBERS)), "members", "--names");

	ASSERT_RUN(run, 0, "web1\nb\\x1b\n", "");
}
END_TEST

#define STATUS(verdict)                                                          \
	"{\"verdict\":" verdict ",\"node\":{\"name\":\"web1\"},\"synced\":true," \
	"\"drops\":{\"malformed\":0,\"version\":2}}"
#define WELL "{\"ok\":true,\"reasons\":[]}"
#define DEGRADED                                                                    \
	"{\"ok\":false,\"reasons\":["                                               \
	"{\"reason\":\"alone\",\"problem\":true,\"message\":\"no\\u001b answer\"}," \
	"{\"reason\":\"clock\",\"problem\":false,\"message\":\"set it\"}]}"

static void
check_status(const char *answer, int status, const char *lines)
{
	struct run run = RUN_WITH(ANSWERS(answer), "status");

	ck_assert_int_eq(run.status, status);
	ck_assert_int_eq(strncmp(run.out, lines, strlen(lines)), 0);
	ck_assert_ptr_nonnull(strstr(run.out, "\ndrops       version 2\n"));
}

START_TEST(status_begins_with_the_verdict_and_its_reasons)
{
	check_status(RESULT(1, STATUS(WELL)), 0, "verdict     ok\nnode        web1");
	check_status(RESULT(1, STATUS(DEGRADED)), 1,
		"verdict     degraded\n"
		"problem     alone: no\\x1b answer\n"
		"note        clock: set it\n"
		"node        web1");
}
END_TEST

START_TEST(status_names_who_was_not_there_to_ask)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"synced\":true,\"missed\":["
						    "\"web3\",\"web4\"]}")),
		"status");

	ck_assert_ptr_nonnull(strstr(run.out,
		"\nsynced      yes, except for data held only by: web3, web4\n"));
	run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"synced\":false,\"missed\":[]}")), "status");
	ck_assert_ptr_nonnull(strstr(run.out, "\nsynced      no\n"));
}
END_TEST

START_TEST(status_as_json_has_the_same_exit_status)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"verdict\":{\"ok\":false}}")), "status", "--json");

	ASSERT_RUN(run, 1, "{\"verdict\":{\"ok\":false}}\n", "");
}
END_TEST

/* --- forget --- */

/* The response to member.list or kv.list. */
#define NO_ITEMS(id) RESULT(id, "{\"items\":[]}")

START_TEST(each_node_is_forgotten)
{
	struct run run = RUN_WITH(ANSWERS(NO_ITEMS(1), RESULT(2, "{\"count\":1}"),
					  RESULT(3, "{\"count\":2}"), NO_ITEMS(4),
					  NO_ITEMS(5), NO_ITEMS(6)),
		"forget", "web3", "web4");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[1], "\"member.forget\""));
	ck_assert_ptr_nonnull(
		strstr(fake.requests[1], "{\"node\":\"web3\",\"safe\":true}"));
	ck_assert_ptr_nonnull(
		strstr(fake.requests[2], "{\"node\":\"web4\",\"safe\":true}"));
}
END_TEST

START_TEST(who_cannot_be_forgotten_keeps_no_other_from_it)
{
	struct run run = RUN_WITH(
		ANSWERS(NO_ITEMS(1), ERROR(2, 5, "conflict", "alive"),
			ERROR(3, 1, "not_found", "unknown"), RESULT(4, "{\"count\":1}"),
			NO_ITEMS(5), NO_ITEMS(6), NO_ITEMS(7)),
		"forget", "web1", "web2", "web3", "--json");

	ASSERT_RUN(run, 5, "{\"count\":1}\n", "rumor: alive\nrumor: unknown\n");
}
END_TEST

#define NO_MEMBERS RESULT(1, "{\"items\":[]}")

START_TEST(join_tells_which_addresses_were_refused)
{
	struct run run = RUN_WITH(
		ANSWERS(NO_MEMBERS, RESULT(2, "{\"items\":[{\"address\":\"a\"},"
					      "{\"address\":\"b!\",\"reason\":"
					      "\"invalid\"}]}")),
		"join", "a", "b!");

	ASSERT_RUN(run, 1, "", "rumor: cannot join b!: invalid\n");
	ck_assert_ptr_nonnull(
		strstr(fake.requests[1], "{\"addresses\":[\"a\",\"b!\"]}"));
	run = RUN_WITH(
		ANSWERS(NO_MEMBERS, RESULT(2, "{\"items\":[{\"address\":\"a\"}]}"),
			RESULT(3, "{\"waited_ms\":1}")),
		"join", "--json", "a");
	ASSERT_RUN(run, 0, "{\"address\":\"a\"}\n", "");
}
END_TEST

START_TEST(join_tells_when_nobody_answers)
{
	struct run run = RUN_WITH(
		ANSWERS(NO_MEMBERS, RESULT(2, "{\"items\":[{\"address\":\"a\"}]}"),
			ERROR(3, 4, "timeout", "1 of 2 members are alive")),
		"join", "a");

	ASSERT_RUN(run, 4, "",
		"rumor: 1 of 2 members are alive\n"
		"rumor: hosts with a different cluster key do not respond; to add a "
		"new HOST, run on a member: rumor invite | ssh HOST sudo rumor "
		"accept\n");
}
END_TEST

START_TEST(join_waits_no_longer_than_the_daemon_allows)
{
	struct run run = RUN_WITH(
		ANSWERS(NO_MEMBERS, RESULT(2, "{\"items\":[]}"), RESULT(3, "{}")),
		"join", "--timeout", "2d", "a");
	const char *field = strstr(fake.requests[2], "\"timeout_ms\":");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(field);

	long timeout_ms = strtol(strchr(field, ':') + 1, NULL, 10);

	ck_assert_int_gt(timeout_ms, 86000000);
	ck_assert_int_le(timeout_ms, 86400000);
}
END_TEST

START_TEST(leave_says_nothing)
{
	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{}")), "leave", "--force");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"member.leave\""));
}
END_TEST

START_TEST(metrics_are_written_as_the_daemon_has_them)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"text\":\"# HELP a b.\\na{c=\\\"\\\\\\\"\\\"} "
				  "1\\n\"}"),
			NO_ITEMS(2), NO_ITEMS(3)),
		"metrics");

	ASSERT_RUN(run, 0, "# HELP a b.\na{c=\"\\\"\"} 1\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"server.metrics\""));
}
END_TEST

/* --- diff --- */

#define DIFF_ITEM(params)                                        \
	"{\"jsonrpc\":\"2.0\",\"method\":\"cluster.diff.item\"," \
	"\"params\":{\"id\":1," params "}}\n"
#define DIFF_COUNT(count) RESULT(1, "{\"count\":" #count "}")
#define DIFF_ANSWER                                                                  \
	DIFF_ITEM("\"key\":\"app/db\",\"ours\":\"1-a\",\"newer\":\"ours\"")          \
	DIFF_ITEM("\"key\":\"b\\n\",\"ours\":\"1-a\",\"theirs\":\"22-b\",\"newer\":" \
		  "\"theirs\"")                                                      \
	DIFF_ITEM("\"member\":{\"name\":\"web3\",\"id\":\"00\"},\"theirs\":\"3-c\"," \
		  "\"newer\":"                                                       \
		  "\"theirs\"")                                                      \
	DIFF_COUNT(3)

START_TEST(diff_writes_a_row_for_what_differs)
{
	struct run run = RUN_WITH(ANSWERS(DIFF_ANSWER), "diff", "web2");

	ASSERT_RUN(run, 1,
		"key     app/db  1-a  -     ours\n"
		"key     b\\n     1-a  22-b  theirs\n"
		"member  web3    -    3-c   theirs\n",
		"");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"cluster.diff\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"node\":\"web2\""));
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"timeout_ms\":5000"));
}
END_TEST

START_TEST(diff_has_a_header_on_a_terminal_when_something_differs)
{
	surroundings.terminal = "dumb";

	struct run run = RUN_WITH(ANSWERS(DIFF_ANSWER), "diff", "web2");

	ck_assert_int_eq(strncmp(run.out, "KIND    NAME ", 13), 0);
	run = RUN_WITH(ANSWERS(DIFF_COUNT(0)), "diff", "web2");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

START_TEST(diff_as_json_has_an_object_a_line)
{
	struct run run = RUN_WITH(ANSWERS(DIFF_ANSWER), "diff", "web2", "--json");

	ASSERT_RUN(run, 1,
		"{\"key\":\"app/db\",\"ours\":\"1-a\",\"newer\":\"ours\"}\n"
		"{\"key\":\"b\\n\",\"ours\":\"1-a\",\"theirs\":\"22-b\",\"newer\":"
		"\"theirs\"}\n"
		"{\"member\":{\"name\":\"web3\",\"id\":\"00\"},\"theirs\":\"3-c\","
		"\"newer\":\"theirs\"}\n",
		"");
	run = RUN_WITH(ANSWERS(DIFF_COUNT(0)), "diff", "--json", "web2");
	ASSERT_RUN(run, 0, "", "");
}
END_TEST

static const struct {
	const char *answer;
	int status;
} diff_errors[] = {
	/* 1 is for what differs. */
	{ERROR(1, 1, "not_found", "why"), 2},
	{ERROR(1, 3, "unreachable", "why"), 3},
	{ERROR(1, 7, "too_large", "why"), 7},
};

START_TEST(diff_tells_why_it_could_not)
{
	struct run run = RUN_WITH(ANSWERS(diff_errors[_i].answer), "diff", "web2");

	ASSERT_RUN(run, diff_errors[_i].status, "", "rumor: why\n");
}
END_TEST

START_TEST(diff_waits_for_as_long_as_it_is_told)
{
	struct run run =
		RUN_WITH(ANSWERS(DIFF_COUNT(0)), "diff", "web2", "--timeout", "30s");

	ASSERT_RUN(run, 0, "", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"timeout_ms\":30000"));
	run = RUN_WITH(ANSWERS(DIFF_COUNT(0)), "diff", "web2", "--timeout", "1h");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "\"timeout_ms\":60000"));
}
END_TEST

START_TEST(diff_takes_one_node)
{
	struct run run = RUN_WITH(ANSWERS(DIFF_COUNT(0)), "diff");

	ck_assert_int_eq(run.status, 2);
	run = RUN_WITH(ANSWERS(DIFF_COUNT(0)), "diff", "a", "b");
	ck_assert_int_eq(run.status, 2);
}
END_TEST

/* --- call --- */

START_TEST(call_writes_the_result_on_one_line)
{
	struct run run = RUN_WITH(
		ANSWERS(RESULT(1, "{\"a\": [1, 2]}")), "call", "x.y", "{\"n\": 1}");

	ASSERT_RUN(run, 0, "{\"a\":[1,2]}\n", "");
	ck_assert_ptr_nonnull(
		strstr(fake.requests[0], "\"method\":\"x.y\",\"params\":{\"n\":1}}"));
}
END_TEST

START_TEST(call_lays_out_the_result_on_a_terminal)
{
	surroundings.terminal = "xterm";

	struct run run = RUN_WITH(ANSWERS(RESULT(1, "{\"a\":1}")), "call", "x");

	ASSERT_RUN(run, 0, "{\n  \"a\": 1\n}\n", "");
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"a\":1}")), "call", "x", "--json");
	ASSERT_RUN(run, 0, "{\"a\":1}\n", "");
}
END_TEST

START_TEST(call_reads_params_and_writes_what_is_streamed)
{
	surroundings.input = "{\"stream\":true}\n";

	struct run run =
		RUN_WITH(ANSWERS("{\"jsonrpc\":\"2.0\",\"method\":\"kv.item\","
				 "\"params\":{\"id\":1,"
				 "\"key\":\"a\"}}\n" RESULT(1, "{\"count\":1}")),
			"call", "kv.list", "-");

	ASSERT_RUN(run, 0, "{\"id\":1,\"key\":\"a\"}\n{\"count\":1}\n", "");
	ck_assert_ptr_nonnull(strstr(fake.requests[0], "{\"stream\":true}"));
}
END_TEST

START_TEST(call_tells_of_negative_answers_too)
{
	struct run run = RUN_WITH(
		ANSWERS(ERROR(1, 1, "not_found", "no such\\nkey")), "call", "kv.get");

	ASSERT_RUN(run, 1, "", "rumor: no such\\nkey\n");
}
END_TEST

/* --- wait --- */

/* Whether the request has these params, and after them the timeout, of which the start
 * of the program may have taken a part. */
static bool
asks_for(const char *params, long timeout_ms)
{
	const char *found = strstr(fake.requests[0], params);
	long asked_ms = found != NULL ? strtol(found + strlen(params), NULL, 10) : 0;

	return asked_ms > timeout_ms / 2 && asked_ms <= timeout_ms;
}

START_TEST(a_wait_passes_on_what_it_waits_for)
{
	struct run run =
		RUN_WITH(ANSWERS(RESULT(1, "{\"waited_ms\":3}")), "wait", "--synced",
			"--converged", "--members", "3", "--key", "a", "--value", "1");

	ASSERT_RUN(run, 0, "", "");
	ck_assert(asks_for("{\"synced\":true,\"converged\":true,\"members\":3,"
			   "\"key\":\"a\",\"value\":\"1\",\"timeout_ms\":",
		30000));
	run = RUN_WITH(ANSWERS(RESULT(1, "{\"waited_ms\":3}")), "wait", "--key", "a",
		"--timeout", "2s", "--json");
	ASSERT_RUN(run, 0, "{\"waited_ms\":3}\n", "");
	ck_assert(asks_for("{\"key\":\"a\",\"timeout_ms\":", 2000));
}
END_TEST

START_TEST(a_wait_in_vain_tells_what_was_missing)
{
	struct run run =
		RUN_WITH(ANSWERS(ERROR(1, 4, "timeout", "the key a does not exist")),
			"wait", "--key", "a");

	ASSERT_RUN(run, 4, "", "rumor: the key a does not exist\n");
}
END_TEST

START_TEST(a_wait_for_a_daemon_that_never_runs_ends_in_time)
{
	struct run run = RUN("--socket", "/nonexistent/socket", "wait", "--synced",
		"--timeout", "120ms");

	ASSERT_RUN(run, 3, "", missing_socket_error("/nonexistent/socket"));
}
END_TEST

START_TEST(a_wait_for_nothing_is_a_mistake)
{
	struct run run = RUN("wait");

	ASSERT_RUN(run, 2, "",
		"rumor: wait: expected --synced, --converged, --replicated, --members, "
		"--key, --gone or --fact (see rumor help wait)\n");
	run = RUN("wait", "--value", "a");
	ASSERT_RUN(run, 2, "",
		"rumor: wait: --value requires --key or --fact (see rumor help "
		"wait)\n");
	run = RUN("wait", "--members", "0");
	ASSERT_RUN(run, 2, "",
		"rumor: wait: --members: `0` is below the minimum of 1 (see rumor help "
		"wait)\n");
	run = RUN("wait", "--members", "3x");
	ck_assert_int_eq(run.status, 2);
}
END_TEST

static void
add_cluster_tests(Suite *suite)
{
	TCase *tcase = add_case(suite, "cluster");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, members_are_aligned_columns_without_gaps);
	tcase_add_test(tcase, members_have_a_header_and_colour_on_a_terminal_only);
	tcase_add_test(tcase, names_are_escaped_for_a_terminal_before_they_are_aligned);
	tcase_add_test(tcase, members_in_no_such_state_are_a_negative_answer);
	tcase_add_test(tcase, the_quorum_follows_the_members_on_a_terminal_only);
	tcase_add_test(tcase, names_of_members_are_lines);
	tcase_add_test(tcase, status_begins_with_the_verdict_and_its_reasons);
	tcase_add_test(tcase, status_names_who_was_not_there_to_ask);
	tcase_add_test(tcase, status_as_json_has_the_same_exit_status);
	tcase_add_test(tcase, each_node_is_forgotten);
	tcase_add_test(tcase, who_cannot_be_forgotten_keeps_no_other_from_it);
	tcase_add_test(tcase, join_tells_which_addresses_were_refused);
	tcase_add_test(tcase, join_tells_when_nobody_answers);
	tcase_add_test(tcase, join_waits_no_longer_than_the_daemon_allows);
	tcase_add_test(tcase, leave_says_nothing);
	tcase_add_test(tcase, metrics_are_written_as_the_daemon_has_them);
	tcase_add_test(tcase, diff_writes_a_row_for_what_differs);
	tcase_add_test(tcase, diff_has_a_header_on_a_terminal_when_something_differs);
	tcase_add_test(tcase, diff_as_json_has_an_object_a_line);
	tcase_add_loop_test(
		tcase, diff_tells_why_it_could_not, 0, (int)countof(diff_errors));
	tcase_add_test(tcase, diff_waits_for_as_long_as_it_is_told);
	tcase_add_test(tcase, diff_takes_one_node);
	tcase_add_test(tcase, call_writes_the_result_on_one_line);
	tcase_add_test(tcase, call_lays_out_the_result_on_a_terminal);
	tcase_add_test(tcase, call_reads_params_and_writes_what_is_streamed);
	tcase_add_test(tcase, call_tells_of_negative_answers_too);
	tcase_add_test(tcase, a_wait_passes_on_what_it_waits_for);
	tcase_add_test(tcase, a_wait_in_vain_tells_what_was_missing);
	tcase_add_test(tcase, a_wait_for_a_daemon_that_never_runs_ends_in_time);
	tcase_add_test(tcase, a_wait_for_nothing_is_a_mistake);
}

int
main(void)
{
	Suite *suite = suite_create("cli_cluster");

	add_cluster_tests(suite);
	return run_suite(suite);
}
