/* SPDX-License-Identifier: MIT */
#include "base/address.h"
#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/run/child.h"
#include "cli/run/health.h"
#include "client/rumor.h"
#include "os/option.h"
#include "service/commands/service.h"
#include "service/format/instance.h"
#include "service/register/registrar.h"

/* Leaves room in an entry for its address, port and owner. */
#define TAGS_AND_LABELS_LEN_MAX (INSTANCE_VALUE_LEN_MAX - 196)

static size_t
encoded_len(const json_t *params, const char *name)
{
	return json_dumpb(json_object_get(params, name), NULL, 0, JSON_COMPACT);
}

static enum rumor_result
read_labels(struct invocation *invocation)
{
	json_t *labels = invocation_arguments(invocation, "label");

	if (labels == NULL)
		return RUMOR_OK;
	for (size_t i = 0; i < json_array_size(labels); i++) {
		struct bytes label =
			bytes_of_string(json_string_value(json_array_get(labels, i)));

		if (label.len == 0 || !bytes_is_utf8(label))
			return report_usage(
				invocation, "--label: expected text in UTF-8");
	}
	json_object_set(invocation->params, "labels", labels);

	size_t len = encoded_len(invocation->params, "tags") +
		     encoded_len(invocation->params, "labels");

	if (len > TAGS_AND_LABELS_LEN_MAX)
		return report_usage(invocation,
			"the labels and tags have %zu bytes as JSON; the limit is %d",
			len, TAGS_AND_LABELS_LEN_MAX);
	return RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	const char *given = invocation_option(invocation, "address");
	char address[ADDRESS_TEXT_SIZE];

	if (invocation_number(invocation, "port", 0) > UINT16_MAX)
		return report_usage(
			invocation, "--port: expected a number from 1 to 65535");
	if (given != NULL && !instance_parse_address(given, address)) {
		return report_usage(invocation,
			"--address: \"%s\" is not the IP address of a host, without "
			"brackets or port",
			given);
	}

	enum rumor_result result = service_check_arguments(invocation);

	if (result == RUMOR_OK)
		result = read_labels(invocation);
	if (result != RUMOR_OK)
		return result;
	return registrar_run(invocation, given != NULL ? address : NULL);
}

static const struct option_entry options[] = {
	{"port", "N", "the port of the instance; required", .param = "port",
		.kind = OPTION_COUNT, .needed = "--port is required"},
	{.name = "address",
		.argument = "IP",
		.summary = "its address (default: that of this node)"},
	{"tag", "TAG", "add a tag; can be repeated", .param = "tags", .is_list = true},
	{"label", "TEXT", "add any text, for JSON output; can be repeated",
		.is_repeatable = true},
	{.name = "check",
		.argument = "COMMAND",
		.summary = "list it only while this command succeeds",
		.is_repeatable = true},
	OPTIONS_OF_CHECK,
	{.name = "publish-output",
		.summary = "show a failing check's output to all users"},
	{"drain", "TIME", "when stopped, wait TIME after removing the entry",
		.param = "drain_ms", .kind = OPTION_PAUSE},
	OPTION_KILL_TIMEOUT,
	{0},
};

const struct command command_service_register = {
	.name = "service register",
	.operands = "SERVICE [-- PROGRAM...]",
	.summary = "list an instance while it is healthy",
	.examples = "rumor service register web --port 8080 -- web-server",
	.text = "The instance is listed while PROGRAM runs and the check passes, and "
		"PROGRAM's exit status is returned. Without PROGRAM, the command runs "
		"until it receives a signal. To take the instance out of service while "
		"it runs, use rumor service disable.",
	.options = options,
	.run = run,
};
