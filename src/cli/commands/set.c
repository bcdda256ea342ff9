/* SPDX-License-Identifier: MIT */
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/literal.h"
#include "cli/args/report.h"
#include "cli/commands/quorum.h"
#include "cli/io/input.h"
#include "cli/run/child.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

/* --- the value --- */

/* Reads standard input, but not more than the daemon accepts. */
static enum rumor_result
read_input(struct invocation *invocation, struct buffer *value)
{
	json_auto_t *info = nullptr;
	enum rumor_result result = daemon_ask(invocation, "server.info", NULL, &info);

	if (result != RUMOR_OK)
		return result;
	value->len_max =
		(size_t)field_count(json_object_get(info, "limits"), "value_bytes");
	if (isatty(STDIN_FILENO) == 1)
		report_note(
			"reading the value from the terminal; press Ctrl-D to finish");
	return input_read("-", "limits.value_size_max", value);
}

/* Refuses what a failed command or an unset variable gives. For that, echo prints a
 * line end, and jq "null". */
static enum rumor_result
check_not_empty(const struct invocation *invocation)
{
	const char *key = invocation->operands[0];
	const json_t *value = json_object_get(invocation->params, "value");
	const char *text = json_string_value(value);
	bool is_input = invocation->operand_count == 1;

	if (text == nullptr || invocation_has(invocation, "allow-empty"))
		return RUMOR_OK;

	bool is_null = strcmp(text, "null") == 0 || strcmp(text, "null\n") == 0;

	if (!is_null && strspn(text, "\r\n") < json_string_length(value))
		return RUMOR_OK;
	return report(RUMOR_INVALID,
		"%s was not set: %s is %s; %s, or add --allow-empty", key,
		is_input ? "standard input" : "the value", is_null ? "null" : "empty",
		is_input && strchr(key, ' ') != nullptr
			? "give a key and a value as two arguments"
			: "check the command or variable that supplies it");
}

/* --- ephemeral keys --- */

/* Writes an ephemeral key and keeps the connection, with which the key goes, until the
 * program has ended. Without a program, until a signal comes or the key is lost. */
static enum rumor_result
hold(struct invocation *invocation)
{
	bool has_program = invocation->command_line != NULL;
	struct loop loop;
	enum event event = EVENT_DAEMON;
	enum rumor_result result = daemon_await(invocation, invocation->timeout_ms);

	if (result != RUMOR_OK)
		return result;
	loop_init(&loop, invocation);
	/* Only exiting withdraws the write from a stalled daemon. Whoever sees the key
	 * can send a signal before the response is here, and expects status 0. */
	if (!has_program)
		loop_exit_at_signals();
	result = daemon_call(invocation);
	if (result != RUMOR_OK) {
		loop_fini(&loop);
		return result;
	}
	if (has_program)
		loop_catch_signals_to_pass(&loop);
	else
		loop_catch_signals(&loop);
	if (has_program) {
		child_start(
			&loop.child, &(struct child_setup){
					     .command_line = invocation->command_line});
	}
	while (event != EVENT_END &&
		(has_program || (event != EVENT_SIGNAL && !loop.is_lost))) {
		bool was_lost = loop.is_lost;

		event = loop_next(&loop, 0);
		if (loop.is_lost && !was_lost) {
			report_note(
				"lost the key %s: another client wrote or deleted it, "
				"or the daemon restarted and the write was conditional",
				invocation->operands[0]);
		}
		if (event == EVENT_SIGNAL)
			loop_pass_signal(&loop);
	}
	if (event == EVENT_END)
		result = (enum rumor_result)loop.status;
	else if (loop.is_lost)
		result = RUMOR_CONFLICT;
	loop_pass_interrupt(&loop);
	loop_fini(&loop);
	return result;
}

/* --- --if-changed --- */

/* Whether writing would change nothing but the version. A write with a TTL always moves
 * the expiry, and one with a condition that does not hold has to fail. */
