/* SPDX-License-Identifier: MIT */
#include <stdio.h>
#include <string.h>

#include "base/units.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/commands/quorum.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

static const struct {
	const char *name;
	const char *style;
} states[] = {
	{"alive", STYLE_NONE},
	{"suspect", STYLE_YELLOW},
	{"dead", STYLE_RED},
	{"left", STYLE_FAINT},
	{NULL, STYLE_NONE},
};

/* Returns the index of a state; for an unknown one, that of the last row. */
static size_t
find_state(const char *name, size_t name_len)
{
	size_t i = 0;

	while (states[i].name != NULL &&
		(strlen(states[i].name) != name_len ||
			memcmp(states[i].name, name, name_len) != 0))
		i++;
	return i;
}

/* Reads --state as a set with one bit for each index. Without the option all bits are
 * set. */
static enum rumor_result
read_states(const struct invocation *invocation, unsigned *ret_states)
{
	const char *list = invocation_option(invocation, "state");

	*ret_states = list == NULL ? ~0U : 0;
	while (list != NULL) {
		size_t len = strcspn(list, ",");
		size_t state = find_state(list, len);

		if (states[state].name == NULL) {
			return report_usage(invocation,
				"invalid state '%.*s': expected alive, suspect, dead "
				"or left",
				(int)len, list);
		}
		*ret_states |= 1U << state;
		list = list[len] == ',' ? list + len + 1 : NULL;
	}
	return RUMOR_OK;
}

/* Formats the last column: whether the member's state is equal to that of this node and
 * through whom it is reached, or since when it is gone and when it will be forgotten.
 */
static void
format_agreement(const json_t *member, char *text, size_t size)
{
	const json_t *agrees = json_object_get(member, "agrees");
	const char *via = json_string_value(json_object_get(member, "via"));
	const char *answer = json_is_true(agrees)    ? "yes"
			     : json_is_false(agrees) ? "no"
						     : "";
	char gone[UNITS_TEXT_SIZE];
	char left[UNITS_TEXT_SIZE];

	if (field_is_true(member, "self"))
		snprintf(text, size, "self");
	else if (json_object_get(member, "gone_ms") != NULL)
		snprintf(text, size, "%sgone for %s, forgotten in %s",
			field_is_true(member, "replaced") ? "replaced, " : "",
			units_round_duration(field_count(member, "gone_ms"), gone),
			units_round_duration(field_count(member, "forget_ms"), left));
	else if (via != NULL)
		snprintf(text, size, "%s%s(via %s)", answer,
			answer[0] != '\0' ? " " : "", via);
	else
		snprintf(text, size, "%s", answer);
}

/* Scripts count the columns, so a fault is appended to the last one. */
static void
append_fault(char *text, size_t size, const char *fault)
{
	size_t len = strlen(text);

	snprintf(text + len, size - len, "%s(%s)", len != 0 ? " " : "", fault);
}

static json_t *
row_of(const json_t *member, const char *style)
{
	const json_t *rtt = json_object_get(member, "rtt_ms");
	char rtt_text[UNITS_TEXT_SIZE] = "";
	char heard[UNITS_TEXT_SIZE] = "";
	char agreement[2 * UNITS_TEXT_SIZE + 128] = "";

	if (json_is_number(rtt))
		snprintf(rtt_text, sizeof(rtt_text), "%.2fms", json_number_value(rtt));
	if (json_is_number(json_object_get(member, "last_heard_ms")))
		units_round_duration(field_count(member, "last_heard_ms"), heard);
	format_agreement(member, agreement, sizeof(agreement));
	if (field_is_true(member, "failing_disk"))
		append_fault(agreement, sizeof(agreement), "failing disk");
	if (field_is_true(member, "lossy"))
		append_fault(agreement, sizeof(agreement), "packet loss");
	return json_pack("[sssssssss]", style, field_text(member, "name"),
		field_text(member, "state"), field_text(member, "address"), rtt_text,
		heard, field_text(member, "zone"), field_text(member, "version"),
		agreement);
}

/* Returns RUMOR_NEGATIVE if no member is in one of the wanted states. */
static enum rumor_result
write_members(
	const struct invocation *invocation, const json_t *members, unsigned wanted)
{
	bool has_json = invocation_has(invocation, "json");
	bool has_names = invocation_has(invocation, "names");
	bool has_voters = invocation_has(invocation, "voters");
	json_t *rows = json_array();
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(members); i++) {
		const json_t *member = json_array_get(members, i);
		const char *name = field_text(member, "state");
		size_t state = find_state(name, strlen(name));

		if ((wanted & 1U << state) == 0 ||
			(has_voters && !field_is_true(member, "voter")))
			continue;
		count++;
		if (has_json)
			output_json(member);
		else if (has_names)
			output_line("%s", field_text(member, "name"));
		else
			json_array_append_new(
				rows, row_of(member, states[state].style));
	}
	output_table(json_pack("[sssssssss]", STYLE_BOLD, "NAME", "STATE", "ADDRESS",
			     "RTT", "HEARD", "ZONE", "VERSION", "AGREES"),
		rows);
	return count > 0 ? RUMOR_OK
			 : report_nothing(invocation,
				   has_voters ? "no matching member is a voter"
					      : "no member is in that state");
}

/* Scripts count the rows and columns, so only a terminal gets the additional lines. */
static void
write_quorum(const struct invocation *invocation, const json_t *quorum)
{
	if (invocation_has(invocation, "json") || invocation_has(invocation, "names"))
		return;
	if (quorum != NULL && output_is_terminal()) {
		output_text("\n");
		quorum_show(quorum);
	}
	quorum_warn_of_loss(quorum);
}

static enum rumor_result
run(struct invocation *invocation)
{
	unsigned wanted;
	json_auto_t *answer = nullptr;
	enum rumor_result result = read_states(invocation, &wanted);

	if (result == RUMOR_OK)
		result = daemon_ask(invocation, "member.list", NULL, &answer);
	if (result != RUMOR_OK)
		return result;
	result = write_members(invocation, json_object_get(answer, "items"), wanted);
	write_quorum(invocation, json_object_get(answer, "quorum"));
	return result;
}

static const struct option_entry options[] = {
	{.name = "names", .summary = "print only the names", .excludes = "json"},
	{.name = "state",
		.argument = "STATE,...",
		.summary = "filter by state: alive, suspect, dead, left",
		.is_list = true},
	{.name = "voters", .summary = "list only the voters"},
	OPTION_ALLOW_EMPTY,
	OPTION_JSON,
	{0},
};

const struct command command_members = {
	.name = "members",
	.operands = "",
	.summary = "list the cluster members",
	.examples = "rumor members\n"
		    "rumor members --names --state alive",
	.text = "On a terminal, the voters and the state of the quorum follow the "
		"table. The exit status is 1 if no member matches, unless "
		"--allow-empty is "
		"given.",
	.options = options,
	.run = run,
};
