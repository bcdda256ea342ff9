/* SPDX-License-Identifier: MIT */
#include "cli/run/prefix.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/mem.h"
#include "cli/run/daemon.h"
#include "format/field.h"

/* Small, since the rest of a page is wasted once a large subtree begins. */
#define PAGE_COUNT 32

/* The longest `after` that kv.list accepts. */
#define AFTER_LEN_MAX 512

/* Above all other characters in the byte order of UTF-8. */
#define LAST_CHARACTER "\U0010FFFF"

bool
prefix_is_separator(char character)
{
	return character != '\0' && strchr("/._-:", character) != NULL;
}

bool
prefix_is_open(const char *prefix)
{
	return prefix[0] != '\0' && strcmp(prefix, "@") != 0 &&
	       !prefix_is_separator(prefix[strlen(prefix) - 1]);
}

bool
prefix_is_one_key(const char *prefix)
{
	return prefix_is_open(prefix) &&
	       (prefix[0] != '@' || strchr(prefix, '/') != nullptr);
}

char *
prefix_close(const char *prefix)
{
	return mem_format("%s%s", prefix, prefix_is_open(prefix) ? "/" : "");
}

const char *
prefix_strip(const char *prefix, const char *key)
{
	if (prefix[0] == '@' && strchr(prefix, '/') != NULL) {
		prefix += strcspn(prefix, "/");
		key += strcspn(key, "/");
	}
	return key + strnlen(key, strlen(prefix));
}

bool
prefix_covers(const char *prefix, const char *key)
{
	char next = prefix_strip(prefix, key)[0];

	return !prefix_is_open(prefix) || next == '\0' || next == '/';
}

/* --- children --- */

struct walk {
	const char *prefix;
	prefix_child_handler handler;
	void *context;
	char *child;     /* the last one */
	bool is_subtree; /* that child */
};

static bool
visit_key(struct walk *walk, const char *key)
{
	const char *slash = strchr(prefix_strip(walk->prefix, key), '/');

	if (walk->is_subtree && strncmp(key, walk->child, strlen(walk->child)) == 0)
		return true;
	free(walk->child);
	walk->is_subtree = slash != NULL;
	walk->child = slash != NULL ? mem_format("%.*s/", (int)(slash - key), key)
				    : mem_copy_string(key);
	return walk->handler(walk->context, walk->child);
}

/* Returns the key after which the next page begins, or NULL at the end; free() it. */
static char *
visit_page(struct walk *walk, const json_t *page)
{
	const json_t *items = json_object_get(page, "items");
	const char *next = field_text(page, "next");

	for (size_t i = 0; i < json_array_size(items); i++)
		if (!visit_key(walk, field_text(json_array_get(items, i), "key")))
			return NULL;
	if (next[0] == '\0')
		return NULL;

	char *end =
		walk->is_subtree ? mem_format("%s" LAST_CHARACTER, walk->child) : NULL;

	if (end != NULL && strcmp(end, next) > 0 && strlen(end) <= AFTER_LEN_MAX)
		return end;
	free(end);
	return mem_copy_string(next);
}

enum rumor_result
prefix_list_children(struct rumor *rumor, const char *prefix, const json_t *options,
	prefix_child_handler handler, void *context)
{
	struct walk walk = {.prefix = prefix, .handler = handler, .context = context};
	enum rumor_result result;
	char *after = NULL;

	do {
		json_auto_t *page = nullptr;
		json_t *params = json_pack("{ss ss* si sb sO* sO*}", "prefix", prefix,
			"after", after, "limit", PAGE_COUNT, "keys_only", true, "all",
			json_object_get(options, "all"), "wait",
			json_object_get(options, "wait"));

		result = params != NULL ? daemon_try(rumor, "kv.list", params, &page)
					: RUMOR_INVALID;
		free(after);
		after = result == RUMOR_OK ? visit_page(&walk, page) : NULL;
	} while (after != NULL);
	free(walk.child);
	return result;
}

static bool
note_child(void *context, const char *child)
{
	(void)child;
	*(bool *)context = true;
	return false;
}

enum rumor_result
prefix_probe(struct rumor *rumor, const char *prefix)
{
	bool has_keys = false;
	enum rumor_result result =
		prefix_list_children(rumor, prefix, NULL, note_child, &has_keys);

	return probe_result(result == RUMOR_OK && !has_keys ? RUMOR_NEGATIVE : result);
}

enum rumor_result
key_probe(struct rumor *rumor, const char *key)
{
	json_auto_t *item = nullptr;

	return probe_result(
		daemon_try(rumor, "kv.get", json_pack("{ss}", "key", key), &item));
}

enum rumor_result
probe_result(enum rumor_result result)
{
	return result == RUMOR_DENIED || result == RUMOR_INVALID ? RUMOR_NEGATIVE
								 : result;
}
