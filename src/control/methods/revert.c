/* SPDX-License-Identifier: MIT */
#include <stdbool.h>
#include <stdint.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/now.h"
#include "base/timestamp.h"
#include "control/call/call.h"
#include "control/methods/history.h"
#include "control/methods/methods.h"
#include "control/rpc/failure.h"
#include "control/rpc/reply.h"
#include "format/history_query.h"
#include "format/revision.h"
#include "gossip/request.h"

/* history.plan. The client makes the writes, so each is checked and audited as usual.
 */

struct plan {
	struct call *call;
	const struct history_request *request;
	const struct history_page *page;
	struct status status;
};

/* What reverts one key. */
struct step {
	const struct revision *revision; /* the first one to be undone */
	bool exists;
	struct item current;
	bool is_needed;
	bool is_cut;          /* the state to restore exceeds the limit of versions */
	const char *obstacle; /* why the key cannot be reverted, or NULL */
};

/* --- gaps --- */

static bool
contains(const struct gap *gap, uint64_t time_ms)
{
	return (gap->from_ms == 0 || time_ms > gap->from_ms) && time_ms < gap->until_ms;
}

/* Finds the gap that contains the time and ends last. */
static bool
find_gap(const struct history_page *page, uint64_t time_ms, struct gap *ret_gap)
{
	struct bytes gaps = buffer_bytes(&page->gaps);
	bool is_found = false;
	struct gap gap;

	while (history_next_gap(&gaps, &gap)) {
		if (!contains(&gap, time_ms) ||
			(is_found && gap.until_ms <= ret_gap->until_ms))
			continue;
		*ret_gap = gap;
		is_found = true;
	}
	return is_found;
}

/* A write from this node's absence may have replaced values that it never saw. */
static bool
find_absence(
	const struct plan *plan, const struct revision *revision, struct gap *ret_gap)
{
	struct bytes gaps = buffer_bytes(&plan->page->gaps);
	struct gap gap;

	if (revision->user != REVISION_NO_USER)
		return false;
	while (history_next_gap(&gaps, &gap)) {
		if ((gap.reason == GAP_JOINED || gap.reason == GAP_OFFLINE) &&
			contains(&gap, revision->time_ms) &&
			(plan->request->action == HISTORY_UNDO ||
				contains(&gap, plan->request->time_ms))) {
			*ret_gap = gap;
			return true;
		}
	}
	return false;
}

/* Finds a gap that only this key has. */
static bool
find_key_gap(const struct plan *plan, const struct step *step, struct gap *ret_gap)
{
	const struct revision *revision = step->revision;
	const struct history_request *request = plan->request;
	bool is_undo = request->action == HISTORY_UNDO;

	*ret_gap = (struct gap){
		.scope = GAP_KEY,
		.reason = GAP_VERSIONS,
		.name = revision->key,
		.until_ms = revision->time_ms,
	};
	if (step->is_cut || find_absence(plan, revision, ret_gap))
		return true;
	/* A repair brings only the last of several writes. */
	if (revision->behind_ms != 0 &&
		(is_undo || revision->behind_ms < request->time_ms)) {
		ret_gap->reason = GAP_APART;
		ret_gap->from_ms = revision->behind_ms > 1 ? revision->behind_ms : 0;
		return true;
	}
	/* Unless the state confirms the last change, later ones may be lost. */
	return is_undo &&
	       node_key_stamp(call_node(plan->call), revision->key) !=
		       revision->after.stamp &&
	       find_gap(plan->page, revision->time_ms, ret_gap) &&
	       ret_gap->reason != GAP_OFFLINE;
}

