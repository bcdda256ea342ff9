/* SPDX-License-Identifier: MIT */
#include "cli/exec/layers.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "cli/run/events.h"
#include "cli/run/hint.h"
#include "cli/run/loop.h"
#include "cli/run/prefix.h"
#include "cli/run/watch_operand.h"
#include "release/format/layout.h"

enum rumor_result
layers_check_arguments(const struct invocation *invocation, size_t first_operand)
{
	for (size_t i = first_operand; i < invocation->operand_count; i++)
		if (watch_operand_check_form(invocation, invocation->operands[i]) !=
			RUMOR_OK)
			return RUMOR_INVALID;
	if (invocation_has_blank(invocation, "require"))
		return report_usage(invocation, "--require needs a name");
	return RUMOR_OK;
}

enum rumor_result
layers_check_keys(const struct invocation *invocation, size_t first_operand,
	size_t first_optional)
{
	enum rumor_result result = RUMOR_OK;

	for (size_t i = first_operand;
		i < invocation->operand_count && result == RUMOR_OK; i++) {
		char *prefix = prefix_close(invocation->operands[i]);
		bool is_empty =
			prefix_probe(invocation->rumor, prefix) == RUMOR_NEGATIVE;

		if (is_empty && i >= first_optional)
			result = watch_operand_check_program(invocation, i, prefix);
		if (is_empty && result == RUMOR_OK)
			result = watch_operand_check_spelling(
				invocation, HINT_PREFIX, prefix);
		free(prefix);
	}
	return result;
}

/* --- the watch --- */

/* "app" must not select "apple/", and keys arrive with the node's name for "@self". */
static void
set_prefixes(struct layers *layers, const char *node)
{
	const char **operands =
		layers->supervisor->invocation->operands + layers->first_operand;

	for (size_t i = 0; i < layers->prefix_count; i++) {
		char *prefix = prefix_close(operands[i]);

		free(layers->prefixes[i]);
		layers->prefixes[i] = daemon_full_key(prefix, node);
		free(prefix);
	}
}

