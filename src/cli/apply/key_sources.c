/* SPDX-License-Identifier: MIT */
#include "cli/apply/key_sources.h"

#include <errno.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "cli/apply/file_name.h"
#include "client/rumor.h"
#include "format/field.h"

#define SOURCES_NAME FILE_NAME_RESERVED "-sources"

static bool
read_line(void *context, const struct state_line *line)
{
	struct key_sources *sources = context;

	sources->stored = state_line_parse(line);
	return false;
}

bool
key_sources_load(struct key_sources *sources, int directory)
{
	*sources = (struct key_sources){
		.file = {directory, SOURCES_NAME, ".new", .lock = STATE_UNLOCKED}};
	if (!state_file_open(&sources->file))
		return errno == ENOENT;
	return state_file_read(&sources->file, read_line, sources) || errno == EILSEQ;
}

void
key_sources_fini(struct key_sources *sources)
{
	json_decref(sources->stored);
	json_decref(sources->noted);
	state_file_close(&sources->file);
}

const char *
key_sources_find_lost(const struct key_sources *sources,
	const struct supervisor *supervisor, const json_t *keys)
{
	const json_t *status = supervisor_info(supervisor).status;
	const char *key;
	json_t *source;

	json_object_foreach(sources->stored, key, source)
	{
		if (json_object_get(keys, key) == NULL &&
			!rumor_state_succeeds(status, field_text(sources->stored, key)))
			return key;
	}
	return NULL;
}

static bool
write_file(struct state_file *file, const json_t *object)
{
	char *text = json_dumps(object, JSON_COMPACT);
	char *line = mem_format("%s\n", text);
	bool is_written = state_file_replace(file, bytes_of_string(line), true);

	free(text);
	free(line);
	return is_written;
}

void
key_sources_note(
	struct key_sources *sources, const struct supervisor *supervisor, json_t *keys)
{
	const char *key;
	json_t *value;

	json_decref(sources->noted);
	sources->noted = json_object();
	json_object_foreach(keys, key, value)
	{
		json_object_set_new(sources->noted, key,
			json_string(rumor_watch_source(
				supervisor->loop.rumor, supervisor->watch_id, key)));
	}
}

bool
key_sources_store(struct key_sources *sources, int directory)
{
	sources->file.directory = directory;

	bool is_current = json_equal(sources->noted, sources->stored) &&
			  sources->file.is_intact &&
			  state_file_is_in_place(&sources->file);

	json_decref(sources->stored);
	sources->stored = json_incref(sources->noted);
	return is_current || write_file(&sources->file, sources->stored);
}