static enum err
fail_gap(struct call *call, const struct gap *gap)
{
	char from[TIMESTAMP_TEXT_SIZE] = "";
	char until[TIMESTAMP_TEXT_SIZE] = "now";

	if (gap->from_ms != 0)
		timestamp_format(gap->from_ms, from);
	if (gap->until_ms != GAP_OPEN)
		timestamp_format(gap->until_ms, until);
	return failure_set_as(&call->failure, ERR_BUSY, "gap",
		"the history%s%.*s has a gap %s%s%suntil %s: %s",
		gap->name.len > 0 ? " of " : "",
		(int)(gap->name.len < 200 ? gap->name.len : 200),
		gap->name.len > 0 ? (const char *)gap->name.data : "",
		from[0] != '\0' ? "from " : "", from, from[0] != '\0' ? " " : "", until,
		gap_reason_text(gap->reason));
}

/* --- steps --- */

static const char *
find_obstacle(const struct plan *plan, const struct step *step)
{
	const struct revision *revision = step->revision;
	const struct item *current = &step->current;
	struct gap gap;

	if (step->is_cut ||
		(revision->op == REVISION_CREATE && find_key_gap(plan, step, &gap)))
		return "its earlier state is unknown";
	if (revision->was_transient)
		return "it had a TTL or was ephemeral, so its earlier state is unknown";
	if (!step->exists)
		return NULL;
	if (current->is_ephemeral)
		return "it is now an ephemeral key or a lock";
	if (current->life_ms != 0 && current->version.hash != revision->after.hash)
		return "it has since been written with a TTL; delete it to revert it";
	if (plan->request->action == HISTORY_UNDO && current->life_ms == 0 &&
		current->version.hash != revision->after.hash)
		return "its last change is not in the history";
	return NULL;
}

static struct step
step_of(const struct plan *plan, const struct revision *revision)
{
	struct step step = {.revision = revision};
	bool is_permanent;

	step.exists = node_get(call_node(plan->call), revision->key, false,
			      &step.current) == ERR_OK;
	is_permanent =
		step.exists && !step.current.is_ephemeral && step.current.life_ms == 0;
	if (revision->is_cut)
		step.is_needed = true;
	else if (revision->op == REVISION_CREATE)
		step.is_needed = is_permanent;
	else
		step.is_needed = !is_permanent ||
				 !bytes_equal(step.current.value, revision->value);
	step.is_cut = revision->is_cut || (revision->is_spare && step.is_needed);
	step.obstacle = find_obstacle(plan, &step);
	return step;
}

static enum err
check_step(struct plan *plan, const struct step *step)
{
	const struct revision *revision = step->revision;
	struct call *call = plan->call;
	struct gap gap;

	if (!call->args.force && find_key_gap(plan, step, &gap))
		return fail_gap(call, &gap);
	if (step->is_needed && step->obstacle == NULL &&
		(revision->key.len > plan->status.key_size_max ||
			revision->value.len > plan->status.value_size_max))
		return failure_set(&call->failure, ERR_TOO_LARGE,
			"%.*s exceeds limits.key_size_max or limits.value_size_max",
			(int)(revision->key.len < 200 ? revision->key.len : 200),
			(const char *)revision->key.data);
	return ERR_OK;
}

static void
write_step(struct reply *reply, const struct step *step)
{
	const struct revision *revision = step->revision;
	const struct item *current = &step->current;
	bool is_set = revision->op != REVISION_CREATE;
	char version[VERSION_TEXT_SIZE];

	reply_open(reply, NULL, '{');
	reply_string(reply, "key", revision->key);
	if (step->obstacle != NULL) {
		reply_text(reply, "action", "conflict");
		reply_text(reply, "message", step->obstacle);
		reply_close(reply, '}');
		return;
	}
	reply_text(reply, "action", is_set ? "set" : "delete");
	if (is_set) {
		reply_value(reply, revision->value);
		history_write_version(reply, "restores", &revision->before);
	}
	if (step->exists)
		reply_text(
			reply, "if_version", version_format(current->version, version));
	else
		reply_bool(reply, "if_absent", true);
	reply_int(reply, "growth_bytes",
		(int64_t)(is_set ? revision->key.len + revision->value.len : 0) -
			(int64_t)(step->exists ? current->key.len + current->value.len
					       : 0));
	reply_close(reply, '}');
}