static bool
has_any_prefix(const char *key, const char *const *prefixes, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strncmp(key, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	return false;
}

static void
on_change(void *context, const struct rumor_change *change)
{
	struct layers *layers = context;
	const struct rumor_watch *other = &layers->other;
	bool is_other =
		change->key != NULL &&
		has_any_prefix(change->key, other->prefixes, other->prefix_count);

	if (is_other || (change->kind == RUMOR_READY && other->handler != NULL))
		other->handler(other->context, change);
	if (is_other &&
		!has_any_prefix(change->key, (const char *const *)layers->prefixes,
			layers->prefix_count))
		return;
	if (change->kind == RUMOR_SET) {
		json_object_set_new(layers->keys, change->key,
			json_stringn_nocheck(change->value, change->value_len));
	} else if (change->kind == RUMOR_GONE) {
		json_object_del(layers->keys, change->key);
	} else {
		set_prefixes(layers, supervisor_info(layers->supervisor).node);
	}
	batch_note_change(layers->batch, loop_now());
}

enum rumor_result
layers_start(struct layers *layers, uint64_t until_ms, const char *untouched)
{
	const struct invocation *invocation = layers->supervisor->invocation;

	layers->keys = json_object();
	layers->prefix_count = invocation->operand_count - layers->first_operand;

	size_t count = layers->prefix_count + layers->other.prefix_count;

	layers->prefixes = mem_new_array(count, sizeof(char *));
	set_prefixes(layers, "self");
	for (size_t i = 0; i < layers->other.prefix_count; i++)
		layers->prefixes[layers->prefix_count + i] =
			mem_copy_string(layers->other.prefixes[i]);

	const struct rumor_watch watch = {
		.prefixes = (const char *const *)layers->prefixes,
		.prefix_count = count,
		.handler = on_change,
		.context = layers,
		.no_hold = layers->never_withholds,
	};
	enum rumor_result result = supervisor_watch(layers->supervisor, watch);

	if (result == RUMOR_OK)
		result = supervisor_await_listing(
			layers->supervisor, until_ms, untouched);
	return result;
}

void
layers_fini(struct layers *layers)
{
	for (size_t i = 0; i < layers->prefix_count + layers->other.prefix_count; i++)
		free(layers->prefixes[i]);
	free(layers->prefixes);
	json_decref(layers->keys);
}

/* --- names --- */

/* All facts of a node include those that rumor itself writes. As variables, each query
 * and each release would restart the program. */
static bool
selects(const char *prefix, const char *key)
{
	size_t len = strlen(prefix);

	if (strncmp(key, prefix, len) != 0)
		return false;
	if (key[0] != '@' || strchr(key, '/') != key + len - 1)
		return true;

	struct bytes fact = bytes_of_string(key + len);

	return !bytes_has_prefix(fact, bytes_of_string(ANSWER_FACT)) &&
	       !bytes_has_prefix(fact, bytes_of_string(RELEASE_ROOT));
}

/* Returns `prefix_count` if none fits. */
static size_t
find_prefix(const struct layers *layers, const char *key)
{
	size_t best = layers->prefix_count;
	size_t best_len = 0;

	for (size_t i = 0; i < layers->prefix_count; i++) {
		size_t len = strlen(layers->prefixes[i]);

		if (len >= best_len && selects(layers->prefixes[i], key)) {
			best = i;
			best_len = len;
		}
	}
	return best;
}

static int
compare_keys(const void *first, const void *second)
{
	const struct layer_key *a = first;
	const struct layer_key *b = second;

	if (a->prefix != b->prefix)
		return a->prefix > b->prefix ? -1 : 1;
	return strcmp(a->key, b->key);
}

struct layer_key *
layers_list(const struct layers *layers)
{
	struct layer_key *list =
		mem_new_array(json_object_size(layers->keys) + 1, sizeof(*list));
	size_t count = 0;
	const char *key;
	json_t *value;

	json_object_foreach(layers->keys, key, value)
	{
		size_t prefix = find_prefix(layers, key);

		if (prefix < layers->prefix_count)
			list[count++] = (struct layer_key){prefix, key,
				key + strlen(layers->prefixes[prefix]), value};
	}
	qsort(list, count, sizeof(*list), compare_keys);
	return list;
}

/* --- requirements --- */

static bool
is_layer(const struct layers *layers, const char *text)
{
	for (size_t i = 0; i < layers->prefix_count; i++)
		if (strcmp(layers->prefixes[i], text) == 0)
			return true;
	return false;
}

/* A prefix of the command needs a key of its own: app/prod/x has the name prod/x, but
 * does not show that prod/ exists. */
static bool
is_present(const struct layers *layers, json_t *present, const char *wanted)
{
	bool needs_key = is_layer(layers, wanted);
	size_t len = strlen(wanted);
	const char *name;
	json_t *value;

	if (!needs_key && wanted[len - 1] != '/')
		return json_object_get(present, wanted) != NULL;
	json_object_foreach(present, name, value)
	{
		if (strncmp(name, wanted, len) == 0 &&
			(!needs_key || json_object_get(layers->keys, name) != NULL))
			return true;
	}
	return false;
}

enum rumor_result
layers_require(const struct layers *layers, json_t *present, const char *effect)
{
	const json_t *required =
		invocation_arguments(layers->supervisor->invocation, "require");
	enum rumor_result result = RUMOR_OK;

	for (size_t i = 0; i < json_array_size(required); i++) {
		const char *typed = json_string_value(json_array_get(required, i));
		char *wanted = daemon_full_key(
			typed, supervisor_info(layers->supervisor).node);
		char *closed = prefix_close(wanted);
		bool lacks_slash = prefix_is_open(wanted) && is_layer(layers, closed);

		if (!is_present(layers, present, wanted))
			result = report(RUMOR_NEGATIVE,
				"--require: no key provides %s%s; %s", typed,
				lacks_slash ? " (a prefix needs its final slash)" : "",
				effect);
		free(closed);
		free(wanted);
	}
	return result;
}
