/* SPDX-License-Identifier: MIT */
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/load/env_dialects.h"
#include "cli/load/load_json.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"

/*
 * Reads .env files. There is no standard for them, so this follows what sh, systemd,
 * Docker Compose and the dotenv libraries have in common; rumor-load(1) has the rules.
 */

#define LITERAL_DOLLAR_ADVICE "put a backslash before a literal dollar sign"

struct reader {
	struct load_parser *parser;
	const char *at; /* in the entry at the start of the source */
	struct buffer value;
	bool is_too_long;
	const char *refusal; /* of the entry */
	json_t *variables; /* the values so far; NULL unless references are expanded */
};

/* Reports an error in the line of the reader. Returns false. */
static bool
fail(const struct reader *reader, const char *reason)
{
	struct load_source *source = &reader->parser->source;

	load_source_skip(source, (size_t)(reader->at - source->at));
	return load_source_fail(source, source->line, "%s", reason);
}

/* --- characters --- */

static void
put(struct reader *reader, struct bytes bytes)
{
	reader->is_too_long |= buffer_append(&reader->value, bytes) != ERR_OK;
}

static void
copy_character(struct reader *reader)
{
	size_t line_end_len = text_line_end_len(reader->at);
	size_t len = line_end_len > 0 ? line_end_len : text_char_len(reader->at);

	put(reader,
		line_end_len > 0 ? bytes_of_string("\n") : bytes_of(reader->at, len));
	reader->at += len;
}

static bool
is_line_end(const char *at)
{
	return *at == '\0' || text_line_end_len(at) > 0;
}

/* A byte that is not UTF-8 may be part of a letter in another encoding, and in some
 * scripts a word ends with a joiner. */
static bool
is_blank(const char *at)
{
	size_t len = text_space_len(at);

	return len > 0 && (len > 1 || (unsigned char)*at < 0x80) &&
	       strncmp(at, "\u200c", 3) != 0 && strncmp(at, "\u200d", 3) != 0;
}

static void
skip_blanks(struct reader *reader)
{
	while (is_blank(reader->at))
		reader->at += text_char_len(reader->at);
}

/* --- references --- */

static bool
refuse_reference(const struct reader *reader)
{
	return fail(reader, "--expand supports $NAME, ${NAME} and "
			    "${NAME:-TEXT}; " LITERAL_DOLLAR_ADVICE);
}

static bool
refuse_name(const struct reader *reader, struct bytes name)
{
	char *reason =
		mem_format("%.*s is not set in an earlier line; " LITERAL_DOLLAR_ADVICE,
			(int)name.len, (const char *)name.data);

	fail(reader, reason);
	free(reason);
	return false;
}

static bool
expand_reference(struct reader *reader)
{
	bool has_braces = reader->at[1] == '{';
	const char *name = reader->at + 1 + has_braces;
	size_t name_len = strspn(name, ENV_VARIABLE_CHARACTERS);
	const char *end = name + name_len;
	const json_t *variable = json_object_getn(reader->variables, name, name_len);
	struct bytes value = load_json_bytes(variable);
	bool has_default = has_braces && end[*end == ':'] == '-';

	if (has_default) {
		const char *text = end + 1 + (*end == ':');
		size_t len = strcspn(text, "}$\\\"'`\r\n");

		if (variable == NULL || (*end == ':' && value.len == 0))
			value = bytes_of(text, len);
		end = text + len;
	}
	if (name_len == 0 || (has_braces && *end != '}'))
		return refuse_reference(reader);
	if (variable == NULL && !has_default)
		return refuse_name(reader, bytes_of(name, name_len));
	put(reader, value);
	reader->at = end + has_braces;
	return true;
}

/* Reads a character outside single quotes, or the reference that it begins. */
static bool
read_character(struct reader *reader)
{
	unsigned char next = reader->at[0] == '$' ? (unsigned char)reader->at[1] : 0;
	bool is_reference =
		isalpha(next) || (next != 0 && strchr("{(_$", next) != NULL);

	if (is_reference && reader->variables != NULL)
		return expand_reference(reader);
	if (is_reference)
		reader->refusal =
			"\"$\" is not expanded; use --expand, or put the value "
			"in single quotes if it is meant literally";
	copy_character(reader);
	return true;
}

/* --- values --- */

/* Reads a backslash in the double quotes whose content begins at `start`. */
static bool
read_escape(struct reader *reader, const char *start)
{
	static const char names[] = "nrt\"\\$`";
	static const char bytes[] = "\n\r\t\"\\$`";
	const char *next = reader->at + 1;
	const char *name = *next != '\0' ? strchr(names, *next) : NULL;
	const char *error = env_check_escape(start, reader->at);

	if (error != NULL)
		return fail(reader, error);
	if (name != NULL) {
		put(reader, bytes_of(&bytes[name - names], 1));
		reader->at = next + 1;
	} else if (text_line_end_len(next) > 0) {
		reader->at = next + text_line_end_len(next);
	} else {
		copy_character(reader);
	}
	return true;
}

static bool
read_quoted(struct reader *reader)
{
	struct load_source *source = &reader->parser->source;
	char quote = *reader->at++;
	const char *start = reader->at;
	size_t backtick_count = 0;

	while (*reader->at != quote && !reader->is_too_long) {
		if (quote == '"' && *reader->at == '`' && ++backtick_count == 2)
			reader->refusal =
				"sh runs the text in backticks; put the value in "
				"single quotes if it is meant literally";
		if (*reader->at == '\0')
			return load_source_fail(source, source->line,
				"missing closing quote (%c)", quote);
		if (quote == '\'')
			copy_character(reader);
		else if (*reader->at == '\\' ? !read_escape(reader, start)
					     : !read_character(reader))
			return false;
	}
	reader->at += *reader->at == quote;
	return true;
}

