/* SPDX-License-Identifier: MIT */
#include "cli/load/draft.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buffer.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/args/report.h"
#include "cli/io/input.h"
#include "cli/load/document.h"
#include "cli/load/load_input.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"
#include "cli/run/daemon.h"
#include "cli/run/prefix.h"
#include "format/field.h"
#include "release/release_guard.h"

/* How many omitted keys are named. */
#define OMITTED_COUNT_MAX 20

#define EPHEMERAL_REASON "it is an ephemeral key or a lock"

void
draft_init(struct draft *draft, struct invocation *invocation, const json_t *info)
{
	bool is_prefix = invocation_has(invocation, "prefix");
	const char *operand = invocation->operands[0];
	char *name = is_prefix ? prefix_close(operand) : mem_copy_string(operand);

	*draft = (struct draft){
		.invocation = invocation,
		.rules = load_rules_of(info),
		.is_prefix = is_prefix,
		.name = daemon_full_key(name, field_text(info, "node")),
		.steps = json_array(),
		.items = json_object(),
		.omitted = json_object(),
		.edited = json_object(),
	};
	free(name);
}

void
draft_fini(struct draft *draft)
{
	free(draft->name);
	json_decref(draft->steps);
	document_free(draft->document);
	free(draft->value);
	json_decref(draft->items);
	json_decref(draft->omitted);
	json_decref(draft->edited);
}

enum rumor_result
draft_get(const struct draft *draft, const char *key, json_t **ret_item)
{
	struct invocation *invocation = draft->invocation;
	json_t *params = json_copy(invocation->params);

	json_object_set_new(params, "key", json_string(key));
	*ret_item = NULL;

	enum rumor_result result =
		daemon_try(invocation->rumor, "kv.get", params, ret_item);

	if (result == RUMOR_OK || result == RUMOR_NEGATIVE)
		return RUMOR_OK;
	return report_failure(invocation, result, key);
}

/* Returns why this user cannot write the key on this node, or NULL. */
static const char *
find_denial(const struct draft *draft, struct bytes key)
{
	if (load_rules_is_foreign(&draft->rules, key))
		return "only the node that owns a fact can write it";
	if (load_rules_may_write(&draft->rules, key))
		return NULL;
	return rumor_is_read_only(draft->invocation->rumor)
		       ? "this user has read-only access (requires root or the rumord "
			 "group; try sudo)"
		       : "this user may not write it (use sudo, join the group "
			 "rumord-write, or see control.rules)";
}

/* Messages call the key `name`. */
static enum rumor_result
check_write(const struct draft *draft, const char *name, const struct load_item *item)
{
	const char *denial = find_denial(draft, item->key);
	char reason[LOAD_REASON_SIZE];

	if (load_rules_refuse(&draft->rules, item, reason))
		return report(RUMOR_REFUSED, "%s: %s", name, reason);
	return denial != NULL ? report(RUMOR_DENIED, "%s: %s", name, denial) : RUMOR_OK;
}

/* --- from the keys to the text --- */

static enum rumor_result
read_key(struct draft *draft)
{
	const char *key = draft->name;
	json_t *item = NULL;
	size_t len = 0;
	enum rumor_result result = check_write(
		draft, key, &(struct load_item){.key = bytes_of_string(key)});

	if (result == RUMOR_OK)
		result = draft_get(draft, key, &item);
	if (result != RUMOR_OK)
		return result;
	if (item == NULL) {
		char *prefix = prefix_close(key);

		result = prefix_probe(draft->invocation->rumor, prefix);
		free(prefix);
		if (result == RUMOR_OK)
			return report_usage(draft->invocation,
				"%s is a prefix of other keys; add --prefix", key);
		return result == RUMOR_NEGATIVE
			       ? RUMOR_OK
			       : report_failure(draft->invocation, result, NULL);
	}
	json_object_set_new(draft->items, key, item);
	if (field_is_true(item, "ephemeral"))
		return report(RUMOR_REFUSED, "%s: " EPHEMERAL_REASON, key);
	if (!item_value(item, &draft->value, &len))
		return report(
			RUMOR_INVALID, "%s: invalid response: malformed value", key);
	draft->text = bytes_of(draft->value, len);
	return RUMOR_OK;
}

