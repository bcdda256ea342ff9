/* SPDX-License-Identifier: MIT */
#include "conf/load.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/text.h"
#include "conf/keys.h"
#include "conf/value.h"

/* Longer than every value may be. */
#define WORD_SIZE 4096

/* Longer than every known name, with its section. */
#define NAME_SIZE 128

/* A path and a line. */
#define ORIGIN_SIZE 4200

/* A word can only contain these characters in quotes. */
#define PUNCTUATION "{}()=+,*#'\""

#define BASE64 "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+/"

/* The base64 of a cluster key, without its "=". */
#define SECRET_LEN 43

struct reader {
	struct conf *conf;
	const char *path;
	const char *at; /* the text that is left; "" after fail() */
	unsigned line;  /* of `at` */
	bool is_broken; /* after fail() */

	char word[WORD_SIZE]; /* the last one that was read */
	size_t word_len;
	const char *word_end;     /* in the text */
	unsigned word_line;       /* where it began */
	char origin[ORIGIN_SIZE]; /* the same as "path:line" */
};

/* Adds an error and skips the rest of the text, which could mean anything. */
__attribute__((format(printf, 3, 4))) static void
fail(struct reader *reader, unsigned line, const char *format, ...)
{
	char reason[CONF_REASON_SIZE];
	va_list args;

	va_start(args, format);
	vsnprintf(reason, sizeof(reason), format, args);
	va_end(args);
	if (!reader->is_broken)
		conf_tell(
			reader->conf, LOG_ERR, "%s:%u: %s", reader->path, line, reason);
	reader->is_broken = true;
	reader->at = "";
}

static void
skip(struct reader *reader, size_t len)
{
	for (; len > 0; len--, reader->at++)
		reader->line += text_line_end_len(reader->at) == 1;
}

static size_t
blank_len(const struct reader *reader)
{
	size_t len = strspn(reader->at, " \t\r\n");

	return len > 0 ? len : text_space_len(reader->at);
}

static size_t
rest_of_line_len(const struct reader *reader)
{
	return strcspn(reader->at, "\r\n");
}

static bool
begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* Skips white space and comments. */
static void
skip_blanks(struct reader *reader)
{
	for (;;) {
		const char *at = reader->at;
		size_t len = blank_len(reader);

		if (at[0] == '#' || begins_with(at, "//")) {
			len = rest_of_line_len(reader);
		} else if (begins_with(at, "/*")) {
			const char *end = strstr(at + 2, "*/");

			if (end == NULL) {
				fail(reader, reader->line, "unterminated comment");
				return;
			}
			len = (size_t)(end + 2 - at);
		}
		if (len == 0)
			return;
		skip(reader, len);
	}
}

/* Skips this punctuation and the blanks after it. Returns false if it is not there. */
static bool
accept(struct reader *reader, const char *punctuation)
{
	if (!begins_with(reader->at, punctuation))
		return false;
	skip(reader, strlen(punctuation));
	skip_blanks(reader);
	return true;
}

/* --- words --- */

static void
put(struct reader *reader, char character)
{
	if (character == '\0' || reader->word_len == WORD_SIZE - 1) {
		fail(reader, reader->line, "value is too long or contains a NUL byte");
		return;
	}
	reader->word[reader->word_len++] = character;
}

/* Reads "${NAME}" or "${NAME:-default}", a variable of the environment. */
static void
read_variable(struct reader *reader)
{
	char name[WORD_SIZE];
	size_t len = strcspn(reader->at, "}\n");

	if (reader->at[len] != '}' || len >= sizeof(name)) {
		fail(reader, reader->line, "unterminated `${`");
		return;
	}
	snprintf(name, sizeof(name), "%.*s", (int)len - 2, reader->at + 2);
	skip(reader, len + 1);

	char *fallback = strstr(name, ":-");

	if (fallback != NULL)
		*fallback = '\0';

	const char *value = getenv(name);
	bool is_warning = reader->conf->has_foreign_environment;

	if (value == NULL && fallback == NULL)
		conf_tell(reader->conf, is_warning ? LOG_WARNING : LOG_ERR,
			"%s: %sthe variable `%.60s` is not set; set it for rumord, or "
			"write `${%.60s:-default}`",
			reader->origin, is_warning ? "warning: " : "", name, name);
	if (value == NULL)
		value = fallback != NULL ? fallback + 2 : "";
	while (*value != '\0' && !reader->is_broken)
		put(reader, *value++);
}

