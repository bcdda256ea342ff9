/* SPDX-License-Identifier: MIT */
#include "cli/load/load_parser.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "cli/load/load_json.h"

static const struct {
	const char *name;
	bool (*read)(struct load_parser *parser);
	const char *advice; /* for input of this format that is read as another */
} formats[FORMAT_UNKNOWN] = {
	[FORMAT_DUMP] = {"dump", load_read_dump,
		"this looks like a dump or a list of keys; omit --format"},
	[FORMAT_CONSUL] = {"consul", load_read_consul,
		"this looks like a Consul export, whose values are base64; use "
		"--format consul"},
	[FORMAT_ETCD] = {"etcd", load_read_etcd,
		"this looks like an etcd export, whose keys and values are base64; use "
		"--format etcd"},
	[FORMAT_ENV] = {"env", load_read_env,
		"this looks like a .env file; use --format env, unless it is TOML or "
		"Java properties, whose escapes differ"},
	[FORMAT_JSON] = {"json", load_read_nested,
		"this object has no string \"key\"; to import a nested object, use "
		"--format json"},
};

enum load_format
load_format_find(const char *name)
{
	enum load_format format = FORMAT_DUMP;

	while (format < FORMAT_UNKNOWN && strcmp(formats[format].name, name) != 0)
		format++;
	return format;
}

const char *
load_format_name(enum load_format format)
{
	return formats[format].name;
}

/* --- recognizing a format --- */

static bool
has(const json_t *object, const char *name)
{
	return json_object_get(object, name) != NULL;
}

static bool
is_base64(const json_t *string)
{
	struct bytes bytes;
	void *decoded = load_json_base64(string, &bytes);
	bool is_valid = decoded != NULL;

	free(decoded);
	return is_valid;
}

enum load_format
load_format_of(const json_t *object)
{
	const json_t *key = json_object_get(object, "key");
	const json_t *value = json_object_get(object, "value");
	const json_t *first_kv = json_array_get(json_object_get(object, "kvs"), 0);
	const char *mark = json_string_value(json_object_get(object, "dump"));

	if (json_is_string(key)) {
		if ((has(object, "create_revision") || has(object, "mod_revision")) &&
			is_base64(key))
			return FORMAT_ETCD;
		if (json_is_number(json_object_get(object, "flags")) &&
			(json_is_null(value) || is_base64(value)))
			return FORMAT_CONSUL;
		return value != NULL || has(object, "value_b64") ? FORMAT_DUMP
								 : FORMAT_UNKNOWN;
	}
	if (mark != NULL && (strcmp(mark, "begin") == 0 || strcmp(mark, "end") == 0))
		return FORMAT_DUMP;
	if (has(object, "Key") && has(object, "Flags"))
		return FORMAT_CONSUL;
	if (has(json_object_get(object, "header"), "raft_term") || has(first_kv, "key"))
		return FORMAT_ETCD;
	return json_object_size(object) > 0 && (key == NULL || value == NULL)
		       ? FORMAT_JSON
		       : FORMAT_UNKNOWN;
}

#define NAME_END " \t\r\n=\"{[<,"

static const char *
skip_comments(const char *text)
{
	while (text[0] == '#') {
		text += strcspn(text, "\r\n");
		text += strspn(text, " \t\r\n");
	}
	return text;
}

/* Whether the first line that is not a comment begins with "NAME=". */
static bool
looks_like_env(const char *text)
{
	text = skip_comments(text);

	size_t len = strcspn(text, NAME_END);

	if (len == strlen("export") && strncmp(text, "export", len) == 0 &&
		text[len] != '=') {
		text += len + strspn(text + len, " \t");
		len = strcspn(text, NAME_END);
	}
	return len > 0 && text[len + strspn(text + len, " \t")] == '=';
}

static bool
has_inner_object(json_t *object)
{
	const char *name;
	const json_t *member;

	json_object_foreach(object, name, member)
	{
		if (json_is_object(member))
			return true;
	}
	return false;
}