static bool
belongs_to_release(struct draft *draft, const char *key, struct bytes value)
{
	struct release_guard guard = {draft->invocation, .plans = json_object()};
	bool is_needed = release_guard_keeps_value(key, value, bytes_of_string("")) ||
			 release_guard_keeps(&guard, key, true);

	json_decref(guard.plans);
	draft->result = guard.result;
	return is_needed;
}

/* Returns NULL, or why the key is omitted. */
static const char *
add_to_document(struct draft *draft, const json_t *item, struct bytes value)
{
	const char *key = field_text(item, "key");
	const char *denial = find_denial(draft, bytes_of_string(key));

	if (denial != NULL)
		return denial;
	if (field_is_true(item, "ephemeral"))
		return EPHEMERAL_REASON;
	if (belongs_to_release(draft, key, value))
		return "a release needs it (see rumor release)";
	return document_add(draft->document, prefix_strip(draft->name, key), value);
}

static bool
take_item(void *context, const json_t *item)
{
	struct draft *draft = context;
	const char *key = field_text(item, "key");
	const char *reason = "invalid response: malformed value";
	void *value = NULL;
	size_t len;

	if (item_value(item, &value, &len))
		reason = add_to_document(draft, item, bytes_of(value, len));
	free(value);
	if (reason == NULL) {
		json_object_set_new(draft->items, key, json_deep_copy(item));
	} else {
		json_object_set_new(draft->omitted, key, json_string(reason));
		if (json_object_size(draft->omitted) <= OMITTED_COUNT_MAX)
			report_note("leaving out %s: %s", key, reason);
	}
	return draft->result == RUMOR_OK;
}

/* Tries a key below the prefix, so that nobody types in vain. */
static enum rumor_result
check_prefix(const struct draft *draft)
{
	const char *first = json_object_iter_key(json_object_iter(draft->items));
	char *key =
		first != NULL ? mem_copy_string(first) : mem_format("%sx", draft->name);
	enum rumor_result result = check_write(
		draft, draft->name, &(struct load_item){.key = bytes_of_string(key)});
	json_auto_t *item = nullptr;

	if (result == RUMOR_OK &&
		json_object_get(draft->invocation->params, "wait") != NULL)
		result = draft_get(draft, key, &item);
	free(key);
	return result;
}

static enum rumor_result
read_prefix(struct draft *draft)
{
	draft->document = document_new(FORMAT_JSON, false);

	enum rumor_result result = daemon_list(draft->invocation->rumor,
		json_pack("{ss}", "prefix", draft->name), take_item, draft);
	size_t omitted_count = json_object_size(draft->omitted);

	if (result != RUMOR_OK)
		return report_failure(draft->invocation, result, draft->name);
	if (omitted_count > OMITTED_COUNT_MAX)
		report_note("leaving out %zu keys in all", omitted_count);
	document_finish(draft->document, &draft->text);
	return draft->result != RUMOR_OK ? draft->result : check_prefix(draft);
}

enum rumor_result
draft_read(struct draft *draft)
{
	if (!draft->is_prefix)
		return read_key(draft);

	enum rumor_result result = read_prefix(draft);

	if (result == RUMOR_OK && json_object_size(draft->items) == 0 &&
		load_rules_has_extra_slash(draft->name))
		return report_usage(
			draft->invocation, "%s" LOAD_EXTRA_SLASH, draft->name);
	return result;
}

/* --- from the edited text to the writes --- */

static json_t *
add_step(struct draft *draft, const char *action, const char *key)
{
	const json_t *item = json_object_get(draft->items, key);
	json_t *step = json_pack("{ss ss}", "action", action, "key", key);

	if (item != NULL)
		json_object_set(step, "if_version", json_object_get(item, "version"));
	else
		json_object_set_new(step, "if_absent", json_true());
	json_object_update(step, draft->invocation->params);
	json_array_append_new(draft->steps, step);
	return step;
}

