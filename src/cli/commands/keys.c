/* SPDX-License-Identifier: MIT */
#include "cli/commands/keys.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/input.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/loop.h"
#include "client/rumor.h"
#include "format/field.h"
#include "format/key_text.h"
#include "os/option.h"

/* --- list --- */

/* Returns for whom a key is kept; free() it. */
static char *
absent_names(const json_t *grace, const char *separator)
{
	json_auto_t *absent = json_array();

	json_array_extend(absent, json_object_get(grace, "absent"));
	if (field_is_true(grace, "more"))
		json_array_append_new(absent, json_string("(others)"));
	return field_join(absent, separator);
}

static json_t *
row_of(const json_t *key, uint64_t all, bool shows_grace)
{
	const json_t *grace = json_object_get(key, "grace");
	bool is_best = field_is_true(key, "best");
	char number[24];
	char members[48];
	char *lacking = field_join(json_object_get(key, "lacking"), ",");
	char *absent = absent_names(grace, ",");
	json_t *row;

	snprintf(number, sizeof(number), "%" PRIu64, field_count(key, "number"));
	snprintf(members, sizeof(members), "%" PRIu64 "/%" PRIu64,
		field_count(key, "members"), all);
	row = json_pack("[ssssss]", is_best ? STYLE_BOLD : STYLE_NONE, number,
		field_text(key, "name"), field_text(key, "kind"), members, lacking);
	if (shows_grace) {
		json_array_append_new(row, json_string(absent));
		json_array_append_new(
			row, json_sprintf("%.10s", field_text(grace, "until")));
	}
	free(lacking);
	free(absent);
	return row;
}

static json_t *
header_of(bool shows_grace)
{
	json_t *header = json_pack(
		"[ssssss]", STYLE_BOLD, "NUMBER", "NAME", "KIND", "MEMBERS", "LACKING");

	if (shows_grace) {
		json_array_append_new(header, json_string("KEPT-FOR"));
		json_array_append_new(header, json_string("UNTIL"));
	}
	return header;
}

static enum rumor_result
list(struct invocation *invocation)
{
	uint64_t all = 0;
	bool shows_grace = false;
	json_auto_t *answer = nullptr;
	json_t *rows;
	const json_t *keys;
	enum rumor_result result = daemon_ask(invocation, "keys.list", NULL, &answer);

	if (result != RUMOR_OK)
		return result;
	rows = json_array();
	keys = json_object_get(answer, "items");
	for (size_t i = 0; i < json_array_size(keys); i++) {
		const json_t *key = json_array_get(keys, i);

		shows_grace |= json_object_get(key, "grace") != NULL;
		if (field_is_true(key, "best"))
			all = field_count(key, "members") +
			      json_array_size(json_object_get(key, "lacking"));
	}
	for (size_t i = 0; i < json_array_size(keys); i++) {
		const json_t *key = json_array_get(keys, i);

		if (invocation_has(invocation, "json"))
			output_json(key);
		else
			json_array_append_new(rows, row_of(key, all, shows_grace));
	}
	output_table(header_of(shows_grace), rows);
	if (json_array_size(keys) == 0)
		return report(
			RUMOR_NEGATIVE, "no cluster keys: encryption is disabled");
	return RUMOR_OK;
}

/* --- changes --- */

/* With a key, this many line ends fit into the parameter of keys.add. */
#define KEY_LINE_COUNT_MAX 1024

const struct key_action key_actions[] = {
	{"list", "list the cluster keys and their use by members", NULL, false, false},
	{"rotate", "generate a new cluster key and distribute it", "keys.rotate", false,
		false},
	{"add", "stage a cluster key from standard input", "keys.add", false, true},
	{"use", "make a staged key the primary key", "keys.use", true, false},
	{"remove", "remove a cluster key from this host", "keys.remove", true, false},
	{0},
};

static const struct key_action *
find_action(const char *name)
{
	const struct key_action *action = key_actions;

	while (action->name != NULL && strcmp(action->name, name) != 0)
		action++;
	return action;
}

void
keys_warn_of_kept(uint64_t number)
{
	report_note(
		"warning: key %" PRIu64
		" stays valid for up to 30 days, even for forgotten hosts, because too "
		"many members were absent; to revoke it, wait until rumor keys list "
		"shows no remaining host as lacking the new key, then run on every "
		"host: rumor keys remove %" PRIu64,
		number, number);
}

