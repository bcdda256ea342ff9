/* SPDX-License-Identifier: MIT */
#include <stdlib.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/text.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/input.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "os/option.h"

/* The daemon accepts less; this only limits the memory that is used here. */
#define PARAMS_LEN_MAX ((size_t)64 << 20)

static void
write_json(const struct invocation *invocation, const json_t *value)
{
	if (output_is_terminal() && !invocation_has(invocation, "json")) {
		char *text = json_dumps(value, JSON_INDENT(2) | JSON_ENCODE_ANY);

		output_text(text);
		output_text("\n");
		free(text);
	} else {
		output_json(value);
	}
}

/* Prints a notification at once, since a method can go on sending them for long. */
static void
write_notification(void *context, const char *method, const json_t *params)
{
	(void)method;
	write_json(context, params);
	output_flush();
}

static enum rumor_result
read_params(const char *source, json_t **ret_params)
{
	json_error_t error = {0};
	struct buffer text;
	enum rumor_result result = RUMOR_OK;

	buffer_init(&text, PARAMS_LEN_MAX);
	if (strcmp(source, "-") == 0)
		result = input_read(source, "the limit for PARAMS", &text);
	else if (buffer_append(&text, bytes_of_string(source)) != ERR_OK)
		result = RUMOR_REFUSED;
	if (result == RUMOR_OK) {
		struct text decoded;

		if (text_decode(&decoded, buffer_bytes(&text), "PARAMS") != ERR_OK)
			result = report(RUMOR_INVALID, "%s", decoded.error);
		else
			*ret_params = json_loads(decoded.data,
				JSON_REJECT_DUPLICATES | JSON_DECODE_ANY, &error);
		text_fini(&decoded);
	}
	if (result == RUMOR_OK && !json_is_object(*ret_params))
		result = report(RUMOR_INVALID, "PARAMS is not a JSON object%s%s",
			error.text[0] != '\0' ? ": " : "", error.text);
	buffer_fini(&text);
	return result;
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_auto_t *params = nullptr;
	json_auto_t *answer = nullptr;
	enum rumor_result result = RUMOR_OK;

	if (invocation->operand_count > 1)
		result = read_params(invocation->operands[1], &params);
	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result != RUMOR_OK)
		return result;
	rumor_set_notification_handler(
		invocation->rumor, write_notification, invocation);
	result = daemon_ask(invocation, invocation->operands[0], params, &answer);
	if (result == RUMOR_NEGATIVE)
		report_note_failure(invocation, result, NULL);
	if (result == RUMOR_OK)
		write_json(invocation, answer);
	return result;
}

static const struct option_entry options[] = {
	{.name = "json", .summary = "do not pretty-print on a terminal"},
	{0},
};

const struct command command_call = {
	.name = "call",
	.operands = "METHOD [PARAMS|-]",
	.summary = "call a control protocol method",
	.examples = "rumor call kv.get '{\"key\":\"app/db\"}'",
	.text = "PARAMS is a JSON object; - reads it from standard input. The result "
		"is printed as one line of JSON, or pretty-printed on a terminal. See "
		"rumor-control(7) for the methods.",
	.options = options,
	.run = run,
};
