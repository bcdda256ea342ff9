/* SPDX-License-Identifier: MIT */
#include "cli/apply/prefix_check.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"

static bool
has_keys(struct rumor *rumor, const char *prefix)
{
	json_t *params = json_pack(
		"{ss si sb}", "prefix", prefix, "limit", 1, "keys_only", true);
	json_t *page = NULL;
	bool is_found = params != NULL &&
			daemon_try(rumor, "kv.list", params, &page) == RUMOR_OK &&
			json_array_size(json_object_get(page, "items")) > 0;

	json_decref(page);
	return is_found;
}

/* Returns "/a/b/" for "a/b", "./a//b/" and the like; free() it. */
static char *
normalize(const char *prefix)
{
	char *normal = mem_new(strlen(prefix) + sizeof("//"));
	size_t len = 0;

	normal[len++] = '/';
	for (const char *at = prefix + strspn(prefix, "./"); *at != '\0'; at++)
		if (*at != '*' && (*at != '/' || normal[len - 1] != '/'))
			normal[len++] = *at;
	if (normal[len - 1] != '/')
		normal[len] = '/';
	return normal;
}

static void
explain_empty(struct rumor *rumor, const char *prefix, const char *directory)
{
	char *normal = normalize(prefix);
	const char *meant = has_keys(rumor, normal) ? normal : normal + 1;
	char *key = mem_format("%.*s", (int)strlen(meant) - 1, meant);
	char *swapped = normalize(directory);
	void *value = NULL;
	size_t len;

	if (strcmp(meant, prefix) != 0 && has_keys(rumor, meant))
		report(RUMOR_OK, "warning: no key begins with %s; did you mean '%s'?",
			prefix, meant);
	else if (rumor_get(rumor, key, &value, &len, NULL) == RUMOR_OK)
		report(RUMOR_OK,
			"warning: no key begins with %s; did you mean the key %s?",
			prefix, key);
	else if (strchr("./", directory[0]) == NULL && has_keys(rumor, swapped + 1))
		report(RUMOR_OK,
			"warning: no key begins with %s, but some do with %s; put the "
			"prefix before the directory",
			prefix, directory);
	free(value);
	free(swapped);
	free(key);
	free(normal);
}

void
prefix_check(struct rumor *rumor, const char *prefix, const char *directory)
{
	const char *slash = strrchr(prefix, '/');
	const char *leaf = slash != NULL ? slash + 1 : prefix;
	char *parent = mem_format("%s/", prefix);

	if (!has_keys(rumor, prefix))
		explain_empty(rumor, prefix, directory);
	else if (leaf[0] != '\0' && leaf[0] != '@' && has_keys(rumor, parent))
		report(RUMOR_OK,
			"warning: the prefix %s has no final slash, so its files go to "
			"%s/%s/; did you mean %s?",
			prefix, directory, leaf, parent);
	free(parent);
}
