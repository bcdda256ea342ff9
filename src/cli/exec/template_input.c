/* SPDX-License-Identifier: MIT */
#include "cli/exec/template_input.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/args/invocation.h"
#include "cli/args/report.h"
#include "cli/load/document.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"

#define INSTANCES "instances"

/* Every JSON parser keeps this many exactly. */
#define DIGIT_COUNT_MAX 15

#define WHITE_SPACE " \t\r\n"

static bool
has_option(const struct template_input *input, const char *name)
{
	return invocation_has(input->layers->supervisor->invocation, name);
}

enum rumor_result
template_input_check_required(
	const struct template_input *input, const struct layer_key *keys)
{
	json_auto_t *present = json_object();

	for (const struct layer_key *at = keys; at->key != NULL; at++) {
		json_object_set_new(present, at->key, json_true());
		json_object_set_new(present, at->name, json_true());
		/* The objects of the input count too. */
		for (const char *end = at->name; (end = strchr(end, '/')) != NULL;
			end++)
			json_object_setn_new(present, at->name,
				(size_t)(end - at->name), json_true());
	}
	return layers_require(input->layers, present, input->effect);
}

/* --- types --- */

static bool
is_integer(const char *text)
{
	const char *digits = text + (text[0] == '-');
	size_t count = strspn(digits, "0123456789");

	return count > 0 && count <= DIGIT_COUNT_MAX && digits[count] == '\0' &&
	       (digits[0] != '0' || strcmp(text, "0") == 0);
}

static bool
is_container(const char *text)
{
	json_auto_t *container = text[0] == '[' || text[0] == '{'
					 ? json_loads(text, LOAD_JSON_FLAGS, NULL)
					 : NULL;

	return container != NULL;
}

/* Other numbers stay strings, or a template would print the version 1.10 as 1.1. */
static bool
has_type(const char *text)
{
	return strcmp(text, "true") == 0 || strcmp(text, "false") == 0 ||
	       is_integer(text) || is_container(text);
}

/* `echo false | rumor set` stores a newline too. Returns a copy; free() it. */
static char *
trim(const char *text)
{
	const char *start = text + strspn(text, WHITE_SPACE);
	size_t len = strlen(start);

	while (len > 0 && strchr(WHITE_SPACE, start[len - 1]) != NULL)
		len--;
	return mem_format("%.*s", (int)len, start);
}

/* --- the document --- */

/* Of keys with one name, the one that overrides the others comes first. */
static int
compare_names(const void *first, const void *second)
{
	const struct layer_key *a = first;
	const struct layer_key *b = second;
	int order = strcmp(a->name, b->name);

	return order != 0 ? order : (a->prefix < b->prefix) - (a->prefix > b->prefix);
}

static bool
is_reserved(const struct template_input *input, const char *name)
{
	return input->services != NULL &&
	       (strcmp(name, INSTANCES) == 0 ||
		       strncmp(name, INSTANCES "/", strlen(INSTANCES "/")) == 0);
}

/* Returns NULL, or why the key cannot be added. */
static const char *
add_key(const struct template_input *input, const struct layer_key *key,
	struct document *document)
{
	const char *text = json_string_value(key->value);

	if (is_reserved(input, key->name))
		return "the name \"" INSTANCES
		       "\" is reserved for the services, so rename the key";
	if (strlen(text) < json_string_length(key->value))
		return "the value contains a NUL byte";

	char *json = trim(text);
	const char *reason =
		!has_option(input, "strings") && has_type(json)
			? document_add_json(document, key->name, bytes_of_string(json))
			: document_add(document, key->name, bytes_of_string(text));

	free(json);
	return reason;
}

static enum rumor_result
add_keys(const struct template_input *input, struct layer_key *keys,
	struct document *document)
{
	size_t count = 0;

	while (keys[count].key != NULL)
		count++;
	if (count == 0 && input->services == NULL && !has_option(input, "allow-empty"))
		return report(RUMOR_NEGATIVE, "no key matches (see --allow-empty); %s",
			input->effect);
	qsort(keys, count, sizeof(*keys), compare_names);
	for (size_t i = 0; i < count; i++) {
		const char *reason = NULL;

		if (i == 0 || strcmp(keys[i].name, keys[i - 1].name) != 0)
			reason = add_key(input, &keys[i], document);
		if (reason != NULL)
			return report(RUMOR_REFUSED, "%s: %s; %s", keys[i].key, reason,
				input->effect);
	}
	return RUMOR_OK;
}

enum rumor_result
template_input_build(
	const struct template_input *input, struct layer_key *keys, char **ret_text)
{
	struct document *document = document_new(FORMAT_JSON, true);
	enum rumor_result result = add_keys(input, keys, document);
	struct bytes text;

	if (result == RUMOR_OK && input->services != NULL) {
		char *instances = services_format(input->services);

		document_add_json(document, INSTANCES, bytes_of_string(instances));
		free(instances);
	}
	document_finish(document, &text);
	if (result == RUMOR_OK)
		*ret_text = mem_format("%.*s", (int)text.len, (const char *)text.data);
	document_free(document);
	return result;
}
