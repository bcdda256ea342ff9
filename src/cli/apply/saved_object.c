/* SPDX-License-Identifier: MIT */
#include "cli/apply/saved_object.h"

#include <errno.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "base/mem.h"

static bool
read_line(void *context, const struct state_line *line)
{
	struct saved_object *saved = context;

	saved->stored = state_line_parse(line);
	return false;
}

bool
saved_object_load(struct saved_object *saved, int directory, const char *name)
{
	*saved = (struct saved_object){
		.file = {directory, name, ".new", .lock = STATE_UNLOCKED}};
	if (!state_file_open(&saved->file))
		return errno == ENOENT;
	return state_file_read(&saved->file, read_line, saved) || errno == EILSEQ;
}

void
saved_object_fini(struct saved_object *saved)
{
	json_decref(saved->stored);
	json_decref(saved->noted);
	state_file_close(&saved->file);
}

void
saved_object_note(struct saved_object *saved, json_t *object)
{
	json_decref(saved->noted);
	saved->noted = object;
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

bool
saved_object_store(struct saved_object *saved, int directory)
{
	saved->file.directory = directory;

	bool is_current = json_equal(saved->noted, saved->stored) &&
			  saved->file.is_intact && state_file_is_in_place(&saved->file);

	json_decref(saved->stored);
	saved->stored = json_incref(saved->noted);
	return is_current || write_file(&saved->file, saved->stored);
}