/* Reads what follows a backslash, as in C. */
static void
read_escape(struct reader *reader)
{
	static const char letters[] = "abefnrtv";
	static const char meanings[] = "\a\b\033\f\n\r\t\v";
	char next = *reader->at;
	const char *letter = next != '\0' ? strchr(letters, next) : NULL;
	bool is_hex = next == 'x';

	if (is_hex || (next >= '0' && next <= '7')) {
		char digits[4];
		char *end;

		snprintf(digits, sizeof(digits), "%.*s", is_hex ? 2 : 3,
			reader->at + is_hex);
		next = (char)strtoul(digits, &end, is_hex ? 16 : 8);
		skip(reader, is_hex + (size_t)(end - digits));
		put(reader, next);
	} else if (text_line_end_len(reader->at) > 0) {
		skip(reader, text_line_end_len(reader->at));
	} else if (next != '\0') {
		skip(reader, 1);
		put(reader, letter != NULL ? meanings[letter - letters] : next);
	}
}

static bool
is_in_word(const struct reader *reader)
{
	const char *at = reader->at;

	return (unsigned char)*at > ' ' && *at != 0x7f &&
	       strchr(PUNCTUATION, *at) == NULL && !begins_with(at, "/*") &&
	       blank_len(reader) == 0;
}

/* Returns what is probably wrong with the next character of a word, or NULL. Taken
 * literally, it would name another directory, or a prefix that protects no key. */
static const char *
suspect(const struct reader *reader, char quote)
{
	const char *at = reader->at;

	if ((unsigned char)*at >= 0x80 && text_space_len(at) > 0)
		return "this value contains a no-break space or an invisible "
		       "character; remove it, or write its bytes as \\xNN in double "
		       "quotes";
	if (quote != '\'' && at[0] == '$' &&
		(isalpha((unsigned char)at[1]) || at[1] == '_'))
		return "`$NAME` is not expanded; write `${NAME}`, or use single quotes "
		       "if the `$` is intended";
	if (quote == '\0' && *at == ';')
		return "unexpected `;` in this value; remove the semicolon, or quote "
		       "the value if it is intended";
	if (quote == '\0' && (text_curly_quote_len(at) > 0 || *at == '`'))
		return "curly quotes (“ ” ‘ ’) and backticks do not quote a value; "
		       "use straight quotes (\")";
	return NULL;
}

/* An error message would quote the key, and a valid word is never followed by "=". */
static bool
is_at_cluster_key(const struct reader *reader)
{
	size_t len = 0;

	while (len < SECRET_LEN && reader->at[len] != '\0' &&
		strchr(BASE64, reader->at[len]) != NULL)
		len++;
	return len == SECRET_LEN && reader->at[len] == '=';
}

static void
read_character(struct reader *reader, char quote)
{
	const char *at = reader->at;
	size_t len = text_char_len(at);

	if (quote != '\'' && begins_with(at, "${")) {
		read_variable(reader);
		return;
	}
	skip(reader, len);
	if (quote == '"' && *at == '\\')
		read_escape(reader);
	else
		for (size_t i = 0; i < len; i++)
			put(reader, at[i]);
}

/* Reads a word, with or without quotes. Returns false if there is none. */
static bool
read_word(struct reader *reader)
{
	char quote = *reader->at == '"' || *reader->at == '\'' ? *reader->at : '\0';
	unsigned line = reader->line;
	const char *suspicion = NULL;

	if (is_at_cluster_key(reader))
		fail(reader, line,
			"this looks like a cluster key, which belongs in the key file "
			"(security.key_file)");
	if (quote == '\0' && !is_in_word(reader))
		return false;
	snprintf(reader->origin, ORIGIN_SIZE, "%s:%u", reader->path, line);
	reader->word_line = line;
	reader->word_len = 0;
	skip(reader, quote != '\0');
	while (*reader->at != '\0' &&
		(quote != '\0' ? *reader->at != quote : is_in_word(reader))) {
		if (suspicion == NULL)
			suspicion = suspect(reader, quote);
		read_character(reader, quote);
	}
	if (suspicion != NULL)
		conf_tell(reader->conf, LOG_ERR, "%s: %s", reader->origin, suspicion);
	if (quote != '\0' && *reader->at == '\0') {
		fail(reader, line, "unterminated quoted string");
		return false;
	}
	skip(reader, quote != '\0');
	reader->word_end = reader->at;
	reader->word[reader->word_len] = '\0';
	skip_blanks(reader);
	return !reader->is_broken;
}

/* Reads the name of a section or key. Returns false if there is none. */
static bool
read_name(struct reader *reader)
{
	const struct conf *conf = reader->conf;

	while (*reader->at == ';') {
		conf_tell(reader->conf, LOG_ERR,
			"%s:%u: unexpected `;` (settings need no semicolon, and "
			"comments begin with `#`)",
			reader->path, reader->line);
		skip(reader, reader->line > reader->word_line ? rest_of_line_len(reader)
							      : 1);
		skip_blanks(reader);
	}
	if (conf->has_error && conf->message_count > CONF_MESSAGE_COUNT_MAX)
		fail(reader, reader->line, "too many errors");
	return read_word(reader);
}

