/* SPDX-License-Identifier: MIT */
#include "cli/release/layout.h"

#include <string.h>

#include "base/mem.h"
#include "cli/run/daemon.h"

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
layout_check(const json_t *document, const char *name)
{
	if (!json_is_object(document))
		return "it is not a valid JSON object";
	if (json_integer_value(json_object_get(document, "format")) != RELEASE_FORMAT)
		return "its format is unknown to this version of rumor";
	if (strcmp(field_text(document, "name"), name) != 0)
		return "it belongs to a release with another name";
	return NULL;
}
