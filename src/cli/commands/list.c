/* SPDX-License-Identifier: MIT */
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "client/rumor.h"
#include "os/option.h"

struct listing {
	/* The options; looking them up for each row would be slow. */
	bool has_json;
	bool has_keys;
	bool has_values;
	bool has_null;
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

static enum rumor_result
report_no_match(const struct invocation *invocation)
{
	const char *prefix =
		invocation->operand_count > 0 ? invocation->operands[0] : "";

	if (prefix[0] == '\0')
		return report_nothing(invocation, "no keys found");
	return report_nothing(invocation, "no key begins with %s%s", prefix,
		strchr(prefix, '*') != NULL
			? "; prefixes are not patterns, so omit the *"
			: "");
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
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;
	result = rumor_list_objects(
		invocation->rumor, invocation->params, write_item, &listing);
	if (listing.is_broken) {
		return report(RUMOR_UNREACHABLE,
			"invalid response: item without a key or value");
	}
	if (result != RUMOR_OK)
		return report_failure(invocation, result, NULL);
	return listing.count > 0 ? RUMOR_OK : report_no_match(invocation);
}

static const struct option_entry options[] = {
	{"keys", NULL, "print only the keys", .param = "keys_only"},
	{.name = "values", .summary = "print only the values", .excludes = "keys"},
	{.name = "null",
		.letter = '0',
		.summary = "terminate rows with NUL instead of newline"},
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
	.text = "Each row is the key, a tab and the value. To keep it on one line, "
		"backslashes, control characters and invalid UTF-8 are escaped as "
		"\\\\, \\t, \\n, \\r and \\xHH. With --keys, --values or --null, "
		"output is escaped only on a terminal. The exit status is 1 if no key "
		"matches, unless --allow-empty is given.",
	.options = options,
	.run = run,
};