static enum rumor_result
compare_key(struct draft *draft, const char *key, struct bytes value)
{
	const json_t *item = json_object_get(draft->items, key);
	void *before = NULL;
	size_t len = 0;
	bool is_same = item != NULL && item_value(item, &before, &len) &&
		       bytes_equal(bytes_of(before, len), value);

	free(before);
	if (is_same)
		return RUMOR_OK;

	enum rumor_result result = check_write(draft, key,
		&(struct load_item){.key = bytes_of_string(key), .value = value});

	if (result != RUMOR_OK)
		return result;

	json_t *step = add_step(draft, "set", key);

	item_put_value(step, value);
	json_object_set(step, "expires", json_object_get(item, "expires"));
	return RUMOR_OK;
}

static bool
ends_with(struct bytes text, uint8_t byte)
{
	return text.len > 0 && text.data[text.len - 1] == byte;
}

static struct bytes
trim_line_ends(struct bytes text)
{
	while (ends_with(text, '\n') || ends_with(text, '\r'))
		text.len--;
	return text;
}

static bool
has_several_lines(struct bytes text)
{
	text = trim_line_ends(text);
	return text.len > 0 && memchr(text.data, '\n', text.len) != NULL;
}

/* Editors end the last line, with LF or CRLF, and some add a byte order mark. A value
 * that gains a second line has become a file, which needs that line end. */
static struct bytes
strip_additions(struct bytes text, struct bytes before)
{
	/* After the byte order mark of UTF-16, one byte is only half of a newline. */
	if (text_wide_encoding(text) != NULL && text.data[0] >= 0xfe)
		return text;
	if (text_skip_bom(before).len == before.len)
		text = text_skip_bom(text);
	if (ends_with(before, '\n') || !ends_with(text, '\n') ||
		(has_several_lines(text) && !has_several_lines(before)))
		return text;
	text.len--;
	if (ends_with(text, '\r') && !ends_with(before, '\r'))
		text.len--;
	return text;
}

static enum rumor_result
report_empty(const char *path)
{
	return report(
		RUMOR_INVALID, "%s is empty; to delete keys, use rumor del", path);
}

/* The editor does not show whether the value ends with a newline. */
static void
warn_of_line_end(const struct draft *draft, struct bytes saved, struct bytes value)
{
	bool was_line = ends_with(draft->text, '\n') && !has_several_lines(draft->text);

	if (has_several_lines(value) && ends_with(saved, '\n') &&
		!ends_with(value, '\n'))
		report_note(
			"warning: %s had no final newline, and gets none; to add one, "
			"end the text with an empty line",
			draft->name);
	else if (!has_several_lines(value) && ends_with(value, '\n') && !was_line)
		report_note(
			"warning: %s is one line and a newline; to store it without "
			"that, use rumor set",
			draft->name);
}

/* A value may be any bytes, but an editor must not turn a text into another encoding.
 */
static enum rumor_result
check_encoding(const struct draft *draft, const char *path, struct bytes value)
{
	char reason[TEXT_REASON_SIZE];

	if (text_valid_len(value) == value.len ||
		text_valid_len(draft->text) < draft->text.len)
		return RUMOR_OK;
	return report(RUMOR_INVALID, "%s: %s; to store binary data, use rumor set",
		path, text_explain(value, reason));
}

static enum rumor_result
compare_value(struct draft *draft, const char *path)
{
	struct buffer buffer;

	buffer_init(&buffer, LOAD_TEXT_SIZE_MAX);

	enum rumor_result result =
		input_read(path, "far above limits.value_size_max", &buffer);
	struct bytes value = strip_additions(buffer_bytes(&buffer), draft->text);

	if (result == RUMOR_OK)
		result = check_encoding(draft, path, value);
	if (result == RUMOR_OK && !bytes_equal(value, draft->text))
		result = trim_line_ends(value).len == 0
				 ? report_empty(path)
				 : compare_key(draft, draft->name, value);
	if (json_array_size(draft->steps) > 0)
		warn_of_line_end(draft, buffer_bytes(&buffer), value);
	buffer_fini(&buffer);
	return result;
}

