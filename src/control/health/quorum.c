/* SPDX-License-Identifier: MIT */
#include "control/health/quorum.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "base/now.h"
#include "base/units.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/settings.h"

/* A reboot takes less. */
#define ABSENCE_MS (60 * SECOND_MS)

static const char *const impairments[] = {
	[IMPAIRMENT_NONE] = NULL,
	[IMPAIRMENT_DISK] = "failing-disk",
	[IMPAIRMENT_UNRESPONSIVE] = "unresponsive",
	[IMPAIRMENT_LOSS] = "packet-loss",
	[IMPAIRMENT_NO_TCP] = "no-tcp",
};

static const char *const operations[OPERATION_KIND_COUNT] = {
	[OPERATION_READ] = "quorum reads",
	[OPERATION_WRITE] = "quorum writes",
	[OPERATION_LOCK] = "locks",
};

/* --- the report --- */

static bool
is_voter(const struct voter_view *voter, const uint8_t id[NODE_ID_SIZE])
{
	return memcmp(voter->id, id, sizeof(voter->id)) == 0;
}

static size_t
count_voters(const struct quorum_view *view, enum voter_state state)
{
	size_t count = 0;

	for (size_t i = 0; i < view->voter_count; i++)
		count += view->voters[i].state == state;
	return count;
}

bool
quorum_awaits_repair(const struct quorum_view *view)
{
	return count_voters(view, VOTER_PRESENT) >= view->needed_count &&
	       view->usable_count < view->needed_count;
}

/* Whether other members are alive, but the state of each is missing since the start, as
 * when a firewall passes only UDP. */
static bool
has_missed_all(const struct node *node)
{
	struct member_view member;
	size_t cursor = 0;
	size_t missed_count = 0;
	size_t known_count = 0; /* with this node */

	while (known_count < 2 && node_next_live_member(node, &cursor, &member)) {
		missed_count += member.is_missed;
		known_count += !member.is_missed;
	}
	return missed_count > 0 && known_count < 2;
}

/* Members that were restored from disk count as present before they have responded, and
 * so do suspects. */
static enum cluster_reach
reach_of(const struct node *node, const struct quorum_view *view,
	const struct status *status)
{
	bool is_alone = status->members[MEMBER_ALIVE] <= 1;
	bool is_stale = status->stale || has_missed_all(node);

	if (!status->synced || (is_alone && status->members[MEMBER_SUSPECT] > 0) ||
		(is_stale && (view->voter_count != 1 || !view->is_voter)))
		return CLUSTER_REACH_NONE;
	/* A cluster from before its first voters has only the members to go by. */
	if (view->voter_count == 0
			? status->members[MEMBER_ALIVE] > status->members[MEMBER_DEAD]
			: view->present_count >= view->needed_count)
		return CLUSTER_REACH_MAJORITY;
	return is_alone ? CLUSTER_REACH_NONE : CLUSTER_REACH_MINORITY;
}

void
quorum_report_take(struct quorum_report *report, const struct node *node)
{
	const struct quorum_view *view = &report->view;
	struct status status;

	*report = (struct quorum_report){0};
	node_quorum(node, &report->view);
	node_status(node, &status);
	report->reach = reach_of(node, view, &status);
	report->is_available = view->has_quorum && !view->is_merging;
	for (size_t i = 0; i < OPERATION_KIND_COUNT; i++)
		report->is_stalled |= view->is_stalled[i];
	report->is_synced = status.synced;
	report->is_single = view->voter_count == 1 && status.members[MEMBER_ALIVE] == 1;
	report->has_too_old = node_has_too_old(node);
}

bool
quorum_has_voter(const struct quorum_view *view, const uint8_t id[NODE_ID_SIZE])
{
	for (size_t i = 0; i < view->voter_count; i++)
		if (is_voter(&view->voters[i], id))
			return true;
	return false;
}

/* --- texts --- */

__attribute__((format(printf, 2, 3))) static void
append(char text[QUORUM_TEXT_SIZE], const char *format, ...)
{
	size_t len = strlen(text);
	va_list args;

	va_start(args, format);
	vsnprintf(text + len, QUORUM_TEXT_SIZE - len, format, args);
	va_end(args);
}

