/* SPDX-License-Identifier: MIT */
#include "cli/load/document.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/line_separator.h"
#include "base/mem.h"
#include "base/text.h"
#include "cli/load/env_dialects.h"

#define INDENT 2
#define DIGITS "0123456789"

struct document {
	enum load_format format;
	bool has_only_strings;
	FILE *stream;
	char *text;
	size_t len;

	/* For JSON. */
	json_t *names; /* a set of those that have a value */
	char *last;    /* the last name, whose objects are still open; or "" */
	int depth;     /* the number of open objects */
};

struct document *
document_new(enum load_format format, bool has_only_strings)
{
	struct document *document = mem_new(sizeof(*document));

	document->format = format;
	document->has_only_strings = has_only_strings;
	document->stream = mem_open_stream(&document->text, &document->len);
	document->names = json_object();
	document->last = mem_copy_string("");
	document->depth = 1;
	if (format == FORMAT_JSON)
		fprintf(document->stream, "{");
	return document;
}

void
document_free(struct document *document)
{
	if (document == NULL)
		return;
	if (document->stream != NULL)
		(void)fclose(document->stream);
	free(document->text);
	json_decref(document->names);
	free(document->last);
	free(document);
}

/* --- JSON --- */

static void
write_string(struct bytes text, FILE *stream)
{
	json_auto_t *string =
		json_stringn(text.len > 0 ? (const char *)text.data : "", text.len);

	json_dump_callback(string, line_separator_write, stream, JSON_ENCODE_ANY);
}

static void
close_object(struct document *document)
{
	fprintf(document->stream, "\n%*s}", INDENT * --document->depth, "");
}

static bool
is_below_value(const struct document *document, const char *name)
{
	for (const char *at = name; (at = strchr(at, '/')) != NULL; at++)
		if (json_object_getn(document->names, name, (size_t)(at - name)) !=
			NULL)
			return true;
	return false;
}

/* Closes and opens objects on the way from the last value to this one. In byte order,
 * the names in an object are adjacent. */
static void
write_path(struct document *document, const char *name)
{
	const char *rest = name;
	int shared_depth = 1;

	for (size_t i = 0; name[i] != '\0' && name[i] == document->last[i]; i++) {
		if (name[i] == '/') {
			rest = name + i + 1;
			shared_depth++;
		}
	}
	while (document->depth > shared_depth)
		close_object(document);
	if (json_object_size(document->names) > 0)
		fprintf(document->stream, ",");
	for (;;) {
		size_t len = strcspn(rest, "/");

		fprintf(document->stream, "\n%*s", INDENT * document->depth, "");
		write_string(bytes_of(rest, len), document->stream);
		fprintf(document->stream, ": ");
		if (rest[len] == '\0')
			return;
		fprintf(document->stream, "{");
		document->depth++;
		rest += len + 1;
	}
}

/* A newline cannot be part of a string. */
static void
write_json(struct document *document, struct bytes json)
{
	for (size_t i = 0; i < json.len; i++) {
		putc(json.data[i], document->stream);
		if (json.data[i] == '\n')
			fprintf(document->stream, "%*s", INDENT * document->depth, "");
	}
}

static const char *
add_member(
	struct document *document, const char *name, struct bytes value, bool is_json)
{
	if (is_below_value(document, name))
		return "a parent of this key has a value, so it cannot also be an "
		       "object";
	write_path(document, name);
	if (is_json)
		write_json(document, value);
	else
		write_string(value, document->stream);
	json_object_set_new(document->names, name, json_true());
	free(document->last);
	document->last = mem_copy_string(name);
	return NULL;
}

const char *
document_add_json(struct document *document, const char *name, struct bytes json)
{
	return add_member(document, name, json, true);
}