/* Adds a key to `names` as true, and its parents as false. Returns false if one object
 * cannot hold it beside the earlier keys. */
static bool
claim_key(json_t *names, const char *key)
{
	char *parent = mem_copy_string(key);
	bool is_free = json_object_get(names, key) == NULL;

	json_object_set_new_nocheck(names, key, json_true());
	for (char *slash; is_free && (slash = strrchr(parent, '/')) != NULL;) {
		*slash = '\0';
		is_free = !json_is_true(json_object_get(names, parent));
		if (is_free)
			json_object_set_new_nocheck(names, parent, json_false());
	}
	free(parent);
	return is_free;
}

static enum rumor_result
compare_member(struct draft *draft, const char *key, const struct load_item *member)
{
	const char *omission = field_text(draft->omitted, key);

	if (member->refusal != nullptr)
		return report(RUMOR_INVALID,
			"%s in line %" PRIu64
			": a key cannot be null; to delete it, remove its line",
			key, member->line);
	if (bytes_has_control(member->key))
		return report(
			RUMOR_REFUSED, "%s: a key cannot have control characters", key);
	if (omission[0] != '\0')
		return report(RUMOR_REFUSED, "%s exists, and was left out: %s", key,
			omission);
	if (!claim_key(draft->edited, key))
		return report(RUMOR_INVALID,
			"%s in line %" PRIu64 ": a name cannot have two values, or "
			"both a value and an object",
			key, member->line);
	return compare_key(draft, key, member->value);
}

static void
take_member(void *context, const struct load_item *member)
{
	struct draft *draft = context;
	char *name = mem_format("%s%.*s", draft->name, (int)member->key.len,
		(const char *)member->key.data);
	char *key = daemon_full_key(name, draft->rules.node);

	if (draft->result == RUMOR_OK)
		draft->result = compare_member(draft, key, member);
	free(key);
	free(name);
}

/* It is fine if the user has emptied it. Otherwise it would be lost without a word. */
static void
take_empty_object(void *context, const struct load_item *object)
{
	struct draft *draft = context;
	char *prefix = mem_format("%s%.*s/", draft->name, (int)object->key.len,
		(const char *)object->key.data);
	bool had_keys = false;
	const char *key;
	json_t *item;

	json_object_foreach(draft->items, key, item)
	{
		had_keys |= strncmp(key, prefix, strlen(prefix)) == 0;
	}
	if (!had_keys && draft->result == RUMOR_OK)
		draft->result = report(RUMOR_INVALID,
			"%s in line %" PRIu64 ": an empty object cannot be stored; "
			"remove it, or write the string \"{}\"",
			prefix, object->line);
	free(prefix);
}

/* Unlike load_parser_run(), this takes no member's name as a sign of another format. */
static enum rumor_result
compare_members(struct draft *draft, struct load_parser *parser, const char *path)
{
	const struct load_source *source = &parser->source;

	if (!load_read_nested(parser) || load_source_failed(source))
		return report(RUMOR_INVALID, "%s:%" PRIu64 ": %s", path,
			source->error_line, source->error);
	if (parser->item_count == 0 && json_object_size(draft->items) > 0)
		return report_empty(path);
	return draft->result;
}

static enum rumor_result
compare_document(struct draft *draft, const char *path)
{
	FILE *file = input_open(path);
	const char *key;
	json_t *item;

	if (file == NULL)
		return RUMOR_INVALID;

	struct load_parser *parser = load_parser_new(file, take_member, draft);

	parser->emit_empty = take_empty_object;
	parser->checks_round_trip = true;
	parser->refuses_null = true;

	enum rumor_result result = compare_members(draft, parser, path);

	if (result == RUMOR_OK)
		load_input_warn(path, parser);
	load_parser_free(parser);
	(void)fclose(file);
	json_object_foreach(draft->items, key, item)
	{
		if (result == RUMOR_OK && !field_is_true(draft->edited, key))
			add_step(draft, "delete", key);
	}
	return result;
}

enum rumor_result
draft_compare(struct draft *draft, const char *path)
{
	return draft->is_prefix ? compare_document(draft, path)
				: compare_value(draft, path);
}