/* The name, or else the ID, either of which rumor forget accepts. */
static void
append_voter(char text[QUORUM_TEXT_SIZE], const struct voter_view *voter)
{
	append(text, "%s", voter->name);
	for (size_t i = 0; voter->name[0] == '\0' && i < sizeof(voter->id); i++)
		append(text, "%02x", voter->id[i]);
}

static void
append_voters(char text[QUORUM_TEXT_SIZE], const struct quorum_report *report,
	enum voter_state state)
{
	const char *separator = "";

	for (size_t i = 0; i < report->view.voter_count; i++) {
		if (report->view.voters[i].state != state)
			continue;
		append(text, "%s%s", separator,
			report->view.voters[i].is_replaced ? "the former " : "");
		append_voter(text, &report->view.voters[i]);
		separator = ", ";
	}
}

static bool
has_impaired(const struct quorum_view *view)
{
	for (size_t i = 0; i < view->voter_count; i++)
		if (view->voters[i].impairment != IMPAIRMENT_NONE)
			return true;
	return false;
}

/* Appends nothing, not even `before`, if there is none. */
static void
append_impaired(
	char text[QUORUM_TEXT_SIZE], const struct quorum_view *view, const char *before)
{
	for (size_t i = 0; i < view->voter_count; i++) {
		const struct voter_view *voter = &view->voters[i];

		if (voter->impairment == IMPAIRMENT_NONE)
			continue;
		append(text, "%s%s (%s)", before, voter->name,
			impairments[voter->impairment]);
		before = ", ";
	}
}

void
quorum_format_voters(const struct quorum_report *report, char text[QUORUM_TEXT_SIZE])
{
	text[0] = '\0';
	for (size_t i = 0; i < report->view.voter_count; i++) {
		append(text, "%s", i == 0 ? "" : ", ");
		append_voter(text, &report->view.voters[i]);
	}
}

static void
append_return(char text[QUORUM_TEXT_SIZE], const struct quorum_report *report)
{
	const struct quorum_view *view = &report->view;
	size_t absent_count = count_voters(view, VOTER_ABSENT);
	size_t missing_count = view->needed_count - view->usable_count;

	if (missing_count < absent_count)
		append(text, "%zu of ", missing_count);
	append_voters(text, report, VOTER_ABSENT);
	append(text, " must return");
	if (view->voter_count == 1)
		append(text,
			" (the last host of a staged shutdown becomes the only voter)");
	else if (missing_count > absent_count && count_voters(view, VOTER_VOID) > 0)
		append(text, ", since void votes are repaired once all voters are up");
}

static void
append_override(char text[QUORUM_TEXT_SIZE], const struct quorum_view *view)
{
	append(text, "; only if the absent voters are permanently gone, override them, "
		     "at the risk of lost quorum writes and two holders of a lock: "
		     "rumor forget --force");
	for (size_t i = 0; i < view->to_forget_count; i++) {
		append(text, " ");
		append_voter(text, &view->to_forget[i]);
	}
}

static bool
is_silent(const struct voter_view *voter)
{
	return voter->state == VOTER_ABSENT ||
	       voter->impairment == IMPAIRMENT_UNRESPONSIVE;
}

/* A node that is cut off counts the voters as present until it declares them dead. */
static bool
seems_cut_off(const struct quorum_view *view)
{
	size_t heard_count = 0;

	for (size_t i = 0; i < view->voter_count; i++)
		heard_count += !is_silent(&view->voters[i]);
	return quorum_awaits_repair(view) && heard_count < view->needed_count;
}

static void
explain_silence(char text[QUORUM_TEXT_SIZE], const struct quorum_view *view)
{
	const char *separator = "; no response from ";

	append(text, "this node reaches no majority of the voters");
	for (size_t i = 0; i < view->voter_count; i++) {
		if (!is_silent(&view->voters[i]))
			continue;
		append(text, "%s", separator);
		append_voter(text, &view->voters[i]);
		separator = ", ";
	}
	append(text, ": check the network, and that they run with their UDP port open");
}