static void
write_plan(const struct plan *plan, const struct gap *crossed)
{
	const struct history_page *page = plan->page;
	const struct status *status = &plan->status;
	struct bytes revisions = buffer_bytes(&page->revisions);
	struct reply *reply = call_begin(plan->call);
	struct revision revision;

	reply_open(reply, "items", '[');
	while (history_next_revision(&revisions, &revision)) {
		struct step step = step_of(plan, &revision);

		if (step.is_needed)
			write_step(reply, &step);
	}
	reply_close(reply, ']');
	reply_uint(reply, "free_bytes",
		status->state_size < status->state_size_max
			? status->state_size_max - status->state_size
			: 0);
	if (crossed != NULL)
		history_write_gap(reply, "gap", crossed);
	if (page->next_len > 0)
		reply_string(reply, "next", bytes_of(page->next, page->next_len));
	call_end(plan->call);
}

/* The key has no revision to undo, but the state may tell of a change in a gap. */
static enum err
fail_unrecorded(const struct plan *plan)
{
	struct call *call = plan->call;
	struct bytes key = plan->request->key;
	uint64_t written_ms =
		node_key_stamp(call_node(call), key) >> STAMP_COUNTER_BITS;
	struct item item;
	struct gap gap;
	bool is_transient = node_get(call_node(call), key, false, &item) == ERR_OK &&
			    (item.is_ephemeral || item.life_ms != 0);

	if (!call->args.force && !is_transient && written_ms != 0 &&
		find_gap(plan->page, written_ms - 1, &gap))
		return fail_gap(call, &gap);
	return failure_set(&call->failure, ERR_NOT_FOUND,
		"the history of this node has no change of the key");
}

static enum err
answer_plan(struct call *call, const struct history_request *request,
	const struct history_page *page)
{
	struct plan plan = {.call = call, .request = request, .page = page};
	struct bytes revisions = buffer_bytes(&page->revisions);
	bool is_undo = request->action == HISTORY_UNDO;
	struct revision revision;
	enum err err = ERR_OK;
	struct gap gap;
	bool has_gap = !is_undo && find_gap(page, request->time_ms, &gap);

	if (is_undo && revisions.len == 0)
		return fail_unrecorded(&plan);
	if (has_gap && !call->args.force)
		return fail_gap(call, &gap);
	node_status(call_node(call), &plan.status);
	while (err == ERR_OK && history_next_revision(&revisions, &revision)) {
		struct step step = step_of(&plan, &revision);

		err = check_step(&plan, &step);
		has_gap = has_gap || find_key_gap(&plan, &step, &gap);
	}
	if (err == ERR_OK)
		write_plan(&plan, has_gap ? &gap : NULL);
	return err;
}

enum err
history_plan(struct call *call)
{
	const struct args *args = &call->args;
	struct history_request request = {
		.action = args->to.data != NULL ? HISTORY_SINCE : HISTORY_UNDO,
		.dead_sum = node_dead_sum(call_node(call)),
	};
	struct status status;

	if (args->to.data == NULL && args->prefix != NULL)
		return failure_set(
			&call->failure, ERR_INVALID, "\"prefix\" requires \"to\"");
	if (args->to.data != NULL &&
		!timestamp_parse((const char *)args->to.data, &request.time_ms))
		return failure_set(&call->failure, ERR_INVALID,
			"\"to\" must be an RFC 3339 timestamp, such as "
			"2027-01-31T09:30:00Z");
	if (request.time_ms > call->now.wall_ms + SECOND_MS)
		return failure_set(&call->failure, ERR_INVALID, "%s is in the future",
			(const char *)args->to.data);
	node_status(call_node(call), &status);
	if (!status.synced)
		return failure_set(&call->failure, ERR_BUSY,
			"this node is not synced yet; see rumor status");
	return history_ask(call, request, answer_plan);
}
