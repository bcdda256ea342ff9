/* SPDX-License-Identifier: MIT */
#include "cli/apply/key_sources.h"

#include "client/rumor.h"
#include "format/field.h"

json_t *
key_sources_of(const struct supervisor *supervisor, json_t *keys)
{
	json_t *sources = json_object();
	const char *key;
	json_t *value;

	json_object_foreach(keys, key, value)
	{
		json_object_set_new(sources, key,
			json_string(rumor_watch_source(
				supervisor->loop.rumor, supervisor->watch_id, key)));
	}
	return sources;
}

const char *
key_sources_find_lost(
	json_t *sources, const struct supervisor *supervisor, const json_t *keys)
{
	const json_t *status = supervisor_info(supervisor).status;
	const char *key;
	json_t *source;

	json_object_foreach(sources, key, source)
	{
		if (json_object_get(keys, key) == NULL &&
			!rumor_state_succeeds(status, field_text(sources, key)))
			return key;
	}
	return NULL;
}
