/* SPDX-License-Identifier: MIT */
#include "cli/load/env_dialects.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

#define ADVICE "; put the value in single quotes if it is meant literally"

#define BLANKS " \t"
#define UPPER_NAME "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define ANY_NAME UPPER_NAME "abcdefghijklmnopqrstuvwxyz"

static bool
is_one_of(char character, const char *set)
{
	return character != '\0' && strchr(set, character) != NULL;
}

static bool
has_drive_letter(const char *value)
{
	return isalpha((unsigned char)value[0]) && value[1] == ':' && value[2] == '\\';
}

/* As in a path or a regular expression. No one escapes a letter for a shell. */
static bool
has_literal_backslash(const char *value)
{
	for (const char *at = value; (at = strchr(at, '\\')) != NULL; at++)
		if (isalnum((unsigned char)at[1]) && (at == value || at[-1] != '\\'))
			return true;
	return has_drive_letter(value);
}

static const char *
check_backslashes(const char *value, struct env_line line)
{
	bool is_literal =
		has_literal_backslash(value) || strncmp(value, "\\\\", 2) == 0;

	for (const char *at = value; (at = strchr(at, '\\')) != NULL; at++) {
		if (at[1] == '\0' && !line.is_last &&
			(!is_literal || is_one_of(at[-1], BLANKS)))
			return "a trailing backslash continues the line only in sh and "
			       "systemd; join the lines, or quote the value";
		if (!is_literal && is_one_of(at[1], BLANKS "\\\"'`#;&!$") &&
			!(at[1] == '$' && line.expands))
			return "this backslash is an escape only in sh and "
			       "systemd" ADVICE;
	}
	return NULL;
}

/* Whether a quoted part continues a word, as in a"b c". */
static bool
has_quoted_part(const char *value, struct env_line line)
{
	const char *quote = value + strcspn(value, "\"'");
	const char *closing = *quote != '\0' ? strchr(quote + 1, *quote) : NULL;

	if (closing == NULL)
		return false;
	return line.is_exported ||
	       ((isalnum((unsigned char)quote[-1]) || is_one_of(quote[-1], "/}")) &&
		       (*quote == '"' || closing[1] == '\0'));
}

/* Whether all words after the first are assignments, or one command follows another. */
static bool
has_second_statement(const char *value, struct env_line line)
{
	const char *semicolon = strchr(value, ';');
	const char *at = value + strcspn(value, BLANKS);

	if (semicolon != NULL &&
		(line.is_exported || strncmp(semicolon + strspn(semicolon, ";" BLANKS),
					     "export ", 7) == 0))
		return true;
	if (*at == '\0' || (value[0] == '-' && !line.is_exported))
		return false;
	while (*(at += strspn(at, BLANKS "&")) != '\0') {
		size_t len = strspn(at, line.is_exported ? ANY_NAME : UPPER_NAME);

		if (len == 0 || at[len] != '=')
			return false;
		at += strcspn(at, BLANKS);
	}
	return true;
}

/* Whether the comment after the value begins within quotes, as in ["a #b"]. An
 * apostrophe or an inch mark opens none. */
static bool
has_quoted_comment(const char *value, struct bytes comment)
{
	const char *open = NULL;

	for (const char *at = value; *at != '\0'; at++)
		if (open != NULL && *at == '\\' && at[1] != '\0')
			at++;
		else if (open != NULL && *at == *open)
			open = NULL;
		else if (open == NULL && is_one_of(*at, "\"'") &&
			 !isalnum((unsigned char)at[-1]))
			open = at;
	return open != NULL && memchr(comment.data, *open, comment.len) != NULL;
}

static const char *
check_unquoted(const char *value, struct env_line line)
{
	if (has_quoted_comment(value, line.comment))
		return "only sh and systemd keep a \"#\" in quotes inside a value; "
		       "quote all of it";
	if (is_one_of(value[0], "{["))
		return NULL;
	if (value[0] == '`' || strchr(value, '`') != strrchr(value, '`'))
		return "backticks are a command in sh, and quotes in Node; use '";
	if (value[0] == '$' && is_one_of(value[1], "'\""))
		return "$'...' and $\"...\" are not supported; use double quotes";
	if (line.is_exported && is_one_of(value[0], "(~"))
		return "only sh reads an array or expands ~" ADVICE;
	if (has_second_statement(value, line))
		return "sh reads several assignments or commands here; give each its "
		       "own line, or quote the value";
	if (has_quoted_part(value, line))
		return "only sh removes quotes inside a value; quote all of it";
	return check_backslashes(value, line);
}

const char *
env_check_unquoted(struct bytes value, struct env_line line)
{
	char *copy = mem_format("%.*s", (int)value.len, (const char *)value.data);
	const char *error = check_unquoted(copy, line);

	free(copy);
	return error;
}

const char *
env_check_escape(const char *value, const char *backslash)
{
	if (!is_one_of(backslash[1], "'abfv") || has_drive_letter(value))
		return NULL;
	return "only Python and Compose read a backslash before ', a, b, f or v as an "
	       "escape; double the backslash if it is meant literally";
}

/* --- writing --- */

/* zsh expands a "=" at the start or after a colon to the path of a command. */
static bool
fits_unquoted(const char *value)
{
	return value[strspn(value, ANY_NAME "%+,-./:=@")] == '\0' && value[0] != '=' &&
	       strstr(value, ":=") == NULL;
}

/* python-dotenv expands ${NAME} and ${NAME:-TEXT} in any quotes. */
static bool
has_braced_reference(const char *value)
{
	for (const char *at = value; (at = strstr(at, "${")) != NULL;) {
		at += strcspn(at, ":}");
		if (at[0] == '}' || strncmp(at, ":-", 2) == 0)
			return strchr(at, '}') != NULL;
	}
	return false;
}

/* For python-dotenv, a backslash escapes another one, or the closing quote. */
static bool
fits_single_quotes(const char *value)
{
	for (const char *at = value; *at != '\0'; at++)
		if (*at == '\'' || (*at == '\\' && (at[1] == '\\' || at[1] == '\0')))
			return false;
	return !has_braced_reference(value);
}

/* The value must need no escape, and contain none for any reader. bash can drop the
 * bytes 1 and 127 after a backslash. */
static bool
fits_double_quotes(const char *value)
{
	for (const char *at = value; *at != '\0'; at++) {
		bool is_last = at[1] == '\0';

		if (is_one_of(*at, "\"`"))
			return false;
		if (*at == '\\' &&
			(is_last || is_one_of(at[1], "\n$'\\abfnrtv\001\177")))
			return false;
		if (*at == '$' && !is_last &&
			!is_one_of(at[1], BLANKS "\n%&'),./:;<>\\]|}"))
			return false;
	}
	return true;
}

/* Docker's --env-file keeps quotes, so they are used only where needed. */
const char *
env_portable_quote(const char *value)
{
	if (fits_unquoted(value))
		return "";
	if (fits_single_quotes(value))
		return "'";
	return fits_double_quotes(value) ? "\"" : NULL;
}
