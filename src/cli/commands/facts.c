/* SPDX-License-Identifier: MIT */
#include <ctype.h>
#include <errno.h>
#include <float.h>
#include <inttypes.h>
#include <math.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/member_states.h"
#include "os/option.h"

/* The last digits of a sum of fractions are not exact; 0.1 + 0.2 has to be 0.3. */
#define DIGITS (LDBL_DIG - 1)

/* What is computed from the values. */
enum aggregate {
	SUM,
	AVG,
	MIN,
	MAX,
	COUNT,
	AGGREGATE_COUNT
};

static const char *const aggregates[] = {"sum", "avg", "min", "max", "count"};

struct facts {
	const char *name;
	bool has_json;
	enum aggregate aggregate; /* AGGREGATE_COUNT: each fact is printed */
	long double numbers[AGGREGATE_COUNT];
	/* The sum, minimum and maximum are exact while all values are integers of 64
	 * bits. A long double has only 53 on 32-bit ARM. */
	int64_t integers[AGGREGATE_COUNT];
	bool is_inexact;
	json_t *nodes; /* an object whose names are the nodes that have it */
	enum rumor_result result;
};

/* Reads a decimal number with white space around it, such as the newline at the end of
 * a file. */
static bool
read_number(const char *text, size_t text_len, long double *ret_number)
{
	char *end;

	if (strspn(text, "+-.0123456789eE \t\r\n") != text_len)
		return false;
	*ret_number = strtold(text, &end);
	if (end == text || !isfinite(*ret_number))
		return false;
	while (isspace((unsigned char)*end))
		end++;
	return *end == '\0';
}

static void
add_integer(struct facts *facts, const char *text, bool is_first)
{
	int64_t *integers = facts->integers;
	int64_t integer;
	char *end;

	errno = 0;
	integer = strtoll(text, &end, 10);
	if (errno != 0 || end[strspn(end, " \t\r\n")] != '\0' ||
		ckd_add(&integers[SUM], integers[SUM], integer))
		facts->is_inexact = true;
	if (is_first || integer < integers[MIN])
		integers[MIN] = integer;
	if (is_first || integer > integers[MAX])
		integers[MAX] = integer;
}

static void
add_value(struct facts *facts, const char *node, const char *value, size_t value_len)
{
	long double *numbers = facts->numbers;
	long double number = 0;
	bool is_first = numbers[COUNT] == 0;

	if (facts->aggregate != COUNT && !read_number(value, value_len, &number)) {
		facts->result = report(RUMOR_NEGATIVE, "%s on %s is not a number: %s",
			facts->name, node, value);
		return;
	}
	if (facts->aggregate != COUNT)
		add_integer(facts, value, is_first);
	numbers[COUNT]++;
	numbers[SUM] += number;
	numbers[AVG] = numbers[SUM] / numbers[COUNT];
	if (is_first || number < numbers[MIN])
		numbers[MIN] = number;
	if (is_first || number > numbers[MAX])
		numbers[MAX] = number;
}

/* Handles one fact, whose key is "@node/name". */
static bool
take_fact(void *context, const json_t *item)
{
	struct facts *facts = context;
	const char *key = field_text(item, "key");
	void *value;
	size_t value_len;

	if (key[0] != '@' || !item_value(item, &value, &value_len)) {
		facts->result = report(RUMOR_UNREACHABLE,
			"invalid response: item without a key or value");
		return false;
	}

	char *node = fact_node(key);

	json_object_set_new_nocheck(facts->nodes, node, json_true());
	if (facts->aggregate != AGGREGATE_COUNT)
		add_value(facts, node, value, value_len);
	else if (facts->has_json)
		output_json(item);
	else
		output_row(bytes_of_string(node), bytes_of(value, value_len));
	free(node);
	free(value);
	return !output_failed();
}