static void
explain_voters(char text[QUORUM_TEXT_SIZE], const struct quorum_report *report)
{
	const struct quorum_view *view = &report->view;

	append(text, "%s%zu of %zu voters present, %zu needed",
		view->is_stranded
			? "a change of the voters was interrupted; the new list has "
			: "",
		count_voters(view, VOTER_PRESENT), view->voter_count,
		view->needed_count);
	if (count_voters(view, VOTER_VOID) > 0) {
		append(text, "; void after a loss of state: ");
		append_voters(text, report, VOTER_VOID);
	}
	append_impaired(text, view, "; impaired: ");
	if (view->is_overriding) {
		append(text, "; the remaining members are forming a new list");
	} else if (quorum_awaits_repair(view)) {
		append(text, "; only %zu can vote: repair the impaired voters",
			view->usable_count);
		if (view->usable_count + count_voters(view, VOTER_ABSENT) >=
			view->needed_count) {
			append(text, ", or ");
			append_return(text, report);
		}
	} else if (count_voters(view, VOTER_ABSENT) == 0) {
		append(text, "; all voters are up, so this is repaired automatically");
		if (view->voter_count == 1)
			append(text,
				", once a former member is back or all are forgotten");
	} else {
		append(text, "; ");
		append_return(text, report);
		append_override(text, view);
	}
}

void
quorum_explain_loss(const struct quorum_report *report, char text[QUORUM_TEXT_SIZE])
{
	const struct quorum_view *view = &report->view;

	text[0] = '\0';
	if (report->is_available)
		return;
	if (report->has_too_old)
		append(text, "members that are too old are refused: upgrade them");
	else if (seems_cut_off(view))
		explain_silence(text, view);
	else if (view->voter_count > 0 && view->usable_count < view->needed_count)
		explain_voters(text, report);
	else if (view->is_merging)
		append(text, "two clusters have met and are merging their voters, "
			     "which needs a majority of each");
	else if (report->is_synced)
		append(text, "this node knows no voters; if rumor status says so on "
			     "every host, run rumor bootstrap on one of them");
	else
		append(text, "this node has not finished its initial sync");
}

/* Returns whether there is a voter with that delay. If not, it appends nothing. */
static bool
append_late(char text[QUORUM_TEXT_SIZE], const struct quorum_view *view,
	enum voter_delay delay, const char *before)
{
	size_t count = 0;

	for (size_t i = 0; i < view->voter_count; i++) {
		if (view->voters[i].delay != delay)
			continue;
		append(text, "%s", count++ == 0 ? before : ", ");
		append_voter(text, &view->voters[i]);
	}
	return count > 0;
}

void
quorum_explain_stall(const struct quorum_report *report, char text[QUORUM_TEXT_SIZE])
{
	const struct quorum_view *view = &report->view;
	bool lacks_response;

	text[0] = '\0';
	if (!report->is_stalled)
		return;
	for (size_t i = 0; i < OPERATION_KIND_COUNT; i++)
		if (view->is_stalled[i])
			append(text, "%s%s", text[0] == '\0' ? "" : " and ",
				operations[i]);
	append(text, " on this host have timed out or been slow");
	lacks_response = append_late(
		text, view, VOTER_LATE_RESPONSE, "; no response in time from ");
	if (append_late(text, view, VOTER_LATE_TRANSFER,
		    "; waiting for a transfer to or from "))
		append(text, ": check TCP and the speed of the link");
	else if (lacks_response)
		append(text,
			": check the network, and the load and disks of the voters");
	else if (view->lock_wait_ms != 0)
		append(text, ": no locks are granted for 15 s after an override, or "
			     "a bootstrap on a member");
	else
		append(text,
			": many clients may compete for one key; also see their error "
			"messages, and rumor status on the voters");
}

