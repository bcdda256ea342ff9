/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/commands/quorum.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/prefix.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

struct listing {
	/* The options; looking them up for each row would be slow. */
	bool has_json;
	bool has_keys;
	bool has_values;
	bool has_null;
	char *parent; /* the prefix of --children */
	size_t count;
	bool is_broken; /* an item had no key or no value */
};

static bool
write_row(const struct listing *listing, const json_t *item)
{
	const char *key = json_string_value(json_object_get(item, "key"));
	bool is_pair = !listing->has_keys && !listing->has_values;
	/* In a pair a newline in the value would look like the end of the row. */
	void (*write)(struct bytes) =
		is_pair && !listing->has_null ? output_escaped : output_bytes;
	void *value = NULL;
	size_t value_len = 0;

	if (key == NULL ||
		(!listing->has_keys && !item_value(item, &value, &value_len)))
		return false;
	if (!listing->has_values)
		write(bytes_of_string(key));
	if (is_pair)
		output_text("\t");
	if (!listing->has_keys)
		write(bytes_of(value, value_len));
	free(value);
	output_bytes(bytes_of(listing->has_null ? "" : "\n", 1));
	return true;
}

static bool
write_item(void *context, const json_t *item)
{
	struct listing *listing = context;

	listing->count++;
	if (listing->has_json)
		output_json(item);
	else
		listing->is_broken = !write_row(listing, item);
	return !listing->is_broken && !output_failed();
}

static bool
write_child(void *context, const char *child)
{
	struct listing *listing = context;
	const char *name = prefix_strip(listing->parent, child);

	/* The key "app/" is not a child of itself. */
	if (name[0] == '\0')
		return true;
	listing->count++;
	if (listing->has_json) {
		output_json_new(json_pack("{ss ss}", "name", name, "key", child));
	} else {
		output_text(listing->has_keys ? child : name);
		output_bytes(bytes_of(listing->has_null ? "" : "\n", 1));
	}
	return !output_failed();
}

static enum rumor_result
list(struct invocation *invocation, struct listing *listing)
{
	const char *prefix = field_text(invocation->params, "prefix");
	enum rumor_result result;

	if (invocation_has(invocation, "children")) {
		prefix = listing->parent = prefix_close(prefix);
		result = prefix_list_children(invocation->rumor, prefix,
			invocation->params, write_child, listing);
	} else {
		result = rumor_list_objects(
			invocation->rumor, invocation->params, write_item, listing);
	}
	if (listing->is_broken) {
		return report(RUMOR_UNREACHABLE,
			"invalid response: item without a key or value");
	}
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	return listing->count > 0 ? RUMOR_OK
				  : hint_report_absent(invocation, HINT_PREFIX, prefix);
}

static enum rumor_result
run(struct invocation *invocation)
{
	struct listing listing = {
		.has_json = invocation_has(invocation, "json"),
		.has_keys = invocation_has(invocation, "keys"),
		.has_values = invocation_has(invocation, "values"),
		.has_null = invocation_has(invocation, "null"),
	};
	enum rumor_result result = quorum_read_local_option(invocation);

	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result == RUMOR_OK)
		result = list(invocation, &listing);
	free(listing.parent);
	return result;
}

static const struct option_entry options[] = {
	{"keys", NULL, "print only the keys", .param = "keys_only"},
	{.name = "values", .summary = "print only the values", .excludes = "keys"},
	{.name = "children",
		.summary = "print only the names one level below PREFIX",
		.excludes = "values"},
	{.name = "null",
		.letter = '0',
		.summary = "terminate rows with NUL instead of newline"},
	OPTION_WAIT_LOCAL,
	OPTION_ALL,
	OPTION_ALLOW_EMPTY,
	OPTION_JSON,
	{0},
};

const struct command command_list = {
	.name = "list",
	.operands = "[PREFIX]",
	.operand_param = "prefix",
	.summary = "print keys and values",
	.examples = "rumor list app/\n"
		    "rumor list --children",
	.text = "Each row is the key, a tab and the value. To keep it on one line, "
		"backslashes, control characters and invalid UTF-8 are escaped as "
		"\\\\, \\t, \\n, \\r and \\xHH. With --keys, --values or --null, "
		"output is escaped only on a terminal. The exit status is 1 if no key "
		"matches, unless --allow-empty is given. With --children, the name of "
		"a subtree ends with a slash, and --keys puts PREFIX before each name.",
	.options = options,
	.run = run,
};
