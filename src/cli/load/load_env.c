/* SPDX-License-Identifier: MIT */
#include <ctype.h>
#include <string.h>

#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/text.h"
#include "cli/load/load_parser.h"
#include "cli/load/load_source.h"

/*
 * Reads .env files. There is no standard for them, so this follows what sh, Docker
 * Compose and the dotenv libraries have in common; rumor(1) has the rules. The name and
 * then the value are collected in `parser->text`.
 */

/* Enough for the largest value with each byte escaped. */
#define LINE_LEN_MAX ((size_t)2100 << 10)

struct assignment {
	struct load_parser *parser;
	struct load_source *source;
	uint64_t line;
	size_t name_len;
	size_t trailing_len; /* of the blanks at the end of an unquoted value */
};

static bool
append(const struct assignment *assignment, int byte)
{
	struct buffer *text = &assignment->parser->text;
	uint8_t data = (uint8_t)byte;

	if (byte == '\0')
		return load_source_fail(assignment->source, assignment->source->line,
			"unexpected NUL byte; not a text file");
	return (buffer_len(text) < LINE_LEN_MAX &&
		       buffer_append(text, bytes_of(&data, 1)) == ERR_OK) ||
	       load_parser_fail_too_long(assignment->parser, assignment->line);
}

/* Consumes and returns the next byte, or EOF. */
static int
take(struct load_source *source)
{
	int byte = load_source_peek(source);

	if (byte != EOF)
		load_source_skip(source, 1);
	return byte;
}

/* Returns the length of the blank that is next, or 0. */
static size_t
blank_len(struct load_source *source)
{
	struct bytes next = load_source_bytes(source);

	return next.len > 0 ? text_space_len((const char *)next.data) : 0;
}

/* For loops that store nothing, and so are not bounded by the buffer. */
static bool
check_length(const struct assignment *assignment)
{
	return assignment->source->column <= LINE_LEN_MAX ||
	       load_parser_fail_too_long(assignment->parser, assignment->source->line);
}

/* Returns whether there were any. */
static bool
skip_blanks(const struct assignment *assignment)
{
	bool has_blank = false;
	size_t len;

	while ((len = blank_len(assignment->source)) > 0 && check_length(assignment)) {
		load_source_skip(assignment->source, len);
		has_blank = true;
	}
	return has_blank;
}

static bool
is_line_end(int byte)
{
	return byte == '\n' || byte == EOF;
}

/* Consumes the rest of the line, which is empty or a comment. */
static bool
skip_line(const struct assignment *assignment)
{
	while (check_length(assignment))
		if (is_line_end(take(assignment->source)))
			return true;
	return false;
}

/* --- values --- */

/* Call this behind a dollar sign that sh would not take literally. */
static void
warn_of_variable(struct load_source *source)
{
	int next = load_source_peek(source);

	if (next == '{' || next == '(' || next == '_' || isalpha(next)) {
		load_source_warn(source, source->line,
			"\"$\" is not expanded; put the value in single quotes if it "
			"is meant literally");
	}
}

/* Reads what follows a backslash in double quotes. */
static bool
read_escape(const struct assignment *assignment)
{
	static const char names[] = "nrt\"\\$`";
	static const char bytes[] = "\n\r\t\"\\$`";
	int next = load_source_peek(assignment->source);
	const char *name = next > 0 ? strchr(names, next) : NULL;

	if (next != '\n' && name == NULL)
		return append(assignment, '\\');
	take(assignment->source);
	return name == NULL || append(assignment, bytes[name - names]);
}

static bool
read_quoted(const struct assignment *assignment)
{
	struct load_source *source = assignment->source;
	int quote = take(source);

	for (int byte; (byte = take(source)) != quote;) {
		bool is_special = quote == '"' && (byte == '\\' || byte == '$');

		if (byte == EOF) {
			return load_source_fail(source, assignment->line,
				"missing closing quote (%c)", quote);
		}
		if (is_special && byte == '$')
			warn_of_variable(source);
		if (is_special && byte == '\\' ? !read_escape(assignment)
					       : !append(assignment, byte))
			return false;
	}
	return true;
}

