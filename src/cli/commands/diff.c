/* SPDX-License-Identifier: MIT */
#include <string.h>

#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "format/field.h"

/* What take_difference() needs to print a difference, or to collect its row. */
struct differences {
	bool has_json;
	json_t *rows;
};

static void
take_difference(void *context, const char *method, const json_t *params)
{
	struct differences *differences = context;
	const char *member = field_text(json_object_get(params, "member"), "name");
	json_t *shown;

	if (strcmp(method, "cluster.diff.item") != 0)
		return;
	if (differences->has_json) {
		/* The id belongs to a request that the user has not seen. */
		shown = json_deep_copy(params);
		json_object_del(shown, "id");
		output_json_new(shown);
		return;
	}
	json_array_append_new(differences->rows,
		json_pack("[ssssss]", STYLE_NONE, member[0] != '\0' ? "member" : "key",
			member[0] != '\0' ? member : field_text(params, "key"),
			field_text(params, "ours"), field_text(params, "theirs"),
			field_text(params, "newer")));
}

static enum rumor_result
run(struct invocation *invocation)
{
	json_auto_t *answer = nullptr;
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;

	struct differences differences = {
		.has_json = invocation_has(invocation, "json"),
		.rows = json_array(),
	};

	rumor_set_notification_handler(
		invocation->rumor, take_difference, &differences);
	daemon_set_timeout(invocation);
	result = daemon_ask(invocation, "cluster.diff", invocation->params, &answer);
	if (result == RUMOR_NEGATIVE) {
		/* Exit status 1 means that something differs. */
		report_note_failure(invocation, result, NULL);
		result = RUMOR_INVALID;
	}
	/* After a failure the rows are not complete. */
	if (result != RUMOR_OK)
		json_array_clear(differences.rows);
	output_table(json_pack("[ssssss]", STYLE_BOLD, "KIND", "NAME", "OURS", "THEIRS",
			     "NEWER"),
		differences.rows);
	if (field_count(answer, "count") > 0)
		result = RUMOR_NEGATIVE;
	return result;
}

const struct command command_diff = {
	.name = "diff",
	.operands = "NODE",
	.operand_param = "node",
	.summary = "compare this node's state with another node's",
	.examples = "rumor diff web2",
	.text = "NODE is a name or an ID. Each row has the type (key or member), the "
		"name, the local version, the remote version, and the newer side (ours "
		"or theirs). A missing key has a hyphen as its version. Nothing is "
		"repaired. The exit status is 0 if the states are equal, 1 if they "
		"differ, 2 if NODE is not another live member, 3 if it is unreachable, "
		"and 7 if there are too many differences to list.",
	.options = only_json,
	.run = run,
};
