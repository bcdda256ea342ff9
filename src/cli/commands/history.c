/* SPDX-License-Identifier: MIT */
#include "cli/commands/history.h"

#include <inttypes.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>

#include <jansson.h>

#include "base/mem.h"
#include "cli/args/command.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/io/output.h"
#include "cli/run/daemon.h"
#include "cli/run/hint.h"
#include "cli/run/prefix.h"
#include "client/rumor.h"
#include "format/field.h"
#include "os/option.h"

struct listing {
	bool has_json;
	bool has_values;
	size_t count;
	json_t *rows;
	json_t *names; /* of users, by their id */
	json_t *gap;   /* the one that ends last */
};

enum rumor_result
history_call(struct invocation *invocation, const char *method, json_t **ret_result)
{
	enum rumor_result result = daemon_connect(invocation);

	if (result != RUMOR_OK)
		return result;
	result = rumor_call(invocation->rumor, method, invocation->params, ret_result);
	if (result == RUMOR_OK)
		return result;
	if (strcmp(rumor_error_reason(invocation->rumor), "gap") == 0)
		return report(result,
			"%s; nothing was changed: choose another time or host, or "
			"restore what is known with --force",
			rumor_error_text(invocation->rumor));
	return report_failure(invocation, result,
		result == RUMOR_NEGATIVE ? invocation->operands[0] : NULL);
}

/* Reads those of the operand, or of `prefix` if that is not NULL. */
static enum rumor_result
read_pages(struct invocation *invocation, const char *method, const char *prefix,
	history_page_handler take, void *context)
{
	json_t *params = invocation->params;
	bool has_more = true;

	json_object_del(params, "after");
	if (prefix != nullptr) {
		json_object_set_new(params, "prefix", json_string(prefix));
		json_object_del(params, "key");
	}
	while (has_more && !output_failed()) {
		json_auto_t *page = nullptr;
		enum rumor_result result = history_call(invocation, method, &page);

		if (result != RUMOR_OK)
			return result;
		take(context, page);
		has_more = json_object_set(
				   params, "after", json_object_get(page, "next")) == 0;
	}
	return RUMOR_OK;
}

enum rumor_result
history_read_covered(struct invocation *invocation, const char *method,
	history_page_handler take, void *context)
{
	bool is_prefix = invocation_has(invocation, "prefix");
	char *subtree = prefix_close(invocation->operands[0]);
	enum rumor_result result = RUMOR_OK;

	if (!is_prefix || prefix_is_open(invocation->operands[0]))
		result = read_pages(invocation, method, nullptr, take, context);
	if (is_prefix && result == RUMOR_OK)
		result = read_pages(invocation, method, subtree, take, context);
	free(subtree);
	return result;
}

void
history_warn_of_gap(const json_t *gap)
{
	const char *name =
		field_text(gap, json_object_get(gap, "key") ? "key" : "prefix");
	const char *until = field_text(gap, "until");

	output_flush();
	report_note("warning: the history%s%s is incomplete until %s: %s",
		name[0] != '\0' ? " of " : "", name, until[0] != '\0' ? until : "now",
		field_text(gap, "message"));
}

/* --- rumor history --- */

static const char *
user_name(struct listing *listing, const json_t *item)
{
	char id[24];

	if (json_object_get(item, "user") == NULL)
		return "";
	snprintf(id, sizeof(id), "%" PRIu64, field_count(item, "user"));
	if (json_object_get(listing->names, id) == NULL) {
		const struct passwd *user = getpwuid((uid_t)field_count(item, "user"));
		json_t *name = user != NULL ? json_string(user->pw_name) : NULL;

		json_object_set_new(
			listing->names, id, name != NULL ? name : json_string(id));
	}
	return field_text(listing->names, id);
}

static json_t *
row_of(struct listing *listing, const json_t *item)
{
	json_t *row = json_pack("[sssssss]", STYLE_NONE, field_text(item, "time"),
		field_text(item, "op"), field_text(item, "version"),
		field_text(item, "origin"), user_name(listing, item),
		field_text(item, "key"));
	void *value = NULL;
	size_t len = 0;

	if (listing->has_values)
		json_array_append_new(row, item_value(item, &value, &len)
						   ? json_stringn_nocheck(value, len)
						   : json_string(""));
	free(value);
	return row;
}

static bool
ends_later(const json_t *gap, const json_t *other)
{
	if (other == NULL || json_object_get(gap, "until") == NULL)
		return true;
	return json_object_get(other, "until") != NULL &&
	       strcmp(field_text(gap, "until"), field_text(other, "until")) > 0;
}

static void
take_page(void *context, json_t *page)
{
	struct listing *listing = context;
	const json_t *items = json_object_get(page, "items");
	const json_t *gaps = json_object_get(page, "gaps");

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);

		listing->count++;
		if (listing->has_json)
			output_json(item);
		else
			json_array_append_new(listing->rows, row_of(listing, item));
	}
	/* Every restart leaves a gap with a start, which hides nothing before it. Every
	 * history has begun at some time, even if no change preceded that. */
	for (size_t i = 0; i < json_array_size(gaps); i++) {
		json_t *gap = json_array_get(gaps, i);

		if (json_object_get(gap, "from") == NULL &&
			strcmp(field_text(gap, "reason"), "started") != 0 &&
			ends_later(gap, listing->gap)) {
			json_decref(listing->gap);
			listing->gap = json_incref(gap);
		}
	}
}