static void
write_aggregate(const struct facts *facts)
{
	enum aggregate aggregate = facts->aggregate;
	char text[LDBL_DIG + 32];

	if (aggregate == COUNT || aggregate == AVG || facts->is_inexact)
		snprintf(
			text, sizeof(text), "%.*Lg", DIGITS, facts->numbers[aggregate]);
	else
		snprintf(text, sizeof(text), "%" PRId64, facts->integers[aggregate]);
	if (facts->has_json)
		output_line("{\"%s\":%s}", aggregates[aggregate], text);
	else
		output_line("%s", text);
}

static void
report_others(struct invocation *invocation, const struct facts *facts)
{
	json_auto_t *states = json_object();
	json_auto_t *others = json_array();
	enum rumor_result result = daemon_member_states(invocation->rumor, states);
	const char *node;
	json_t *state;

	json_object_foreach(states, node, state)
	{
		if (member_state_is_live(field_text(states, node)) &&
			json_object_get(facts->nodes, node) == NULL)
			json_array_append_new(others, json_string(node));
	}

	char *names = field_join(others, ", ");

	if (result != RUMOR_OK)
		report_note_failure(invocation, result, NULL);
	else if (names[0] != '\0')
		report_note("live members without the fact %s: %s", facts->name, names);
	free(names);
}

static enum rumor_result
finish(struct invocation *invocation, const struct facts *facts)
{
	const char *advice = "";

	if (facts->name[0] == '@')
		advice = "; omit the \"@NODE/\"";
	else if (hint_has_empty_part(facts->name))
		advice = "; check for an extra slash";
	if (facts->result != RUMOR_OK)
		return facts->result;
	if (json_object_size(facts->nodes) == 0 &&
		(facts->aggregate != COUNT || advice[0] != '\0'))
		return report(RUMOR_NEGATIVE, "no live member has the fact %s%s",
			facts->name, advice);
	if (facts->aggregate != AGGREGATE_COUNT)
		write_aggregate(facts);
	if (!invocation_has(invocation, "quiet"))
		report_others(invocation, facts);
	output_flush();
	/* Unlike the rows, a number does not show which members it lacks. */
	return facts->aggregate != AGGREGATE_COUNT ? daemon_check_contact(invocation)
						   : RUMOR_OK;
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct facts facts = {
		.name = invocation->operands[0],
		.has_json = invocation_has(invocation, "json"),
		.aggregate = AGGREGATE_COUNT,
	};
	enum rumor_result result;

	for (enum aggregate i = 0; i < AGGREGATE_COUNT; i++) {
		if (!invocation_has(invocation, aggregates[i]))
			continue;
		if (facts.aggregate != AGGREGATE_COUNT) {
			return report_usage(invocation,
				"--%s and --%s are mutually exclusive",
				aggregates[facts.aggregate], aggregates[i]);
		}
		facts.aggregate = i;
	}
	result = daemon_connect(invocation);
	if (result != RUMOR_OK)
		return result;
	facts.nodes = json_object();
	result = rumor_list_objects(
		invocation->rumor, invocation->params, take_fact, &facts);
	result = result == RUMOR_OK ? finish(invocation, &facts)
				    : report_failure(invocation, result, NULL);
	json_decref(facts.nodes);
	return result;
}

static const struct option_entry options[] = {
	{.name = "sum", .summary = "print the sum of the values"},
	{.name = "avg", .summary = "print the average"},
	{.name = "min", .summary = "print the minimum"},
	{.name = "max", .summary = "print the maximum"},
	{.name = "count", .summary = "print how many members have the fact"},
	{.name = "quiet",
		.letter = 'q',
		.summary = "do not list members that lack the fact"},
	OPTION_JSON,
	{0},
};

const struct command command_facts = {
	.name = "facts",
	.operands = "FACT",
	.operand_param = "fact",
	.summary = "print a fact for every live member",
	.examples = "rumor set @self/role replica\n"
		    "rumor facts role",
	.text = "FACT is the name without \"@NODE/\". Each row is the member's name, a "
		"tab and the value, escaped as by `list`. Live members without the "
		"fact are listed on standard error. The exit status is 1 if no member "
		"has the fact, or if --sum, --avg, --min or --max finds a value that "
		"is not a number.",
	.options = options,
	.run = run,
};