static enum load_format
format_of_start(const char *text)
{
	bool is_array = text[0] == '[';

	if (!is_array && text[0] != '{')
		return looks_like_env(text) ? FORMAT_ENV : FORMAT_UNKNOWN;

	json_auto_t *first = json_loads(text + is_array,
		JSON_DISABLE_EOF_CHECK | JSON_DECODE_INT_AS_REAL, NULL);
	enum load_format format = load_format_of(first);

	/* A nested object can have members named "key" and "value", too. */
	if (format == FORMAT_DUMP && has_inner_object(first))
		format = FORMAT_UNKNOWN;
	/* An etcd export is a single object, usually longer than this text. */
	if (first == NULL && !is_array && strstr(text, "\"kvs\":") != NULL &&
		strstr(text, "\"create_revision\":") != NULL)
		format = FORMAT_ETCD;
	/* The first of a list of keys can be, too. */
	if (first == NULL && strncmp(text, "{\"key\":\"", strlen("{\"key\":\"")) == 0 &&
		strstr(text, "\"value") != NULL)
		format = FORMAT_DUMP;
	return is_array && format == FORMAT_JSON ? FORMAT_UNKNOWN : format;
}

/* An export that was reduced to "key" and "value" cannot be told from a list of keys.
 */
static bool
can_be(enum load_format found, enum load_format format)
{
	return found == format || found == FORMAT_UNKNOWN ||
	       (found == FORMAT_DUMP &&
		       (format == FORMAT_CONSUL || format == FORMAT_ETCD));
}

enum load_format
load_format_guess(const char *text, enum load_format expected)
{
	char *start = mem_format("%.*s", (int)SOURCE_CHUNK_SIZE, text);
	enum load_format found = format_of_start(start);

	free(start);
	return can_be(found, expected) ? expected : found;
}

/* Returns the name of a format that no parser here accepts, or NULL. */
static const char *
find_foreign_format(const char *text)
{
	text = skip_comments(text);

	const char *name = text + (text[0] == '[');
	const char *end = name + strspn(name, ENV_VARIABLE_CHARACTERS "./-");

	if (end == name || end[strspn(end, " \t")] == '=')
		return NULL;
	if (text[0] == '[')
		return *end == ']' && isalpha((unsigned char)*name) ? "INI or TOML"
								    : NULL;
	return *end == ':' || strncmp(text, "---", 3) == 0 ||
			       strncmp(text, "- ", 2) == 0
		       ? "YAML"
		       : NULL;
}

/* --- parsing --- */

struct load_parser *
load_parser_new(
	FILE *file, void (*emit)(void *, const struct load_item *), void *context)
{
	struct load_parser *parser = mem_new(sizeof(*parser));

	parser->emit = emit;
	parser->context = context;
	parser->names = json_object();
	load_source_init(&parser->source, file);
	return parser;
}

void
load_parser_free(struct load_parser *parser)
{
	if (parser == NULL)
		return;
	load_source_fini(&parser->source);
	json_decref(parser->names);
	free(parser->dump_prefix);
	free(parser->state_id);
	free(parser);
}

bool
load_parser_run(struct load_parser *parser, enum load_format format)
{
	struct load_source *source = &parser->source;

	assert(format < FORMAT_UNKNOWN);
	if (load_json_peek(source) == EOF)
		return load_source_fail(source, 0, "is empty");

	enum load_format found = load_format_guess(source->at, format);
	const char *foreign = find_foreign_format(source->at);

	if (foreign != NULL)
		return load_source_fail(source, source->line,
			"this looks like %s; " LOAD_CONVERSION_ADVICE, foreign);
	if (found != format)
		return load_parser_fail_format(parser, source->line, found);
	return formats[format].read(parser) && !load_source_failed(source);
}

void
load_parser_emit(struct load_parser *parser, const struct load_item *item)
{
	parser->item_count++;
	parser->emit(parser->context, item);
}

bool
load_parser_fail_too_long(struct load_parser *parser, uint64_t line)
{
	parser->is_too_long |= !load_source_failed(&parser->source);
	return load_source_fail(&parser->source, line,
		"entry too long: a value has at most 1 MiB (limits.value_size_max)");
}

bool
load_parser_fail_format(
	struct load_parser *parser, uint64_t line, enum load_format found)
{
	return load_source_fail(&parser->source, line, "%s", formats[found].advice);
}