/* Nearly every history has such a gap. */
static bool
is_beginning(const json_t *gap)
{
	const char *reason = field_text(gap, "reason");

	return strcmp(reason, "joined") == 0 || strcmp(reason, "age") == 0;
}

/* Whether there are keys below this one, or were. Returns as prefix_probe(). */
static enum rumor_result
probe_below(struct rumor *rumor, const char *key)
{
	char *prefix = mem_format("%s/", key);
	json_auto_t *page = nullptr;
	enum rumor_result result = prefix_probe(rumor, prefix);

	if (result == RUMOR_NEGATIVE) {
		result = probe_result(daemon_try(rumor, "history.list",
			json_pack("{ss}", "prefix", prefix), &page));
		if (result == RUMOR_OK &&
			json_array_size(json_object_get(page, "items")) == 0)
			result = RUMOR_NEGATIVE;
	}
	free(prefix);
	return result;
}

enum rumor_result
history_check_not_prefix(struct invocation *invocation)
{
	const char *key = invocation->operands[0];
	bool is_prefix = invocation_has(invocation, "prefix");
	bool has_slash = key[0] != '\0' && key[strlen(key) - 1] == '/';
	enum rumor_result below = is_prefix   ? RUMOR_NEGATIVE
				  : has_slash ? RUMOR_OK
					      : probe_below(invocation->rumor, key);

	if (below == RUMOR_OK)
		return report(RUMOR_NEGATIVE,
			"%s was taken as a single key; add --prefix for the keys below "
			"it",
			key);
	if (below != RUMOR_NEGATIVE)
		return report_failure(invocation, below, NULL);
	if (hint_check_spelling(invocation, is_prefix ? HINT_PREFIX : HINT_KEY, key) !=
		RUMOR_OK)
		return RUMOR_NEGATIVE;
	return is_prefix ? hint_check_subtree(invocation, key) : RUMOR_OK;
}

static void
count_purged(void *context, json_t *answer)
{
	*(uint64_t *)context += field_count(answer, "count");
}

static enum rumor_result
purge(struct invocation *invocation)
{
	uint64_t count = 0;
	enum rumor_result result = RUMOR_OK;

	if (invocation_has(invocation, "prefix") &&
		!invocation_has(invocation, "force"))
		result = hint_check_removal(
			invocation, "purge", invocation->operands[0]);
	if (result == RUMOR_OK)
		result = history_read_covered(
			invocation, "history.purge", count_purged, &count);
	if (result != RUMOR_OK)
		return result;
	if (invocation_has(invocation, "json"))
		output_json_new(json_pack("{sI}", "count", (json_int_t)count));
	else
		output_line("changes purged on this host: %" PRIu64, count);
	return count == 0 ? history_check_not_prefix(invocation) : RUMOR_OK;
}

static enum rumor_result
list(struct invocation *invocation)
{
	const char *key = invocation->operands[0];
	struct listing listing = {
		.has_json = invocation_has(invocation, "json"),
		.has_values = invocation_has(invocation, "values"),
		.rows = json_array(),
		.names = json_object(),
	};
	enum rumor_result result = read_pages(invocation, "history.list",
		invocation_has(invocation, "prefix") ? key : nullptr, take_page,
		&listing);

	output_table(
		json_pack("[sssssss s*]", STYLE_BOLD, "TIME", "OPERATION", "VERSION",
			"HOST", "USER", "KEY", listing.has_values ? "VALUE" : NULL),
		listing.rows);
	if (result == RUMOR_OK && listing.gap != NULL &&
		(listing.count == 0 || !is_beginning(listing.gap)))
		history_warn_of_gap(listing.gap);
	json_decref(listing.gap);
	json_decref(listing.names);
	if (result != RUMOR_OK || listing.count > 0)
		return result;
	if (key[0] != '\0' &&
		(invocation_has(invocation, "prefix") || key[strlen(key) - 1] != '/'))
		hint_warn_if_misspelled(invocation,
			invocation_has(invocation, "prefix") ? HINT_PREFIX : HINT_KEY,
			key);
	if (invocation_has(invocation, "prefix"))
		return report_nothing(
			invocation, "no history for keys that begin with %s", key);
	return report_nothing(invocation, "no history for %s%s", key,
		key[strlen(key) - 1] == '/' ? "; add --prefix for the keys below it"
					    : "");
}

static enum rumor_result
run(struct invocation *invocation)
{
	return invocation_has(invocation, "purge") ? purge(invocation)
						   : list(invocation);
}

static const struct option_entry options[] = {
	{.name = "prefix", .summary = "all keys that begin with KEY"},
	{"values", NULL, "also print the value that each change wrote",
		.param = "values", .excludes = "purge"},
	{.name = "purge", .summary = "erase the history on this host"},
	{.name = "force",
		.summary = "with --purge, accept an empty prefix, for all keys"},
	OPTION_ALLOW_EMPTY,
	OPTION_JSON,
	{0},
};

const struct command command_history = {
	.name = "history",
	.operands = "KEY",
	.operand_param = "key",
	.summary = "list the changes of a key or prefix",
	.examples = "rumor history --values app/db",
	.text = "Each row has the time, the operation, the version, the writing host "
		"if known, the user if the write was made on this host, and the key. "
		"Rows are ordered by key, then from old to new. Only permanent shared "
		"keys have a history, and each host has its own. `rumor get --version` "
		"prints an old value, and `rumor revert` restores it. The exit status "
		"is 1 if there are no rows, unless --allow-empty is given.",
	.options = options,
	.timeout_ms = HISTORY_TIMEOUT_MS,
	.run = run,
};
