/* SPDX-License-Identifier: MIT */
#include "control/health/quorum.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "gossip/node_parts.h"
#include "one_world.h"
#include "run.h"
#include "sample.h"

/* --- the advice --- */

#define OVERRIDE                                                                   \
	"; only if the absent voters are permanently gone, override them, at the " \
	"risk of lost quorum writes and two holders of a lock: rumor forget --force "

#define SILENCE                                                                      \
	"this node reaches no majority of the voters; no response from b, c: check " \
	"the network, and that they run with their UDP port open"

/* One letter for each of the voters a, b, c...: present, void, absent, forgotten,
 * replaced by a namesake, or present with a failing disk, with packet loss or
 * unresponsive. */
static struct quorum_report
report_of(const char *states)
{
	struct quorum_report report = {.view = {.voter_count = strlen(states),
					       .needed_count = strlen(states) / 2 + 1}};

	for (size_t i = 0; states[i] != '\0'; i++) {
		report.view.voters[i].name[0] = (char)('a' + i);
		report.view.voters[i].state = strchr("pdlu", states[i]) != NULL
						      ? VOTER_PRESENT
					      : states[i] == 'v' ? VOTER_VOID
								 : VOTER_ABSENT;
		report.view.voters[i].impairment = states[i] == 'd'   ? IMPAIRMENT_DISK
						   : states[i] == 'l' ? IMPAIRMENT_LOSS
						   : states[i] == 'u'
							   ? IMPAIRMENT_UNRESPONSIVE
							   : IMPAIRMENT_NONE;
		report.view.voters[i].is_replaced = states[i] == 'r';
		report.view.usable_count += states[i] == 'p' || states[i] == 'l';
		if (states[i] == 'a' || states[i] == 'r')
			report.view.to_forget[report.view.to_forget_count++] =
				report.view.voters[i];
	}
	return report;
}

static const char *const losses[][2] = {
	{"paa", "1 of 3 voters present, 2 needed; 1 of b, c must return" OVERRIDE
		"b c"},
	{"pfa", "1 of 3 voters present, 2 needed; 1 of b, c must return" OVERRIDE "c"},
	{"pr", "1 of 2 voters present, 2 needed; the former b must return" OVERRIDE
	       "b"},
	{"a", "0 of 1 voters present, 1 needed; a must return (the last host of a "
	      "staged shutdown becomes the only voter)" OVERRIDE "a"},
	{"pva", "1 of 3 voters present, 2 needed; void after a loss of state: b; c "
		"must return" OVERRIDE "c"},
	{"vva", "0 of 3 voters present, 2 needed; void after a loss of state: a, b; c "
		"must return, since void votes are repaired once all voters are "
		"up" OVERRIDE "c"},
	{"pvv", "1 of 3 voters present, 2 needed; void after a loss of state: b, c; "
		"all voters are up, so this is repaired automatically"},
	{"pad", "2 of 3 voters present, 2 needed; impaired: c (failing-disk); only 1 "
		"can vote: repair the impaired voters, or b must return"},
	{"pdd", "3 of 3 voters present, 2 needed; impaired: b (failing-disk), c "
		"(failing-disk); only 1 can vote: repair the impaired voters"},
	{"puu", SILENCE},
	{"pua", SILENCE},
	{"pud", "3 of 3 voters present, 2 needed; impaired: b (unresponsive), c "
		"(failing-disk); only 1 can vote: repair the impaired voters"},
	{"pldaa", "3 of 5 voters present, 3 needed; impaired: b (packet-loss), c "
		  "(failing-disk); only 2 can vote: repair the impaired voters, or 1 "
		  "of d, e must return"},
	{"pdaaa", "2 of 5 voters present, 3 needed; impaired: b (failing-disk); 2 of "
		  "c, d, e must return" OVERRIDE "c d e"},
	{"da", "1 of 2 voters present, 2 needed; impaired: a (failing-disk); b must "
	       "return" OVERRIDE "b"},
};

START_TEST(a_loss_names_what_restores_the_quorum)
{
	struct quorum_report report = report_of(losses[_i][0]);
	char text[QUORUM_TEXT_SIZE];

	quorum_explain_loss(&report, text);
	ck_assert_str_eq(text, losses[_i][1]);
}
END_TEST

static void
expect_loss(const struct quorum_report *report, const char *part)
{
	char text[QUORUM_TEXT_SIZE];

	quorum_explain_loss(report, text);
	ck_assert_msg(strstr(text, part) != NULL, "%s", text);
}

