/* SPDX-License-Identifier: MIT */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "control/call/call.h"
#include "control/call/gate.h"
#include "control/clients/topics.h"
#include "control/methods/methods.h"
#include "control/health/quorum.h"
#include "control/health/readiness.h"
#include "control/rpc/failure.h"
#include "control/rpc/params.h"
#include "control/rpc/reply.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "gossip/types.h"

/* To wait until all members agree, the node asks them for their fingerprints: first
 * often, as a write is everywhere within milliseconds, then less and less. */
#define ASK_INTERVAL_FIRST_US (20 * MS_US)
#define ASK_INTERVAL_LAST_US (1 * SECOND_US)

/* To look at a fact of all members takes long if there are many, and the node can
 * change thousands of times a second. */
#define FACT_INTERVAL_US (20 * MS_US)

#define VOTERS_WAIT_US (1 * SECOND_US)

/* No topic tells when a node reaches its cluster again. */
#define REACH_INTERVAL_US (100 * MS_US)

struct waiting {
	uint64_t voters_until_us; /* see awaits_voters(); 0 before */
	uint64_t ask_at_us;       /* when the members are asked next */
	uint64_t ask_interval_us;
	uint64_t look_at_us; /* the conditions are not looked at before */
};

/* --- what is waited for --- */

/* Suspected members count, as they may be alive and differ. */
static size_t
others_count(const struct status *status)
{
	size_t live = status->members[MEMBER_ALIVE] + status->members[MEMBER_SUSPECT];

	return live > 0 ? live - 1 : 0;
}

static bool
is_converged(const struct status *status)
{
	return (status->synced || !readiness_is_blocked(status)) &&
	       status->agree_count >= others_count(status);
}

void
waits_publish_status(const struct control *control)
{
	const struct topics *topics = &control->topics;
	struct status status;

	if (topics->counts[TOPIC_SYNCED] == 0 && topics->counts[TOPIC_CONVERGED] == 0)
		return;
	node_status(control->host.node, &status);
	if (status.synced)
		topics_publish(topics, TOPIC_SYNCED, TOPIC_NO_TEXT);
	if (is_converged(&status))
		topics_publish(topics, TOPIC_CONVERGED, TOPIC_NO_TEXT);
}

static void
subscribe_to_key(struct call *call, struct bytes key)
{
	uint8_t space[FULL_KEY_SIZE];

	call_subscribe(call, TOPIC_KEY, node_full_key(call_node(call), key, space));
}

/* Adds one condition that does not hold yet. A text too long is cut. */
__attribute__((format(printf, 2, 3))) static void
add(char text[FAILURE_TEXT_SIZE], const char *format, ...)
{
	size_t len = strlen(text);
	va_list args;

	if (len > 0)
		len += (size_t)snprintf(text + len, FAILURE_TEXT_SIZE - len, "; ");
	if (len < FAILURE_TEXT_SIZE) {
		va_start(args, format);
		vsnprintf(text + len, FAILURE_TEXT_SIZE - len, format, args);
		va_end(args);
	}
}

/* A value is given as text or in base64. No data if none is. */
static struct bytes
wanted_value(const struct args *args)
{
	return args->value_b64.data != NULL ? args->value_b64 : args->value;
}

static bool
has_wanted_value(const struct call *call, const struct item *item)
{
	struct bytes value = wanted_value(&call->args);

	return value.data == NULL || bytes_equal(item->value, value);
}

static bool
is_newer(struct version version, struct version than)
{
	return version.stamp != than.stamp ? version.stamp > than.stamp
					   : version.hash > than.hash;
}

static void
look_at_key(struct call *call, char missing[FAILURE_TEXT_SIZE])
{
	const struct args *args = &call->args;
	struct item item;
	const char *wrong = NULL;

	if (args->key.data == NULL)
		return;
	if (node_get(call_node(call), args->key, false, &item) != ERR_OK)
		wrong = "does not exist";
	else if (args->fact.data == NULL && !has_wanted_value(call, &item))
		wrong = "has a different value";
	else if (!is_newer(item.version,
			 node_resolve_version(call_node(call), item.key, args->newer)))
		wrong = "has no newer version";
	else if (is_newer(node_resolve_version(
				  call_node(call), item.key, args->min_version),
			 item.version))
		wrong = "has an older version";
	if (wrong == NULL)
		return;
	subscribe_to_key(call, args->key);
	add(missing, "the key %.*s %s", (int)args->key.len,
		(const char *)args->key.data, wrong);
}

static void
look_at_gone(struct call *call, char missing[FAILURE_TEXT_SIZE])
{
	struct bytes key = call->args.gone;
	struct item item;

	if (key.data == NULL || node_get(call_node(call), key, false, &item) != ERR_OK)
		return;
	subscribe_to_key(call, key);
	add(missing, "the key %.*s still exists", (int)key.len, (const char *)key.data);
}