static bool
is_same(const struct invocation *invocation, const json_t *item)
{
	const char *version = invocation_option(invocation, "if-version");
	void *values[2] = {NULL, NULL};
	size_t lens[2];
	bool is_equal =
		item_value(item, &values[0], &lens[0]) &&
		item_value(invocation->params, &values[1], &lens[1]) &&
		bytes_equal(bytes_of(values[0], lens[0]), bytes_of(values[1], lens[1]));

	free(values[0]);
	free(values[1]);
	return is_equal && !field_is_true(item, "ephemeral") &&
	       json_object_get(item, "expires") == NULL &&
	       field_count(invocation->params, "ttl_ms") == 0 &&
	       !invocation_has(invocation, "if-absent") &&
	       (version == NULL || strcmp(version, field_text(item, "version")) == 0);
}

/* Reads the key, with the quorum of the write. `*ret_item` is NULL if it is absent, or
 * if this node may be cut off, so that the cluster may have another value. */
static enum rumor_result
read_current(struct invocation *invocation, json_t **ret_item)
{
	static const char *const names[] = {"key", "wait", "timeout_ms"};
	json_auto_t *params = json_object();
	json_auto_t *status = nullptr;
	enum rumor_result result =
		daemon_ask(invocation, "cluster.status", NULL, &status);

	if (result != RUMOR_OK)
		return result;
	for (size_t i = 0; i < countof(names); i++)
		json_object_set(params, names[i],
			json_object_get(invocation->params, names[i]));
	*ret_item = NULL;
	if (!daemon_may_be_cut_off(status))
		result = daemon_ask(invocation, "kv.get", params, ret_item);
	return result == RUMOR_NEGATIVE ? RUMOR_OK : result;
}

static enum rumor_result
set_if_changed(struct invocation *invocation)
{
	json_auto_t *item = nullptr;
	json_auto_t *answer = nullptr;

	/* If nothing is written, the read alone decides the condition. */
	if (invocation_has(invocation, "if-version"))
		quorum_use_by_default(invocation);

	enum rumor_result result = read_current(invocation, &item);

	if (result != RUMOR_OK)
		return result;

	bool is_changed = item == NULL || !is_same(invocation, item);

	if (is_changed) {
		result = daemon_ask(invocation, "kv.set", invocation->params, &answer);
	} else {
		/* What a quorum has read is on its disks. */
		if (json_object_get(invocation->params, "wait") == NULL ||
			quorum_is_waived(invocation))
			result = daemon_flush(invocation);
		answer = json_pack("{ss}", "version", field_text(item, "version"));
	}
	if (result != RUMOR_OK)
		return result;
	json_object_set_new(answer, "changed", json_boolean(is_changed));
	return invocation->command->show(invocation, answer);
}

/* --- the command --- */

/* Moves what follows -- to the operands if it is the value, as in `set KEY -- -5`,
 * which it is unless there is a program to run. */
static enum rumor_result
move_value_to_operands(struct invocation *invocation)
{
	char *const *program = invocation->command_line;
	bool is_ephemeral = invocation_has(invocation, "ephemeral");

	if (program == NULL)
		return RUMOR_OK;
	if (is_ephemeral) {
		return invocation->operand_count == 2
			       ? RUMOR_OK
			       : report_usage(invocation, "expected VALUE before --");
	}
	if (invocation->operand_count == 2)
		return report_usage(invocation, "-- PROGRAM requires --ephemeral");
	if (program[1] != NULL)
		return report_usage(invocation, "unexpected argument %s", program[1]);
	invocation->operands[invocation->operand_count++] = program[0];
	invocation->command_line = NULL;
	invocation->has_separator = true;
	return RUMOR_OK;
}

