/* SPDX-License-Identifier: MIT */
#include "cli/args/invocation.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/report.h"

static bool
is_listed(const struct option_entry *entries, const char *name)
{
	for (; entries != NULL && entries->name != NULL; entries++)
		if (strcmp(entries->name, name) == 0)
			return true;
	return false;
}

const char *
invocation_given(const struct invocation *invocation, const char *name)
{
	const json_t *given = json_object_get(invocation->options, name);

	if (json_is_array(given))
		given = json_array_get(given, json_array_size(given) - 1);
	return json_string_value(given);
}

const char *
invocation_option(const struct invocation *invocation, const char *name)
{
	/* A command can only ask for options that it lists. */
	assert(is_listed(invocation->command->options, name) ||
		is_listed(shared_options, name));
	return invocation_given(invocation, name);
}

json_t *
invocation_arguments(const struct invocation *invocation, const char *name)
{
	return json_object_get(invocation->options, name);
}

bool
invocation_has_blank(const struct invocation *invocation, const char *name)
{
	const json_t *arguments = invocation_arguments(invocation, name);

	for (size_t i = 0; i < json_array_size(arguments); i++) {
		const char *text = json_string_value(json_array_get(arguments, i));

		if (text[strspn(text, " \t\n")] == '\0')
			return true;
	}
	return false;
}

bool
invocation_has(const struct invocation *invocation, const char *name)
{
	return invocation_option(invocation, name) != NULL;
}

uint64_t
invocation_number(
	const struct invocation *invocation, const char *param, uint64_t otherwise)
{
	const json_t *number = json_object_get(invocation->params, param);

	return number != NULL ? (uint64_t)json_integer_value(number) : otherwise;
}

enum rumor_result
invocation_put_operand(struct invocation *invocation, size_t index)
{
	const char *operand = invocation->operands[index];

	return json_object_set_new(invocation->params,
		       invocation->command->operand_param, json_string(operand)) == 0
		       ? RUMOR_OK
		       : report_usage(invocation, "%s is not valid UTF-8", operand);
}

void
invocation_fini(struct invocation *invocation)
{
	rumor_close(invocation->rumor);
	json_decref(invocation->options);
	json_decref(invocation->sequence);
	json_decref(invocation->params);
	free(invocation->operands);
}

enum rumor_result
report_nothing(const struct invocation *invocation, const char *format, ...)
{
	char text[REPORT_TEXT_SIZE];
	va_list args;

	if (invocation_has(invocation, "allow-empty"))
		return RUMOR_OK;
	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	return report(RUMOR_NEGATIVE, "%s", text);
}

enum rumor_result
report_usage(const struct invocation *invocation, const char *format, ...)
{
	const struct command *command = invocation->command;
	char reason[REPORT_TEXT_SIZE];
	va_list args;

	va_start(args, format);
	vsnprintf(reason, sizeof(reason), format, args);
	va_end(args);
	if (command == NULL)
		return report(RUMOR_INVALID, "%s (see rumor help)", reason);
	return report(RUMOR_INVALID, "%s: %s (see rumor help %s)", command->name,
		reason, command->name);
}

void
report_note_failure(const struct invocation *invocation, enum rumor_result result,
	const char *about)
{
	const char *text = rumor_error_text(invocation->rumor);
	const char *advice = "";

	if (strcmp(rumor_error_reason(invocation->rumor), "memory") == 0)
		mem_fail();
	/* If the daemon itself has answered, its text says what to do. */
	if (result == RUMOR_TIMEOUT &&
		strcmp(rumor_error_reason(invocation->rumor), "timeout") == 0) {
		advice = " (is rumord overloaded or stopped? try a longer --timeout)";
	} else if (result == RUMOR_DENIED && rumor_is_read_only(invocation->rumor)) {
		if (strcmp(rumor_error_reason(invocation->rumor), "read_only") == 0)
			text = "this user has read-only access";
		advice = " (requires root or the rumord group; try sudo)";
	}
	report_note("%s%s%s%s", about != NULL ? about : "", about != NULL ? ": " : "",
		text, advice);
}

enum rumor_result
report_failure(const struct invocation *invocation, enum rumor_result result,
	const char *about)
{
	report_note_failure(invocation, result, about);
	return result;
}