/* --- sections, keys and values --- */

static void
fail_here(struct reader *reader)
{
	if (*reader->at == '\0')
		fail(reader, reader->word_line,
			"unexpected end of file: expected a value");
	else
		fail(reader, reader->line,
			"unexpected `%.*s` (quote values that contain spaces or "
			"special characters)",
			(int)text_char_len(reader->at), reader->at);
}

/* Reads the closing brace for one in that line. */
static void
read_closing(struct reader *reader, unsigned line)
{
	if (*reader->at == '\0')
		fail(reader, line, "unterminated `{`");
	else if (!accept(reader, "}"))
		fail_here(reader);
}

/* A Unicode space beside an unquoted path may be a part of the name on disk. Without
 * it, the daemon would start with an empty state or a new key. `start` is the last
 * word. */
static void
check_path(struct reader *reader, const struct conf_key *key, const char *start)
{
	bool is_path = key == conf_key_find("storage.path") ||
		       key == conf_key_find("security.key_file");

	if (is_path && *start != '"' && *start != '\'' &&
		(!isascii(start[-1]) || !isascii(*reader->word_end)))
		conf_tell(reader->conf, LOG_ERR,
			"%s: %s: there is a no-break space or an invisible character "
			"beside `%.200s`; remove it, also from the name on disk if "
			"that has it",
			reader->origin, key->name, reader->word);
}

/* Reads what follows the name of a key: one word, or a list of items that are added.
 * Without a section it is skipped. */
static void
read_value(struct reader *reader, const char *section)
{
	const struct conf_key *key = NULL;
	char name[NAME_SIZE];
	bool adds = accept(reader, "+=");

	if (!adds && !accept(reader, "=")) {
		fail(reader, reader->word_line,
			"expected `=` after `%.60s` (quote values that contain spaces)",
			reader->word);
		return;
	}
	if (section != NULL) {
		snprintf(name, sizeof(name), "%s.%.60s", section, reader->word);
		key = conf_find(reader->conf, name, reader->origin);
	}

	const char *start = reader->at;

	if (read_word(reader)) {
		check_path(reader, key, start);
		conf_assign(reader->conf, key, reader->word, adds, reader->origin);
		return;
	}
	if (*reader->at != '{' || (key != NULL && !conf_key_is_list(key))) {
		fail_here(reader);
		return;
	}
	if (!adds)
		conf_assign(reader->conf, key, "", false, reader->origin);

	unsigned line = reader->line;

	accept(reader, "{");
	while (read_word(reader)) {
		conf_assign(reader->conf, key, reader->word, true, reader->origin);
		if (!accept(reader, ","))
			break;
	}
	read_closing(reader, line);
}

static void
tell_stray_key(struct reader *reader)
{
	const struct conf_key *near = conf_key_nearest(reader->word);

	if (near == NULL) {
		conf_tell(reader->conf, LOG_ERR, "%s: `%.60s` must be inside a section",
			reader->origin, reader->word);
		return;
	}

	int len = (int)strcspn(near->name, ".");

	conf_tell(reader->conf, LOG_ERR,
		"%s: `%.60s` must be inside a section: write `%.*s { %s = ... }`",
		reader->origin, reader->word, len, near->name, near->name + len + 1);
}

static void
tell_unknown_section(struct reader *reader, const char *near)
{
	if (near[0] == '\0')
		conf_tell(reader->conf, LOG_ERR, "%s: unknown section `%.60s`",
			reader->origin, reader->word);
	else
		conf_tell(reader->conf, LOG_ERR,
			"%s: unknown section `%.60s`; did you mean `%s`?",
			reader->origin, reader->word, near);
}

/* Reads what follows the name of a section. */
static void
read_section(struct reader *reader)
{
	char section[NAME_SIZE / 2];
	unsigned line = reader->line;
	char near[CONF_SECTION_SIZE];

	conf_section_nearest(reader->word, near);

	bool exists = strcmp(near, reader->word) == 0;

	snprintf(section, sizeof(section), "%.60s", reader->word);
	if (!accept(reader, "{"))
		fail(reader, reader->word_line, "expected `{` after `%s`", section);
	else if (!exists)
		tell_unknown_section(reader, near);
	while (read_name(reader))
		read_value(reader, exists ? section : NULL);
	read_closing(reader, line);
}

static void
read_file(struct reader *reader)
{
	skip_blanks(reader);
	while (read_name(reader)) {
		if (*reader->at == '=' || *reader->at == '+') {
			tell_stray_key(reader);
			read_value(reader, NULL);
		} else {
			read_section(reader);
		}
	}
	if (*reader->at != '\0')
		fail_here(reader);
}

void
conf_read(struct conf *conf, const char *path, const char *text)
{
	read_file(&(struct reader){.conf = conf, .path = path, .at = text, .line = 1});
}