static bool
is_quote(int byte)
{
	return byte == '"' || byte == '\'';
}

/* Shells write a quote within quotes as 'it'\''s' or 'it'"'"'s'. */
static bool
read_quoted_parts(const struct assignment *assignment)
{
	struct load_source *source = assignment->source;

	while (is_quote(load_source_peek(source))) {
		if (!check_length(assignment) || !read_quoted(assignment))
			return false;
		while (load_source_accept(source, "\\'"))
			if (!append(assignment, '\''))
				return false;
	}
	skip_blanks(assignment);

	int next = load_source_peek(source);

	if (is_line_end(next) || next == '#')
		return true;
	if (source->line == assignment->line)
		return load_source_fail(
			source, source->line, "text after the closing quote");
	return load_source_fail(source, assignment->line,
		"missing closing quote, or text after it on line %ju",
		(uintmax_t)source->line);
}

/* "#" only starts a comment after a blank, so passwords and URLs keep theirs. */
static bool
read_unquoted(struct assignment *assignment, bool is_after_blank)
{
	struct load_source *source = assignment->source;
	int next;

	if (text_curly_quote_len((const char *)load_source_bytes(source).data) > 0) {
		load_source_warn(source, source->line,
			"curly quotes are stored as part of the value; use \" or '");
	}
	while (!is_line_end(next = load_source_peek(source)) &&
		!(next == '#' && is_after_blank)) {
		size_t len = blank_len(source);

		is_after_blank = len > 0;
		assignment->trailing_len = len > 0 ? assignment->trailing_len + len : 0;
		for (size_t i = 0; i == 0 || i < len; i++)
			if (!append(assignment, take(source)))
				return false;
		if (next == '$')
			warn_of_variable(source);
	}
	return true;
}

/* --- lines --- */

static bool
read_name(struct assignment *assignment)
{
	struct load_source *source = assignment->source;
	int next;

	buffer_clear(&assignment->parser->text);
	while ((next = load_source_peek(source)) > 0 &&
		(isalnum(next) || strchr("_.-/", next) != NULL))
		if (!append(assignment, take(source)))
			return false;
	assignment->name_len = buffer_len(&assignment->parser->text);
	skip_blanks(assignment);
	return true;
}

static bool
read_assignment(struct assignment *assignment)
{
	struct load_source *source = assignment->source;
	const struct buffer *text = &assignment->parser->text;

	if (!read_name(assignment))
		return false;
	if (bytes_equal(buffer_bytes(text), bytes_of_string("export")) &&
		load_source_peek(source) != '=' && !read_name(assignment))
		return false;
	if (assignment->name_len == 0 || !load_source_accept(source, "=")) {
		return load_source_fail(source, assignment->line,
			"expected NAME=VALUE, with a name of letters, digits and _ . - "
			"/");
	}

	bool is_after_blank = skip_blanks(assignment);
	bool is_quoted = is_quote(load_source_peek(source));

	if (is_quoted ? !read_quoted_parts(assignment)
		      : !read_unquoted(assignment, is_after_blank))
		return false;

	struct bytes both = buffer_bytes(text);
	struct load_item item = {
		.key = bytes_of(both.data, assignment->name_len),
		.value = bytes_of(both.data + assignment->name_len,
			both.len - assignment->name_len - assignment->trailing_len),
		.line = assignment->line,
	};

	if (!bytes_is_utf8(item.value)) {
		load_source_warn(source, item.line,
			"the value is not UTF-8; its bytes are stored unchanged");
	}
	return load_parser_emit(assignment->parser, &item);
}

bool
load_read_env(struct load_parser *parser)
{
	struct load_source *source = &parser->source;

	while (load_source_peek(source) != EOF) {
		struct assignment assignment = {parser, source, source->line, 0, 0};

		/* Files that were concatenated can each have one. */
		load_source_accept(source, SOURCE_BOM);
		skip_blanks(&assignment);

		int next = load_source_peek(source);

		if (!is_line_end(next) && next != '#' && !read_assignment(&assignment))
			return false;
		if (!skip_line(&assignment))
			return false;
	}
	return true;
}