START_TEST(a_change_in_progress_is_explained)
{
	struct quorum_report report = report_of("pa");

	report.view.to_forget[0] =
		(struct voter_view){.id = {0xab, 1}, .state = VOTER_ABSENT};
	expect_loss(&report, "rumor forget --force ab01000000000000");
	report.view.is_stranded = true;
	expect_loss(&report, "interrupted; the new list has 1 of 2");
	report.view.is_overriding = true;
	expect_loss(&report, "are forming a new list");
	report.view.is_merging = true;
	expect_loss(&report, "are forming a new list");
	report = report_of("ppp");
	report.view.is_merging = true;
	report.is_available = false;
	expect_loss(&report, "merging their voters");
}
END_TEST

START_TEST(a_cluster_without_voters_needs_a_bootstrap)
{
	struct quorum_report report = {.is_synced = true};

	expect_loss(&report, "on every host, run rumor bootstrap on one of them");
}
END_TEST

START_TEST(voters_that_are_too_old_are_not_to_be_overridden)
{
	struct quorum_report report = report_of("paa");
	char text[QUORUM_TEXT_SIZE];

	report.has_too_old = true;
	quorum_explain_loss(&report, text);
	ck_assert_str_eq(text, "members that are too old are refused: upgrade them");
}
END_TEST

START_TEST(a_risk_names_the_impaired_voter)
{
	struct quorum_report report = report_of("ppd");
	char text[QUORUM_TEXT_SIZE];

	report.is_available = true;
	quorum_explain_risk(&report, text);
	ck_assert_str_eq(text,
		"the next crash of a voter would lose the quorum: repair c "
		"(failing-disk) before another host is stopped");
	report = report_of("pla");
	report.is_available = true;
	quorum_explain_risk(&report, text);
	ck_assert_ptr_nonnull(strstr(text, "c must return before another host is "
					   "stopped; impaired: b (packet-loss)"));
}
END_TEST

START_TEST(the_longest_names_leave_the_command_complete)
{
	struct quorum_report report = report_of("rrrrr");
	char text[QUORUM_TEXT_SIZE];

	for (size_t i = 0; i < VOTER_COUNT_MAX; i++)
		memset(report.view.voters[i].name, 'x', NODE_NAME_LEN_MAX);
	report.view.is_stranded = true;
	quorum_explain_loss(&report, text);
	ck_assert_uint_lt(strlen(text), sizeof(text) - 1);
}
END_TEST

/* --- the methods; the other members never respond --- */

/* Makes the members n2, n3... the voters. */
static void
set_voters(uint64_t epoch, size_t count)
{
	uint64_t lineage = world.node->quorum.voters.list.id.lineage;
	struct voter_list list = {.id = {lineage, 1 + epoch}, .count = count};

	for (unsigned i = 0; i < count; i++)
		list.voters[i] = (struct voter){sample_short_id(i + 2), 1};
	voters_learn(&world.node->quorum.voters, &list);
}

static void
pass_ms(uint64_t time_ms)
{
	world.now.mono_us += time_ms * MS_US;
	world.now.wall_ms += time_ms;
	control_node_turned(world.control);
	world_turn(&world);
}

static void
expect_text(const char *method, const char *part)
{
	json_t *result = world_result(&world, method, "{}");
	char *text = json_dumps(result, JSON_COMPACT);

	ck_assert_msg(strstr(text, part) != NULL, "%s lacks %s", method, part);
	free(text);
	json_decref(result);
}

START_TEST(the_reach_follows_the_voters)
{
	pass_ms(1000);
	expect_text("cluster.status", "\"reach\":\"majority\"");
	set_voters(1, 3);
	expect_text("cluster.status", "\"reach\":\"none\"");
	sample_join(world.node, 2, world.now);
	sample_tell(world.node, 2, &(struct message){.type = MESSAGE_PING}, world.now);
	expect_text("cluster.status", "\"reach\":\"minority\"");
	sample_join(world.node, 3, world.now);
	expect_text("cluster.status", "\"reach\":\"majority\"");
}
END_TEST

START_TEST(voters_are_in_the_status_the_members_and_the_metrics)
{
	pass_ms(1000);
	sample_join(world.node, 2, world.now);
	set_voters(1, 1);
	expect_text("member.list", "\"self\":true,\"voter\":false");
	expect_text("member.list", "\"self\":false,\"voter\":true");
	expect_text("member.list", "\"available\":true,\"basis\":\"voters\"");
	expect_text("server.metrics", "\\nrumord_quorum 1\\n");
	set_voters(2, 3);
	expect_text("cluster.status",
		"\"present\":1,\"needed\":2,\"voters\":[{\"name\":\"n2\"");
	expect_text("cluster.status", "\"reason\":\"no-quorum\",\"problem\":false");
	expect_text("server.metrics", "\\nrumord_quorum 0\\n");
	expect_text("server.metrics", "\\nrumord_voters 3\\n");
}
END_TEST