/* Says which old keys still admit hosts after a change. */
static void
report_old_keys(const struct key_action *action, const json_t *keys)
{
	bool is_old = false;

	for (size_t i = 0; i < json_array_size(keys); i++) {
		const json_t *key = json_array_get(keys, i);
		const json_t *grace = json_object_get(key, "grace");
		uint64_t number = field_count(key, "number");
		char *absent = absent_names(grace, ", ");

		if (field_is_true(grace, "more"))
			keys_warn_of_kept(number);
		else if (grace != NULL)
			report_note(
				"key %" PRIu64
				" stays valid until %.10s for absent members: %s; to "
				"revoke it sooner, forget them (see rumor help "
				"forget), or run on every host: "
				"rumor keys remove %" PRIu64,
				number, field_text(grace, "until"), absent, number);
		else if (is_old && action->takes_key)
			report_note("key %" PRIu64
				    " stays valid until all members use a "
				    "newer one; to revoke it now, run on "
				    "every host: rumor keys remove %" PRIu64,
				number, number);
		else if (is_old && !action->reads_key && output_is_terminal())
			report_note("key %" PRIu64
				    " will be removed once all members use "
				    "the new one, unless one of them knows "
				    "of an absent host; see rumor keys list",
				number);
		free(absent);
		is_old |= field_is_true(key, "best");
	}
}

/* Sends the bare entry. Empty lines take the place of those above it, so that the
 * daemon reports the right line number. */
static enum rumor_result
put_key(struct invocation *invocation, const char *text)
{
	struct key_text entries = {.at = text};
	struct key_entry entry;
	char lines[KEY_LINE_COUNT_MAX + KEY_ENTRY_SIZE];
	enum rumor_result result = RUMOR_OK;
	size_t len;

	if (!key_text_next(&entries, &entry))
		return report(RUMOR_INVALID, "no cluster key on standard input");
	len = (entry.first_line <= KEY_LINE_COUNT_MAX ? entry.first_line : 1) - 1;
	memset(lines, '\n', len);
	snprintf(lines + len, sizeof(lines) - len, "%s\n", entry.words);
	json_object_set_new(invocation->params, "key", json_string(lines));
	if (key_text_next(&entries, &entry))
		result = report(RUMOR_INVALID,
			"standard input:%u: more than one cluster key",
			entry.first_line);
	explicit_bzero(&entry, sizeof(entry));
	explicit_bzero(lines, sizeof(lines));
	return result;
}

static enum rumor_result
read_key(struct invocation *invocation)
{
	struct text text;
	enum rumor_result result = input_read_text("-", "cluster key", &text);

	if (result == RUMOR_OK)
		result = put_key(invocation, text.data);
	text_fini(&text);
	return result;
}

/* The daemon is busy while it writes a key that another member has begun to use. */
static enum rumor_result
request_change(struct invocation *invocation, const char *method, json_t **ret_answer)
{
	uint64_t until_ms = loop_now() + invocation->timeout_ms;
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;
	do
		result = rumor_call(
			invocation->rumor, method, invocation->params, ret_answer);
	while (result != RUMOR_OK &&
		strcmp(rumor_error_reason(invocation->rumor), "busy") == 0 &&
		daemon_pause(until_ms));
	return result == RUMOR_OK ? result : report_failure(invocation, result, NULL);
}

static enum rumor_result
run(struct invocation *invocation)
{
	const struct key_action *action = find_action(invocation->operands[0]);
	enum rumor_result result = RUMOR_OK;
	json_auto_t *answer = nullptr;

	if (action->name == NULL)
		return report_usage(invocation,
			"unknown action %s; expected list, rotate, add, use or remove; "
			"for stored keys, use rumor list --keys",
			invocation->operands[0]);
	if (action->takes_key != (invocation->operand_count == 2))
		return report_usage(invocation,
			action->takes_key ? "%s requires a key NUMBER"
					  : "%s takes no NUMBER",
			action->name);
	if (invocation_has(invocation, "exclusive") && strcmp(action->name, "use") != 0)
		return report_usage(
			invocation, "--exclusive applies only to the action use");
	if (action->method == NULL)
		return list(invocation);
	if (action->reads_key)
		result = read_key(invocation);
	if (action->takes_key)
		json_object_set_new(invocation->params, "key",
			json_string(invocation->operands[1]));
	if (result != RUMOR_OK)
		return result;
	result = request_change(invocation, action->method, &answer);
	if (result != RUMOR_OK)
		return result;
	report_old_keys(action, json_object_get(answer, "items"));
	return RUMOR_OK;
}

static const struct option_entry options[] = {
	{"exclusive", NULL, "with use: remove all other keys from this host",
		.param = "exclusive"},
	OPTION_JSON,
	{0},
};

const struct command command_keys = {
	.name = "keys",
	.operands = "ACTION [NUMBER]",
	.summary = "manage the cluster's encryption keys",
	.examples = "rumor keys list\n"
		    "rumor keys rotate",
	.text = "Cluster keys encrypt and authenticate traffic between nodes. `list` "
		"shows the keys, how many members use each, and which members lack the "
		"primary key. `rotate` generates and distributes a new key; if a "
		"member is absent, the old one stays valid for up to 30 days. Rotation "
		"does not lock out anyone who knows the old key, because they can be "
		"given the new one. To replace a compromised key, run `add` on every "
		"host with the new key on standard input, then `use --exclusive "
		"NUMBER` on every host to switch to it and remove all others. `remove "
		"NUMBER` removes one key from this host. See rumor-keys(1).",
	.options = options,
	.run = run,
};
