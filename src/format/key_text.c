/* SPDX-License-Identifier: MIT */
#include "format/key_text.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"

struct bytes
key_text_comment(struct bytes line)
{
	const char *at = (const char *)line.data;
	const char *end = at + line.len;
	bool is_after_key = false;

	for (; at < end && *at != '#'; at++) {
		/* Base64 can contain "//", but no space after it. */
		if (at[0] == '/' && at[1] == '/' &&
			(is_after_key || text_space_len(at + 2) > 0))
			break;
		is_after_key |= *at == '=';
	}
	return bytes_of(at, (size_t)(end - at));
}

static bool
is_number(const char *words)
{
	return words[strspn(words, "0123456789")] == '\0';
}

static bool
is_separator(const char *at)
{
	return text_space_len(at) > 0 || text_curly_quote_len(at) > 0 ||
	       strchr("\"'`>", *at) != NULL;
}

static void
read_words(struct key_text *text, char words[KEY_ENTRY_SIZE])
{
	struct bytes line = text_next_line(&text->at);
	const char *end = (const char *)key_text_comment(line).data;
	bool is_separated = false;
	size_t len = 0;

	text->line_count++;
	for (const char *at = (const char *)line.data; at < end;
		at += text_char_len(at)) {
		if (is_separator(at)) {
			is_separated = len > 0;
		} else if (len + 2 < KEY_ENTRY_SIZE) {
			if (is_separated)
				words[len++] = ' ';
			words[len++] = (char)((unsigned char)*at < 0x80 ? *at : '?');
			is_separated = false;
		}
	}
	words[len] = '\0';
}

/* Returns what joins the next line to the entry, or NULL if that starts another one.
 * The base64 of 32 bytes ends in "=". */
static const char *
joint(const char *entry, const char *next)
{
	if (entry[0] == '\0')
		return "";
	if (strchr(entry, '=') == NULL)
		return is_number(entry) ? " " : "";
	return strcmp(next, "spare") == 0 || strcmp(next, "by-hand") == 0 ? " " : NULL;
}

bool
key_text_next(struct key_text *text, struct key_entry *ret_entry)
{
	struct key_text ahead = *text;
	struct key_entry entry = {0};
	char next[KEY_ENTRY_SIZE];
	bool is_found;

	while (*ahead.at != '\0') {
		size_t len = strlen(entry.words);
		const char *between;

		read_words(&ahead, next);
		if (next[0] == '\0')
			continue;
		between = joint(entry.words, next);
		if (between == NULL)
			break;
		if (snprintf(entry.words + len, KEY_ENTRY_SIZE - len, "%s%s", between,
			    next) < 0)
			break;
		entry.first_line = len == 0 ? ahead.line_count : entry.first_line;
		entry.last_line = ahead.line_count;
		*text = ahead;
	}
	is_found = entry.words[0] != '\0';
	if (is_found)
		*ret_entry = entry;
	explicit_bzero(&entry, sizeof(entry));
	explicit_bzero(next, sizeof(next));
	return is_found;
}