static enum err
get_fact(const struct call *call, const char *node, struct item *ret_item)
{
	struct bytes fact = call->args.fact;
	char key[NODE_NAME_LEN_MAX + KEY_LEN_MAX + 3];
	int len = snprintf(key, sizeof(key), "@%s/%.*s", node, (int)fact.len,
		(const char *)fact.data);

	return node_get(call_node(call), bytes_of(key, (size_t)len), false, ret_item);
}

/* Names the live members that do not have the fact. */
static void
look_at_fact(struct call *call, char missing[FAILURE_TEXT_SIZE])
{
	char names[FAILURE_TEXT_SIZE] = "";
	struct member_view member;
	size_t cursor = 0;
	size_t live_count = 0;
	size_t lacking_count = 0;
	const char *value_note =
		wanted_value(&call->args).data != NULL ? " with this value" : "";

	while (call->args.fact.data != NULL &&
		node_next_live_member(call_node(call), &cursor, &member)) {
		size_t len = strlen(names);
		struct item item;

		live_count++;
		if (get_fact(call, member.name, &item) == ERR_OK &&
			has_wanted_value(call, &item))
			continue;
		lacking_count++;
		snprintf(names + len, sizeof(names) - len, "%s%s", len > 0 ? ", " : "",
			member.name);
	}
	if (lacking_count == 0)
		return;
	call_subscribe(call, TOPIC_FACT, call->args.fact);
	call_subscribe(call, TOPIC_MEMBERS, TOPIC_NO_TEXT);
	add(missing, "%zu of %zu live members do not have the fact%s: %s",
		lacking_count, live_count, value_note, names);
}

/* Before the node has synced, it does not know which keys and members there are. */
static void
look_at_status(struct call *call, char missing[FAILURE_TEXT_SIZE])
{
	const struct args *args = &call->args;
	bool reads = args->gone.data != NULL || args->fact.data != NULL ||
		     (args->key.data != NULL && !gate_is_open_for_key(call));
	bool needs_sync = args->synced || (reads && !gate_is_open(call));
	struct status status;
	char why[READINESS_TEXT_SIZE];

	if (!needs_sync && !args->converged && args->members == 0)
		return;
	node_status(call_node(call), &status);
	if (!status.synced &&
		(needs_sync || (args->converged && readiness_is_blocked(&status)))) {
		call_subscribe(call, TOPIC_SYNCED, TOPIC_NO_TEXT);
		add(missing, "%s", readiness_explain(&status, why));
	}
	if (status.members[MEMBER_ALIVE] < args->members) {
		call_subscribe(call, TOPIC_MEMBERS, TOPIC_NO_TEXT);
		add(missing, "%zu of %" PRIu64 " members are alive",
			status.members[MEMBER_ALIVE], args->members);
	}
	if (args->converged && !is_converged(&status))
		call_subscribe(call, TOPIC_CONVERGED, TOPIC_NO_TEXT);
	if (args->converged && status.agree_count < others_count(&status))
		add(missing,
			"%zu of %zu other live members have reported the same state",
			status.agree_count, others_count(&status));
}

/* Writes the conditions that do not hold yet, "" when all do, and subscribes to what
 * can change them. Keys and names come last, as they may be cut. */
static void
look(struct call *call, char missing[FAILURE_TEXT_SIZE])
{
	missing[0] = '\0';
	look_at_status(call, missing);
	look_at_key(call, missing);
	look_at_gone(call, missing);
	look_at_fact(call, missing);
}

/* What all live members have says nothing of the cluster while most of it is out of
 * reach, unless the client has said how many members suffice. */
static bool
lacks_majority(const struct call *call)
{
	const struct args *args = &call->args;
	struct quorum_report report;

	if (args->members > 0 || args->wait == WAIT_LOCAL ||
		(!args->converged && args->fact.data == NULL))
		return false;
	quorum_report_take(&report, call_node(call));
	return report.reach != CLUSTER_REACH_MAJORITY;
}

/* --- waiting --- */

/* Long waits all fall due at the same moment, and only the first of them asks. */
static void
ask_around(struct call *call, struct waiting *waiting)
{
	struct control *control = call->control;
	bool is_shared = waiting->ask_interval_us == ASK_INTERVAL_LAST_US;

	if (!is_shared || control->asked_us < waiting->ask_at_us) {
		node_ask_around(call_node(call), call->now);
		control->asked_us = call->now.mono_us;
		control->is_changed = true;
	}
	waiting->ask_at_us = call->now.mono_us + waiting->ask_interval_us;
	if (is_shared)
		waiting->ask_at_us -= waiting->ask_at_us % ASK_INTERVAL_LAST_US;
	waiting->ask_interval_us *= 2;
	if (waiting->ask_interval_us > ASK_INTERVAL_LAST_US)
		waiting->ask_interval_us = ASK_INTERVAL_LAST_US;
}

