/* SPDX-License-Identifier: MIT */
#include <string.h>

#include <jansson.h>

#include "fuzz.h"
#include "lines.h"
#include "web/release_table.h"

/*
 * The keys of releases as rumor-web gets them, one "KEY VALUE" a line; a key alone is
 * deleted. The summary is complete JSON with bounded fields.
 */

static void
apply(void *context, const char *key, const char *value)
{
	/* Keys are UTF-8, and other values arrive as NULL. */
	if (!bytes_is_utf8(bytes_of_string(key)))
		return;
	if (value == NULL)
		release_table_remove(context, key);
	else if (release_table_add(context, key))
		release_table_set(context, key,
			bytes_is_utf8(bytes_of_string(value)) ? value : NULL);
}

static void
delete_key(void *context, const char *key, const char *value)
{
	(void)value;
	apply(context, key, NULL);
}

static void
check_bundle(const json_t *bundle)
{
	MUST(bundle == NULL || json_is_object(bundle));
	MUST(json_object_get(bundle, "files") == NULL);
	MUST(json_string_length(json_object_get(bundle, "message")) <=
		RELEASE_MESSAGE_SIZE_MAX + strlen("\u2026"));
}

static void
check_release(const json_t *release)
{
	const json_t *followers = json_object_get(release, "followers");

	MUST(json_is_string(json_object_get(release, "name")));
	check_bundle(json_object_get(release, "stable_bundle"));
	check_bundle(json_object_get(release, "candidate_bundle"));
	for (size_t i = 0; i < json_array_size(followers); i++) {
		const json_t *follower = json_array_get(followers, i);

		MUST(json_is_string(json_object_get(follower, "node")));
		MUST(json_is_string(json_object_get(follower, "state")));
		MUST(json_string_length(json_object_get(follower, "output")) <=
			RELEASE_OUTPUT_SIZE_MAX + strlen("\u2026"));
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct release_table table;

	release_table_init(&table);
	for_each_line(bytes_of(data, size), apply, &table);

	json_t *items = release_table_summary(&table);
	char *text = json_dumps(items, 0);

	MUST(text != NULL);
	MUST(json_array_size(items) >= table.counts[RELEASE_ENTRY_CONTROL]);
	for (size_t i = 0; i < json_array_size(items); i++)
		check_release(json_array_get(items, i));
	free(text);
	json_decref(items);
	for_each_line(bytes_of(data, size), delete_key, &table);
	MUST(json_object_size(table.values) == 0);
	for (size_t kind = 0; kind < RELEASE_ENTRY_NONE; kind++)
		MUST(table.counts[kind] == 0);
	release_table_fini(&table);
	return 0;
}
