/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/history.h"
#include "cli/commands/quorum.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "client/rumor.h"
#include "os/option.h"

/* Writes the exact bytes. On a terminal it adds a newline, so that the prompt of the
 * shell begins on a new line. */
static void
write_value(struct bytes value)
{
	output_bytes(value);
	if (output_is_terminal() &&
		(value.len == 0 || value.data[value.len - 1] != '\n'))
		output_text("\n");
}

static void
write_meta(const json_t *item, size_t value_len)
{
	fields_write(item, "key       {key}\n");
	output_line("length    %zu", value_len);
	fields_write(item, "version   {version}\n"
			   "origin    {origin}\n"
			   "modified  {modified}\n");
	if (json_object_get(item, "ttl_ms") != NULL)
		fields_write(item, "ttl       {ttl_ms}\n");
}

static enum rumor_result
show(struct invocation *invocation, const json_t *item)
{
	void *value;
	size_t value_len;

	if (invocation_has(invocation, "json")) {
		output_json(item);
		return RUMOR_OK;
	}
	if (!item_value(item, &value, &value_len)) {
		return report(RUMOR_UNREACHABLE,
			"invalid response: missing or malformed value");
	}
	if (invocation_has(invocation, "meta"))
		write_meta(item, value_len);
	else
		write_value(bytes_of(value, value_len));
	free(value);
	return RUMOR_OK;
}

static enum rumor_result
get_version(struct invocation *invocation)
{
	json_auto_t *item = nullptr;
	enum rumor_result result;

	if (json_object_size(invocation->params) > 2 ||
		invocation_has(invocation, "default"))
		return report_usage(invocation,
			"--version cannot be combined with --default, "
			"--wait or --all");
	result = history_call(invocation, "history.get", &item);
	if (result != RUMOR_OK)
		return result;
	return show(invocation, item);
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *otherwise = invocation_option(invocation, "default");
	enum rumor_result result = quorum_read_options(invocation);

	if (result == RUMOR_OK && invocation_has(invocation, "version"))
		return get_version(invocation);
	if (result == RUMOR_OK)
		result = daemon_call(invocation);
	if (result != RUMOR_NEGATIVE)
		return result;
	if (otherwise == NULL)
		return hint_report_absent(
			invocation, HINT_KEY, invocation->operands[0]);
	result = hint_check_spelling(invocation, HINT_KEY, invocation->operands[0]);
	if (result != RUMOR_OK)
		return result;

	json_auto_t *item = json_pack("{ss}", "key", invocation->operands[0]);

	item_put_value(item, bytes_of_string(otherwise));
	return show(invocation, item);
}

static const struct option_entry options[] = {
	{.name = "default",
		.argument = "VALUE",
		.summary = "print VALUE if the key does not exist"},
	{.name = "meta",
		.summary = "print metadata instead of the value",
		.excludes = "default"},
	{"version", "VERSION", "print this version, from the history",
		.param = "version"},
	OPTION_WAIT_MODE,
	OPTION_ALL,
	OPTION_JSON,
	{0},
};

const struct command command_get = {
	.name = "get",
	.operands = "KEY",
	.operand_param = "key",
	.summary = "print the value of a key",
	.examples = "rumor get app/db\n"
		    "rumor get --default 8080 app/port",
	.text = "Prints the value byte for byte. On a terminal, control characters are "
		"escaped and a missing final newline is added. If the key does not "
		"exist, the exit status is 1 and standard output is empty. A node that "
		"has not synced in time exits with 4, unless --wait is local. With a "
		"quorum, the result includes every acknowledged quorum write, and the "
		"exit status is 4 if there is no quorum, even with --default.",
	.options = options,
	.run = run,
	.method = "kv.get",
	.show = show,
};