/* A cluster that has just grown tolerates more failures only once its new members vote.
 * Returns whether to wait for that, which is brief and never a reason to fail. */
static bool
awaits_voters(struct call *call, struct waiting *waiting)
{
	struct quorum_view quorum;

	if (call->args.members == 0 && !call->args.converged)
		return false;
	node_quorum(call_node(call), &quorum);
	if (quorum.is_growing && waiting->voters_until_us == 0)
		waiting->voters_until_us = call->now.mono_us + VOTERS_WAIT_US;
	return quorum.is_growing && call->now.mono_us < waiting->voters_until_us;
}

static enum err
go_on(struct call *call)
{
	const struct args *args = &call->args;
	uint64_t now_us = call->now.mono_us;
	uint64_t timeout_ms =
		args->timeout_ms != 0 ? args->timeout_ms : WAIT_TIMEOUT_MS;
	uint64_t until_us = call->began_us + timeout_ms * MS_US;
	struct waiting *waiting = call->work;
	char missing[FAILURE_TEXT_SIZE];

	if (now_us < waiting->look_at_us && now_us < until_us) {
		call_wait(call, go_on,
			waiting->look_at_us < until_us ? waiting->look_at_us
						       : until_us);
		return ERR_OK;
	}
	if (args->fact.data != NULL)
		waiting->look_at_us = now_us + FACT_INTERVAL_US;
	look(call, missing);

	bool is_cut_off = missing[0] == '\0' && lacks_majority(call);

	if (is_cut_off)
		add(missing,
			"this node reaches no majority of its cluster, so it may be "
			"cut off; see rumor status, or say with --members how many "
			"members suffice");
	if (missing[0] == '\0' && now_us < until_us && awaits_voters(call, waiting)) {
		call_wait(call, go_on,
			waiting->voters_until_us < until_us ? waiting->voters_until_us
							    : until_us);
		return ERR_OK;
	}
	if (missing[0] == '\0') {
		reply_uint(call_begin(call), "waited_ms",
			(now_us - call->began_us) / MS_US);
		call_end(call);
		return ERR_OK;
	}
	if (now_us >= until_us)
		return failure_set(&call->failure, ERR_TIMEOUT, "%s", missing);
	if (args->converged) {
		if (now_us >= waiting->ask_at_us)
			ask_around(call, waiting);
		if (waiting->ask_at_us < until_us)
			until_us = waiting->ask_at_us;
	}
	if (is_cut_off && now_us + REACH_INTERVAL_US < until_us)
		until_us = now_us + REACH_INTERVAL_US;
	call_wait(call, go_on, until_us);
	return ERR_OK;
}

/* Whether the key breaks the rules, so that it can never exist. */
static bool
is_no_key(const struct call *call, struct bytes key)
{
	struct item item;

	return key.data != NULL &&
	       node_get(call_node(call), key, false, &item) == ERR_INVALID;
}

static enum err
check(struct call *call)
{
	const struct args *args = &call->args;
	bool has_value = wanted_value(args).data != NULL;
	bool has_key = args->key.data != NULL;
	bool has_fact = args->fact.data != NULL;
	const char *wrong = NULL;
	struct item item;

	if (!args->synced && !args->converged && args->members == 0 && !has_key &&
		!has_fact && args->gone.data == NULL)
		wrong = "nothing to wait for: specify synced, converged, members, key, "
			"gone or fact";
	else if (has_value && has_key == has_fact)
		wrong = "a value requires exactly one of \"key\" and \"fact\"";
	else if (args->newer.stamp != 0 && !has_key)
		wrong = "\"newer\" requires \"key\"";
	else if (args->min_version.stamp != 0 && !has_key)
		wrong = "\"min_version\" requires \"key\"";
	else if (args->value.data != NULL && args->value_b64.data != NULL)
		wrong = "\"value\" and \"value_b64\" are mutually exclusive";
	else if (is_no_key(call, args->key) || is_no_key(call, args->gone) ||
		 (has_fact && get_fact(call, "self", &item) == ERR_INVALID))
		wrong = "invalid key: it has control characters, or an \"@\" that is "
			"not followed by NODE/NAME";
	if (wrong != NULL)
		return failure_set(&call->failure, ERR_INVALID, "%s", wrong);
	return ERR_OK;
}

enum err
cluster_wait(struct call *call)
{
	struct waiting first = {
		.ask_at_us = call->now.mono_us,
		.ask_interval_us = ASK_INTERVAL_FIRST_US,
	};
	enum err err = check(call);

	if (err != ERR_OK)
		return err;
	call->work = mem_copy(&first, sizeof(first));
	call_follow_node(call);
	return go_on(call);
}
