/* SPDX-License-Identifier: MIT */
#include "daemon/keyring/key_comments.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include <sodium.h>

#include "base/bytes.h"
#include "base/err.h"
#include "base/text.h"
#include "format/key_text.h"
#include "seal/keyring.h"

struct key_comments {
	/* The text above the first key, that of each key, and that below the last. */
	struct {
		uint64_t name;
		size_t end;
	} parts[KEY_COUNT_MAX + 2];
	size_t part_count;
	size_t len;
	char text[KEY_COMMENTS_SIZE_MAX];
};

static void
add_line(struct key_comments *comments, struct bytes comment)
{
	size_t marker_len = comment.data[0] == '#' ? 1 : 2;
	size_t len = comment.len - marker_len;
	char *to = comments->text + comments->len;

	if (len + 2 > sizeof(comments->text) - comments->len)
		return;
	to[0] = '#';
	memcpy(to + 1, comment.data + marker_len, len);
	to[len + 1] = '\n';
	comments->len += len + 2;
}

static void
add_part(struct key_comments *comments, struct key_text *lines, unsigned last_line,
	uint64_t name)
{
	for (; *lines->at != '\0' && lines->line_count < last_line;
		lines->line_count++) {
		struct bytes comment = key_text_comment(text_next_line(&lines->at));

		if (comment.len > 0)
			add_line(comments, comment);
	}
	comments->parts[comments->part_count].name = name;
	comments->parts[comments->part_count++].end = comments->len;
}

/* Returns 0 if the entry is no key. */
static uint64_t
name_of(const struct key_entry *entry, const struct keyring *keyring)
{
	struct keyring *one = keyring_copy(keyring);
	const char *why;
	uint64_t name = 0;

	while (keyring_count(one) > 0)
		keyring_remove(one, keyring_at(one, 0)->name);
	if (keyring_read(one, bytes_of_string(entry->words), &why) == ERR_OK)
		name = keyring_at(one, 0)->name;
	keyring_free(one);
	return name;
}

/* The heading ends at the last empty line above the first key, or else at that key. */
static unsigned
heading_line_count(const char *at, unsigned key_line)
{
	unsigned count = key_line - 1;

	for (unsigned line = 1; line < key_line; line++)
		if (text_next_line(&at).len == 0 && line > 1)
			count = line;
	return count;
}

struct key_comments *
key_comments_new(const char *text, const struct keyring *keyring)
{
	struct key_comments *comments = sodium_malloc(sizeof(*comments));
	struct key_text entries = {.at = text};
	struct key_text lines = {.at = text};
	struct key_entry entry;

	if (comments == NULL)
		abort();
	memset(comments, 0, sizeof(*comments));
	for (size_t i = 0; i < KEY_COUNT_MAX && key_text_next(&entries, &entry); i++) {
		if (i == 0)
			add_part(comments, &lines,
				heading_line_count(text, entry.first_line), 0);
		add_part(comments, &lines, entry.last_line, name_of(&entry, keyring));
	}
	add_part(comments, &lines, UINT_MAX, 0);
	sodium_memzero(&entry, sizeof(entry));
	return comments;
}

void
key_comments_free(struct key_comments *comments)
{
	sodium_free(comments);
}

size_t
key_comments_write(const struct key_comments *comments, uint64_t name, char *to)
{
	size_t start = 0;
	size_t len = 0;

	for (size_t i = 0; comments != NULL && i < comments->part_count; i++) {
		size_t end = comments->parts[i].end;

		if (comments->parts[i].name == name) {
			memcpy(to + len, comments->text + start, end - start);
			len += end - start;
		}
		start = end;
	}
	return len;
}
