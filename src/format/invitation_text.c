/* SPDX-License-Identifier: MIT */
#include "format/invitation_text.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "base/mem.h"
#include "base/text.h"

#define DIGITS "0123456789"
#define ALPHANUMERIC DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define SEED_CHARACTERS ALPHANUMERIC "._-:,[]/%"

/* The base64 of 32 bytes, without its "=". */
#define SECRET_LEN 43

/*
 * A line break may have replaced a space or split a word. So the text is reduced to its
 * visible characters, and the grammar decides at which gaps a word ends.
 */
enum gap {
	GAP_NONE,
	GAP_SPACE,
	GAP_BREAK
};

struct place {
	enum gap gap; /* before the character */
	unsigned line;
};

struct paste {
	char *characters;
	struct place *places; /* one for each character and the NUL */
	size_t len;
};

static void
paste_init(struct paste *paste, const char *at)
{
	size_t size = strlen(at) + 1;
	struct place place = {GAP_BREAK, 1};

	*paste = (struct paste){
		.characters = mem_new(size),
		.places = mem_new_array(size, sizeof(*paste->places)),
	};
	while (*at != '\0') {
		bool is_margin = place.gap == GAP_BREAK && strchr(">|#", *at) != NULL;
		size_t len = text_line_end_len(at);

		if (len > 0) {
			place = (struct place){GAP_BREAK, place.line + 1};
		} else if (text_space_len(at) > 0) {
			place.gap = place.gap == GAP_NONE ? GAP_SPACE : place.gap;
		} else if (!is_margin &&
			   !(*at == '\\' && text_line_end_len(at + 1) > 0)) {
			paste->places[paste->len] = place;
			paste->characters[paste->len++] =
				(char)((unsigned char)*at < 0x80 ? *at : '?');
			place.gap = GAP_NONE;
		}
		at += len > 0 ? len : text_char_len(at);
	}
	paste->places[paste->len] = (struct place){
		GAP_BREAK, paste->len > 0 ? paste->places[paste->len - 1].line : 1};
}

static void
paste_fini(struct paste *paste)
{
	explicit_bzero(paste->characters, paste->len);
	free(paste->characters);
	free(paste->places);
}

static size_t
skip_word(const struct paste *paste, size_t at, const char *word)
{
	return strncmp(paste->characters + at, word, strlen(word)) == 0
		       ? at + strlen(word)
		       : at;
}

/* Each of the following gets the start of a word and returns its end, or the start if
 * the word is not there. */

/* The name ends at a space, or else at the last break before the first key. */
static size_t
end_of_name(const struct paste *paste, size_t start)
{
	size_t limit = start + strcspn(paste->characters + start, ":=");
	size_t end = start;

	for (size_t at = start + 1; at < limit || at == paste->len; at++) {
		if (paste->places[at].gap == GAP_SPACE)
			return at;
		if (paste->places[at].gap == GAP_BREAK)
			end = at;
	}
	return end;
}

static size_t
end_of_key(const struct paste *paste, size_t start)
{
	const char *characters = paste->characters;
	size_t at = start + strspn(characters + start, DIGITS);

	at = characters[at] == ':' ? at + 1 : start;
	if (strspn(characters + at, ALPHANUMERIC "+/") != SECRET_LEN ||
		characters[at + SECRET_LEN] != '=')
		return start;
	return skip_word(
		paste, skip_word(paste, at + SECRET_LEN + 1, ":by-hand"), ":spare");
}

static size_t
end_of_keys(const struct paste *paste, size_t start)
{
	for (size_t at = start;;) {
		size_t end = end_of_key(paste, at);

		if (end == at)
			return start;
		if (paste->characters[end] != ',')
			return paste->places[end].gap != GAP_NONE ? end : start;
		at = end + 1;
	}
}

/* Whether the last seed is an address with a port, as `rumor invite` writes them. */
static bool
ends_with_address(const struct paste *paste, size_t start, size_t end)
{
	const char *first = paste->characters + start;
	const char *comma = memrchr(first, ',', end - start);
	const char *last = comma != NULL ? comma + 1 : first;
	size_t len = (size_t)(paste->characters + end - last);
	char text[ADDRESS_TEXT_SIZE] = "";
	struct address address;

	if (len >= sizeof(text))
		return false;
	memcpy(text, last, len);
	return address_parse(text, 0, &address) == ERR_OK && address.port != 0;
}