void
quorum_explain_absence(const struct quorum_report *report, char text[QUORUM_TEXT_SIZE])
{
	const struct quorum_view *view = &report->view;
	char time[UNITS_TEXT_SIZE];

	text[0] = '\0';
	for (size_t i = 0; report->is_available && i < view->voter_count; i++) {
		const struct voter_view *voter = &view->voters[i];

		if (voter->absent_ms < ABSENCE_MS)
			continue;
		append(text, "%s%s", text[0] == '\0' ? "no vote from " : ", ",
			voter->is_replaced ? "the former " : "");
		append_voter(text, voter);
		append(text, " (for %s)", units_round_duration(voter->absent_ms, time));
	}
	if (text[0] != '\0' && !report->has_too_old)
		append(text, ": start it, add a host that can vote, or if it is gone "
			     "permanently, run: rumor forget NODE");
}

void
quorum_explain_risk(const struct quorum_report *report, char text[QUORUM_TEXT_SIZE])
{
	const struct quorum_view *view = &report->view;
	bool is_complete = count_voters(view, VOTER_PRESENT) == view->voter_count &&
			   !has_impaired(view);

	text[0] = '\0';
	if (!report->is_available || view->tolerated_count > 0 || report->is_single ||
		(is_complete && !view->has_leases))
		return;
	append(text, "the next crash of a voter would lose the quorum%s: ",
		view->has_leases ? ", and with it the locks that are held" : "");
	append_voters(text, report, VOTER_ABSENT);
	if (count_voters(view, VOTER_ABSENT) > 0) {
		append(text, " must return before another host is stopped");
		append_impaired(text, view, "; impaired: ");
	} else if (has_impaired(view)) {
		append_impaired(text, view, "repair ");
		append(text, " before another host is stopped");
	} else {
		append(text, "it takes three hosts with a vote to tolerate a failure");
	}
}

/* --- JSON --- */

static void
write_voters(const struct quorum_view *view, struct reply *reply)
{
	static const char *const states[] = {
		[VOTER_PRESENT] = "present",
		[VOTER_ABSENT] = "absent",
		[VOTER_VOID] = "void",
	};

	reply_open(reply, "voters", '[');
	for (size_t i = 0; i < view->voter_count; i++) {
		const struct voter_view *voter = &view->voters[i];

		reply_open(reply, NULL, '{');
		reply_text(reply, "name", voter->name);
		reply_hex(reply, "id", bytes_of(voter->id, sizeof(voter->id)));
		reply_text(reply, "state", states[voter->state]);
		if (voter->state != VOTER_PRESENT)
			reply_uint(reply, "absent_ms", voter->absent_ms);
		if (voter->impairment != IMPAIRMENT_NONE)
			reply_text(reply, "impairment", impairments[voter->impairment]);
		if (voter->delay != VOTER_NOT_LATE)
			reply_bool(reply, "late", true);
		if (voter->is_replaced)
			reply_bool(reply, "replaced", true);
		reply_close(reply, '}');
	}
	reply_close(reply, ']');
}

void
quorum_report_write(const struct quorum_report *report, struct reply *reply)
{
	static const char *const reaches[] = {
		[CLUSTER_REACH_NONE] = "none",
		[CLUSTER_REACH_MINORITY] = "minority",
		[CLUSTER_REACH_MAJORITY] = "majority",
	};
	const struct quorum_view *view = &report->view;
	char text[QUORUM_TEXT_SIZE];

	reply_text(reply, "reach", reaches[report->reach]);
	reply_open(reply, "quorum", '{');
	reply_bool(reply, "available", report->is_available);
	reply_text(reply, "basis", view->voter_count > 0 ? "voters" : "none");
	reply_uint(reply, "present", view->present_count);
	reply_uint(reply, "needed", view->needed_count);
	write_voters(view, reply);
	reply_uint(reply, "usable", view->usable_count);
	reply_uint(reply, "tolerated_failures", view->tolerated_count);
	reply_uint(reply, "epoch", view->epoch);
	reply_bool(reply, "changing", view->is_changing || view->is_overriding);
	reply_uint(reply, "lock_wait_ms", view->lock_wait_ms);
	reply_bool(reply, "stalled", report->is_stalled);
	quorum_explain_loss(report, text);
	if (text[0] != '\0')
		reply_text(reply, "message", text);
	reply_close(reply, '}');
}