/* Puts the value into the params: VALUE or, without it, standard input. */
static enum rumor_result
read_value(struct invocation *invocation)
{
	const char *key = invocation->operands[0];
	size_t name_len = strcspn(key, "=");
	struct buffer value;

	if (invocation->operand_count == 2) {
		item_put_value(
			invocation->params, bytes_of_string(invocation->operands[1]));
		return invocation->has_separator ? RUMOR_OK
						 : literal_check_value(invocation);
	}
	if (key[name_len] == '=') {
		return report_usage(invocation,
			"separate the key and the value with a space: rumor set %.*s "
			"%s",
			(int)name_len, key, key + name_len + 1);
	}
	/* As in `while read k v; do rumor set $k $v; done <FILE`, with an empty v. */
	if (lseek(STDIN_FILENO, 0, SEEK_CUR) > 0)
		return report_usage(invocation,
			"no value for %s, and a script or loop is reading standard "
			"input; quote the variable, or pipe the rest of the input "
			"through cat",
			key);
	buffer_init(&value, 0);

	enum rumor_result result = read_input(invocation, &value);

	if (result == RUMOR_OK)
		item_put_value(invocation->params, buffer_bytes(&value));
	buffer_fini(&value);
	return result;
}

static enum rumor_result
check_options(struct invocation *invocation)
{
	if (!invocation_has(invocation, "ephemeral"))
		return quorum_read_options(invocation);
	if (invocation_has(invocation, "if-absent"))
		return report_usage(invocation,
			"several hosts can win --ephemeral --if-absent at "
			"once; use rumor lock KEY -- PROGRAM");
	if (invocation_has(invocation, "wait"))
		return report_usage(
			invocation, "--ephemeral and --wait are mutually exclusive");
	return RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	enum rumor_result result = move_value_to_operands(invocation);

	if (result == RUMOR_OK)
		result = check_options(invocation);
	if (result == RUMOR_OK)
		result = read_value(invocation);
	if (result == RUMOR_OK)
		result = check_not_empty(invocation);
	if (result == RUMOR_OK)
		result = hint_check_new_key(invocation);
	if (result != RUMOR_OK)
		return result;
	if (invocation_has(invocation, "ephemeral"))
		return hold(invocation);
	return invocation_has(invocation, "if-changed") ? set_if_changed(invocation)
							: daemon_call(invocation);
}

static const struct option_entry options[] = {
	{"ttl", "TIME", "expire the key after TIME", .param = "ttl_ms",
		.kind = OPTION_TTL, .excludes = "ephemeral"},
	{"ephemeral", NULL, "keep the key only while PROGRAM or this command runs",
		.param = "ephemeral"},
	OPTION_IF_VERSION,
	{"if-absent", NULL, "only if the key does not exist", .param = "if_absent",
		.excludes = "if-version"},
	{.name = "if-changed",
		.summary = "do not write if the key already has this value",
		.excludes = "ephemeral"},
	{.name = "allow-empty", .summary = "accept an empty value, or part of KEY"},
	{.name = "non-empty",
		.summary = "refuse them (default)",
		.excludes = "allow-empty"},
	OPTION_WAIT_MODE,
	OPTION_DURABLE,
	OPTION_VERBOSE,
	OPTION_JSON,
	{0},
};

const struct command command_set = {
	.name = "set",
	.operands = "KEY [VALUE] [-- PROGRAM...]",
	.operand_param = "key",
	.text_operand = 1,
	.summary = "set a key",
	.examples = "rumor set app/db db1\n"
		    "rumor set --ttl 60s session/7 active\n"
		    "rumor set app/logo <logo.png",
	.text = "VALUE is taken literally; without it, the value is read from standard "
		"input. Put -- before KEY if VALUE can look like an option, - or "
		"@FILE. The exit status is 5 if --if-version or --if-absent is not "
		"satisfied. A majority of the voters decides that, so at most one of "
		"several concurrent conditional writes succeeds; with --wait local, "
		"this node decides alone. Exit status 5 means that nothing was "
		"written; after status 4 the key may have been written, and the "
		"message says whether it was. With --ephemeral, the key exists while "
		"PROGRAM runs, and PROGRAM's exit status is returned; without PROGRAM, "
		"it exists until this command receives a signal. The key also "
		"disappears if the command, the daemon or the host fails.",
	.options = options,
	.run = run,
	.method = "kv.set",
	.show = daemon_show_version,
};
