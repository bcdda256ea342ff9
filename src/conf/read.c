/* SPDX-License-Identifier: MIT */
#include "conf/load.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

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

struct reader {
	struct conf *conf;
	const char *path;
	const char *at; /* the text that is left; "" after fail() */
	unsigned line;  /* of `at` */
	bool is_broken; /* after fail() */

	char word[WORD_SIZE]; /* the last one that was read */
	size_t word_len;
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
	for (; len > 0; len--)
		reader->line += *reader->at++ == '\n';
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
		size_t len = strspn(at, " \t\r\n");

		if (at[0] == '#' || begins_with(at, "//")) {
			len = strcspn(at, "\n");
		} else if (begins_with(at, "/*")) {
			const char *end = strstr(at + 2, "*/");

			if (end == NULL) {
				fail(reader, reader->line,
					"a comment that begins here is never closed");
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
		fail(reader, reader->line, "a value is too long or has a NUL");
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
		fail(reader, reader->line, "a `${` here is never closed");
		return;
	}
	snprintf(name, sizeof(name), "%.*s", (int)len - 2, reader->at + 2);
	skip(reader, len + 1);

	char *fallback = strstr(name, ":-");

	if (fallback != NULL)
		*fallback = '\0';

	const char *value = getenv(name);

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
	} else if (next != '\0') {
		skip(reader, 1);
		if (next != '\n')
			put(reader, letter != NULL ? meanings[letter - letters] : next);
	}
}

static bool
is_in_word(const char *at)
{
	return (unsigned char)*at > ' ' && *at != 0x7f &&
	       strchr(PUNCTUATION, *at) == NULL && !begins_with(at, "/*");
}

/* Reads a word, with or without quotes. Returns false if there is none. */
static bool
read_word(struct reader *reader)
{
	char quote = *reader->at == '"' || *reader->at == '\'' ? *reader->at : '\0';
	unsigned line = reader->line;

	if (quote == '\0' && !is_in_word(reader->at))
		return false;
	snprintf(reader->origin, ORIGIN_SIZE, "%s:%u", reader->path, line);
	reader->word_line = line;
	reader->word_len = 0;
	skip(reader, quote != '\0');
	while (quote != '\0' ? *reader->at != quote : is_in_word(reader->at)) {
		char next = *reader->at;

		if (next == '\0') {
			fail(reader, line, "a quote that begins here is never closed");
			return false;
		}
		if (quote != '\'' && begins_with(reader->at, "${")) {
			read_variable(reader);
			continue;
		}
		skip(reader, 1);
		if (quote == '"' && next == '\\')
			read_escape(reader);
		else
			put(reader, next);
	}
	skip(reader, quote != '\0');
	reader->word[reader->word_len] = '\0';
	skip_blanks(reader);
	return !reader->is_broken;
}

/* --- sections, keys and values --- */

static void
fail_here(struct reader *reader)
{
	fail(reader, reader->line,
		"unexpected `%c` (a value with spaces or signs needs quotes)",
		*reader->at);
}

/* Reads the closing brace for one in that line. */
static void
read_closing(struct reader *reader, unsigned line)
{
	if (*reader->at == '\0')
		fail(reader, line, "a `{` that begins here is never closed");
	else if (!accept(reader, "}"))
		fail_here(reader);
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
			"no `=` after `%.60s` (a value with spaces needs quotes)",
			reader->word);
		return;
	}
	if (section != NULL) {
		snprintf(name, sizeof(name), "%s.%.60s", section, reader->word);
		key = conf_find(reader->conf, name, reader->origin);
	}
	if (read_word(reader)) {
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
		conf_tell(reader->conf, LOG_ERR, "%s: `%.60s` is outside of a section",
			reader->origin, reader->word);
		return;
	}

	int len = (int)strcspn(near->name, ".");

	conf_tell(reader->conf, LOG_ERR,
		"%s: `%.60s` is outside of a section, write `%.*s { %s = ... }`",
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
			"%s: unknown section `%.60s`, did you mean `%s`?",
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
		fail(reader, reader->word_line, "no `{` after `%s`", section);
	else if (!exists)
		tell_unknown_section(reader, near);
	while (read_word(reader))
		read_value(reader, exists ? section : NULL);
	read_closing(reader, line);
}

void
conf_read(struct conf *conf, const char *path, const char *text)
{
	struct reader reader = {.conf = conf, .path = path, .at = text, .line = 1};

	skip_blanks(&reader);
	while (read_word(&reader)) {
		if (*reader.at == '=' || *reader.at == '+') {
			tell_stray_key(&reader);
			read_value(&reader, NULL);
		} else {
			read_section(&reader);
		}
	}
	if (*reader.at != '\0')
		fail_here(&reader);
}