/* A sentence may end after the seeds. */
static size_t
without_punctuation(const struct paste *paste, size_t start, size_t end)
{
	size_t at = end;

	while (at > start && strchr(".,:_]", paste->characters[at - 1]) != NULL)
		at--;
	return ends_with_address(paste, start, at) ? at : end;
}

/* Nothing marks the end of the seeds, so they extend over line breaks as far as they
 * end with an address. A list that was written by hand, with names, ends at its first
 * gap. */
static size_t
end_of_seeds(const struct paste *paste, size_t start)
{
	const char *characters = paste->characters;
	size_t limit = start + strspn(characters + start, SEED_CHARACTERS);
	size_t end = start;

	if (limit > start + INVITATION_LINE_SIZE)
		limit = start + INVITATION_LINE_SIZE;
	for (size_t at = start + 1; at <= limit; at++) {
		enum gap gap = paste->places[at].gap;
		bool is_at_comma = characters[at - 1] == ',' || characters[at] == ',';
		bool is_wide = gap == GAP_SPACE ||
			       paste->places[at].line > paste->places[at - 1].line + 1;
		size_t trimmed;

		if (gap == GAP_NONE && at < limit)
			continue;
		trimmed = without_punctuation(paste, start, at);
		if (ends_with_address(paste, start, trimmed))
			end = trimmed;
		else if (end == start && (!is_at_comma || at == limit))
			end = at;
		if (is_wide && !is_at_comma && ends_with_address(paste, start, end))
			break;
	}
	return end;
}

/* Whether what follows the seeds may be a damaged part of them. */
static bool
is_cut(const struct paste *paste, size_t start, size_t end)
{
	const char *next = paste->characters + end;

	if (!ends_with_address(paste, start, end))
		return paste->places[end].gap == GAP_SPACE &&
		       strspn(next, ALPHANUMERIC) > 0;
	return next[0] == ',' && strspn(next + 1, DIGITS "[") > 0;
}

static enum err
refuse(const struct paste *paste, size_t at, const char *why,
	struct invitation_text *found)
{
	found->why = why;
	found->line = paste->places[at].line;
	return ERR_INVALID;
}

static enum err
read_at(const struct paste *paste, size_t head, struct invitation_text *found)
{
	size_t name = head + strlen(INVITATION_HEAD);
	size_t keys = end_of_name(paste, name);
	size_t seeds = end_of_keys(paste, keys);
	size_t end = end_of_seeds(paste, seeds);
	char words[INVITATION_LINE_SIZE] = "";
	size_t len = 0;
	bool differs;

	if (keys == name)
		return refuse(paste, name, "the cluster name is missing", found);
	if (seeds == keys)
		return refuse(paste, keys,
			"a cluster key is truncated or damaged: expected 32 bytes in "
			"base64",
			found);
	if (end == seeds || is_cut(paste, seeds, end))
		return refuse(paste, end,
			"the addresses are missing, truncated or damaged", found);
	if (end - head + 3 >= sizeof(words))
		return refuse(paste, head, "it is too long", found);
	for (size_t at = head; at < end; at++) {
		if (at == name || at == keys || at == seeds)
			words[len++] = ' ';
		words[len++] = paste->characters[at];
	}
	differs = found->words[0] != '\0' && strcmp(found->words, words) != 0;
	memcpy(found->words, words, sizeof(words));
	explicit_bzero(words, sizeof(words));
	return differs ? refuse(paste, head,
				 "it differs from an earlier invitation in the input",
				 found)
		       : ERR_OK;
}

enum err
invitation_text_find(const char *text, struct invitation_text *found)
{
	struct paste paste;
	enum err err = ERR_NOT_FOUND;

	*found = (struct invitation_text){
		.why = "expected the line that `rumor invite` prints"};
	paste_init(&paste, text);
	for (const char *head = paste.characters;
		err != ERR_INVALID && (head = strstr(head, INVITATION_HEAD)) != NULL;
		head++) {
		size_t at = (size_t)(head - paste.characters);

		if (paste.places[at + strlen(INVITATION_HEAD)].gap != GAP_NONE)
			err = read_at(&paste, at, found);
	}
	paste_fini(&paste);
	return err;
}