/* The members by which load_format_of() recognizes the other formats. */
static const char *
find_marker(const struct document *document)
{
	static const char *const markers[] = {"key", "Key", "dump", "header/raft_term"};

	for (size_t i = 0; i < countof(markers); i++)
		if (json_object_get(document->names, markers[i]) != NULL)
			return markers[i];
	return "kvs";
}

/* --- .env --- */

static bool
consists_of(const char *text, const char *characters)
{
	return text[strspn(text, characters)] == '\0';
}

/* Shells evaluate these as arithmetic or as prompts. Either can run a command, however
 * the value is quoted. */
static bool
is_evaluated(const char *name)
{
	static const char *const patterns[] = {"BASHPID", "BASH_*", "COLUMNS", "EGID",
		"ERRNO", "EUID", "FUNCNEST", "GID", "HISTCMD", "HISTSIZE", "KEYTIMEOUT",
		"LINENO", "LINES", "LISTMAX", "MAILCHECK", "MAILPATH", "OPTIND", "PPID",
		"PROMPT_COMMAND", "PS[0-4]", "RANDOM", "SAVEHIST", "SECONDS", "SHLVL",
		"SRANDOM", "TMOUT", "TRY_BLOCK_*", "UID", "ZLE_RPROMPT_INDENT"};

	for (size_t i = 0; i < countof(patterns); i++)
		if (fnmatch(patterns[i], name, 0) == 0)
			return true;
	return false;
}

/* Writes 'it'"'"'s', since systemd misreads the more common 'it'\''s'. Returns the
 * length. */
static size_t
write_quoted(const char *text, FILE *stream)
{
	size_t total = 0;

	while (*text != '\0') {
		char quote = *text == '\'' ? '"' : '\'';
		size_t len = *text == '\'' ? strspn(text, "'") : strcspn(text, "'");

		fprintf(stream, "%c%.*s%c", quote, (int)len, text, quote);
		text += len;
		total += len + 2;
	}
	return total;
}

static const char *
add_variable(struct document *document, const char *name, const char *text)
{
	const char *quote = env_portable_quote(text);
	size_t quoted_len = 0;

	if (name[0] == '\0' || isdigit((unsigned char)name[0]) ||
		!consists_of(name, ENV_VARIABLE_CHARACTERS))
		return "after the prefix, this is not a valid variable name";
	if (is_evaluated(name) && !consists_of(text, DIGITS))
		return "a shell would evaluate this variable";
	/* `load` reads a literal one as a line end, and sh has no escape for it. */
	if (strchr(text, '\r') != NULL)
		return "the value contains a carriage return";
	fprintf(document->stream, "%s=", name);
	if (quote != NULL)
		fprintf(document->stream, "%s%s%s", quote, text, quote);
	else
		quoted_len = write_quoted(text, document->stream);
	fprintf(document->stream, "\n");
	if (strlen(name) + strlen("=\n") + quoted_len > ENV_ENTRY_LEN_MAX)
		return "the quoted value exceeds 2 MiB";
	return NULL;
}

/* --- both --- */

const char *
document_add(struct document *document, const char *name, struct bytes value)
{
	if (!bytes_is_utf8(value))
		return "the value is not UTF-8";
	if (document->format == FORMAT_JSON)
		return add_member(document, name, value,
			!document->has_only_strings && load_nested_is_literal(value));

	char *text = mem_format("%.*s", (int)value.len, (const char *)value.data);
	const char *reason = strlen(text) < value.len
				     ? "the value contains a NUL byte"
				     : add_variable(document, name, text);

	free(text);
	return reason;
}

const char *
document_finish(struct document *document, struct bytes *ret_text)
{
	if (document->format == FORMAT_JSON) {
		while (document->depth > 0)
			close_object(document);
		fprintf(document->stream, "\n");
	}
	(void)fclose(document->stream);
	document->stream = NULL;
	*ret_text = bytes_of(document->text, document->len);
	if (load_format_guess(document->text, document->format) != document->format)
		return find_marker(document);
	return NULL;
}