/* Forgets the last of three voters. */
static int
send_forget(bool is_safe)
{
	json_t *status;
	const json_t *voters;
	char line[128];

	sample_join(world.node, 2, world.now);
	set_voters(1, 3);
	status = world_result(&world, "cluster.status", "{}");
	voters = json_object_get(json_object_get(status, "quorum"), "voters");
	snprintf(line, sizeof(line),
		"{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"member.forget\",\"params\":"
		"{\"node\":\"%s\"%s}}\n",
		text_at(json_array_get(voters, 2), "id"),
		is_safe ? "" : ",\"force\":true");
	json_decref(status);
	return world_begin(&world, line);
}

static int
begin_forget(bool is_safe)
{
	int fd = send_forget(is_safe);

	pass_ms(is_safe ? 1 : 3999);
	ck_assert(!world_has_answer(&world, fd));
	return fd;
}

START_TEST(an_override_succeeds_with_its_new_list)
{
	int fd = begin_forget(false);
	const json_t *result;
	json_t *answer;

	set_voters(2, 1);
	pass_ms(0);
	answer = world_hear(&world, fd);
	result = json_object_get(answer, "result");
	ck_assert(json_is_true(json_object_get(result, "overridden")));
	ck_assert_ptr_nonnull(strstr(text_at(result, "warning"), "overridden"));
	json_decref(answer);
	close(fd);
}
END_TEST

START_TEST(an_override_without_a_new_list_times_out)
{
	int fd = begin_forget(false);
	json_t *answer;

	pass_ms(1);
	answer = world_hear(&world, fd);
	check_error(answer, 4, "timeout");
	json_decref(answer);
	close(fd);
}
END_TEST

START_TEST(forgetting_an_unknown_voter_with_a_quorum_fails_with_advice)
{
	json_t *answer;
	int fd;

	sample_join(world.node, 3, world.now);
	fd = send_forget(false);
	answer = world_hear(&world, fd);
	check_error(answer, 1, "not_found");
	ck_assert_ptr_nonnull(
		strstr(text_at(json_object_get(answer, "error"), "message"),
			"run this on a host that lists it as dead"));
	json_decref(answer);
	close(fd);
}
END_TEST

START_TEST(dropping_a_voter_with_a_quorum_is_no_override)
{
	struct member_info info = sample_info(4);
	struct member_space space;
	struct record_view leave;
	const json_t *result;
	json_t *answer;
	int fd;

	sample_join(world.node, 3, world.now);
	sample_join(world.node, 4, world.now);
	info.claim = CLAIM_LEFT;
	leave = sample_member((world.now.wall_ms + 1) << 16, 4, &info, &space);
	leave.life_ms = leave.left_ms = 60 * SECOND_MS;
	sample_tell_record(world.node, 4, &leave, world.now);
	fd = begin_forget(false);
	pass_ms(1);
	answer = world_hear(&world, fd);
	result = json_object_get(answer, "result");
	ck_assert_ptr_null(json_object_get(result, "overridden"));
	ck_assert_ptr_nonnull(strstr(text_at(result, "warning"), "still counts"));
	json_decref(answer);
	close(fd);
}
END_TEST

/* In the second run, failure detection still sees a majority. */
START_TEST(a_safe_forget_needs_the_response_of_a_quorum)
{
	json_t *answer;
	int fd;

	if (_i == 1)
		sample_join(world.node, 3, world.now);
	fd = begin_forget(true);
	pass_ms(4000);
	answer = world_hear(&world, fd);
	check_error(answer, 4, "unsettled");
	ck_assert(!leader_is_overriding(&world.node->quorum.leader));
	json_decref(answer);
	close(fd);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("control quorum");
	TCase *advice = add_case(suite, "advice");
	TCase *methods = add_case(suite, "methods");

	tcase_add_loop_test(
		advice, a_loss_names_what_restores_the_quorum, 0, countof(losses));
	tcase_add_test(advice, a_change_in_progress_is_explained);
	tcase_add_test(advice, a_cluster_without_voters_needs_a_bootstrap);
	tcase_add_test(advice, voters_that_are_too_old_are_not_to_be_overridden);
	tcase_add_test(advice, a_risk_names_the_impaired_voter);
	tcase_add_test(advice, the_longest_names_leave_the_command_complete);
	tcase_add_checked_fixture(methods, world_set_up, world_tear_down);
	tcase_add_test(methods, the_reach_follows_the_voters);
	tcase_add_test(methods, voters_are_in_the_status_the_members_and_the_metrics);
	tcase_add_test(methods, an_override_succeeds_with_its_new_list);
	tcase_add_test(methods, an_override_without_a_new_list_times_out);
	tcase_add_test(methods, dropping_a_voter_with_a_quorum_is_no_override);
	tcase_add_test(
		methods, forgetting_an_unknown_voter_with_a_quorum_fails_with_advice);
	tcase_add_loop_test(
		methods, a_safe_forget_needs_the_response_of_a_quorum, 0, 2);
	return run_suite(suite);
}
