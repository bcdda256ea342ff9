/* SPDX-License-Identifier: MIT */
#include "cli/args/invocation.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/units.h"
#include "cli/args/compat.h"
#include "cli/args/report.h"
#include "cli/args/words.h"

static const struct option_entry *
find_entry(const struct option_entry *entries, const char *name)
{
	for (; entries != NULL && entries->name != NULL; entries++)
		if (strcmp(entries->name, name) == 0)
			return entries;
	return NULL;
}

static const char *
find_given(const struct invocation *invocation, const char *name)
{
	return json_string_value(json_object_get(invocation->options, name));
}

const char *
invocation_option(const struct invocation *invocation, const char *name)
{
	/* A command can only ask for options that it lists. */
	assert(find_entry(invocation->command->options, name) != NULL ||
		find_entry(shared_options, name) != NULL);
	return find_given(invocation, name);
}

bool
invocation_has(const struct invocation *invocation, const char *name)
{
	return invocation_option(invocation, name) != NULL;
}

/* Reads the argument of an option that takes a number. */
static enum rumor_result
read_number(const struct invocation *invocation, const struct option_entry *entry,
	const char *argument, uint64_t *ret_number)
{
	static const struct units_range ranges[] = {
		[OPTION_COUNT] = {UNITS_COUNT, "1", "1000000"},
		/* poll(2) takes an int of milliseconds. */
		[OPTION_TIME] = {UNITS_DURATION, "1ms", "24d"},
		/* A larger number of milliseconds would not be exact in every JSON
		   reader. */
		[OPTION_TTL] = {UNITS_DURATION, "1ms", "100000000d"},
	};
	char reason[UNITS_REASON_SIZE];
	uint64_t number = 0;

	argument = compat_number(entry, argument);
	if ((entry->kind != OPTION_TTL || strcmp(argument, "none") != 0) &&
		units_parse(&ranges[entry->kind], argument, &number, reason) != ERR_OK)
		return report_usage(invocation, "--%s: %s", entry->name, reason);
	*ret_number = entry->kind == OPTION_COUNT ? number : number / 1000;
	return RUMOR_OK;
}

enum rumor_result
invocation_put_operand(struct invocation *invocation, size_t index)
{
	const char *operand = invocation->operands[index];

	return json_object_set_new(invocation->params,
		       invocation->command->operand_param, json_string(operand)) == 0
		       ? RUMOR_OK
		       : report_usage(invocation, "%s is not UTF-8", operand);
}

static enum rumor_result
put_option(struct invocation *invocation, const struct option_entry *entry,
	const char *argument)
{
	uint64_t number = 0;
	json_t *param;

	if (entry->kind != OPTION_TEXT) {
		enum rumor_result result =
			read_number(invocation, entry, argument, &number);

		if (result != RUMOR_OK)
			return result;
		param = json_integer((json_int_t)number);
	} else {
		param = entry->argument == NULL ? json_true() : json_string(argument);
	}
	return json_object_set_new(invocation->params, entry->param, param) == 0
		       ? RUMOR_OK
		       : report_usage(invocation, "%s is not UTF-8", argument);
}

static enum rumor_result
read_options(struct invocation *invocation)
{
	const char *timeout = find_given(invocation, "timeout");
	uint64_t timeout_ms = invocation->command->timeout_ms != 0
				      ? invocation->command->timeout_ms
				      : RUMOR_TIMEOUT_MS;
	enum rumor_result result = RUMOR_OK;

	if (timeout != NULL) {
		result = read_number(invocation, find_entry(shared_options, "timeout"),
			timeout, &timeout_ms);
	}
	invocation->timeout_ms = (unsigned)timeout_ms;
	for (const struct option_entry *entry = invocation->command->options;
		entry != NULL && entry->name != NULL && result == RUMOR_OK; entry++) {
		const char *argument = find_given(invocation, entry->name);

		if (argument == NULL && entry->needed != NULL)
			return report_usage(invocation, "%s", entry->needed);
		if (argument == NULL)
			continue;
		if (entry->excludes != NULL &&
			find_given(invocation, entry->excludes) != NULL) {
			return report_usage(invocation,
				"--%s and --%s exclude each other", entry->excludes,
				entry->name);
		}
		if (entry->param != NULL)
			result = put_option(invocation, entry, argument);
	}
	return result;
}

static enum rumor_result
read_operands(struct invocation *invocation)
{
	const struct command *command = invocation->command;
	const struct syntax syntax = words_syntax(command->operands);
	char *const *program = invocation->command_line;

	if (invocation->operand_count < syntax.needed ||
		(program == NULL && syntax.needs_program &&
			invocation->operand_count <= syntax.known))
		return report_usage(invocation, "needs %s", command->operands);
	if (invocation->operand_count > syntax.known && !syntax.repeats) {
		return report_usage(invocation,
			program == NULL && syntax.needs_program
				? "%s is one argument too many; put -- before a program"
				: "%s is one argument too many",
			invocation->operands[syntax.known]);
	}
	if (program != NULL && program[0] == NULL)
		return report_usage(invocation, "needs a program after --");
	return command->operand_param != NULL && invocation->operand_count > 0
		       ? invocation_put_operand(invocation, 0)
		       : RUMOR_OK;
}

/* Replaces the command by `help`, for this command if there is one. */
static void
turn_into_help(struct invocation *invocation)
{
	invocation->operand_count = 0;
	if (invocation->command != NULL)
		invocation->operands[invocation->operand_count++] =
			invocation->command->name;
	invocation->command = command_find("help");
}

enum rumor_result
invocation_init(struct invocation *invocation, int argc, char **argv)
{
	*invocation = (struct invocation){
		.operands =
			mem_new_array((size_t)argc + 1, sizeof(*invocation->operands)),
		.options = json_object(),
		.params = json_object(),
	};

	char *const *words = words_read(invocation, argv + 1);

	if (words != NULL && find_given(invocation, "help") == NULL) {
		if (find_given(invocation, "version") != NULL) {
			invocation->command = command_find("version");
			return RUMOR_OK;
		}
		if (*words == NULL)
			return report_usage(
				invocation, "no command given, such as status or list");
		invocation->command = command_find(*words);
		if (invocation->command == NULL)
			return RUMOR_INVALID;
		words = words_read(invocation, words + 1);
	}
	if (words == NULL)
		return RUMOR_INVALID;
	if (find_given(invocation, "help") != NULL) {
		turn_into_help(invocation);
		return RUMOR_OK;
	}
	compat_read_separator(invocation);

	enum rumor_result result = read_operands(invocation);

	return result == RUMOR_OK ? read_options(invocation) : result;
}

void
invocation_fini(struct invocation *invocation)
{
	rumor_close(invocation->rumor);
	json_decref(invocation->options);
	json_decref(invocation->params);
	free(invocation->operands);
}
