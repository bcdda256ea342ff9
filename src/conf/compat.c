/* SPDX-License-Identifier: MIT */
#include "conf/compat.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "base/err.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "conf/load.h"

/* --- syntax --- */

/* Rewrites libconfuse syntax, which 0.1 used, into the current one. Line numbers stay
 * the same, and the output is at most twice as long as the input. */
struct translation {
	const char *from;
	char *to;
};

static bool
is_at(const struct translation *text, const char *start)
{
	return strncmp(text->from, start, strlen(start)) == 0;
}

/* Copies `len` bytes, or fewer at the end of the text. */
static void
copy(struct translation *text, size_t len)
{
	for (; len > 0 && *text->from != '\0'; len--)
		*text->to++ = *text->from++;
}

/* Copies up to and including `end`, or to the end of the text. */
static void
copy_through(struct translation *text, const char *end)
{
	while (*text->from != '\0' && !is_at(text, end))
		copy(text, 1);
	copy(text, strlen(end));
}

/* In 0.1 a backslash escapes a quote, a backslash or a newline. The result is in double
 * quotes, where these three escapes mean the same. */
static void
translate_single_quoted(struct translation *text)
{
	text->from++;
	*text->to++ = '"';
	while (*text->from != '\0' && *text->from != '\'') {
		if (is_at(text, "\\'") || is_at(text, "\\\\") || is_at(text, "\\\n")) {
			copy(text, 2);
			continue;
		}
		if (strchr("\\\"$", *text->from) != NULL)
			*text->to++ = '\\';
		copy(text, 1);
	}
	if (*text->from != '\0') {
		text->from++;
		*text->to++ = '"';
	}
}

/* In 0.1 "\x" without a hexadecimal digit is "x". */
static void
translate_double_quoted(struct translation *text)
{
	copy(text, 1);
	while (*text->from != '\0' && *text->from != '"')
		if (is_at(text, "${"))
			copy_through(text, "}");
		else if (is_at(text, "\\x") && !isxdigit((unsigned char)text->from[2]))
			text->from++;
		else
			copy(text, *text->from == '\\' ? 2 : 1);
	copy(text, 1);
}

/* In 0.1 an unquoted variable is a word of its own, which a comment or the next key can
 * follow directly. */
static void
translate_variable(struct translation *text)
{
	copy_through(text, "}");

	const char *end = text->from + strcspn(text->from, " \t\r\n{}=,");

	if (is_at(text, "//") ||
		(end > text->from && end[strspn(end, " \t\r\n")] == '='))
		*text->to++ = ' ';
}

static void
copy_word(struct translation *text)
{
	do
		copy(text, 1);
	while (strchr(" \t\r\n{}()=+,*#'\"", *text->from) == NULL &&
		!is_at(text, "/*"));
}

/* The caller frees the result. */
static char *
translate(const char *original)
{
	char *result = mem_new_array(strlen(original) + 1, 2);
	struct translation text = {original, result};

	while (*text.from != '\0') {
		if (is_at(&text, "#") || is_at(&text, "//")) {
			copy_through(&text, "\n");
		} else if (is_at(&text, "/*")) {
			copy(&text, 2);
			copy_through(&text, "*/");
		} else if (is_at(&text, "'")) {
			translate_single_quoted(&text);
		} else if (is_at(&text, "\"")) {
			translate_double_quoted(&text);
		} else if (is_at(&text, "${")) {
			translate_variable(&text);
		} else if (strchr(" \t\r\n{}()=+,*", *text.from) != NULL) {
			copy(&text, 1);
		} else {
			copy_word(&text);
		}
	}
	return result;
}

/* --- choosing the syntax --- */

/* Returns the result of reading the text alone; conf_free() it. */
static struct conf *
read_alone(void (*parse)(struct conf *, const char *, const char *), const char *path,
	const char *text)
{
	struct conf *trial = conf_new();

	parse(trial, path, text);
	return trial;
}

static bool
is_valid(void (*parse)(struct conf *, const char *, const char *), const char *text)
{
	struct conf *trial = read_alone(parse, "", text);
	bool has_error = trial->has_error;

	conf_free(trial);
	return !has_error;
}

/* Version 0.2 ignored all of such a file after its first comment. Falling back to that
 * would let a typo reset every setting. */
static bool
has_cr_lines(const char *at)
{
	long excess = 0;

	for (; *at != '\0'; at++)
		excess += *at == '\n' ? -1 : text_line_end_len(at) == 1;
	return excess > 0;
}

static void
read_as_0_2(struct conf *conf, const char *path, const char *text)
{
	struct conf *trial = read_alone(conf_read, path, text);
	size_t i = 0;

	while (trial->messages[i].level != LOG_ERR)
		i++;
	conf_tell(conf, LOG_WARNING,
		"%s; warning: reading the file as version 0.2 did, where a carriage "
		"return does not end a comment and a no-break space does not end a "
		"word",
		trial->messages[i].text);
	conf_free(trial);
	conf_read_0_2(conf, path, text);
}

/* Version 0.2 took a no-break space beside a path for a part of it. If it has stored
 * data under that name, the corrected path would start the daemon without them. */
static void
keep_paths(struct conf *conf, const char *path, const char *text)
{
	static const char *const names[] = {"storage.path", "security.key_file"};
	struct conf *old = read_alone(conf_read_0_2, path, text);

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && !old->has_error;
		i++) {
		const struct conf_key *key = conf_key_find(names[i]);
		const char *origin = conf_origin(old, key);
		const char *value = conf_text(old, key);

		if (origin == NULL || strcmp(value, conf_text(conf, key)) == 0 ||
			access(value, F_OK) != 0)
			continue;
		conf_tell(conf, LOG_WARNING,
			"%s: warning: %s: using the existing path `%s`, as version 0.2 "
			"did; remove the no-break space or carriage return from both "
			"the setting and the file name",
			origin, key->name, value);
		conf_assign(conf, key, value, false, origin);
	}
	conf_free(old);
}

/* Returns false, and changes nothing, if no version accepts the text. */
static bool
read_if_valid(struct conf *conf, const char *path, const char *text)
{
	if (is_valid(conf_read, text)) {
		conf_read(conf, path, text);
		keep_paths(conf, path, text);
		return true;
	}
	if (has_cr_lines(text) || !is_valid(conf_read_0_2, text))
		return false;
	read_as_0_2(conf, path, text);
	return true;
}

void
compat_read(struct conf *conf, const char *path, const char *text)
{
	char *translated;

	if (read_if_valid(conf, path, text))
		return;
	translated = translate(text);
	if (strcmp(translated, text) != 0 && read_if_valid(conf, path, translated))
		conf_tell(conf, LOG_WARNING,
			"%s: warning: this file uses the deprecated quoting rules of "
			"version 0.1; see DEPRECATED in rumord.conf(5)",
			path);
	else
		conf_read(conf, path, text);
	free(translated);
}

/* --- values --- */

const char *
compat_value(struct conf *conf, const struct conf_key *key, const char *text,
	const char *origin)
{
	static const struct units_range too_few = {UNITS_COUNT, "1", "7"};
	uint64_t count;

	if (strcmp(key->name, "control.connection_count_max") != 0 ||
		units_parse(&too_few, text, &count, NULL) != ERR_OK)
		return text;
	conf_tell(conf, LOG_WARNING,
		"%s: warning: %s: %.60s is below the minimum; using %s", origin,
		key->name, text, key->min);
	return key->min;
}