/* Shells write a quote within quotes as 'it'\''s' or 'it'"'"'s'. */
static bool
read_quoted_parts(struct reader *reader)
{
	struct load_source *source = &reader->parser->source;
	uint64_t line = source->line;

	while ((*reader->at == '"' || *reader->at == '\'') && !reader->is_too_long) {
		if (!read_quoted(reader))
			return false;
		for (; strncmp(reader->at, "\\'", 2) == 0; reader->at += 2)
			put(reader, bytes_of_string("'"));
	}
	if (*reader->at == '#' && !reader->is_too_long)
		return fail(reader,
			"sh and systemd read a \"#\" after the closing quote "
			"as part of the value; put a blank before a comment");
	skip_blanks(reader);
	if (is_line_end(reader->at) || *reader->at == '#' || reader->is_too_long)
		return true;
	load_source_skip(source, (size_t)(reader->at - source->at));
	if (source->line == line)
		return load_source_fail(source, line, "text after the closing quote");
	return load_source_fail(source, line,
		"missing closing quote, or text after it on line %" PRIu64,
		source->line);
}

/* "#" only starts a comment after a blank, so passwords and URLs keep theirs. */
static const char *
find_value_end(const char *at, bool is_after_blank)
{
	const char *end = at;

	for (; !is_line_end(at) && !(*at == '#' && is_after_blank);
		at += text_char_len(at)) {
		is_after_blank = is_blank(at);
		if (!is_after_blank)
			end = at + text_char_len(at);
	}
	return end;
}

static bool
read_unquoted(struct reader *reader, bool is_after_blank, bool is_exported)
{
	const char *end = find_value_end(reader->at, is_after_blank);
	const struct env_line line = {
		.is_exported = is_exported,
		.is_last = end[strspn(end, "\r\n")] == '\0',
		.expands = reader->variables != NULL,
		.comment = bytes_of(end, strcspn(end, "\r\n")),
	};
	const char *error = env_check_unquoted(
		bytes_of(reader->at, (size_t)(end - reader->at)), line);

	if (error != NULL)
		return fail(reader, error);
	if (text_curly_quote_len(reader->at) > 0)
		reader->refusal =
			"curly quotes would be part of the value; use \" or '";
	while (reader->at < end) {
		if (line.expands && strncmp(reader->at, "\\$", 2) == 0) {
			reader->at++;
			copy_character(reader);
		} else if (!read_character(reader)) {
			return false;
		}
	}
	/* A comment began within a reference. */
	return reader->at == end || refuse_reference(reader);
}

/* --- lines --- */

static struct bytes
read_name(struct reader *reader)
{
	struct bytes name =
		bytes_of(reader->at, strspn(reader->at, ENV_VARIABLE_CHARACTERS ".-/"));

	reader->at += name.len;
	skip_blanks(reader);
	return name;
}

static bool
read_assignment(struct reader *reader, struct bytes *ret_name)
{
	struct bytes name = read_name(reader);
	bool is_exported =
		bytes_equal(name, bytes_of_string("export")) && *reader->at != '=';

	if (is_exported)
		name = read_name(reader);
	if (name.len == 0 || *reader->at != '=')
		return fail(reader, "expected NAME=VALUE, with a name of letters, "
				    "digits and _ . - /");

	bool is_after_blank = is_blank(++reader->at);

	*ret_name = name;
	skip_blanks(reader);
	return *reader->at == '"' || *reader->at == '\''
		       ? read_quoted_parts(reader)
		       : read_unquoted(reader, is_after_blank, is_exported);
}

static bool
emit(const struct reader *reader, struct bytes name)
{
	struct bytes value = buffer_len(&reader->value) > 0
				     ? buffer_bytes(&reader->value)
				     : bytes_of_string("");

	if (!bytes_is_utf8(value))
		return load_source_fail_encoding(&reader->parser->source, value);
	if (reader->variables != NULL && reader->refusal == nullptr) {
		json_object_setn_new_nocheck(reader->variables, (const char *)name.data,
			name.len,
			json_stringn_nocheck((const char *)value.data, value.len));
	}
	load_parser_emit(reader->parser, &(struct load_item){.key = name,
						 .value = value,
						 .refusal = reader->refusal,
						 .line = reader->parser->source.line});
	return true;
}

/* Reads an assignment, a comment or an empty line. systemd's comments begin with ";".
 */
static bool
read_entry(struct reader *reader)
{
	struct load_source *source = &reader->parser->source;
	struct bytes name = {0};

	reader->at = source->at;
	reader->refusal = nullptr;
	buffer_clear(&reader->value);
	while (text_space_len(reader->at) > 0)
		reader->at += text_space_len(reader->at);
	if (!is_line_end(reader->at) && strchr("#;", *reader->at) == NULL &&
		!read_assignment(reader, &name))
		return false;
	text_next_line(&reader->at);

	size_t len = (size_t)(reader->at - source->at);

	if (reader->is_too_long || len > ENV_ENTRY_LEN_MAX)
		return load_parser_fail_too_long(reader->parser, source->line);
	if (name.len > 0 && !emit(reader, name))
		return false;
	load_source_skip(source, len);
	return true;
}

bool
load_read_env(struct load_parser *parser)
{
	struct reader reader = {
		.parser = parser, .variables = parser->expands ? json_object() : NULL};

	buffer_init(&reader.value, ENV_ENTRY_LEN_MAX);
	while (parser->source.len > 0 && read_entry(&reader)) {
	}
	buffer_fini(&reader.value);
	json_decref(reader.variables);
	return !load_source_failed(&parser->source);
}
