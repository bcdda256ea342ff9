/* SPDX-License-Identifier: MIT */
#include "release/format/layout.h"

#include <string.h>

#include "base/mem.h"
#include "format/field.h"
#include "release/format/sha256.h"

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

bool
layout_name_is_valid(const char *name)
{
	size_t len = strspn(name, ALPHANUMERIC "._-");

	return strspn(name, ALPHANUMERIC) > 0 && name[len] == '\0' &&
	       len <= RELEASE_NAME_LEN_MAX;
}

char *
layout_key(const char *name, const char *leaf)
{
	return mem_format(RELEASE_ROOT "%s/%s", name, leaf);
}

json_t *
layout_parse(struct bytes text)
{
	json_t *document = json_loadb(
		(const char *)text.data, text.len, JSON_REJECT_DUPLICATES, NULL);

	if (json_is_object(document))
		return document;
	json_decref(document);
	return NULL;
}

const char *
layout_check(const json_t *document, const char *name, int format_max)
{
	json_int_t format = json_integer_value(json_object_get(document, "format"));

	if (!json_is_object(document))
		return "it is not a valid JSON object";
	if (format < RELEASE_FORMAT || format > format_max)
		return "its format is unknown to this version of rumor";
	if (strcmp(field_text(document, "name"), name) != 0)
		return "it belongs to a release with another name";
	return NULL;
}

static bool
skip(const char **at, const char *prefix)
{
	if (strncmp(*at, prefix, strlen(prefix)) != 0)
		return false;
	*at += strlen(prefix);
	return true;
}

/* Copies the text up to the next slash, and skips both. */
static bool
take_part(const char **at, char *part, size_t len_max)
{
	size_t len = strcspn(*at, "/");

	if (len == 0 || len > len_max || (*at)[len] != '/')
		return false;
	memcpy(part, *at, len);
	part[len] = '\0';
	*at += len + 1;
	return true;
}

static bool
take_name(const char **at, struct release_key *key)
{
	return take_part(at, key->name, RELEASE_NAME_LEN_MAX) &&
	       layout_name_is_valid(key->name);
}

/* Reads what follows "release/NAME/". */
static enum release_key_kind
take_leaf(const char **at)
{
	struct sha256 digest;

	if (sha256_parse(*at, &digest))
		return RELEASE_KEY_BUNDLE;
	if (skip(at, RELEASE_PUSHER))
		return RELEASE_KEY_PUSHER;
	return skip(at, RELEASE_CONTROL) && **at == '\0' ? RELEASE_KEY_CONTROL
							 : RELEASE_KEY_OTHER;
}

/* Reads what follows "following/NAME/". */
static enum release_key_kind
take_follower(const char **at, struct release_key *key)
{
	if (take_part(at, key->node, RELEASE_NODE_LEN_MAX))
		return **at != '\0' ? RELEASE_KEY_PRESENCE : RELEASE_KEY_OTHER;

	size_t len = strlen(*at);

	if (len == 0 || len > RELEASE_NODE_LEN_MAX || strchr(*at, '/') != NULL)
		return RELEASE_KEY_OTHER;
	memcpy(key->node, *at, len + 1);
	*at += len;
	return RELEASE_KEY_HOST;
}

struct release_key
layout_parse_key(const char *text)
{
	struct release_key key = {.kind = RELEASE_KEY_OTHER};
	const char *at = text;

	if (skip(&at, RELEASE_ROOT)) {
		if (take_name(&at, &key))
			key.kind = take_leaf(&at);
	} else if (skip(&at, FOLLOWING_ROOT)) {
		if (take_name(&at, &key))
			key.kind = take_follower(&at, &key);
	} else if (skip(&at, "@")) {
		if (take_part(&at, key.node, RELEASE_NODE_LEN_MAX) &&
			skip(&at, RELEASE_ROOT) && take_name(&at, &key) && *at != '\0')
			key.kind = RELEASE_KEY_REPORT;
	}
	key.id = at;
	return key;
}
