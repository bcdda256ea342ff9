/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/event_key.h"
#include "format/field.h"
#include "os/option.h"

struct question {
	const char *name;
	bool has_json;
	bool is_asked;
	bool is_unread; /* nobody reads the answers any more */

	/* The members that answer such questions, by their names: null until there is
	 * an answer, then the exit status; false if the member went away before. */
	json_t *members;
};

/* --- answers --- */

/* Writes a row for each line, so that answers of several lines can be read and sorted.
 */
static void
write_lines(const char *node, const char *text, size_t text_len)
{
	do {
		const char *newline = memchr(text, '\n', text_len);
		size_t len = newline != NULL ? (size_t)(newline - text) : text_len;

		output_row(bytes_of_string(node), bytes_of(text, len));
		len += newline != NULL;
		text += len;
		text_len -= len;
	} while (text_len > 0);
}

static void
write_object(const char *node, int status, const char *text, size_t text_len)
{
	json_t *object = json_pack("{ss si}", "node", node, "status", status);

	item_put_value(object, bytes_of(text, text_len));
	output_json_new(object);
}

/* An answer is the exit status of a program, a blank, and what it has written. */
static void
take_answer(struct question *question, const char *node, const char *value, size_t len)
{
	char *text;
	int status = (int)strtol(value, &text, 10);

	text += *text == ' ';
	len -= (size_t)(text - value);
	if (question->has_json)
		write_object(node, status, text, len);
	else
		write_lines(node, text, len);
	output_flush();
	json_object_set_new_nocheck(question->members, node, json_integer(status));
}

/* A fact @NODE/answer/ID. */
static void
on_answer(void *context, const struct rumor_change *change)
{
	struct question *question = context;

	if (change->kind != RUMOR_SET)
		return;

	char *node = fact_node(change->key);

	if (!json_is_integer(json_object_get(question->members, node)))
		take_answer(question, node, change->value, change->value_len);
	free(node);
}

/* A key answering/NAME/NODE. */
static void
on_answerer(void *context, const struct rumor_change *change)
{
	struct question *question = context;
	const char *node = change->key == NULL ? NULL
					       : event_rest(change->key, ANSWERING_ROOT,
							 question->name);

	if (node == NULL)
		return;
	/* Who comes later does not answer what was asked before. */
	if (change->kind == RUMOR_SET && !question->is_asked)
		json_object_set_new_nocheck(question->members, node, json_null());
	else if (change->kind == RUMOR_GONE &&
		 json_is_null(json_object_get(question->members, node)))
		json_object_set_new_nocheck(question->members, node, json_false());
}

/* --- the question --- */

static bool
is_answered(const struct question *question)
{
	const char *node;
	json_t *status;

	json_object_foreach(question->members, node, status)
	{
		if (json_is_null(status))
			return false;
	}
	return true;
}

/* A node that is not initialized cannot say that nobody answers. */
static enum rumor_result
watch_now(struct invocation *invocation, const struct rumor_watch *watch)
{
	struct rumor *rumor = invocation->rumor;
	unsigned id;
	enum rumor_result result = rumor_watch(rumor, watch, &id);

	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	if (rumor_watch_status(rumor, id) != RUMOR_WATCH_WAITING)
		return RUMOR_OK;
	return report(RUMOR_TIMEOUT,
		"cannot send a query until this node is initialized: %s",
		rumor_watch_describe(rumor, id).wait_reason);
}

/* Watches who answers such questions, and then the answers to this one. */
static enum rumor_result
watch(struct invocation *invocation, struct question *question, const char *id)
{
	char *prefix = mem_format(ANSWERING_ROOT "%s/", question->name);
	char *fact = mem_format(ANSWER_FACT "%s", id);
	const struct rumor_watch answerers = {
		.prefixes = (const char *const[]){prefix},
		.prefix_count = 1,
		.keys_only = true,
		.handler = on_answerer,
		.context = question,
	};
	const struct rumor_watch answers = {
		.fact = fact,
		.handler = on_answer,
		.context = question,
	};
	enum rumor_result result = watch_now(invocation, &answerers);

	if (result == RUMOR_OK)
		result = watch_now(invocation, &answers);
	free(prefix);
	free(fact);
	return result;
}

/* Asks, and prints answers until there are all or the time is over. */
static enum rumor_result
ask(struct invocation *invocation, struct question *question)
{
	uint64_t timeout_ms = invocation->timeout_ms;
	char id[EVENT_ID_SIZE];
	uint64_t until_ms;
	struct loop loop;
	enum event event = EVENT_DAEMON;
	enum rumor_result result;

	event_make_id(id);
	result = watch(invocation, question, id);
	question->is_asked = true;
	if (result == RUMOR_OK && json_object_size(question->members) > 0)
		result = event_write(invocation, QUESTION_ROOT, id, timeout_ms);
	loop_init(&loop, invocation);
	until_ms = loop_now() + timeout_ms;
	loop.has_output = true;
	while (result == RUMOR_OK && !is_answered(question) && event == EVENT_DAEMON)
		event = loop_next(&loop, until_ms);
	question->is_unread = event == EVENT_UNREAD;
	loop_fini(&loop);
	return result;
}

/* --- the outcome --- */

/* Returns why each member without an answer has none, by name, as a new reference. */
static json_t *
find_missing(const struct question *question, json_t *states)
{
	json_t *missing = json_object();
	const char *node;
	json_t *value;

	json_object_foreach(question->members, node, value)
	{
		if (!json_is_integer(value))
			json_object_set_new(missing, node, json_string("no-response"));
	}
	json_object_foreach(states, node, value)
	{
		const json_t *status = json_object_get(question->members, node);

		if (json_is_integer(status))
			continue;
		if (strcmp(field_text(states, node), "alive") != 0)
			json_object_set(missing, node, value);
		else if (status == NULL)
			json_object_set_new(missing, node, json_string("no-responder"));
	}
	return missing;
}

/* Names the members that are missing for one reason, on as many lines as it takes. */
static void
report_missing(json_t *missing, const char *reason, const char *title)
{
	char names[REPORT_TEXT_SIZE / 2] = "";
	const char *node;
	json_t *value;

	json_object_foreach(missing, node, value)
	{
		size_t len = strlen(names);

		if (strcmp(json_string_value(value), reason) != 0)
			continue;
		if (len + strlen(", ") + strlen(node) >= sizeof(names)) {
			report_note("%s: %s", title, names);
			len = 0;
		}
		snprintf(names + len, sizeof(names) - len, "%s%s", len > 0 ? ", " : "",
			node);
	}
	if (names[0] != '\0')
		report_note("%s: %s", title, names);
}

static void
show_missing(const struct invocation *invocation, const struct question *question,
	json_t *missing)
{
	char *title =
		mem_format("live members without `rumor answer %s`", question->name);
	bool needs_all = invocation_has(invocation, "all");
	const char *node;
	json_t *reason;

	report_missing(missing, "dead", "members that are dead or cut off");
	report_missing(missing, "suspect", "members that may be dead or cut off");
	report_missing(missing, "left", "members that are stopped or have left");
	if (json_object_size(question->members) > 0 &&
		(needs_all || !invocation_has(invocation, "quiet")))
		report_missing(missing, "no-responder", title);
	free(title);
	if (!needs_all || !question->has_json)
		return;
	json_object_foreach(missing, node, reason)
	{
		output_json_new(json_pack("{ss sO}", "node", node, "missing", reason));
	}
}

/* Names the members without an answer. Fails for them with --all, and always if this
 * node is cut off. */
static enum rumor_result
check_members(struct invocation *invocation, const struct question *question)
{
	json_auto_t *states = json_object();
	enum rumor_result result = daemon_member_states(invocation->rumor, states);
	json_auto_t *missing = find_missing(question, states);

	show_missing(invocation, question, missing);
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	result = daemon_check_contact(invocation);
	if (result == RUMOR_OK && json_object_size(missing) > 0 &&
		invocation_has(invocation, "all"))
		result = RUMOR_TIMEOUT;
	return result;
}

/* Says who has failed or has not answered. Returns the exit status. */
static enum rumor_result
conclude(struct invocation *invocation, const struct question *question)
{
	enum rumor_result result = RUMOR_OK;
	const char *node;
	json_t *status;

	if (json_object_size(question->members) == 0) {
		result = report(RUMOR_NEGATIVE, "no live member runs `rumor answer %s`",
			question->name);
	}
	json_object_foreach(question->members, node, status)
	{
		if (!json_is_integer(status)) {
			result = report(RUMOR_TIMEOUT, "%s did not respond", node);
		} else if (json_integer_value(status) != 0) {
			report_note("%s failed with exit status %d", node,
				(int)json_integer_value(status));
			result = result == RUMOR_OK ? RUMOR_NEGATIVE : result;
		}
	}

	enum rumor_result coverage = check_members(invocation, question);

	return coverage != RUMOR_OK ? coverage : result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct question question = {
		.name = invocation->operands[0],
		.has_json = invocation_has(invocation, "json"),
		.members = json_object(),
	};
	enum rumor_result result = event_check_name(invocation);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result == RUMOR_OK)
		result = ask(invocation, &question);
	if (result == RUMOR_OK && !question.is_unread)
		result = conclude(invocation, &question);
	json_decref(question.members);
	return result;
}

static const struct option_entry options[] = {
	{.name = "all", .summary = "fail unless every member responds"},
	{.name = "quiet",
		.letter = 'q',
		.summary = "do not list live members that have no responder"},
	OPTION_JSON,
	{0},
};

const struct command command_ask = {
	.name = "ask",
	.operands = "NAME [PAYLOAD]",
	.text_operand = 1,
	.summary = "query all hosts and print their responses",
	.examples = "rumor ask kernel",
	.text = "Every `rumor answer NAME` runs its program and responds with the "
		"output. Responses are printed as they arrive, each line prefixed with "
		"the member's name and a tab. The command exits when all have arrived, "
		"or after --timeout. The exit status is 4 if a response is missing or "
		"this host is cut off, "
		"and 1 if a program failed or no member runs `rumor answer NAME`. "
		"Members that are dead, cut off or stopped are named on standard "
		"error. With --all they count as missing, and --json prints an object "
		"for each. See rumor-event(1).",
	.options = options,
	.run = run,
};
